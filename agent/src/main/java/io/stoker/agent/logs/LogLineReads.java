package io.stoker.agent.logs;

import com.google.protobuf.ByteString;
import io.stoker.agent.cleanup.Deletions;
import io.stoker.agent.core.WorkerKey;
import io.stoker.protocol.proto.LogLines;
import io.stoker.protocol.proto.ReadLines;
import io.stoker.spec.document.BoundedPattern;
import io.stoker.spec.document.Redraws;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Predicate;

/// Answers requests for lines of workers' logs. Lines that are not wanted stay on the node.
///
/// @param workers where the workers' directories are
/// @param silent whether a worker without a log is known, and has only said nothing
public record LogLineReads(Path workers, Predicate<WorkerKey> silent) {

    /// Longest line; a longer one comes in parts.
    static final int LONGEST_LINE = 64 << 10;

    private static final int MOST_BYTES = 1 << 20;

    /// Bytes that one request may look through for a pattern.
    private static final long MOST_SEARCHED = 32 << 20;

    /// Steps that one request may take for a pattern.
    private static final long MOST_STEPS = 300_000_000;

    /// How often a reader of whole lines sees a progress bar.
    private static final long REDRAW_MILLIS = 10_000;

    /// What a line takes beside its text.
    private static final int LINE_BYTES = 24;

    /// {@return the lines}
    public LogLines read(ReadLines request) {
        WorkerKey key = new WorkerKey(request.getJobId(), request.getEpoch(), request.getRank());
        LogFile log = LogFile.of(workers, key);
        LogLines.Builder answer =
                LogLines.newBuilder()
                        .setRequest(request.getRequest())
                        .setNextOffset(request.getOffset());
        try (FileChannel text = FileChannel.open(log.text(), StandardOpenOption.READ);
                WriteTimes times = WriteTimes.open(log)) {
            answer.setKnown(true);
            long changedAt = Files.getLastModifiedTime(log.text()).toMillis();
            new Search(request, answer, text, times, Gap.of(log), changedAt).run();
        } catch (IllegalArgumentException noPattern) {
            answer.setProblem(String.valueOf(noPattern.getMessage()));
        } catch (NoSuchFileException nothingSaid) {
            String deleted = new Deletions(workers).explain(log.directory()).orElse("");
            answer.setKnown(deleted.isEmpty() && silent.test(key)).setDeleted(deleted);
        } catch (IOException unreadable) {
            answer.setProblem("its log cannot be read: " + unreadable);
        }
        return answer.build();
    }

    private static final class Search {
        private final ReadLines request;
        private final LogLines.Builder answer;
        private final FileChannel file;
        private final WriteTimes times;
        private final Gap gap;
        private final long changedAt;
        private final long size;
        private final long mostBytes;
        private final Optional<BoundedPattern> pattern;
        private final ArrayDeque<LogLines.Line> lines = new ArrayDeque<>();
        private long bytes;
        private long start;
        private boolean shortened;

        Search(
                ReadLines request,
                LogLines.Builder answer,
                FileChannel file,
                WriteTimes times,
                Gap gap,
                long changedAt)
                throws IOException {
            this.request = request;
            this.answer = answer;
            this.file = file;
            this.times = times;
            this.gap = gap;
            this.changedAt = changedAt;
            this.size = file.size();
            this.mostBytes = Math.clamp(request.getMostBytes(), 1, MOST_BYTES);
            this.pattern =
                    Optional.of(request.getPattern())
                            .filter(text -> !text.isEmpty())
                            .map(BoundedPattern::of);
        }

        void run() throws IOException {
            run(pattern.isPresent() ? MOST_SEARCHED : MOST_BYTES);
            if (pattern.isEmpty()
                    && shortened
                    && lines.size() < request.getTail()
                    && size > MOST_BYTES) {
                // A progress bar has filled what was read, and hides the lines before it.
                lines.clear();
                bytes = 0;
                answer.clearLines();
                run(MOST_SEARCHED);
            }
        }

        /// @param reach how far before the end a tail begins
        private void run(long reach) throws IOException {
            long mostRead = pattern.isPresent() ? MOST_SEARCHED : Long.MAX_VALUE;
            long start = Math.clamp(request.getOffset(), 0, size);
            if (request.getSinceAt() > 0) {
                start = Math.max(start, times.offsetAt(request.getSinceAt()));
            }
            if (request.getTail() > 0) {

                start = size - start > reach ? lineStart(size - reach) : start;
            }
            long offset = gap.skip(Math.min(start, size));
            long firstRead = offset;
            this.start = start;
            while (offset < size && !full() && offset - firstRead < mostRead) {
                ByteBuffer block = read(offset);
                if (!block.hasRemaining()) {
                    break;
                }
                int from = 0;
                while (from < block.limit() && !full()) {
                    int end = lineEnd(block, from);
                    boolean ends = end > from && block.get(end - 1) == '\n';
                    boolean atEnd = offset + end >= size;
                    if (!ends && end == block.limit() && !atEnd && from > 0) {
                        break; // The next block has all of it.
                    }
                    if (!ends && atEnd && request.getWhole()) {
                        finish(
                                offset
                                        + from
                                        + takeRedraws(offset + from, block.slice(from, end - from)),
                                false);
                        return;
                    }
                    end = joinedEnd(offset, block, from, end);
                    take(offset + from, block.slice(from, end - from), !ends);
                    from = end;
                }
                offset = gap.skip(offset + from);
            }
            finish(offset, offset < size);
        }

