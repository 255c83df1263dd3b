package io.stoker.agent.store;

import com.google.protobuf.ByteString;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.store.chunk.ChunkSizes;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.store.disk.ChangedMeanwhileException;
import io.stoker.agent.store.disk.Disk;
import io.stoker.agent.store.disk.LocalDisk;
import io.stoker.agent.store.disk.Opening;
import io.stoker.agent.store.disk.OwnedFiles;
import io.stoker.model.edge.ClockSteps;
import io.stoker.model.edge.Eviction.Kind;
import io.stoker.protocol.proto.CheckpointEntry;
import io.stoker.protocol.proto.CheckpointFile;
import io.stoker.protocol.proto.CheckpointManifest;
import io.stoker.protocol.proto.FileStamp;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// The checkpoints that this node keeps. A checkpoint is either whole here or not there: its
/// manifest is written last, and names everything by its hash. Safe for use by several threads.
///
/// A job's checkpoints are read and written side by side; only [#tidy] waits for nobody and is left
/// out when they are in use.
public final class CheckpointStore {

    /// The clock of a file system may stand still for this long. A file that was written to later
    /// than this after its last change has another time, so that the change can be seen.
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// Looks at a checkpoint that somebody writes to all the time.
    private static final int MOST_LOOKS = 100;

    private static final String EXPIRED =
            "because they stay for an hour after a job's end, or three days after a failure or a time limit";

    private final Shelves shelves;
    private final Overflow overflow;
    private final StoreSettings settings;
    private final Lanes lanes;
    private final Lanes restoreLanes;
    private final AtomicLong restoreProgress = new AtomicLong();
    private final InstantSource clock;
    private final Object ending = new Object();
    private final Object signing = new Object();
    private final Tally tally = new Tally();
    private volatile Predicate<Origin> replaceable = _ -> false;
    private volatile Function<Origin, String> users = _ -> "";

    CheckpointStore(
            Disk disk,
            Path directory,
            StoreSettings settings,
            ThreadFactory threads,
            InstantSource clock)
            throws IOException {
        this.settings = settings;
        this.lanes = new Lanes(settings.lanes(), threads, () -> {});
        this.restoreLanes = new Lanes(settings.lanes(), threads, restoreProgress::incrementAndGet);
        this.clock = clock;
        this.shelves = Shelves.open(disk, directory, clock.millis() * 1_000);
        this.overflow =
                new Overflow(
                        shelves, directory, settings.retention().mostBytes(), this::expendable);
    }

    /// Opens the store in a directory, which one process may use at a time. What an interrupted
    /// write has left is deleted.
    ///
    /// @param threads make those that read and restore checkpoints
    public static CheckpointStore open(
            Path directory, StoreSettings settings, ThreadFactory threads, InstantSource clock)
            throws IOException {
        return new CheckpointStore(new LocalDisk(), directory, settings, threads, clock);
    }

    /// {@return what went through the store since it was opened}
    public StoreTraffic traffic() {
        return tally.traffic();
    }

    /// {@return a number that grows while any checkpoint is fetched or restored}
    public long restoreProgress() {
        return restoreProgress.get();
    }

    /// {@return how much of the disk it takes, in bytes}
    public long usedBytes() {
        return shelves.usedBytes();
    }

    /// {@return the checkpoints of a job, the oldest first}
    public List<Kept> kept(long jobId) {
        return shelves.kept(jobId);
    }

    /// {@return whether there are checkpoints of this job or a later one}
    public boolean hasFrom(long jobId) {
        return !shelves.jobs().tailSet(jobId).isEmpty();
    }

    /// Moves the checkpoints of this job and all later ones into `target`, which is then a store.
    public void setAside(long jobId, Path target) throws IOException {
        shelves.setAside(jobId, target);
    }

    /// {@return the checkpoints of jobs that may still need them}
    public List<Kept> wanted() {
        return shelves.all().stream()
                .filter(one -> shelves.endedAt(one.origin().jobId()).isEmpty())
                .toList();
    }

    /// {@return the checkpoint with this id, if it is here}
    public Optional<Kept> find(ContentId id) {
        return shelves.find(id);
    }

    /// {@return what a controller has signed a checkpoint with; empty when none has}
    public ByteString signature(ContentId id) {
        return shelves.signature(id);
    }

    /// Keeps a controller's signature for as long as its checkpoint is here.
    ///
    /// @return whether that changed anything
    public boolean keepSignature(Kept kept, ByteString signature) throws IOException {
        synchronized (signing) {
            try (Shelves.Shelf shelf = shelves.use(kept.origin().jobId())) {
                return shelf.addSignature(kept.id(), signature);
            }
        }
    }

