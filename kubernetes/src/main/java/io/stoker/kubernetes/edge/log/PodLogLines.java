package io.stoker.kubernetes.edge.log;

import io.stoker.server.port.WorkerLines;
import io.stoker.spec.document.BoundedPattern;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The lines of a pod's log that a question asks for.
public final class PodLogLines extends PodLogs<WorkerLines> {
    private static final long MAX_STEPS = 50_000_000;
    private static final int MAX_TAIL_BYTES = 16 << 20;

    private final WorkerLines.Question question;
    private final long askedAt;
    private final @Nullable BoundedPattern pattern;
    private final Deque<WorkerLines.Line> found = new ArrayDeque<>();
    private long foundBytes;
    private boolean tailCut;
    private WorkerLines.@Nullable Line next;

    public PodLogLines(WorkerLines.Question question, long askedAt) {
        this.question = question;
        this.askedAt = askedAt;
        pattern = question.everything() ? null : BoundedPattern.of(question.pattern());
    }

    @Override
    boolean take(WorkerLines.Line whole) {
        if (whole.offset() + bytes(whole) <= question.offset() || whole.at() < question.sinceAt()) {
            return true;
        }
        WorkerLines.Line line = unread(whole);
        if (question.tail() == 0 && foundBytes >= question.mostBytes()
                || pattern != null && pattern.steps() > MAX_STEPS) {
            next = line;
            return false;
        }
        if (pattern == null || pattern.foundIn(line.text())) {
            found.add(line);
            foundBytes += bytes(line);
        }
        while (question.tail() > 0
                && (found.size() > question.tail() || foundBytes > MAX_TAIL_BYTES)) {
            tailCut = found.size() <= question.tail();
            foundBytes -= bytes(found.removeFirst());
        }
        return true;
    }

    /// {@return the rest of a line that had no end at the last read}
    private WorkerLines.Line unread(WorkerLines.Line line) {
        long read = question.offset() - line.offset();
        return read <= 0
                ? line
                : new WorkerLines.Line(
                        question.offset(),
                        line.at(),
                        Arrays.copyOfRange(line.bytes(), (int) read, line.bytes().length),
                        line.open());
    }

    @Override
    WorkerLines answer(long logBytes) {
        if (next != null) {
            return new WorkerLines(true, List.copyOf(found), next.offset(), next.at(), true, "");
        }
        String dropped =
                question.offset() > logBytes
                        ? "the kubelet has rotated its log"
                        : tailCut && found.size() < question.tail()
                                ? "a tail of a pod's log has at most 16 MiB"
                                : "";
        return new WorkerLines(
                true,
                List.copyOf(found),
                Math.max(question.offset(), logBytes),
                askedAt,
                false,
                "",
                dropped,
                false,
                !dropped.isEmpty());
    }
}
