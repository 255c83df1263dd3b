package io.stoker.kubernetes.edge.log;

import io.stoker.server.port.Controller;
import io.stoker.server.port.WorkerLines;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/// Bytes of a pod's log, and its size.
public final class PodLogPiece extends PodLogs<Controller.LogPiece> {
    private final long offset;
    private final int maxBytes;
    private final Deque<WorkerLines.Line> kept = new ArrayDeque<>();

    /// @param offset from the end if it is negative
    public PodLogPiece(long offset, int maxBytes) {
        this.offset = offset;
        this.maxBytes = maxBytes;
    }

    @Override
    boolean take(WorkerLines.Line line) {
        long from = from(line.offset() + bytes(line));
        if (offset < 0 || line.offset() - from < maxBytes) {
            kept.add(line);
        }
        while (!kept.isEmpty() && kept.getFirst().offset() + bytes(kept.getFirst()) <= from) {
            kept.removeFirst();
        }
        return true;
    }

    @Override
    Controller.LogPiece answer(long logBytes) {
        var plain = new ByteArrayOutputStream();
        for (WorkerLines.Line line : kept) {
            plain.writeBytes(line.bytes());
            if (!line.open()) {
                plain.write('\n');
            }
        }
        long from = from(logBytes);
        int skipped = kept.isEmpty() ? 0 : (int) (from - kept.getFirst().offset());
        int end = skipped + Math.min(plain.size() - skipped, maxBytes);
        return new Controller.LogPiece(
                true, from, logBytes, Arrays.copyOfRange(plain.toByteArray(), skipped, end));
    }

    private long from(long logBytes) {
        return Math.clamp(offset < 0 ? logBytes + offset : offset, 0, logBytes);
    }
}
