package io.stoker.raft.storage;

import io.stoker.raft.api.JournalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/// Who belonged to the group when a member last heard of a change, as Ratis leaves it on disk.
public final class StoredMembers {

    private StoredMembers() {}

    /// {@return ids of the members; empty when the directory never heard of any}
    ///
    /// @throws JournalException when the file is damaged: a member that forgot the others might
    ///   lead without them
    public static Optional<List<String>> read(Path group) throws JournalException {
        List<String> ids = peers(group).stream().map(peer -> peer.getId().toStringUtf8()).toList();
        return ids.isEmpty() ? Optional.empty() : Optional.of(ids);
    }

    /// {@return the members with their addresses}
    public static List<RaftPeerProto> peers(Path group) throws JournalException {
        Path file = group.resolve("current").resolve("raft-meta.conf");
        try {
            if (!Files.exists(file)) {
                return List.of();
            }
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(file));
            if (entry.getConfigurationEntry().getPeersList().isEmpty()) {
                throw damaged(file, "it names no member");
            }
            return newest(entry, group).getConfigurationEntry().getPeersList();
        } catch (InvalidProtocolBufferException broken) {
            throw damaged(file, String.valueOf(broken.getMessage()));
        } catch (IOException unreadable) {
            throw new JournalException(
                    "journal file %s cannot be read: %s".formatted(file, unreadable), unreadable);
        }
    }

    /// A replay stores each old set of members again, so after a stop the log may have a newer one.
    private static LogEntryProto newest(LogEntryProto stored, Path group) throws IOException {
        for (LogCheck.Segment segment : LogCheck.segments(group.resolve("current")).reversed()) {
            if (segment.end().orElse(Long.MAX_VALUE) <= stored.getIndex()) {
                break;
            }
            SegmentFile file = SegmentFile.read(segment.file(), segment.start());
            for (ByteBuffer bytes : file.entries().reversed()) {
                LogEntryProto entry = LogEntryProto.parseFrom(bytes);
                if (entry.getIndex() <= stored.getIndex()) {
                    return stored;
                }
                if (entry.hasConfigurationEntry()) {
                    return entry;
                }
            }
        }
        return stored;
    }

    private static JournalException damaged(Path file, String why) {
        return new JournalException(
                "journal file %s is damaged: %s. %s".formatted(file, why, LogCheck.WAY_OUT));
    }
}
