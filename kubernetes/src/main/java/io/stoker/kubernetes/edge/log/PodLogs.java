package io.stoker.kubernetes.edge.log;

import io.stoker.server.port.WorkerLines;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;

/// The log of a pod, as workers' logs are read: by offset. The apiserver knows no offsets, so each
/// read streams the log from its start, and keeps only its answer.
public abstract class PodLogs<T> {
    /// A longer line is taken in parts.
    private static final int MAX_LINE_BYTES = 1 << 20;

    private byte[] pending = new byte[256];
    private int length;
    private boolean stamped = true;
    private long at;
    private long size;
    private boolean ended;

    /// {@return whether more is wanted}
    abstract boolean take(WorkerLines.Line line);

    /// @param logBytes how much has been read, without the times
    abstract T answer(long logBytes);

    /// {@return whether more is wanted}
    ///
    /// @param piece the next bytes of lines that each begin with their time
    public final synchronized boolean read(ByteBuffer piece) {
        while (!ended && piece.hasRemaining()) {
            byte next = piece.get();
            if (next == '\n') {
                flush(false);
                continue;
            }
            boolean insideCharacter = (next & 0xC0) == 0x80 && length < MAX_LINE_BYTES + 3;
            if (length >= MAX_LINE_BYTES && !insideCharacter) {
                flush(true);
            }
            if (length == pending.length) {
                pending = Arrays.copyOf(pending, 2 * length);
            }
            pending[length++] = next;
        }
        return !ended;
    }

    public final synchronized T finish() {
        if (!ended && length > 0) {
            flush(true);
        }
        ended = true;
        return answer(size);
    }

    private void flush(boolean open) {
        String text = new String(pending, 0, length, StandardCharsets.UTF_8);
        length = 0;
        if (stamped) {
            int space = text.indexOf(' ');
            try {
                at = Instant.parse(text.substring(0, Math.max(0, space))).toEpochMilli();
            } catch (DateTimeParseException messageOfTheKubelet) {
                ended = true;
                return;
            }
            text = text.substring(space + 1);
        }
        stamped = !open;
        var line = new WorkerLines.Line(size, at, text, open);
        size += bytes(line);
        ended = !take(line);
    }

    static int bytes(WorkerLines.Line line) {
        return line.bytes().length + (line.open() ? 0 : 1);
    }
}
