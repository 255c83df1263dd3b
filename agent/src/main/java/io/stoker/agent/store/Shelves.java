package io.stoker.agent.store;

import com.google.protobuf.ByteString;
import io.stoker.agent.os.Inode;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.store.disk.Disk;
import io.stoker.agent.store.disk.PartFile;
import io.stoker.protocol.proto.CheckpointEntry;
import io.stoker.protocol.proto.CheckpointManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.StampedLock;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One directory for each job, and what is known of its checkpoints. A job's directory holds packs,
/// manifests and, once the job is over, the file `ended` with the time. Safe for use by several
/// threads.
final class Shelves {
    private static final Logger LOG = LoggerFactory.getLogger(Shelves.class);
    private static final String ENDED = "ended";

    /// A file `ID.restored` says what the files of checkpoint ID looked like once it was put back.
    private static final String RESTORED = ".restored";

    /// A file `ID.signature` holds the controller's word that checkpoint ID is its job's own.
    private static final String SIGNATURE = ".signature";

    /// Jobs that share a lock only wait for each other's directories now and then.
    private static final int LOCKS = 256;

    private final Disk disk;
    private final Path directory;
    private final AtomicLong nextPack;
    private final Map<ContentId, Kept> kept = new ConcurrentHashMap<>();

    private final Map<ContentId, ByteString> signatures = new ConcurrentHashMap<>();

    /// What each job's directory took on the disk when it was last used.
    private final Map<Long, Long> usedBytes = new ConcurrentHashMap<>();

    private final Map<Long, Long> endedAt = new ConcurrentHashMap<>();
    private final List<StampedLock> locks = Stream.generate(StampedLock::new).limit(LOCKS).toList();

    private Shelves(Disk disk, Path directory, long firstPack) {
        this.disk = disk;
        this.directory = directory;
        this.nextPack = new AtomicLong(firstPack);
    }

    /// @param firstPack a number above that of any pack there is
    static Shelves open(Disk disk, Path directory, long firstPack) throws IOException {
        Shelves shelves = new Shelves(disk, directory, firstPack);
        Files.createDirectories(directory);
        for (Path job : list(directory)) {
            shelves.look(job);
        }
        return shelves;
    }

    private void look(Path job) throws IOException {
        long jobId = Long.parseLong(String.valueOf(job.getFileName()));
        boolean empty = true;
        for (Path file : list(job)) {
            String name = String.valueOf(file.getFileName());
            if (name.endsWith(PartFile.SUFFIX)) {
                disk.delete(file);
            } else if (name.equals(ENDED)) {
                endedAt.put(jobId, Long.parseLong(Files.readString(file).strip()));
            } else if (name.endsWith(Manifest.SUFFIX)) {
                empty &= !look(file, jobId);
            }
        }
        if (empty) {
            deleteAll(jobId);
        } else {
            measure(jobId);
        }
    }

    private boolean look(Path manifest, long jobId) {
        try {
            Kept found = Manifest.read(manifest).kept();
            if (found.origin().jobId() == jobId) {
                Path signature = place(jobId).resolve(found.id() + SIGNATURE);
                if (Files.exists(signature)) {
                    signatures.put(found.id(), ByteString.copyFrom(Files.readAllBytes(signature)));
                }
                kept.put(found.id(), found);
                return true;
            }
            LOG.error("checkpoints: {} belongs to job {}", manifest, found.origin().jobId());
        } catch (IOException damaged) {
            LOG.error("checkpoints: one is lost: {}", damaged.getMessage());
        }
        return false;
    }

    /// {@return the checkpoints of a job, the oldest first}
    List<Kept> kept(long jobId) {
        return kept.values().stream()
                .filter(one -> one.origin().jobId() == jobId)
                .sorted(Retention.OLDEST_FIRST)
                .toList();
    }

    Collection<Kept> all() {
        return List.copyOf(kept.values());
    }

    Optional<Kept> find(ContentId id) {
        return Optional.ofNullable(kept.get(id));
    }

