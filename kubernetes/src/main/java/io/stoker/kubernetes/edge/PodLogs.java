package io.stoker.kubernetes.edge;

import io.stoker.server.port.Controller;
import io.stoker.server.port.WorkerLines;
import io.stoker.spec.document.BoundedPattern;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The log of a pod, as workers' logs are read: by offset. The apiserver knows no offsets, so each
/// read fetches the log from its start.
final class PodLogs {
    /// A kubelet rotates a log at 10 MiB unless it is told otherwise.
    private static final int MAX_BYTES = 16 << 20;

    private static final long MAX_STEPS = 50_000_000;

    private final List<WorkerLines.Line> lines = new ArrayList<>();
    private final ByteArrayOutputStream plain = new ByteArrayOutputStream();

    private final boolean full;

    /// @param stamped lines that each begin with their time
    PodLogs(byte[] stamped) {
        full = stamped.length >= MAX_BYTES;
        for (String line :
                new String(stamped, StandardCharsets.UTF_8).splitWithDelimiters("\n", 0)) {
            int space = line.indexOf(' ');
            if (line.equals("\n") && !lines.isEmpty()) {
                WorkerLines.Line last = lines.removeLast();
                lines.add(new WorkerLines.Line(last.offset(), last.at(), last.text(), false));
                plain.write('\n');
                continue;
            }
            try {
                long at = Instant.parse(line.substring(0, Math.max(0, space))).toEpochMilli();
                lines.add(new WorkerLines.Line(plain.size(), at, line.substring(space + 1), true));
                plain.writeBytes(line.substring(space + 1).getBytes(StandardCharsets.UTF_8));
            } catch (DateTimeParseException notOfThePod) {
                // An empty log, or a message of the kubelet.
                return;
            }
        }
    }

    static String query() {
        return "/log?container="
                + PodManifest.CONTAINER
                + "&timestamps=true&limitBytes="
                + MAX_BYTES;
    }

    Controller.LogPiece piece(long offset, int maxBytes) {
        int size = plain.size();
        int from = Math.clamp(offset < 0 ? size + offset : offset, 0, size);
        return new Controller.LogPiece(
                true,
                from,
                size,
                Arrays.copyOfRange(
                        plain.toByteArray(), from, (int) Math.min(size, (long) from + maxBytes)));
    }

    WorkerLines lines(WorkerLines.Question question, long now) {
        Optional<BoundedPattern> pattern =
                Optional.of(question.pattern())
                        .filter(text -> !text.isEmpty())
                        .map(BoundedPattern::of);
        List<WorkerLines.Line> found = new ArrayList<>();
        long bytes = 0;
        for (WorkerLines.Line line : from(question.offset())) {
            if (line.at() < question.sinceAt()) {
                continue;
            }
            if (question.tail() == 0 && bytes >= question.mostBytes()
                    || pattern.filter(one -> one.steps() > MAX_STEPS).isPresent()) {
                return new WorkerLines(
                        true, last(found, question), line.offset(), line.at(), true, "");
            }
            if (pattern.map(one -> one.foundIn(line.text())).orElse(true)) {
                found.add(line);
                bytes += line.text().length() + 1;
            }
        }
        String dropped =
                question.offset() > plain.size()
                        ? "the kubelet has rotated its log"
                        : full ? "only the first 16 MiB of a pod's log are read" : "";
        return new WorkerLines(
                true,
                last(found, question),
                Math.max(question.offset(), plain.size()),
                now,
                false,
                "",
                dropped,
                false,
                !dropped.isEmpty());
    }

    /// {@return the lines from an offset on, with the rest of one that had no end there before}
    private List<WorkerLines.Line> from(long offset) {
        List<WorkerLines.Line> rest = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            WorkerLines.Line line = lines.get(i);
            long end = i + 1 < lines.size() ? lines.get(i + 1).offset() : plain.size();
            if (line.offset() >= offset) {
                rest.add(line);
            } else if (end > offset) {
                byte[] text = line.text().getBytes(StandardCharsets.UTF_8);
                int read = (int) (offset - line.offset());
                rest.add(
                        new WorkerLines.Line(
                                offset,
                                line.at(),
                                new String(text, read, text.length - read, StandardCharsets.UTF_8),
                                line.open()));
            }
        }
        return rest;
    }

    private static List<WorkerLines.Line> last(
            List<WorkerLines.Line> found, WorkerLines.Question question) {
        return question.tail() == 0
                ? found
                : found.subList(Math.max(0, found.size() - question.tail()), found.size());
    }
}
