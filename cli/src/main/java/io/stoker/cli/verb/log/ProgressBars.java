package io.stoker.cli.verb.log;

import io.stoker.api.job.LogLines;
import io.stoker.spec.document.Redraws;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/// Prints the lines of logs that share one output. There a progress bar cannot draw over itself, so
/// it gets a line every few seconds, and one for its last state.
final class ProgressBars {

    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /// @param shown the last state that was printed
    private record Bar(String origin, String text, String shown, Instant shownAt) {}

    private final PrintStream out;
    private final Map<Integer, Bar> unfinished = new TreeMap<>();

    /// The lines of one item, which are written at once.
    private final StringBuilder printed = new StringBuilder();

    ProgressBars(PrintStream out) {
        this.out = out;
    }

    /// @param origin what stands before each line
    /// @param joined one line or several
    void print(LogLines.Line line, String origin, String joined, boolean follow) {
        String[] texts = joined.split("\n", -1);
        for (int at = 0; at < texts.length; at++) {
            add(line, origin, texts[at], line.open() && at == texts.length - 1, follow);
        }
        out.writeBytes(printed.toString().getBytes(StandardCharsets.UTF_8));
        printed.setLength(0);
    }

    private void println(String origin, String text) {
        printed.append(origin).append(text).append(System.lineSeparator());
    }

    private void add(LogLines.Line line, String origin, String text, boolean open, boolean follow) {
        Bar before = unfinished.remove(line.rank());
        String all = before == null ? text : before.text() + text;
        String newest = Redraws.newest(all);
        if (!open || all.indexOf('\r') < 0) {
            if (before == null || !newest.equals(before.shown())) {
                println(origin, newest);
            }
            return;
        }
        Instant at = Instant.parse(line.at());
        String kept = newest + (all.endsWith("\r") ? "\r" : "");
        if (follow && (before == null || !at.isBefore(before.shownAt().plus(INTERVAL)))) {
            println(origin, newest);
            unfinished.put(line.rank(), new Bar(origin, kept, newest, at));
        } else {
            unfinished.put(
                    line.rank(),
                    new Bar(
                            origin,
                            kept,
                            before == null ? "" : before.shown(),
                            before == null ? at : before.shownAt()));
        }
    }

    /// Prints the last state of each bar that has not ended.
    void flush() {
        unfinished.values().stream()
                .filter(bar -> !Redraws.newest(bar.text()).equals(bar.shown()))
                .forEach(bar -> out.println(bar.origin() + Redraws.newest(bar.text())));
        unfinished.clear();
    }
}
