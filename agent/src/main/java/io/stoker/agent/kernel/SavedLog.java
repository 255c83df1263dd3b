package io.stoker.agent.kernel;

import java.io.IOException;
import java.io.Reader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a kernel log that other tools have collected: of several hosts, and with any prefix before
/// the driver's messages.
public final class SavedLog {

    private static final int MAX_LINE_CHARS = 2_048;
    private static final int MAX_HOSTS = 20_000;
    private static final int MAX_NAMED = 5;
    private static final Pattern MESSAGE = Pattern.compile("NVRM: |nvidia-nvswitch\\d+: ");

    /// The numbers are `Xid (` where journalctl's JSON has a message as bytes.
    private static final Pattern ERROR =
            Pattern.compile("Xid \\(|fallen off the bus|88, ?105, ?100, ?32, ?40");

    private static final int OVERLAP_CHARS = 32;

    /// What dmesg and journalctl print in place of a log.
    private static final Pattern NO_LOG =
            Pattern.compile(
                    "\\s*|(\\S+: )?(dmesg|journalctl|sudo|ssh|cat|bash): .*|-- .* --|No journal files.*|Hint: .*| +(Users in groups|Pass -q) .*");

    private static final Pattern JOURNAL_FIELD =
            Pattern.compile(
                    "[{,] ?\"(MESSAGE|_HOSTNAME|__REALTIME_TIMESTAMP)\" ?: ?\"((?:[^\"\\\\]++|\\\\.)*+)\"");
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
    private final StringBuilder line = new StringBuilder();

    /// The end of a line that is too long. It is only searched for errors, to report them.
    private final StringBuilder rest = new StringBuilder();

    private boolean errorInRest;
    private boolean anyEntry;
    private long skipped;
    private long lines;
    private long controls;
    private long others;

    /// @param found gets each incident at its first line, with its host if the log names one
    public SavedLog(BiConsumer<String, Incident> found) {
        this.found = found;
    }

    public void read(Reader text) throws IOException {
        char[] chars = new char[1 << 16];
        char last = 0;
        for (int count = text.read(chars); count >= 0; count = text.read(chars)) {
            for (int i = 0; i < count; i++) {
                char one = chars[i];
                if (one == '\r' || one == '\n' && last != '\r') {
                    endLine();
                } else if (one != 0 && one != '\n') {
                    // A crash leaves runs of NUL in a log, so those say nothing.
                    append(one == '\u00a0' ? ' ' : one);
                }
                last = one;
            }
        }
        endLine();
        if (controls > others / 100) {
            throw new IOException("expected text, found binary data; unpack or export it first");
        }
    }

    private void append(char one) {
        controls += one < '\t' ? 1 : 0;
        others++;
        if (line.length() < MAX_LINE_CHARS) {
            line.append(one);
            return;
        }
        if (rest.isEmpty()) {
            rest.append(line, MAX_LINE_CHARS - OVERLAP_CHARS, MAX_LINE_CHARS);
        } else if (rest.length() >= MAX_LINE_CHARS) {
            errorInRest |= ERROR.matcher(rest).find();
            rest.delete(0, rest.length() - OVERLAP_CHARS);
        }
        rest.append(one);
    }

    private void endLine() {
        lines++;
        String text =
                line.indexOf("\033") < 0 ? line.toString() : COLOUR.matcher(line).replaceAll("");
        anyEntry = anyEntry || !NO_LOG.matcher(text).matches();
        boolean missed = !add(text) && ERROR.matcher(text).find();
        if ((missed || errorInRest || ERROR.matcher(rest).find()) && skipped++ < MAX_NAMED) {
            firstSkipped.add(lines);
        }
        line.setLength(0);
        rest.setLength(0);
        errorInRest = false;
    }

    private boolean add(String text) {
        Matcher message = MESSAGE.matcher(text);
        if (!message.find()) {
            return false;
        }
        return text.startsWith("{")
                ? addJournalEntry(text)
                : add(text.substring(0, message.start()), text.substring(message.start()));
    }

    /// A line of `journalctl -o json`.
    private boolean addJournalEntry(String json) {
        Map<String, String> fields = new HashMap<>();
        for (MatchResult field : JOURNAL_FIELD.matcher(json).results().toList()) {
            if (fields.put(field.group(1), field.group(2)) != null) {
                return false;
            }
        }
        String micros = fields.getOrDefault("__REALTIME_TIMESTAMP", "");
        String time =
                micros.matches("\\d{7,17}")
                        ? Instant.ofEpochSecond(Long.parseLong(micros) / 1_000_000) + " "
                        : "";
        String host = fields.getOrDefault("_HOSTNAME", "");
        String message = fields.getOrDefault("MESSAGE", "");
        return MESSAGE.matcher(message).lookingAt()
                && add(host.isEmpty() ? time : host + ": " + time, message);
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

    /// {@return which lines name a GPU error and were not understood, or that there is no log}
    public Optional<String> skipped() {
        if (!anyEntry) {
            return Optional.of("expected kernel messages, found none; reading them may need root");
        }
        return skipped == 0
                ? Optional.empty()
                : Optional.of(
                        "%d lines name a GPU error and were not understood, first lines %s"
                                .formatted(skipped, firstSkipped));
    }
}
