package io.stoker.rules;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Finds tests and benchmarks that depend on what else runs on the machine, or on how the build was
/// started.
final class TestIsolation {

    private static final Pattern CHECKED =
            Pattern.compile("(?!tests/rules/).*/src/test/.*\\.java|bench/src/main/.*\\.java");

    private static final String ARGUMENT = "(?:[^(),]|\\(\\))+";

    private static final Pattern OWN_PORT =
            Pattern.compile(
                    String.join(
                            "|",
                            "(?:ServerSocket|forPort|\\.loopback|InetSocketAddress)\\(\\s*\\d",
                            "(?:InetSocketAddress|HttpConfig)\\(" + ARGUMENT + ",\\s*0\\s*[,)]",
                            "\"(?:127\\.0\\.0\\.1|localhost):0\"",
                            "\\.bind\\(null"));

    private static final Pattern IGNORABLE_SIGNAL =
            Pattern.compile("(?:\"kill\",\\s*\"-|signal\\(\")(?:INT|HUP|QUIT)\"");

    private static final Pattern RESETS_SIGNALS = Pattern.compile("--default-signal|LiveProcess");

    private TestIsolation() {}

    /// {@return the findings in one file, whose path is relative to the repository}
    static List<Tidy.Finding> check(Path file, String text) {
        List<Tidy.Finding> findings = new ArrayList<>();
        if (CHECKED.matcher(file.toString()).matches()) {
            findings.addAll(find(OWN_PORT, file, text, "take the port from FreePorts"));
            if (!RESETS_SIGNALS.matcher(text).find()) {
                String remedy = "start the signal's receiver through env --default-signal";
                findings.addAll(find(IGNORABLE_SIGNAL, file, text, remedy));
            }
        }
        return findings;
    }

    private static List<Tidy.Finding> find(Pattern pattern, Path file, String text, String remedy) {
        return pattern.matcher(text)
                .results()
                .map(match -> (int) text.substring(0, match.start() + 1).lines().count())
                .map(line -> new Tidy.Finding(file, line, remedy))
                .toList();
    }
}