    /// Takes a checkpoint in. When this returns, it outlasts a loss of power.
    ///
    /// @param source the file or directory
    /// @param name where it lies below the job's checkpoint directory; empty for all of that
    /// @throws ChangedMeanwhileException when somebody wrote to it
    /// @throws StoreFullException when there is no room, even without what can be done without
    public Taken take(Origin origin, Path source, String name) throws IOException {
        return take(origin, source, name, new Opening.ByPath());
    }

    /// The same for a job that runs as another user, who may read less than the store can.
    ///
    /// @param source an absolute path without links
    /// @param uid that user, who must own all of it
    public Taken takeOwned(Origin origin, Path source, String name, int uid, UserFiles files)
            throws IOException {
        return take(origin, source, name, new OwnedFiles(uid, files));
    }

    private Taken take(Origin origin, Path source, String name, Opening opening)
            throws IOException {
        if (!name.isEmpty()) {
            Manifest.requireInside(name);
        }
        return wholeOrNothing(
                origin.jobId(),
                () -> Survey.of(source, opening).bytes(),
                limitBytes -> takeOnce(origin, source, name, opening, limitBytes));
    }

    private interface Work<T> {
        T run() throws IOException;
    }

    /// Gives back the room of chunks that were written for a checkpoint which came to nothing.
    private <T> T wholeOrNothing(long jobId, Work<Long> bytes, Overflow.Writing<T> work)
            throws IOException {
        try {
            return withRoom(bytes, work);
        } catch (IOException | RuntimeException failed) {
            try {
                shelves.drop(jobId, List.of());
            } catch (IOException later) {
                failed.addSuppressed(later);
            }
            throw failed;
        }
    }

    private <T> T withRoom(Work<Long> bytes, Overflow.Writing<T> work) throws IOException {
        try {
            return work.run(overflow.limitBytes());
        } catch (StoreFullException full) {
            return overflow.write(bytes.run(), work, full);
        }
    }

    private void requireBearable(long bytes) throws IOException {
        if (bytes > settings.mostCheckpointBytes()) {
            throw new IOException(
                    "expected a checkpoint of at most %d MiB, found %d MiB with the holes in its files; save less, or to a checkpoint.path"
                            .formatted(settings.mostCheckpointBytes() >> 20, bytes >> 20));
        }
    }

    private Taken takeOnce(
            Origin origin, Path source, String name, Opening opening, long limitBytes)
            throws IOException {
        try (Shelves.Shelf shelf = shelves.use(origin.jobId());
                JobChunks chunks = shelf.chunks()) {
            Survey survey = settled(source, opening);
            requireBearable(survey.bytes());
            Room room = new Room(limitBytes, shelves.usedBytes());
            Optional<Manifest> last = shelf.newest(origin.series());
            ChunkSizes sizes = sizes(survey.bytes(), last);
            Intake intake = new Intake(chunks, settings, sizes, lanes, room, opening);
            List<CheckpointEntry> entries = intake.read(source, survey, unchanged(last, chunks));
            if (!Survey.of(source, opening).equals(survey)) {
                throw new ChangedMeanwhileException(source);
            }
            Manifest manifest =
                    Manifest.of(
                            CheckpointManifest.newBuilder()
                                    .setJobId(origin.jobId())
                                    .setEpoch(origin.epoch())
                                    .setRank(origin.rank())
                                    .setStep(origin.step())
                                    .setPart(origin.part())
                                    .setParts(origin.parts())
                                    .setSavedAtMillis(clock.millis())
                                    .setName(name)
                                    .setUser(users.apply(origin))
                                    .setUsualChunkBytes(sizes.usual())
                                    .addAllEntries(entries)
                                    .build());
            shelf.add(manifest);
            long written = room.writtenBytes() + manifest.bytes().length;
            tally.taken(intake.readBytes(), written);
            return new Taken(manifest.kept(), intake.readBytes(), intake.newBytes(), written);
        }
    }

