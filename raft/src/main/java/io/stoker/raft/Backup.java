package io.stoker.raft;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.Sha256;
import io.stoker.model.identity.Timeline;
import io.stoker.model.image.StateImage;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.SnapshotCodec;
import io.stoker.raft.api.JournalException;
import io.stoker.raft.storage.DirectoryLock;
import io.stoker.raft.storage.Seat;
import io.stoker.raft.storage.SnapshotFiles;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;

/// The state of a whole cluster in one file, and a new cluster that begins with it.
///
/// ```
/// "stoker backup 2\n" | snapshot | files | history, if any | SHA-256 of all before
/// ```
///
/// A history that fails halfway is followed by `cause | its length:int`, and the SHA-256 is
/// inverted, so that no release takes that part for a whole history.
///
/// Version 1 has no [files][BackupFiles].
public final class Backup {

    private static final byte[] MAGIC = "stoker backup 2\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] WITHOUT_FILES =
            "stoker backup 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int DIGEST_BYTES = 32;

    private Backup() {}

    /// Writes a backup.
    public static void write(StateImage image, OutputStream out) throws IOException {
        write(image, BackupFiles.NONE, _ -> {}, out);
    }

    /// Writes what follows the snapshot, and leaves the stream open.
    @FunctionalInterface
    public interface HistorySource {
        void write(OutputStream out) throws IOException;
    }

    /// @param files the size of each file, by its path within a data directory
    /// @param lacks a line for each part that could not be saved, with the cause
    public record Contents(SortedMap<String, Long> files, long historyBytes, List<String> lacks) {}

    /// The history cannot be read to its end. The message says why.
    public static final class HistoryFailure extends IOException {
        private static final long serialVersionUID = 1;

        public HistoryFailure(String cause) {
            super(cause);
        }
    }

