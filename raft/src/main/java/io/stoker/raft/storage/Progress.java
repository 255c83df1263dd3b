package io.stoker.raft.storage;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// How far a member has come, kept apart from Ratis' files. Without it, a log that lost its end
/// looks like a shorter log, and Ratis' small files have no checksum.
///
/// It is written after what it records is on the disk, and is not synced. So a power cut can leave
/// it behind the other files, but never ahead of them.
///
/// ```
/// size:int | version:byte seat entry at term vote members | CRC32C:int | bytes of a longer one
/// ```
///
/// @param entry the newest entry that was committed, -1 before the first
/// @param at when it was applied, epoch ms
/// @param vote whom the member voted for in that term, empty for nobody
/// @param members the newest committed entry that names the members; an empty one before the first
public record Progress(
        Seat seat, long entry, long at, long term, String vote, LogEntryProto members) {

    private static final int VERSION = 1;
    private static final int MAX_BYTES = 1 << 16;

    static Path file(Path journal) {
        return journal.resolve("progress");
    }

    static Progress none(Seat seat) {
        return new Progress(seat, -1, 0, 0, "", LogEntryProto.getDefaultInstance());
    }

    /// {@return the record of this cluster; empty when there is none that can be read}
    static Optional<Progress> read(Path journal, Seat seat) {
        return read(journal).filter(found -> found.seat.cluster().equals(seat.cluster()));
    }

    static Optional<Progress> read(Path journal) {
        try (InputStream file = Files.newInputStream(file(journal))) {
            var framed = new DataInputStream(new ByteArrayInputStream(file.readNBytes(MAX_BYTES)));
            byte[] body = framed.readNBytes(Math.max(0, framed.readInt()));
            var in = new DataInputStream(new ByteArrayInputStream(body));
            if (framed.readInt() != checksum(body) || in.readByte() != VERSION) {
                return Optional.empty();
            }
            return Optional.of(
                    new Progress(
                            new Seat(new UUID(in.readLong(), in.readLong()), in.readUTF()),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readUTF(),
                            LogEntryProto.parseFrom(in)));
        } catch (IOException missingOrDamaged) {
            return Optional.empty();
        }
    }

    byte[] encode() throws IOException {
        var bytes = new ByteArrayOutputStream(512);
        var out = new DataOutputStream(bytes);
        out.writeByte(VERSION);
        out.writeLong(seat.cluster().getMostSignificantBits());
        out.writeLong(seat.cluster().getLeastSignificantBits());
        out.writeUTF(seat.id());
        out.writeLong(entry);
        out.writeLong(at);
        out.writeLong(term);
        out.writeUTF(vote);
        members.writeTo(out);
        byte[] body = bytes.toByteArray();
        return ByteBuffer.allocate(body.length + 2 * Integer.BYTES)
                .putInt(body.length)
                .put(body)
                .putInt(checksum(body))
                .array();
    }

    private static int checksum(byte[] body) {
        var crc = new CRC32C();
        crc.update(body);
        return (int) crc.getValue();
    }
}
