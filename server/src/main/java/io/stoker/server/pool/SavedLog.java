package io.stoker.server.pool;

import io.stoker.server.port.Controller.LogPiece;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.port.WorkerLines.Line;
import io.stoker.spec.document.BoundedPattern;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One read of a saved log. The file has the size of the whole log, then blocks of lines with the
/// offsets and times that they had on the node.
final class SavedLog implements AutoCloseable {
    private static final int MAX_ANSWER_BYTES = 1 << 20;
    private static final int LINE_BYTES = 24;
    private static final long MAX_STEPS = 50_000_000;

    private final DataInputStream in;
    private final ArrayDeque<Line> found = new ArrayDeque<>();
    private long foundBytes;

    SavedLog(Path file) throws IOException {
        in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)));
    }

    static void write(DataOutputStream out, Line block) throws IOException {
        out.writeLong(block.offset());
        out.writeLong(block.at());
        out.writeBoolean(block.open());
        out.writeInt(block.bytes().length);
        out.write(block.bytes());
    }

    /// {@return the next block, without what lies before `from`}
    private @Nullable Line next(long from) throws IOException {
        while (in.available() > 0) {
            long offset = in.readLong();
            long at = in.readLong();
            boolean open = in.readBoolean();
            byte[] bytes = in.readNBytes(Math.max(0, in.readInt()));
            var block = new Line(offset, at, bytes, open);
            if (end(block) > from) {
                int read = Math.clamp(from - offset, 0, bytes.length);
                return new Line(
                        offset + read, at, Arrays.copyOfRange(bytes, read, bytes.length), open);
            }
        }
        return null;
    }

    private static long end(Line line) {
        return line.offset() + line.bytes().length + (line.open() ? 0 : 1);
    }

    LogPiece piece(long offset, int maxBytes) throws IOException {
        long size = in.readLong();
        long from = Math.clamp(offset < 0 ? size + offset : offset, 0, size);
        Line block = next(from);
        long start = block == null ? size : block.offset();
        var text = new ByteArrayOutputStream();
        while (block != null && block.offset() == start + text.size() && text.size() < maxBytes) {
            text.writeBytes(block.bytes());
            if (!block.open()) {
                text.write('\n');
            }
            block = next(from);
        }
        byte[] data = Arrays.copyOf(text.toByteArray(), Math.min(text.size(), maxBytes));
        return new LogPiece(true, start, size, data);
    }

    WorkerLines lines(WorkerLines.Question asked) throws IOException {
        long size = in.readLong();
        BoundedPattern pattern = asked.everything() ? null : BoundedPattern.of(asked.pattern());
        long offset = asked.offset();
        long at = 0;
        boolean dropped = false;
        for (Line block = next(offset); block != null; block = next(offset)) {
            at = block.at();
            if (at >= asked.sinceAt()) {
                dropped |= block.offset() > offset;
                for (Line line : block.split()) {
                    if (isFull(asked, pattern)) {
                        return answer(line.offset(), at, true, dropped);
                    }
                    if (pattern == null || pattern.foundIn(line.text())) {
                        dropped &= !add(line, asked.tail());
                    }
                }
            }
            offset = end(block);
        }
        return answer(Math.max(offset, size), at, false, dropped);
    }

    private boolean isFull(WorkerLines.Question asked, @Nullable BoundedPattern pattern) {
        return asked.tail() == 0 && foundBytes >= Math.clamp(asked.mostBytes(), 1, MAX_ANSWER_BYTES)
                || pattern != null && pattern.steps() > MAX_STEPS;
    }

    /// {@return whether a tail has lost its first line, and so begins later}
    private boolean add(Line line, int tail) {
        found.add(line);
        foundBytes += line.bytes().length + LINE_BYTES;
        int before = found.size();
        while (tail > 0 && (found.size() > tail || foundBytes > MAX_ANSWER_BYTES)) {
            foundBytes -= found.removeFirst().bytes().length + LINE_BYTES;
        }
        return found.size() < before;
    }

    private WorkerLines answer(long nextOffset, long at, boolean more, boolean dropped) {
        String why = dropped ? "only the end of its log was saved when its node left" : "";
        return new WorkerLines(
                true, List.copyOf(found), nextOffset, at, more, "", why, false, dropped);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
