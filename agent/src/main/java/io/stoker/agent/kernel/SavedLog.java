package io.stoker.agent.kernel;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a kernel log that other tools have collected: of several hosts, and with any prefix before
/// the driver's messages.
public final class SavedLog {

    private static final int MAX_LINE_CHARS = 2_048;
    private static final int MAX_HOSTS = 20_000;
    private static final int MAX_NAMED = 5;
    private static final Pattern MESSAGE = Pattern.compile("NVRM: |nvidia-nvswitch\\d+: ");
    private static final Pattern ERROR = Pattern.compile("Xid \\(|has fallen off the bus");
    private static final Pattern COLOUR = Pattern.compile("\\e\\[[\\d;]*[mK]");
    private static final Pattern TIME = Pattern.compile(LineParser.DATE + "|\\[ *\\d+\\.\\d+\\]");

    /// As syslog names it, and as pdsh and grep do.
    private static final List<Pattern> HOSTS =
            List.of(
                    Pattern.compile("[\\dZ\\]] (\\w[\\w.-]*) kernel\\b"),
                    Pattern.compile("^(?!kern(?:el)? *:)([A-Za-z/][\\w./-]*|\\d+(?:\\.\\d+){3}):"));

    private final BiConsumer<String, Incident> found;
    private final Map<String, Incidents> hosts = new HashMap<>();
    private final List<Long> firstSkipped = new ArrayList<>();
    private long skipped;
    private long lines;
    private long controls;
    private long others;

    /// @param found gets each incident at its first line, with its host if the log names one
    public SavedLog(BiConsumer<String, Incident> found) {
        this.found = found;
    }

    public void read(Reader text) throws IOException {
        var line = new StringBuilder();
        char[] chars = new char[1 << 16];
        for (int count = text.read(chars); count >= 0; count = text.read(chars)) {
            for (int i = 0; i < count; i++) {
                char one = chars[i];
                if (one == '\n') {
                    add(line.toString());
                    line.setLength(0);
                } else if (one != 0) {
                    // A crash leaves runs of NUL in a log, so those say nothing.
                    controls += one < '\t' ? 1 : 0;
                    others++;
                    if (line.length() < MAX_LINE_CHARS) {
                        line.append(one);
                    }
                }
            }
        }
        add(line.toString());
        if (controls > others / 100) {
            throw new IOException("expected text, found binary data; unpack or export it first");
        }
    }

    private void add(String raw) {
        lines++;
        if (!raw.contains("NVRM") && !raw.contains("Xid")) {
            return;
        }
        String line = COLOUR.matcher(raw).replaceAll("");
        Matcher message = MESSAGE.matcher(line);
        boolean read =
                message.find()
                        && add(line.substring(0, message.start()), line.substring(message.start()));
        if (!read && ERROR.matcher(line).find() && skipped++ < MAX_NAMED) {
            firstSkipped.add(lines);
        }
    }

    private boolean add(String prefix, String message) {
        String host =
                HOSTS.stream()
                        .flatMap(pattern -> pattern.matcher(prefix).results())
                        .map(match -> match.group(1))
                        .findFirst()
                        .orElse("");
        // The kernel quotes names that jobs choose.
        if (prefix.matches("(?s).*[\"'=(].*")
                || hosts.size() >= MAX_HOSTS && !hosts.containsKey(host)) {
            return false;
        }
        Incidents incidents =
                hosts.computeIfAbsent(
                        host,
                        _ ->
                                new Incidents((_, incident) -> {
                                    if (incident.lines() == 1) {
                                        found.accept(host, incident);
                                    }
                                }));
        Matcher time = TIME.matcher(prefix);
        return incidents.add(
                LineParser.knowsPrefix(prefix + message)
                        ? prefix + message
                        : (time.find() ? time.group() + " " : "") + message);
    }

    /// {@return which lines name a GPU error and were not understood}
    public Optional<String> skipped() {
        return skipped == 0
                ? Optional.empty()
                : Optional.of(
                        "%d lines name a GPU error and were not understood, first lines %s"
                                .formatted(skipped, firstSkipped));
    }
}
