package io.stoker.spec.foreign;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The variables and the command of a container. `$(NAME)` is filled in as Kubernetes does it: now
/// where the file has the value, and by a shell where only the running worker has it.
final class PodCommand {
    /// Stands on both sides of a variable that the shell fills in. No argument can hold it.
    private static final String LATE = "\0";

    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]{1,256})\\)");
    private static final Pattern SHELL_NAME = Pattern.compile("[A-Za-z_]\\w*");

    private final Map<String, String> fixed = new LinkedHashMap<>();
    private final Map<String, String> exported = new LinkedHashMap<>();
    private final Set<String> inherited = new LinkedHashSet<>();
    private final List<String> words = new ArrayList<>();
    private Optional<Pattern> firstHost = Optional.empty();

    /// Sets a variable to what a shell makes of an expression of ours.
    PodCommand export(String name, String expression) {
        fixed.remove(name);
        exported.put(name, expression);
        return this;
    }

    /// Names variables that the worker has anyway.
    PodCommand inherit(String... names) {
        inherited.addAll(List.of(names));
        return this;
    }

    /// Makes the DNS name of the gang's first pod, with any domain, stand for its worker's address.
    PodCommand firstHost(String host) {
        firstHost =
                Optional.of(
                        Pattern.compile(
                                "(?<![\\w.-])(?<![^/]/)"
                                        + Pattern.quote(host)
                                        + "(?![\\w-])(?:\\.[\\w.-]+)?"));
        return this;
    }

    /// Sets a variable of the file, whose value may refer to earlier ones.
    PodCommand set(String name, String value) {
        String filled = filled(value);
        if (filled.contains(LATE)) {
            return export(name, shell(filled));
        }
        exported.remove(name);
        fixed.put(name, filled);
        return this;
    }

    /// Gives a variable the value of another that was set or exported.
    void copy(String from, String name) {
        set(name, "$(" + from + ")");
    }

    boolean knows(String name) {
        return fixed.containsKey(name) || exported.containsKey(name) || inherited.contains(name);
    }

    void run(List<String> command) {
        command.forEach(word -> words.add(filled(word)));
    }

    boolean runs() {
        return !words.isEmpty();
    }

    /// {@return the variables whose values are known now}
    Map<String, String> variables() {
        return fixed;
    }

    /// Sets `env` and `run`.
    void put(JobDraft job) {
        job.putPairs("env", fixed);
        if (exported.isEmpty() && words.stream().noneMatch(word -> word.contains(LATE))) {
            if (runs()) {
                job.putTexts("run", words);
            }
        } else if (runs()) {
            job.put("run", script(false));
        }
    }

    /// {@return lines for `sh` that start the command}
    ///
    /// @param allVariables whether they also set those that could stand in `env`
    String script(boolean allVariables) {
        StringBuilder script = new StringBuilder();
        if (allVariables) {
            fixed.forEach(
                    (name, value) -> script.append(exportLine(name, ShellText.quoted(value))));
        }
        exported.forEach((name, value) -> script.append(exportLine(name, value)));
        return script
                + "exec "
                + words.stream().map(PodCommand::shell).collect(Collectors.joining(" "))
                + "\n";
    }

    private static String exportLine(String name, String value) {
        return "export " + shellName(name) + "=" + value + "\n";
    }

    private static String shellName(String name) {
        if (!SHELL_NAME.matcher(name).matches()) {
            throw new ImportException(
                    "env: expected names of letters, digits and _, found " + name);
        }
        return name;
    }

    private String filled(String text) {
        if (text.contains(LATE)) {
            throw new ImportException("expected commands and variables without NUL characters");
        }
        String hosts =
                firstHost
                        .map(host -> host.matcher(text).replaceAll(late("MASTER_ADDR")))
                        .orElse(text);
        return REFERENCE.matcher(hosts).replaceAll(found -> Matcher.quoteReplacement(value(found)));
    }

    private String value(MatchResult reference) {
        String name = reference.group(1);
        if (name == null) {
            return "$";
        }
        if (!knows(name)) {
            return reference.group();
        }
        String value = fixed.get(name);
        return value == null ? late(name) : value;
    }

    private static String late(String name) {
        return LATE + shellName(name) + LATE;
    }

    private static String shell(String word) {
        String[] parts = word.split(LATE, -1);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < parts.length; i++) {
            if (i % 2 == 1) {
                text.append("\"$").append(parts[i]).append('"');
            } else if (!parts[i].isEmpty() || parts.length == 1) {
                text.append(ShellText.quoted(parts[i]));
            }
        }
        return text.toString();
    }
}
