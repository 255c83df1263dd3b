package io.stoker.agent;

import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An agent's directory, held by one agent at a time: two agents on one directory would both adopt
/// its workers.
final class DataDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private final Path path;
    private final FileChannel lockFile;
    private final String incarnation;
    private final boolean isNew;

    private DataDirectory(Path path, FileChannel lockFile, String incarnation, boolean isNew) {
        this.path = path;
        this.lockFile = lockFile;
        this.incarnation = incarnation;
        this.isNew = isNew;
    }

    static DataDirectory open(Path path) throws IOException {
        try {
            Files.createDirectories(path);
        } catch (FileSystemException notAllowed) {
            throw new IOException(
                    "the agent's data directory %s cannot be made (%s); name another one"
                            .formatted(path, notAllowed.getClass().getSimpleName()),
                    notAllowed);
        }
        if (!Files.isWritable(path)) {
            throw new IOException(
                    "the agent's data directory %s is not writable; name another one or change its owner"
                            .formatted(path));
        }
        FileChannel lockFile =
                FileChannel.open(
                        path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock(lockFile).isEmpty()) {
            lockFile.close();
            throw new IOException(
                    "another agent uses %s; stop it, or give this one a directory of its own"
                            .formatted(path));
        }
        return identify(path, lockFile);
    }

    private static Optional<FileLock> lock(FileChannel file) throws IOException {
        try {
            return Optional.ofNullable(file.tryLock());
        } catch (OverlappingFileLockException heldByThisProcess) {
            return Optional.empty();
        }
    }

    /// Deleting the file gives the node a new identity. Any other change is damage, and is undone
    /// from a second copy: a link, which shares no block with the file.
    private static DataDirectory identify(Path path, FileChannel lockFile) throws IOException {
        Path file = path.resolve("incarnation");
        Path link = path.resolve("incarnation-copy");
        boolean exists = Files.exists(file);
        String stored = exists ? Files.readString(file, StandardCharsets.ISO_8859_1).strip() : "";
        String copy = Files.isSymbolicLink(link) ? Files.readSymbolicLink(link).toString() : "";
        String known = exists && !copy.isEmpty() ? copy : stored;
        // A first start on a full disk could leave an empty file.
        String id = known.isEmpty() ? UUID.randomUUID().toString() : known;
        if (!id.equals(copy)) {
            link(link, id);
        }
        if (!id.equals(stored)) {
            if (!known.isEmpty()) {
                LOG.warn("{} was damaged, and is restored from {}; check the disk", file, link);
            }
            AtomicFile.of(file).writeDurably(id + "\n");
        }
        return new DataDirectory(path, lockFile, id, known.isEmpty());
    }

    private static void link(Path link, String id) throws IOException {
        Files.deleteIfExists(link);
        try {
            Files.createSymbolicLink(link, Path.of(id));
        } catch (IOException | InvalidPathException diskFull) {
            LOG.warn("{} could not be made: {}", link, diskFull.toString());
        }
    }

    /// {@return whether this start has made the incarnation}
    boolean isNew() {
        return isNew;
    }

    Path path() {
        return path;
    }

    /// {@return an id that lasts as long as the directory}
    String incarnation() {
        return incarnation;
    }

    /// {@return a name for things outside the directory, the same for every agent that uses it}
    String token() {
        return HexFormat.of().toHexDigits(incarnation.hashCode());
    }

    Path journal() {
        return path.resolve("agent.journal");
    }

    @Override
    public void close() throws IOException {
        lockFile.close();
    }
}
