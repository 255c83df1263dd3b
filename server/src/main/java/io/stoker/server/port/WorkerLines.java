package io.stoker.server.port;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Lines of one worker's log, as its node gave them.
///
/// @param known false when the node has no such log
/// @param lines the lines that were asked for, oldest first
/// @param nextOffset where reading goes on
/// @param reachedAt when what stands before it was written, epoch milliseconds
/// @param more whether there is more to read at once
/// @param problem why lines may be missing, empty when none are
/// @param deleted when and why the node deleted the log, or its dropped part; empty if it has not
/// @param watched whether the node will say when the log grows
/// @param dropped whether a part of the log that these lines span is gone
public record WorkerLines(
        boolean known,
        List<Line> lines,
        long nextOffset,
        long reachedAt,
        boolean more,
        String problem,
        String deleted,
        boolean watched,
        boolean dropped) {

    public WorkerLines(
            boolean known,
            List<Line> lines,
            long nextOffset,
            long reachedAt,
            boolean more,
            String problem) {
        this(known, lines, nextOffset, reachedAt, more, problem, "", false, false);
    }

    public WorkerLines {
        lines = List.copyOf(lines);
    }

    /// {@return no lines, and why}
    public static WorkerLines missing(Question question, String problem) {
        return new WorkerLines(false, List.of(), question.offset(), 0, false, problem);
    }

    /// One line, or several if the question was `joined`.
    ///
    /// @param offset where it begins in the log
    /// @param at when it was written, epoch milliseconds on its node's clock
    /// @param bytes as the worker wrote them, without the last line end
    /// @param open whether the next one goes on with it: it was too long, or has no end yet
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Line(long offset, long at, byte[] bytes, boolean open) {

        public Line(long offset, long at, String text, boolean open) {
            this(offset, at, text.getBytes(StandardCharsets.UTF_8), open);
        }

        public String text() {
            return new String(bytes, StandardCharsets.UTF_8);
        }

        /// {@return each of its lines alone}
        public List<Line> split() {
            List<Line> lines = new ArrayList<>();
            for (int from = 0, end = 0; end <= bytes.length; end++) {
                if (end == bytes.length || bytes[end] == '\n') {
                    byte[] one = Arrays.copyOfRange(bytes, from, end);
                    lines.add(new Line(offset + from, at, one, open && end == bytes.length));
                    from = end + 1;
                }
            }
            return lines;
        }
    }

    /// A worker of an attempt.
    public record Worker(long jobId, long epoch, int rank) {}

    /// What is asked of a node.
    ///
    /// @param offset from the start of the log
    /// @param sinceAt only what was written then or later, epoch milliseconds; 0 for all
    /// @param pattern only lines in which this regular expression is found; empty for all
    /// @param tail only so many from the end; 0 for all
    /// @param mostBytes most bytes wanted, at most 1 MiB
    /// @param whole whether a last line that has no end yet is left for later
    /// @param watch whether the node is to say when the log grows
    /// @param joined whether whole lines of the same time may come as one
    @RecordBuilder
    public record Question(
            int nodeId,
            Worker worker,
            long offset,
            long sinceAt,
            String pattern,
            int tail,
            int mostBytes,
            boolean whole,
            boolean watch,
            boolean joined) {

        public Question(
                int nodeId,
                Worker worker,
                long offset,
                long sinceAt,
                String pattern,
                int tail,
                int mostBytes,
                boolean whole) {
            this(nodeId, worker, offset, sinceAt, pattern, tail, mostBytes, whole, false, false);
        }

        /// {@return whether every line is wanted from the first answered one on}
        public boolean everything() {
            return pattern.isEmpty();
        }
    }
}