        /// {@return the end of the last line that goes with the one from `from` to `end`}
        private int joinedEnd(long offset, ByteBuffer block, int from, int end) throws IOException {
            if (!request.getJoined()
                    || pattern.isPresent()
                    || request.getTail() > 0
                    || block.get(end - 1) != '\n') {
                return end;
            }
            long room = Math.min(LONGEST_LINE, mostBytes - bytes);
            long sameTime = times.sameTimeUntil(offset + end) - offset;
            int last = Math.clamp(Math.min(from + room, sameTime), end, block.limit());
            while (block.get(last - 1) != '\n') {
                last--;
            }
            return last;
        }

        /// {@return how much of an unfinished line was taken}
        private int takeRedraws(long offset, ByteBuffer text) throws IOException {
            int cut = lastReturn(text, 0, text.limit());
            if (cut <= 0
                    || request.getTail() == 0
                            && times.at(offset + cut, changedAt) - times.at(offset + 1, changedAt)
                                    < REDRAW_MILLIS) {
                return 0;
            }
            take(offset, text.slice(0, cut), true);
            return cut;
        }

        private static int lastReturn(ByteBuffer block, int from, int end) {
            int at = end - 1;
            while (at >= from && block.get(at) != '\r') {
                at--;
            }
            return at;
        }

        private boolean full() {
            return request.getTail() == 0 && bytes >= mostBytes
                    || pattern.isPresent() && pattern.get().steps() > MOST_STEPS;
        }

        private ByteBuffer read(long offset) throws IOException {
            long most = Math.min(4L * LONGEST_LINE, size - offset);
            ByteBuffer block = ByteBuffer.allocate((int) gap.before(offset, most));
            while (block.hasRemaining() && file.read(block, offset + block.position()) > 0) {
                // Until the block is full; a worker may cut its file meanwhile.
            }
            return block.flip();
        }

        private static int lineEnd(ByteBuffer block, int from) {
            int last = Math.min(block.limit(), from + LONGEST_LINE);
            for (int i = from; i < last; i++) {
                if (block.get(i) == '\n') {
                    return i + 1;
                }
            }
            // A long line is cut between two drawings of a progress bar, or else before a
            // character.
            if (last - from == LONGEST_LINE && lastReturn(block, from, last) > from) {
                return lastReturn(block, from, last);
            }
            int cut = last;
            while (cut < block.limit() && cut > last - 3 && (block.get(cut) & 0xC0) == 0x80) {
                cut--;
            }
            return cut;
        }

        private long lineStart(long near) throws IOException {
            ByteBuffer block = read(gap.skip(near));
            return gap.skip(near) + lineEnd(block, 0);
        }

        private void take(long offset, ByteBuffer text, boolean open) throws IOException {
            long at = times.at(offset + text.limit(), changedAt);
            int end = open ? text.limit() : text.limit() - 1;
            byte[] line = new byte[end];
            text.get(line);
            if (at < request.getSinceAt()) {
                return;
            }
            if (pattern.isPresent() || request.getTail() > 0) {
                String decoded = new String(line, StandardCharsets.UTF_8);
                if (Redraws.in(decoded)) {
                    takeDrawing(offset, at, decoded, open);
                    return;
                }
                if (pattern.isPresent() && !pattern.get().foundIn(decoded)) {
                    return;
                }
            }
            add(offset, at, line, open);
        }

        /// Of a progress bar, a search takes the last match and a tail the last drawing.
        private void takeDrawing(long offset, long at, String line, boolean open) {
            shortened = true;
            if (pattern.isPresent()) {
                Redraws.newestWith(pattern.get(), line)
                        .ifPresent(match ->
                                add(offset, at, match.getBytes(StandardCharsets.UTF_8), false));
                return;
            }
            while (!lines.isEmpty() && lines.getLast().getOpen()) {
                bytes -= lines.removeLast().getText().size() + LINE_BYTES;
            }
            String newest = Redraws.newest(line) + (open && line.endsWith("\r") ? "\r" : "");
            add(offset, at, newest.getBytes(StandardCharsets.UTF_8), open);
        }

        private void add(long offset, long at, byte[] line, boolean open) {
            lines.add(
                    LogLines.Line.newBuilder()
                            .setOffset(offset)
                            .setAt(at)
                            .setText(ByteString.copyFrom(line))
                            .setOpen(open)
                            .build());
            bytes += line.length + LINE_BYTES;
            while (request.getTail() > 0
                    && (lines.size() > request.getTail() || bytes > MOST_BYTES)) {
                bytes -= lines.remove().getText().size() + LINE_BYTES;
            }
        }

        private void finish(long offset, boolean more) throws IOException {
            answer.addAllLines(lines)
                    .setNextOffset(offset)
                    .setReachedAt(times.at(offset, changedAt))
                    .setDropped(gap.length() > 0 && start < gap.to() && offset >= gap.to())
                    .setMore(more);
        }
    }
}