    ByteString signature(ContentId id) {
        return signatures.getOrDefault(id, ByteString.EMPTY);
    }

    /// {@return the jobs that have checkpoints here}
    SortedSet<Long> jobs() {
        SortedSet<Long> jobs = new TreeSet<>();
        kept.values().forEach(one -> jobs.add(one.origin().jobId()));
        return jobs;
    }

    /// {@return when a job was over, if it is}
    OptionalLong endedAt(long jobId) {
        Long at = endedAt.get(jobId);
        return at == null ? OptionalLong.empty() : OptionalLong.of(at);
    }

    long usedBytes() {
        return usedBytes.values().stream().mapToLong(Long::longValue).sum();
    }

    long usedBytes(long jobId) {
        return usedBytes.getOrDefault(jobId, 0L);
    }

    /// One at a time: who looks last has seen what all others wrote.
    private synchronized void measure(long jobId) throws IOException {
        long bytes = size(place(jobId));
        if (bytes > 0) {
            usedBytes.put(jobId, bytes);
        } else {
            usedBytes.remove(jobId);
        }
    }

    /// Opens a job's directory for use beside others. Nothing in it is deleted until the shelf is
    /// closed.
    Shelf use(long jobId) throws IOException {
        StampedLock lock = lock(jobId);
        long stamp = lock.readLock();
        try {
            Path place = place(jobId);
            if (!Files.isDirectory(place)) {
                Files.createDirectories(place);
                disk.forceDirectory(directory);
            }
            return new Shelf(jobId, place, () -> lock.unlockRead(stamp));
        } catch (IOException | RuntimeException failed) {
            lock.unlockRead(stamp);
            throw failed;
        }
    }

    /// Deletes checkpoints of a job and gives back their room, and that of chunks that belong to
    /// none, unless somebody uses the job's directory.
    void drop(long jobId, Collection<Kept> some) throws IOException {
        drop(jobId, some, false);
    }

