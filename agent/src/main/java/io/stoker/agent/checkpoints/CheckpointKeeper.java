package io.stoker.agent.checkpoints;

import com.google.protobuf.ByteString;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ElasticPool;
import io.stoker.agent.peer.PeerServer;
import io.stoker.agent.result.ResultChunks;
import io.stoker.agent.start.Restored;
import io.stoker.agent.store.CheckpointStore;
import io.stoker.agent.store.Kept;
import io.stoker.agent.store.KeptFiles;
import io.stoker.agent.store.MissingChunkException;
import io.stoker.agent.store.Origin;
import io.stoker.agent.store.Retention;
import io.stoker.agent.store.StoreSettings;
import io.stoker.agent.store.Taken;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.edge.Periodic;
import io.stoker.protocol.proto.CheckpointPlaces;
import io.stoker.protocol.proto.CheckpointsKept;
import io.stoker.protocol.proto.JobsOver;
import io.stoker.protocol.proto.KeptCheckpoint;
import io.stoker.protocol.proto.StartWorker;
import io.stoker.protocol.proto.StopWorker;
import io.stoker.protocol.proto.StoreTraffic;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.trust.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sees to the checkpoints of this node: takes in what workers saved, fetches copies that the
/// controller wants here, and puts back what a worker goes on from. The controller always knows
/// what is here, so it can tell others. Safe for use by several threads.
public final class CheckpointKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointKeeper.class);

    /// One long checkpoint leaves the other thread to short ones.
    private static final int BACKGROUND_THREADS = 2;

    private static final int MOST_LANES = 4;
    private static final int CORES_A_LANE = 4;
    private static final long TIDY_SECONDS = 60;
    private static final long SLOW_READ_MILLIS = 30_000;

    /// How the keeper is set up.
    ///
    /// @param data the agent's own directory
    /// @param directories where jobs' files are
    /// @param address where other nodes reach this one
    /// @param mostBytes how much of the disk the store may take, 0 for half of it
    /// @param othersSave whether jobs run as another user than this agent
    /// @param credentials opens the port where other nodes read; absent for one machine alone
    public record Settings(
            Path data,
            Directories directories,
            String address,
            long mostBytes,
            BooleanSupplier othersSave,
            Optional<Credentials> credentials) {}

    private final Settings settings;
    private final Consumer<CheckpointsKept> controller;
    private final CheckpointStore store;
    private final SavedQueue queue;
    private final PeerSecret secret;
    private final ScheduledExecutorService background;
    private final Executor restorers =
            task -> Thread.ofPlatform().daemon().name("stoker-restore").start(task);
    private final Peers peers;

    /// A checkpoint may lie in a workdir that hangs.
    private final ElasticPool readers =
            new ElasticPool(
                    BACKGROUND_THREADS,
                    SLOW_READ_MILLIS,
                    new LowPriority("stoker-checkpoint-read-"));

    /// Keeps an older list of what is here from overtaking a newer one.
    private final Object telling = new Object();

    private final Map<Long, Return> returns = new ConcurrentHashMap<>();

    /// What workers go on from that join a running gang.
    private final Map<WorkerKey, List<CheckpointPlaces>> lateParts = new ConcurrentHashMap<>();

    private volatile Optional<PeerServer> server = Optional.empty();

    /// A job's checkpoint that is being put back for its workers on this node.
    ///
    /// @param work is done when nothing is written any more
    /// @param restored what the workers wait for, until they are told to stop
    private record Return(
            long epoch, CompletableFuture<Restored> work, CompletableFuture<Restored> restored) {}

    /// @param controller is told what is here, from any thread; must not block
    public CheckpointKeeper(Settings settings, Consumer<CheckpointsKept> controller)
            throws IOException {
        this.settings = settings;
        this.controller = controller;
        this.secret = new PeerSecret(settings.credentials());
        if (settings.othersSave().getAsBoolean()) {
            for (Path folder :
                    List.of(
                            settings.data().resolve("checkpoint-store"),
                            settings.data().resolve("checkpoint-queue"))) {
                Files.setPosixFilePermissions(
                        Files.createDirectories(folder),
                        PosixFilePermissions.fromString("rwx------"));
            }
        }
        deleteHalfRestored(settings.directories().checkpoints());
        int cores = Runtime.getRuntime().availableProcessors();
        int lanes = Math.clamp(cores / CORES_A_LANE, Math.min(cores, 2), MOST_LANES);
        this.store =
                CheckpointStore.open(
                        settings.data().resolve("checkpoint-store"),
                        StoreSettings.DEFAULT.withLanes(lanes).withRetention(retention(settings)),
                        Thread.ofPlatform().daemon().name("stoker-chunks-", 0).factory(),
                        InstantSource.system());
        store.replaceableWorkers(origin -> worker(origin).replaceableRank().isPresent());
        store.users(origin -> worker(origin).user().orElse(""));
        this.queue = new SavedQueue(settings.data().resolve("checkpoint-queue"));
        this.background =
                new ScheduledThreadPoolExecutor(
                        BACKGROUND_THREADS, new LowPriority("stoker-checkpoints-"));
        this.peers = new Peers(store, secret, background);
        queue.left().forEach(saved -> readers.execute(() -> take(saved)));
        Periodic.schedule(background, this::tidy, TIDY_SECONDS, TIDY_SECONDS, TimeUnit.SECONDS);
    }

    public PeerSecret peerSecret() {
        return secret;
    }

    private static void deleteHalfRestored(Path jobs) {
        try {
            CheckpointStore.deleteHalfRestored(jobs);
        } catch (IOException stays) {
            LOG.warn("a partial checkpoint could not be deleted: {}", stays.toString());
        }
    }

    private static Retention retention(Settings settings) throws IOException {
        long disk = Files.getFileStore(settings.data()).getTotalSpace();
        return new Retention(
                Retention.DEFAULT.newest(),
                Retention.DEFAULT.endedMillis(),
                settings.mostBytes() == 0 ? disk / 2 : settings.mostBytes());
    }

    public KeptFiles files() {
        return new KeptFiles(store);
    }

    public long restoreProgress() {
        return store.restoreProgress();
    }

    private StoreTraffic traffic() {
        var traffic = store.traffic();
        return StoreTraffic.newBuilder()
                .setUsed(store.usedBytes())
                .setRead(traffic.read())
                .setWritten(traffic.written())
                .setRestored(traffic.restored())
                .setSent(traffic.sent())
                .setReceived(traffic.received())
                .build();
    }

    /// A worker saved a checkpoint, which was looked at: it is there. The controller knows that it
    /// will be in the store before this returns.
    public void saved(WorkerKey key, CheckpointReport report) {
        Origin origin =
                new Origin(
                        key.jobId(),
                        key.epoch(),
                        key.rank(),
                        report.step(),
                        report.part(),
                        report.parts());
        SavedQueue.Saved saved = new SavedQueue.Saved(origin, Path.of(report.path()));
        if (queue.add(saved)) {
            readers.execute(() -> take(saved));
        }
        tell();
    }

    /// {@return whether the store has checkpoints of this job or a later one}
    public boolean hasFrom(long jobId) {
        return store.hasFrom(jobId);
    }

    /// Moves the stored checkpoints of this job and all later ones into `target`.
    public void setAside(long jobId, Path target) throws IOException {
        returns.keySet().removeIf(job -> job >= jobId);
        lateParts.keySet().removeIf(key -> key.jobId() >= jobId);
        store.setAside(jobId, target);
    }

    /// Hears the controller. Must come before the same message starts a worker.
    ///
    /// @param running workers that run here
    public void heard(ToAgent message, Set<WorkerKey> running) {
        switch (message.getMessageCase()) {
            case REGISTERED -> registered(message.getRegistered().getPeerSecret());
            case COPY_CHECKPOINT ->
                    peers.copy(
                            message.getCopyCheckpoint(),
                            () -> {
                                tell();
                                tidy();
                            });
            case JOBS_OVER -> jobsOver(message.getJobsOver());
            case START -> prepare(message.getStart(), running);
            case STOP -> stop(message.getStop());
            default -> {}
        }
    }

    /// @param text the secret of this cluster's nodes; empty from a controller that knows nothing
    ///   of it
    private void registered(String text) {
        secret.set(text);
        if (!text.isEmpty()) {
            background.execute(() -> {
                listen();
                tell();
            });
        }
    }

    private synchronized void listen() {
        if (server.isEmpty() && !background.isShutdown()) {
            try {
                server =
                        Optional.of(
                                PeerServer.start(
                                        store,
                                        folder -> new ResultChunks(settings.directories(), folder),
                                        settings.address(),
                                        secret,
                                        this::forgetIfDamaged));
            } catch (IOException taken) {
                LOG.error(
                        "other nodes cannot read checkpoints and results from {}: {}; check this node's address",
                        settings.address(),
                        taken.toString());
            }
        }
    }

    /// Says what is here, and what soon will be.
    private void tell() {
        server.ifPresent(listening -> {
            synchronized (telling) {
                CheckpointsKept.Builder all =
                        CheckpointsKept.newBuilder().setEndpoint(listening.endpoint());
                store.wanted().forEach(kept -> all.addKept(wire(kept)));
                queue.all().forEach(saved -> all.addKept(wire(saved.origin())));
                controller.accept(
                        all.addAllEndedIds(store.endedJobs()).setTraffic(traffic()).build());
            }
        });
    }

    private KeptCheckpoint.Builder wire(Kept kept) {
        ByteBuffer id = ByteBuffer.allocate(ContentId.BYTES);
        kept.id().write(id);
        return wire(kept.origin())
                .setId(ByteString.copyFrom(id.flip()))
                .setSignature(store.signature(kept.id()))
                .setBytes(kept.bytes())
                .setSavedAtMillis(kept.savedAtMillis());
    }

    private static KeptCheckpoint.Builder wire(Origin origin) {
        return KeptCheckpoint.newBuilder()
                .setJobId(origin.jobId())
                .setEpoch(origin.epoch())
                .setRank(origin.rank())
                .setStep(origin.step())
                .setPart(origin.part())
                .setParts(origin.parts());
    }

    private void take(SavedQueue.Saved first) {
        Optional<SavedQueue.Saved> next = Optional.of(first);
        while (next.isPresent()) {
            SavedQueue.Saved saved = next.get();
            try {
                Taken taken = read(saved);
                LOG.debug(
                        "job {}: the checkpoint of step {} is kept: {} MiB, {} MiB new",
                        saved.origin().jobId(),
                        saved.origin().step(),
                        taken.kept().bytes() >> 20,
                        taken.newBytes() >> 20);
            } catch (IOException | RuntimeException failed) {
                if (background.isShutdown()) {
                    return; // The next agent takes it.
                }
                String why =
                        "the checkpoint %s is not kept, so no other node can resume from it: %s"
                                .formatted(name(saved), failed.getMessage());
                LOG.warn("job {}, step {}: {}", saved.origin().jobId(), saved.origin().step(), why);
                worker(saved.origin()).explain(why);
            }
            next = queue.next(saved);
            tell();
            tidy();
        }
    }

    private Taken read(SavedQueue.Saved saved) throws IOException {
        if (!settings.othersSave().getAsBoolean()) {
            return store.take(saved.origin(), place(saved), name(saved));
        }
        // The job's directory was given to its user, who cannot replace it.
        int user = (int) Files.getAttribute(directory(saved.origin().jobId()), "unix:uid");
        Origin origin = saved.origin();
        UserFiles files = worker(origin).files();
        if (files.account().isEmpty()) {
            files = UserFiles.ofOwner(directory(origin.jobId()));
        }
        return store.takeOwned(origin, files.access(() -> place(saved)), name(saved), user, files);
    }

    /// {@return where it is now, without links: since it was told, its job may have put one in its
    /// place that leads elsewhere}
    private Path place(SavedQueue.Saved saved) throws IOException {
        Origin origin = saved.origin();
        Path real = saved.path().toRealPath();
        WorkerKey worker = new WorkerKey(origin.jobId(), origin.epoch(), origin.rank());
        if (!settings.directories().mayHaveSaved(worker, real)) {
            throw new IOException(saved.path() + " is outside the directories of its job");
        }
        return real;
    }

    /// {@return where it is below the job's checkpoint directory, and where another node puts it}
    private String name(SavedQueue.Saved saved) {
        Path directory = directory(saved.origin().jobId());
        return saved.path().startsWith(directory)
                ? directory.relativize(saved.path()).toString()
                : String.valueOf(saved.path().getFileName());
    }

    private WorkerDirectory worker(Origin origin) {
        return WorkerDirectory.of(
                settings.directories().workers(),
                new WorkerKey(origin.jobId(), origin.epoch(), origin.rank()));
    }

    private Path directory(long jobId) {
        return settings.directories().checkpoints().resolve(Long.toString(jobId));
    }

    private void tidy() {
        try {
            server.ifPresent(PeerServer::closeIdle);
            store.tidy();
        } catch (IOException | RuntimeException later) {
            LOG.warn("old checkpoints could not be deleted: {}", later.toString());
        }
    }

    private void jobsOver(JobsOver jobs) {
        background.execute(() -> {
            for (long job : jobs.getJobIdsList()) {
                returns.remove(job);
                lateParts.keySet().removeIf(key -> key.jobId() == job);
                record(job, () -> store.jobOver(job, jobs.getUnfinishedIdsList().contains(job)));
            }
            jobs.getReopenedIdsList().forEach(job -> record(job, () -> store.jobReopened(job)));
            tell();
        });
    }

    private interface StoreChange {
        void run() throws IOException;
    }

    /// The controller repeats what is not recorded, also to the next agent.
    private void record(long job, StoreChange change) {
        try {
            if (!background.isShutdown()) {
                change.run();
            }
        } catch (IOException later) {
            if (!background.isShutdown()) {
                LOG.warn("job {}: whether it has ended could not be recorded", job, later);
            }
        }
    }

    /// Begins to put back what an attempt goes on from, once for all of its workers on this node. A
    /// worker that joins others must not find their files replaced.
    private void prepare(StartWorker start, Set<WorkerKey> running) {
        long job = start.getJobId();
        long epoch = start.getEpoch();
        boolean joins =
                running.stream().anyMatch(key -> key.jobId() == job && key.epoch() == epoch);
        boolean late =
                start.getMembership().getGeneration() > 0
                        && start.getMembership().getPeersCount() > 0;
        if (start.getResumeCount() > 0 && late) {
            lateParts.put(
                    new WorkerKey(job, epoch, start.getAllocation().getRank()),
                    start.getResumeList());
        } else if (start.getResumeCount() > 0 && !joins) {
            returns.compute(
                    job,
                    (_, known) ->
                            known != null && known.epoch() >= epoch
                                    ? known
                                    : begin(start, Optional.ofNullable(known)));
        }
    }

    /// An attempt that was stopped may still be putting the same files back. It finishes first, and
    /// the next one finds them there.
    private Return begin(StartWorker start, Optional<Return> last) {
        Supplier<Restored> task =
                () ->
                        putBack(
                                start.getJobId(),
                                start.getResumeList(),
                                directory(start.getJobId()),
                                settings.othersSave().getAsBoolean());
        CompletableFuture<Restored> work =
                last.isEmpty()
                        ? CompletableFuture.supplyAsync(task, restorers)
                        : last.get().work().handleAsync((_, _) -> task.get(), restorers);
        return new Return(start.getEpoch(), work, work.copy());
    }

    /// A worker that was told to stop need not wait for its checkpoint.
    private void stop(StopWorker stop) {
        Return known = returns.get(stop.getJobId());
        if (known != null && known.epoch() == stop.getEpoch()) {
            known.restored()
                    .completeExceptionally(new CancellationException("it was told to stop"));
        }
    }

    /// {@return the checkpoint that an attempt goes on from, once it is there; nothing when none is
    /// to be put back}
    public CompletableFuture<Optional<Restored>> resumed(long jobId, long epoch) {
        Return known = returns.get(jobId);
        return known == null || known.epoch() != epoch
                ? CompletableFuture.completedFuture(Optional.empty())
                : known.restored().thenApply(Optional::of);
    }

    /// {@return the same for a worker that joins a running gang} Its copy is in its own folder,
    /// because the others may be writing to the job's.
    public CompletableFuture<Optional<Restored>> resumedAlone(WorkerKey key) {
        List<CheckpointPlaces> parts = lateParts.remove(key);
        if (parts == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        WorkerDirectory own = WorkerDirectory.of(settings.directories().workers(), key);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        own.deleteLeftover();
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                    return Optional.of(putBack(key.jobId(), parts, own.resumed(), true));
                },
                restorers);
    }

    /// @param closed whether new folders are closed to other users until the job's user gets them
    private Restored putBack(
            long jobId, List<CheckpointPlaces> parts, Path directory, boolean closed) {
        long start = System.nanoTime();
        try {
            if (closed) {
                Files.createDirectories(
                        directory,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
            } else {
                Files.createDirectories(directory);
            }
            for (CheckpointPlaces part : parts) {
                if (store.find(Peers.id(part)).isEmpty()) {
                    peers.fetch(part);
                }
            }
            Path path = restore(jobId, parts, directory);
            long step = parts.getFirst().getCheckpoint().getStep();
            LOG.info(
                    "job {}: the checkpoint of step {} is back after {} ms",
                    jobId,
                    step,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
            return new Restored(path, step);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } finally {
            tell();
        }
    }

    /// What is damaged here is fetched from another node.
    private Path restore(long jobId, List<CheckpointPlaces> parts, Path directory)
            throws IOException {
        List<ContentId> ids = parts.stream().map(Peers::id).toList();
        try {
            return store.restore(ids, directory);
        } catch (MissingChunkException damaged) {
            LOG.warn("job {}: {}; fetching it", jobId, damaged.getMessage());
            try {
                for (CheckpointPlaces part : parts) {
                    peers.fetch(part);
                }
                return store.restore(ids, directory);
            } catch (IOException nobodyHasIt) {
                ids.forEach(this::forgetIfDamaged);
                throw nobodyHasIt;
            }
        }
    }

    /// A checkpoint that nobody can give back must not be offered again: its job goes on from an
    /// older one.
    private void forgetIfDamaged(ContentId id) {
        try {
            if (store.forgetIfDamaged(id)) {
                LOG.error("checkpoint {} is damaged here and is not kept any more", id);
                tell();
            }
        } catch (IOException later) {
            LOG.warn("checkpoint {} could not be checked: {}", id, later.toString());
        }
    }

    @Override
    public synchronized void close() {
        background.shutdownNow();
        readers.shutdownNow();
        server.ifPresent(PeerServer::close);
    }
}
