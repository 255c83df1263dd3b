package io.stoker.raft.storage;

import io.stoker.raft.api.JournalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/// Keeps two processes from writing to one journal. The operating system drops it with the process.
public final class DirectoryLock implements AutoCloseable {

    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /// {@return the lock on a directory, which is made when missing}
    public static DirectoryLock acquire(Path directory) throws JournalException {
        FileChannel channel = open(directory);
        try {
            if (tryLock(channel, false).isEmpty()) {
                channel.close();
                throw inUse(directory, "stop it, or choose another directory with --data-dir");
            }
            channel.truncate(0);
            String pid = ProcessHandle.current().pid() + "\n";
            channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)), 0);
            return new DirectoryLock(channel);
        } catch (IOException broken) {
            throw unusable(directory, broken);
        }
    }

    /// {@return a lock that keeps everybody from writing into a directory, and writes nothing
    /// itself; empty for a copy without a lock file, which nobody can be at work in}
    public static Optional<DirectoryLock> forReading(Path directory) throws JournalException {
        Path file = directory.resolve("lock");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
            if (tryLock(channel, true).isEmpty()) {
                channel.close();
                throw inUse(directory, "stop it, or copy the directory and name the copy");
            }
            return Optional.of(new DirectoryLock(channel));
        } catch (IOException broken) {
            throw new JournalException(
                    "data directory %s cannot be read: %s".formatted(directory, broken), broken);
        }
    }

    private static JournalException inUse(Path directory, String wayOut) throws IOException {
        String holder = Files.readString(directory.resolve("lock")).strip();
        return new JournalException(
                "data directory %s: in use by another Stoker process%s; %s"
                        .formatted(
                                directory,
                                holder.isEmpty() ? "" : " (pid " + holder + ")",
                                wayOut));
    }

    private static FileChannel open(Path directory) throws JournalException {
        try {
            Files.createDirectories(directory);
            keepToOneself(directory);
            return FileChannel.open(
                    directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException refused) {
            throw unusable(directory, refused);
        }
    }

    /// A journal holds what people run, and the key that signs their jobs' tokens: other users of
    /// the machine shall not read it.
    public static void keepToOneself(Path directory) throws IOException {
        try {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        } catch (FileSystemException ofAnotherOwner) {
            // Such as a volume that is lent to this user: who may read it is its owner's matter.
        }
    }

    private static Optional<FileLock> tryLock(FileChannel channel, boolean shared)
            throws IOException {
        try {
            return Optional.ofNullable(channel.tryLock(0, Long.MAX_VALUE, shared));
        } catch (OverlappingFileLockException heldByThisProcess) {
            return Optional.empty();
        }
    }

    private static JournalException unusable(Path directory, IOException why) {
        return new JournalException(
                "data directory %s: cannot be written (%s); make it writable for user '%s', or choose another with --data-dir"
                        .formatted(directory, why, System.getProperty("user.name")),
                why);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
