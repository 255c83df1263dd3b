package io.stoker.raft.storage;

import io.stoker.protocol.CommandCodec;
import io.stoker.protocol.MalformedException;
import io.stoker.raft.api.JournalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// Tells an operator which changes a journal lacks: by their entries, and by their times.
final class LossText {

    private LossText() {}

    static String of(Survey.Loss loss, Survey survey, Optional<Progress> progress) {
        String from =
                survey.lastIndex() < 0
                        ? "all changes"
                        : lastIntactAt(survey)
                                .map(at -> "the changes after " + time(at))
                                .orElse("the latest changes");
        String until =
                progress.filter(known -> known.entry() >= loss.lastKnown())
                        .map(known -> " up to " + time(known.at()))
                        .orElse("");
        return "journal file %s: %s. Entries %d to %d%s cannot be applied, which are %s%s"
                .formatted(
                        loss.file(),
                        loss.problem(),
                        survey.lastIndex() + 1,
                        loss.lastKnown(),
                        until.isEmpty() ? " or beyond" : "",
                        from,
                        until);
    }

    private static Optional<Long> lastIntactAt(Survey survey) {
        List<SnapshotFiles.Saved> snapshots = survey.snapshots();
        long covered = snapshots.isEmpty() ? -1 : snapshots.getLast().index();
        try {
            for (Survey.Piece piece : survey.log().reversed()) {
                for (ByteBuffer bytes : piece.read().entries().reversed()) {
                    LogEntryProto entry = LogEntryProto.parseFrom(bytes);
                    if (entry.getIndex() > covered && entry.hasStateMachineLogEntry()) {
                        ByteBuffer batch =
                                entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
                        return Optional.of(CommandCodec.decode(batch).getLast().at());
                    }
                }
            }
            return snapshots.isEmpty()
                    ? Optional.empty()
                    : Optional.of(SnapshotFiles.read(snapshots.getLast().file()).lastAt());
        } catch (IOException | MalformedException | JournalException unreadable) {
            return Optional.empty();
        }
    }

    private static Instant time(long at) {
        return Instant.ofEpochMilli(at).truncatedTo(ChronoUnit.SECONDS);
    }
}
