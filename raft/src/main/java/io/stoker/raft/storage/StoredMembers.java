package io.stoker.raft.storage;

import io.stoker.raft.api.JournalException;
import java.io.IOException;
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
        Path file = group.resolve("current").resolve("raft-meta.conf");
        try {
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(file));
            List<String> ids =
                    entry.getConfigurationEntry().getPeersList().stream()
                            .map(RaftPeerProto::getId)
                            .map(id -> id.toStringUtf8())
                            .toList();
            if (ids.isEmpty()) {
                throw damaged(file, "it names no member");
            }
            return Optional.of(ids);
        } catch (InvalidProtocolBufferException broken) {
            throw damaged(file, String.valueOf(broken.getMessage()));
        } catch (IOException unreadable) {
            throw new JournalException(
                    "journal file %s cannot be read: %s".formatted(file, unreadable), unreadable);
        }
    }

    private static JournalException damaged(Path file, String why) {
        return new JournalException(
                "journal file %s is damaged: %s. %s".formatted(file, why, LogCheck.WAY_OUT));
    }
}