    /// {@return what lies there, once everything in it is old enough that any later change shows}
    ///
    /// @throws ChangedMeanwhileException when that does not come to pass
    private Survey settled(Path source, Opening opening) throws IOException {
        for (int look = 0; look < MOST_LOOKS; look++) {
            Survey survey = Survey.of(source, opening);
            long age = clock.millis() * 1_000_000 - survey.youngestNanos();
            if (age > TICK_NANOS || age < -TICK_NANOS) {
                return survey;
            }
            try {
                TimeUnit.NANOSECONDS.sleep(2 * TICK_NANOS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the agent is being stopped");
            }
        }
        throw new ChangedMeanwhileException(source);
    }

    /// Longer or shorter chunks than last time would all be new, so they change only with a
    /// checkpoint that is quite another, or has grown to that little by little.
    private ChunkSizes sizes(long bytes, Optional<Manifest> last) {
        return last.filter(one -> bytes / 2 <= one.size() && one.size() / 2 <= bytes)
                .map(one -> settings.chunks().grownTo(one.content().getUsualChunkBytes()))
                .map(kept -> kept.forCheckpoint(bytes / 2))
                .orElseGet(() -> settings.chunks().forCheckpoint(bytes));
    }

    /// {@return the files of the last checkpoint whose chunks are all here}
    private static Map<FileStamp, CheckpointFile> unchanged(
            Optional<Manifest> last, JobChunks chunks) throws IOException {
        Map<FileStamp, CheckpointFile> files = new HashMap<>();
        if (last.isEmpty()) {
            return files;
        }
        for (CheckpointEntry entry : last.get().content().getEntriesList()) {
            if (entry.hasFile() && chunks.hasAll(entry.getFile())) {
                files.put(entry.getFile().getStamp(), entry.getFile());
            }
        }
        return files;
    }

    /// Puts a checkpoint back below the job's checkpoint directory, unless it still lies there as
    /// it was saved or restored. Something else of its name is replaced.
    ///
    /// @param parts all parts of it, which may share directories
    /// @return where its first part is; [Restoration#named] says where the others are
    /// @throws MissingChunkException when it is lost or damaged here
    public Path restore(List<ContentId> parts, Path checkpoints) throws IOException {
        Kept first = require(parts.getFirst());
        try (Shelves.Shelf shelf = shelves.use(first.origin().jobId())) {
            List<Manifest> all = new ArrayList<>();
            for (ContentId part : parts) {
                require(part);
                all.add(shelf.manifest(part));
            }
            for (Map.Entry<String, List<Manifest>> one : Restoration.named(all).entrySet()) {
                List<Manifest> alike = one.getValue();
                Restoration restoration =
                        new Restoration(one.getKey(), alike, restoreLanes, checkpoints);
                ContentId id = alike.getFirst().id();
                if (!restoration.isThere(shelf.restored(id))) {
                    try (JobChunks chunks = shelf.chunks()) {
                        restoration.run(chunks);
                    }
                    shelf.addRestored(id, restoration.found());
                    tally.restored(alike.stream().mapToLong(Manifest::size).sum());
                }
            }
            return first.name().isEmpty() ? checkpoints : checkpoints.resolve(first.name());
        }
    }

    /// Deletes what an agent left that died while it put checkpoints back.
    ///
    /// @param jobs where the jobs' checkpoint directories are
    public static void deleteHalfRestored(Path jobs) throws IOException {
        Restoration.deleteHalfDone(jobs);
    }

    /// Forgets a checkpoint of which something is lost or damaged here, so that nobody counts on
    /// it.
    ///
    /// @return whether that was so
    public boolean forgetIfDamaged(ContentId id) throws IOException {
        Optional<Kept> kept = find(id);
        if (kept.isEmpty()) {
            return false;
        }
        long jobId = kept.get().origin().jobId();
        boolean whole = true;
        try (Shelves.Shelf shelf = shelves.use(jobId);
                JobChunks chunks = shelf.chunks()) {
            for (CheckpointEntry entry : shelf.manifest(id).content().getEntriesList()) {
                whole &= !entry.hasFile() || chunks.hasAll(entry.getFile());
            }
        } catch (MissingChunkException manifestIsGone) {
            whole = false;
        }
        if (!whole) {
            shelves.drop(jobId, List.of(kept.get()));
        }
        return !whole;
    }

    private Kept require(ContentId id) throws MissingChunkException {
        return find(id).orElseThrow(() -> new MissingChunkException(id));
    }

    /// Brings a checkpoint here that another node has, or what of it is not here yet.
    ///
    /// @throws IOException also when the other node says something that is not so
    public Kept fetch(ContentId id, ChunkSource from) throws IOException {
        Manifest manifest = Manifest.parse(id, from.manifest(id));
        requireBearable(manifest.size());
        long jobId = manifest.content().getJobId();
        return wholeOrNothing(
                jobId, manifest::size, limitBytes -> fetchOnce(manifest, from, limitBytes));
    }

    private Kept fetchOnce(Manifest manifest, ChunkSource from, long limitBytes)
            throws IOException {
        try (Shelves.Shelf shelf = shelves.use(manifest.content().getJobId());
                JobChunks chunks = shelf.chunks()) {
            Room room = new Room(limitBytes, shelves.usedBytes());
            Reception reception = new Reception(manifest, chunks, restoreLanes, from, room);
            reception.run();
            shelf.add(manifest);
            long written = room.writtenBytes() + manifest.bytes().length;
            tally.received(reception.receivedBytes(), written);
            return manifest.kept();
        }
    }

    /// Gives a checkpoint of this node to others to read.
    ///
    /// @throws MissingChunkException when it is not here
    public Loan lend(ContentId id) throws IOException {
        try (Shelves.Shelf shelf = shelves.use(require(id).origin().jobId())) {
            Manifest manifest = shelf.manifest(id);
            JobChunks chunks = shelf.chunks();
            try {
                chunks.openPacks();
            } catch (IOException failed) {
                chunks.close();
                throw failed;
            }
            return new Loan(chunks, manifest, tally);
        }
    }

    /// Says that a job is over: its checkpoints go after a while. Saying so again, even while the
    /// first word is being written down, changes nothing.
    public void jobOver(long jobId) throws IOException {
        jobOver(jobId, false);
    }

    /// @param unfinished whether somebody is likely to resume it, so that they stay longer
    public void jobOver(long jobId, boolean unfinished) throws IOException {
        // The stored time is the one from which the usual retention counts.
        long extraMillis =
                unfinished
                        ? Math.max(
                                0, Retention.UNFINISHED_MILLIS - settings.retention().endedMillis())
                        : 0;
        synchronized (ending) {
            if (!kept(jobId).isEmpty() && shelves.endedAt(jobId).isEmpty()) {
                try (Shelves.Shelf shelf = shelves.use(jobId)) {
                    shelf.end(clock.millis() + extraMillis);
                }
            }
        }
    }

    /// A job that was over runs again, so its old and new checkpoints are kept and listed.
    public void jobReopened(long jobId) throws IOException {
        synchronized (ending) {
            if (shelves.endedAt(jobId).isPresent()) {
                try (Shelves.Shelf shelf = shelves.use(jobId)) {
                    shelf.reopen();
                }
            }
        }
    }

    /// {@return the jobs that are over, and still have checkpoints here}
    public List<Long> endedJobs() {
        return shelves.jobs().stream().filter(job -> shelves.endedAt(job).isPresent()).toList();
    }

    /// Deletes what need not be kept, and gives back its room. Jobs whose checkpoints are being
    /// read or written are left for another time.
    public void tidy() throws IOException {
        long keepMillis = settings.retention().endedMillis();
        long now = clock.millis() - (ClockSteps.SYSTEM.extend(keepMillis) - keepMillis);
        for (long job : shelves.jobs()) {
            List<Kept> outdated =
                    settings.retention()
                            .outdated(kept(job), shelves.endedAt(job), now, this::status);
            if (!outdated.isEmpty()) {
                shelves.drop(job, outdated);
                overflow.noteIfNoneIsLeft(job, EXPIRED);
            }
        }
    }

    /// Names the workers that a controller may remove from their gang before this node hears of it.
    public void replaceableWorkers(Predicate<Origin> value) {
        replaceable = value;
    }

    /// Names the user of a worker that saves here, or gives an empty name.
    public void users(Function<Origin, String> value) {
        users = value;
    }

    private Retention.Status status(Kept kept) {
        if (!signature(kept.id()).isEmpty()) {
            return Retention.Status.SIGNED;
        }
        return replaceable.test(kept.origin())
                ? Retention.Status.REFUSABLE
                : Retention.Status.UNSIGNED;
    }

    /// The last checkpoint of a job that may be resumed goes after all that newer ones replace.
    private Map<Kept, Kind> expendable() {
        long now = clock.millis();
        Map<Kept, Kind> kinds = new LinkedHashMap<>();
        expendable(job -> shelves.endedAt(job).orElse(Long.MAX_VALUE) <= now)
                .forEach(one -> kinds.put(one, Kind.CACHE));
        expendable(job -> shelves.endedAt(job).isPresent())
                .forEach(one -> kinds.putIfAbsent(one, Kind.RESULT));
        return kinds;
    }

    private List<Kept> expendable(LongPredicate over) {
        return settings.retention().expendable(shelves.all(), over, this::status);
    }
}
