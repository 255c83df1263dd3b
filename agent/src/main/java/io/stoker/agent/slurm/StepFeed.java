package io.stoker.agent.slurm;

import com.google.protobuf.ByteString;
import io.stoker.protocol.proto.StepInputPieces;
import io.stoker.protocol.proto.StepStanding;
import io.stoker.protocol.proto.StepStart;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Sends the input of an `srun` to the parts of its step. The fastest task sets the pace, because
/// other tasks may never read; their nodes keep the pieces for them. One thread at a time.
final class StepFeed {

    /// Through the controller, at once.
    static final int REMOTE_BYTES = 768 << 10;

    private static final long MAX_PAUSE_MILLIS = 500;

    /// A part that has tasks which read.
    private static final class Reader {
        /// Pieces that its node has; negative until it has said so.
        long stored = -1;

        long read;
        long dueAt = Long.MIN_VALUE;
        long pauseMillis = 1;
    }

    private final InputPieces pieces;
    private final Map<Integer, Reader> readers = new HashMap<>();

    StepFeed(Ask ask, Map<Integer, StepStart> parts) {
        this.pieces = new InputPieces(ask.folder(), ask.files());
        parts.forEach((rank, part) -> {
            if (PartInput.readers(part) > 0) {
                readers.put(rank, new Reader());
            }
        });
    }

    /// {@return whether the command could not read its input to the end}
    boolean isBroken() {
        return !readers.isEmpty() && pieces.files().exists(pieces.folder().resolve("unreadable"));
    }

    /// For a step whose single reader has the command's own pipe.
    void releaseReader() {
        if (pieces.files().exists(pieces.folder().resolve("opened"))) {
            pieces.releaseReader("in");
        }
    }

    /// {@return whether a part should get [#next] now}
    boolean isDue(long now, int rank) {
        return readers.get(rank) instanceof Reader reader
                && now >= reader.dueAt
                && (reader.stored < 0 || pieces.isComplete(reader.stored));
    }

    /// {@return what a part can take now; nothing if it takes no input}
    Optional<StepInputPieces> next(long now, int rank, int enoughBytes) throws IOException {
        Reader reader = readers.get(rank);
        if (reader == null || !isDue(now, rank)) {
            return Optional.empty();
        }
        reader.dueAt = now + MAX_PAUSE_MILLIS;
        long fastest = readers.values().stream().mapToLong(one -> one.read).max().orElse(0);
        List<ByteString> some =
                reader.stored < 0
                        ? List.of()
                        : pieces.complete(reader.stored, fastest + InputPieces.WINDOW, enoughBytes);
        return Optional.of(
                StepInputPieces.newBuilder().setFirst(reader.stored).addAllPieces(some).build());
    }

    /// {@return false if the part runs without its input, because its agent is older than 0.6.0}
    boolean heard(long now, int rank, StepStanding standing) throws IOException {
        Reader reader = readers.get(rank);
        if (reader == null) {
            return true;
        }
        boolean ended = standing.getState() == StepStanding.State.ENDED;
        if (!standing.hasInput()) {
            return standing.getState() != StepStanding.State.RUNNING
                    && !(ended && standing.getMessage().isEmpty());
        }
        long stored = Math.max(reader.stored, standing.getInput().getStored());
        long read = Math.max(reader.read, standing.getInput().getRead());
        boolean moved = stored > reader.stored || read > reader.read;
        reader.pauseMillis = moved ? 1 : Math.min(MAX_PAUSE_MILLIS, 2 * reader.pauseMillis);
        reader.dueAt = Math.min(reader.dueAt, now + reader.pauseMillis);
        reader.stored = stored;
        reader.read = read;
        if (moved) {
            release();
        }
        return true;
    }

    /// A part has ended, so the others no longer wait for it.
    void forget(int rank) throws IOException {
        if (readers.remove(rank) != null) {
            release();
        }
    }

    private void release() throws IOException {
        long everywhere = readers.values().stream().mapToLong(one -> one.stored).min().orElse(0);
        if (everywhere > 0 && pieces.deleteBefore(everywhere)) {
            pieces.wake("in");
        }
    }
}