    /// @param thorough whether to gain all of their room, at the cost of rewriting more packs
    void drop(long jobId, Collection<Kept> some, boolean thorough) throws IOException {
        StampedLock lock = lock(jobId);
        long stamp = lock.tryWriteLock();
        if (stamp == 0) {
            return;
        }
        try {
            for (Kept one : some) {
                kept.remove(one.id());
                signatures.remove(one.id());
                disk.delete(place(jobId).resolve(one.id() + Manifest.SUFFIX));
                disk.delete(place(jobId).resolve(one.id() + RESTORED));
                disk.delete(place(jobId).resolve(one.id() + SIGNATURE));
            }
            if (Files.isDirectory(place(jobId))) {
                disk.forceDirectory(place(jobId));
                tidy(jobId, kept(jobId), thorough);
            }
            measure(jobId);
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    /// Waits for those who use the jobs' directories.
    void setAside(long firstJobId, Path target) throws IOException {
        for (Path place : list(directory)) {
            long jobId = Long.parseLong(String.valueOf(place.getFileName()));
            if (jobId < firstJobId) {
                continue;
            }
            long stamp = lock(jobId).writeLock();
            try {
                if (Files.isDirectory(place)) {
                    Files.move(
                            place, Files.createDirectories(target).resolve(Long.toString(jobId)));
                }
                for (Kept one : kept(jobId)) {
                    kept.remove(one.id());
                    signatures.remove(one.id());
                }
                endedAt.remove(jobId);
                usedBytes.remove(jobId);
            } finally {
                lock(jobId).unlockWrite(stamp);
            }
        }
    }

    private void tidy(long jobId, List<Kept> rest, boolean thorough) throws IOException {
        if (rest.isEmpty()) {
            deleteAll(jobId);
            return;
        }
        Path place = place(jobId);
        List<Manifest> manifests = new ArrayList<>();
        for (Kept one : rest) {
            manifests.add(Manifest.read(place.resolve(one.id() + Manifest.SUFFIX)));
        }
        try (JobChunks chunks = JobChunks.open(disk, place, nextPack::getAndIncrement)) {
            new Compaction(disk, place, chunks, thorough).run(manifests);
        }
    }

    /// No manifest is there any more.
    private void deleteAll(long jobId) throws IOException {
        for (Path file : list(place(jobId))) {
            disk.delete(file);
        }
        disk.deleteDirectory(place(jobId));
        endedAt.remove(jobId);
    }

    private StampedLock lock(long jobId) {
        return locks.get((int) Math.floorMod(jobId, (long) LOCKS));
    }

    private Path place(long jobId) {
        return directory.resolve(Long.toString(jobId));
    }

    private static List<Path> list(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
            all.forEach(found::add);
        }
        return found;
    }

    private static long size(Path job) throws IOException {
        long bytes = 0;
        if (Files.isDirectory(job)) {
            for (Path file : list(job)) {
                // A file may have been renamed or deleted meanwhile.
                bytes += Inode.of(file).map(Inode::bytes).orElse(0L);
            }
        }
        return bytes;
    }

    /// A job's directory while it is in use.
    final class Shelf implements AutoCloseable {
        private final long jobId;
        private final Path place;
        private final Runnable release;

        private Shelf(long jobId, Path place, Runnable release) {
            this.jobId = jobId;
            this.place = place;
            this.release = release;
        }

        JobChunks chunks() throws IOException {
            return JobChunks.open(disk, place, nextPack::getAndIncrement);
        }

        /// @throws MissingChunkException when it is lost or damaged: another node may have it
        Manifest manifest(ContentId id) throws MissingChunkException {
            try {
                return Manifest.read(place.resolve(id + Manifest.SUFFIX));
            } catch (IOException damaged) {
                LOG.error("checkpoints: {}", damaged.toString());
                throw new MissingChunkException(id);
            }
        }

        /// {@return the last checkpoint of a series; none when it is damaged, because the next one
        /// can do without it}
        Optional<Manifest> newest(Origin.Series series) {
            List<Kept> all =
                    kept(jobId).stream()
                            .filter(one -> one.origin().series().equals(series))
                            .toList();
            try {
                return all.isEmpty() ? Optional.empty() : Optional.of(manifest(all.getLast().id()));
            } catch (MissingChunkException damaged) {
                return Optional.empty();
            }
        }

        /// Makes a checkpoint count. All its chunks must be on the disk.
        void add(Manifest manifest) throws IOException {
            write(manifest.fileName(), manifest.bytes());
            kept.put(manifest.id(), manifest.kept());
        }

        /// {@return the files that were made when a checkpoint was put back; none when it was not}
        List<CheckpointEntry> restored(ContentId id) {
            try {
                byte[] bytes = Files.readAllBytes(place.resolve(id + RESTORED));
                return CheckpointManifest.parseFrom(bytes).getEntriesList();
            } catch (IOException never) {
                return List.of();
            }
        }

        void addRestored(ContentId id, List<CheckpointEntry> entries) throws IOException {
            write(
                    id + RESTORED,
                    CheckpointManifest.newBuilder().addAllEntries(entries).build().toByteArray());
        }

        /// {@return whether the checkpoint is here, and had another signature or none}
        boolean addSignature(ContentId id, ByteString signature) throws IOException {
            if (!kept.containsKey(id) || signature(id).equals(signature)) {
                return false;
            }
            write(id + SIGNATURE, signature.toByteArray());
            signatures.put(id, signature);
            return true;
        }

        /// The job is over.
        void end(long nowMillis) throws IOException {
            write(ENDED, (nowMillis + "\n").getBytes(StandardCharsets.US_ASCII));
            endedAt.put(jobId, nowMillis);
        }

        void reopen() throws IOException {
            disk.delete(place.resolve(ENDED));
            endedAt.remove(jobId);
        }

        private void write(String name, byte[] bytes) throws IOException {
            try (PartFile file = new PartFile(disk, place, name)) {
                file.write(ByteBuffer.wrap(bytes));
                file.publish();
            }
        }

        @Override
        public void close() throws IOException {
            try {
                measure(jobId);
            } finally {
                release.run();
            }
        }
    }
}
