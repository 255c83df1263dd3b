package io.stoker.protocol.files;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Sha256;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Remembers the chunks of each folder's last upload, in a file `checksum:32 | size:8 | hashes`.
/// The checksum also covers the folder's [FolderState], so it fails for a changed folder and for a
/// damaged file alike.
final class UploadCache {
    static final int MAX_FOLDERS = 100;
    private static final int CHECKSUM_BYTES = 32;

    private final Path directory;
    private final Path file;

    /// @param bytes the archive's size
    record Entry(long bytes, ByteBuffer hashes) {}

    UploadCache(Path directory, Path folder) {
        this.directory = directory;
        this.file =
                directory.resolve(Sha256.hex(folder.toString().getBytes(StandardCharsets.UTF_8)));
    }

    Optional<Entry> read(FolderState state) {
        try {
            byte[] stored =
                    Files.isRegularFile(file)
                            ? SmallFile.bytes(file, Frames.MAX_BYTES)
                            : new byte[0];
            if (stored.length <= CHECKSUM_BYTES + Long.BYTES
                    || !Arrays.equals(
                            Arrays.copyOf(stored, CHECKSUM_BYTES), checksum(state, stored))) {
                return Optional.empty();
            }
            ByteBuffer content = ByteBuffer.wrap(stored).position(CHECKSUM_BYTES);
            return Optional.of(new Entry(content.getLong(), content.slice()));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    void write(FolderState state, long bytes, byte[] hashes) {
        ByteBuffer stored = ByteBuffer.allocate(CHECKSUM_BYTES + Long.BYTES + hashes.length);
        stored.position(CHECKSUM_BYTES).putLong(bytes).put(hashes);
        stored.put(0, checksum(state, stored.array()));
        try {
            Files.createDirectories(directory);
            AtomicFile.secret(file).write(part -> Files.write(part, stored.array()));
            for (Path old : surplus()) {
                Files.deleteIfExists(old);
            }
        } catch (IOException | UncheckedIOException unwritable) {
            // The next upload reads the folder again.
        }
    }

    private List<Path> surplus() throws IOException {
        record Written(Path file, long at) {}
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(one -> new Written(one, one.toFile().lastModified()))
                    .sorted(Comparator.comparingLong(Written::at).reversed())
                    .skip(MAX_FOLDERS)
                    .map(Written::file)
                    .toList();
        }
    }

    private static byte[] checksum(FolderState state, byte[] stored) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(state.digest());
        digest.update(stored, CHECKSUM_BYTES, stored.length - CHECKSUM_BYTES);
        return digest.digest();
    }
}
