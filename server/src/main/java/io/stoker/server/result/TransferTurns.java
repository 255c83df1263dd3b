package io.stoker.server.result;

import io.stoker.model.edge.BulkInputStream;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPeer;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the transfers that pass through the leader, each of which holds a few MiB, or 16 from the
/// store. One that has not got on for some seconds no longer counts, so a stalled node delays
/// nobody else.
final class TransferTurns {
    /// A sixth of the heap at most, for a leader that also holds the state.
    private static final long MAX_MOVING =
            Math.clamp(Runtime.getRuntime().maxMemory() / (96L << 20), 4, 32);

    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long POLL_MILLIS = 100;

    /// When each transfer last got on.
    private final Set<AtomicLong> moving = new HashSet<>();

    /// {@return a source whose reads wait for their turn}
    ResultSource limit(ResultSource source) {
        return new ResultSource() {
            @Override
            public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
                    throws IOException {
                return source.list(folder, listing);
            }

            @Override
            public ResultPeer locate(ResultFolder folder) throws IOException {
                return source.locate(folder);
            }

            @Override
            public InputStream read(ResultFolder folder, List<ResultEntry> files)
                    throws IOException {
                AtomicLong turn = enter();
                try {
                    return watched(source.read(folder, files), turn);
                } catch (IOException failed) {
                    leave(turn);
                    throw failed;
                }
            }
        };
    }

    private InputStream watched(InputStream files, AtomicLong turn) {
        return new BulkInputStream() {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                turn.set(System.nanoTime());
                return files.read(into, offset, length);
            }

            @Override
            public void close() throws IOException {
                leave(turn);
                files.close();
            }
        };
    }

    private synchronized AtomicLong enter() throws InterruptedIOException {
        try {
            while (moving.stream()
                            .filter(at -> System.nanoTime() - at.get() < STALLED_NANOS)
                            .count()
                    >= MAX_MOVING) {
                wait(POLL_MILLIS);
            }
        } catch (InterruptedException closing) {
            throw new InterruptedIOException("the controller is shutting down");
        }
        var turn = new AtomicLong(System.nanoTime());
        moving.add(turn);
        return turn;
    }

    private synchronized void leave(AtomicLong turn) {
        moving.remove(turn);
        notifyAll();
    }
}