    /// Lists a backup that [#read] has accepted.
    ///
    /// @param target gets its files, if present
    public static Contents unpack(Path file, Optional<Path> target)
            throws IOException, JournalException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            boolean hasFiles = Arrays.equals(in.readNBytes(MAGIC.length), MAGIC);
            SnapshotCodec.read(in);
            List<String> lacks = new ArrayList<>();
            SortedMap<String, Long> files =
                    hasFiles ? BackupFiles.read(in, target, lacks::add) : new TreeMap<>();
            long rest = in.transferTo(OutputStream.nullOutputStream()) - DIGEST_BYTES;
            Optional<String> failure = verify(file);
            failure.ifPresent(lacks::add);
            return new Contents(files, failure.isPresent() ? 0 : rest, lacks);
        } catch (MalformedException unreadable) {
            throw new JournalException(
                    "%s cannot be read: %s".formatted(file, unreadable.getMessage()), unreadable);
        }
    }

    /// Copies the history of a backup, if it has one, into a new file.
    public static void copyHistory(Path file, Contents contents, Path target) throws IOException {
        if (contents.historyBytes() == 0) {
            return;
        }
        Files.createDirectories(target.toAbsolutePath().getParent());
        AtomicFile.secret(target)
                .writeDurably(unfinished -> {
                    try (FileChannel source = FileChannel.open(file);
                            FileChannel copy =
                                    FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
                        long end = source.size() - DIGEST_BYTES;
                        for (long at = end - contents.historyBytes(); at < end; ) {
                            at += source.transferTo(at, end - at, copy);
                        }
                    }
                });
    }

    /// Writes a backup with the history of its cluster.
    ///
    /// @return what it lacks, if the history failed halfway
    public static Optional<String> write(
            StateImage image, BackupFiles files, HistorySource history, OutputStream out)
            throws IOException {
        DigestOutputStream digested = new DigestOutputStream(out, Sha256.newDigest());
        digested.write(MAGIC);
        SnapshotCodec.write(image, digested);
        files.write(digested);
        Optional<String> failure = Optional.empty();
        try {
            history.write(digested);
        } catch (HistoryFailure failed) {
            failure = Optional.of("the history: %.2000s".formatted(failed.getMessage()));
            byte[] cause = failure.get().getBytes(StandardCharsets.UTF_8);
            digested.write(cause);
            new DataOutputStream(digested).writeInt(cause.length);
        }
        digested.on(false);
        byte[] digest = digested.getMessageDigest().digest();
        digested.write(failure.isPresent() ? inverted(digest) : digest);
        digested.flush();
        return failure;
    }

    private static byte[] inverted(byte[] digest) {
        byte[] inverted = new byte[digest.length];
        for (int i = 0; i < digest.length; i++) {
            inverted[i] = (byte) ~digest[i];
        }
        return inverted;
    }

    /// Compares the checksum.
    ///
    /// @return why the history ends early, if it does
    private static Optional<String> verify(Path file) throws IOException, JournalException {
        long body = Files.size(file) - DIGEST_BYTES;
        MessageDigest digest = Sha256.newDigest();
        try (DigestInputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
            byte[] magic = in.readNBytes(MAGIC.length);
            if (body < MAGIC.length
                    || !Arrays.equals(magic, MAGIC) && !Arrays.equals(magic, WITHOUT_FILES)) {
                throw new JournalException(
                        "%s: expected a backup of `stoker backup`, found something else"
                                .formatted(file));
            }
            // Skipping would pass over the digest as well.
            byte[] piece = new byte[1 << 16];
            for (long left = body - MAGIC.length; left > 0; ) {
                int count = in.readNBytes(piece, 0, (int) Math.min(left, piece.length));
                left = count == 0 ? 0 : left - count;
            }
            byte[] found = digest.digest();
            byte[] stored = in.readNBytes(DIGEST_BYTES);
            if (Arrays.equals(stored, found)) {
                return Optional.empty();
            }
            if (!Arrays.equals(stored, inverted(found))) {
                throw new JournalException(
                        "%s is damaged or was cut off: its checksum is not that of its content; take another backup"
                                .formatted(file));
            }
        }
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(body - Integer.BYTES);
            byte[] cause = new byte[Math.clamp(in.readInt(), 0, 1 << 16)];
            in.seek(body - Integer.BYTES - cause.length);
            in.readFully(cause);
            return Optional.of(new String(cause, StandardCharsets.UTF_8));
        }
    }

    /// {@return a backup as it is written into a file}
    public static byte[] encode(StateImage image) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(1 << 16);
        try {
            write(image, out);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        return out.toByteArray();
    }

    /// {@return the state in a backup, after its checksum was compared}
    ///
    /// @throws JournalException when it is no backup, or not a whole one
    public static StateImage read(Path file) throws JournalException {
        try {
            verify(file);
            try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
                in.skipNBytes(MAGIC.length);
                return SnapshotCodec.read(in);
            }
        } catch (MalformedException unreadable) {
            throw new JournalException(
                    "%s cannot be read: %s. %s"
                            .formatted(
                                    file,
                                    unreadable.getMessage(),
                                    unreadable.newer()
                                            ? "Restore it with the version that wrote it, or a later one"
                                            : "Please report this: its checksum is right"),
                    unreadable);
        } catch (IOException unreadable) {
            throw new JournalException(
                    "%s cannot be read: %s".formatted(file, unreadable), unreadable);
        }
    }

    /// Makes the journal of the first member of a new cluster that begins with a state.
    ///
    /// The cluster is another one than the state is from: members of the old one are not listened
    /// to. Its terms are higher than any that the old one had or will have, so agents obey it and
    /// no longer the old one. Numbers of jobs and attempts go on behind a gap, for the old cluster
    /// may have given some after the backup.
    ///
    /// @param journal an empty or missing directory
    /// @param now epoch ms; a term a second is more than elections take
    /// @throws JournalException when the directory is in use or cannot be written
    public static void restore(StateImage image, Path journal, long now) throws JournalException {
        requireEmpty(journal);
        Seat seat = Seat.free(UUID.randomUUID());
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(journal.toFile()));
        try {
            Files.createDirectories(journal);
            DirectoryLock.keepToOneself(journal);
            long term = now / 1_000;
            try (RaftStorageImpl storage =
                    StorageImplUtils.initRaftStorage(
                            seat.cluster().toString(),
                            RaftStorage.StartupOption.FORMAT,
                            properties)) {
                SnapshotFiles snapshots = new SnapshotFiles();
                snapshots.init(storage);
                snapshots.write(
                        TermIndex.valueOf(term, 0),
                        image.forked(
                                seat.cluster().getLeastSignificantBits(),
                                Timeline.RESTORE_SKIP,
                                Timeline.RESTORE_SKIP));
                storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, null));
            }
            // Last: without it there is no journal here.
            seat.write(journal);
        } catch (IOException broken) {
            throw new JournalException(
                    "data directory %s: cannot be written (%s); empty it before you try again"
                            .formatted(journal, broken),
                    broken);
        }
    }

    private static void requireEmpty(Path directory) throws JournalException {
        if (!Files.exists(directory)) {
            return;
        }
        try (DirectoryStream<Path> content = Files.newDirectoryStream(directory)) {
            if (content.iterator().hasNext()) {
                throw new JournalException(
                        "data directory %s: expected an empty one, found files in it; choose another with --data-dir"
                                .formatted(directory));
            }
        } catch (IOException unreadable) {
            throw new JournalException(
                    "data directory %s cannot be read: %s".formatted(directory, unreadable),
                    unreadable);
        }
    }
}
