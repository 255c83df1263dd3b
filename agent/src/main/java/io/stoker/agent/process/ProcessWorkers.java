package io.stoker.agent.process;

import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.container.Engine;
import io.stoker.agent.container.ImagePulls;
import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.Predecessor;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.core.WorkerListener;
import io.stoker.agent.device.CountedGpus;
import io.stoker.agent.device.NodeDevices;
import io.stoker.agent.files.NodeUploads;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.ElasticPool;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.ShmFolder;
import io.stoker.agent.os.Signals;
import io.stoker.agent.os.Spawn;
import io.stoker.agent.os.Trees;
import io.stoker.agent.pipe.WorkerPipes;
import io.stoker.agent.probe.ReplicaProbes;
import io.stoker.agent.result.NodeInputs;
import io.stoker.agent.sandbox.BatchContainers;
import io.stoker.agent.sandbox.ContainerLaunch;
import io.stoker.agent.sandbox.Enclosure;
import io.stoker.agent.sandbox.JobUsers;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.start.Attachments;
import io.stoker.agent.start.Launcher;
import io.stoker.agent.start.NodeParts;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.ExitTime;
import io.stoker.agent.workdir.GangFile;
import io.stoker.agent.workdir.NoticeFile;
import io.stoker.agent.workdir.OutputPromise;
import io.stoker.agent.workdir.ResultSync;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.WorkerExitBuilder;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.edge.Periodic;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The workers of a node that are processes. Each lives in a session of its own and writes to
/// files, so it does not notice when the agent dies; the next agent finds it by its directory and
/// goes on. Safe to call from any thread.
public final class ProcessWorkers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessWorkers.class);

    /// Processes started at the same time: starting one is mostly waiting for the kernel.
    private static final int LAUNCHERS = 4;

    private static final int MAX_WITHOUT_FILES = 4_096;

    /// A start or an end that takes longer makes room for the next one.
    private static final long SLOW_MILLIS = 250;

    /// Deleting what a worker left on a full disk can take this long.
    private static final long CLEAN_UP_MILLIS = 60_000;

    private static final long ADOPTED_POLL_MILLIS = 100;
    private static final long LIFE_POLL_MILLIS = 500;
    private static final long STOP_POLL_MILLIS = 50;
    private static final long PEER_POLL_MILLIS = 100;
    private static final long MAX_SWEEP_PAUSE_MILLIS = 1_000;

    /// What an agent finds of a worker that one before it started.
    public sealed interface Found {

        /// It runs, and is watched from now on.
        record Alive(Predecessor.Found worker) implements Found {}

        /// It ended meanwhile.
        record Ended(WorkerExit exit) implements Found {}
    }

    /// Where containers get their images and devices.
    public record ContainerSources(ImagePulls images, NodeDevices devices) {}

    private final Directories directories;
    private final BatchContainers containers;
    private final GangFile gangs;
    private final NodeDevices devices;
    private final Cgroups cgroups;
    private final Launcher launch;
    private final Adoption adoption;
    private final Leftovers leftovers;
    private final WarmSpares spares;
    private final StopSignals stops;
    private final StepProcesses steps;
    private final SilenceWatch silence = new SilenceWatch();
    private final UseMeter use = new UseMeter();
    private final DiskWatch disk;
    private final ReplicaProbes probes;
    private final Attachments attachments = new Attachments();
    private final WorkerAccess access;
    private final NodeUploads uploads;
    private final WorkerListener listener;
    private final Map<WorkerKey, LiveWorker> live = new ConcurrentHashMap<>();
    private final Map<WorkerKey, LiveWorker> adopted = new ConcurrentHashMap<>();
    private final Map<WorkerKey, Path> asking = new ConcurrentHashMap<>();
    private final WorkerStarts starts;

    /// The last workers that ended without a file. Any other is reported as one that may have some.
    private final SequencedSet<WorkerKey> withoutFiles = new LinkedHashSet<>();

    /// Apart from the launchers: an end frees GPUs, and must not wait behind a thousand starts.
    private final ElasticPool finishers;

    /// Likewise: the survivors of a failure wait for their gang file.
    private final ElasticPool gangWriters = pool("stoker-gang-");

    /// Not the shared timer: reading the environment of a stuck process can block.
    private final ScheduledExecutorService stopPoller =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("stoker-stops").factory());

    /// @param timer runs short tasks at a time
    public ProcessWorkers(
            Directories directories,
            WorkerEnvironment environment,
            Cgroups cgroups,
            JobUsers users,
            ContainerSources sources,
            WorkerListener listener,
            ScheduledExecutorService timer) {
        String bootId = ProcessStat.bootId();
        Signals signals = new Signals();
        this.directories = directories;
        this.devices = sources.devices();
        this.cgroups = cgroups;
        this.gangs = new GangFile(directories.workers());
        String searchPath = environment.inherited().getOrDefault("PATH", "");
        Engine engine = Engine.find(searchPath);
        this.leftovers = new Leftovers(signals, devices.mps(), engine, timer);
        Enclosure enclosure = new Enclosure(users, cgroups.isolation());
        this.uploads = new NodeUploads(directories, timer);
        this.probes = new ReplicaProbes(environment.address());
        this.containers = new BatchContainers(sources.images(), devices, directories.tools());
        this.launch =
                new Launcher(
                        new NodeParts(
                                directories,
                                gangs,
                                environment,
                                cgroups,
                                leftovers::remove,
                                devices,
                                enclosure,
                                new ContainerLaunch(
                                        engine,
                                        users.confinement().images(directories.tools()),
                                        searchPath,
                                        devices.mounts()),
                                containers,
                                probes,
                                attachments,
                                new WorkerPipes(
                                        directories.workers(),
                                        (key, why) -> access().kill(key, why)),
                                uploads,
                                new NodeInputs(directories),
                                new SetupCache(directories),
                                bootId));
        this.adoption = new Adoption(directories.workers(), cgroups, leftovers, bootId);
        this.spares = new WarmSpares(launch, leftovers, timer);
        spares.endInherited(adoption);
        ShmFolder.leaveDeleted(directories.workers());
        this.stops = new StopSignals(signals, devices.mps());
        this.disk = new DiskWatch(directories.workers(), stops);
        this.steps = new StepProcesses(this::find, stops, launch);
        this.access = new WorkerAccess(this::find, launch, engine, stops);
        this.listener = listener;
        this.starts = new WorkerStarts(this, launch, listener);
        this.finishers = pool("stoker-finish-");
        startPolling(timer);
    }

    Optional<LiveWorker> find(WorkerKey key) {
        return Optional.ofNullable(live.get(key));
    }

    private void startPolling(ScheduledExecutorService timer) {
        Periodic.schedule(
                timer,
                this::watchAdopted,
                ADOPTED_POLL_MILLIS,
                ADOPTED_POLL_MILLIS,
                TimeUnit.MILLISECONDS);
        Periodic.schedule(
                timer,
                this::lookForLife,
                LIFE_POLL_MILLIS,
                LIFE_POLL_MILLIS,
                TimeUnit.MILLISECONDS);
        Periodic.schedule(
                stopPoller,
                starts::poll,
                LIFE_POLL_MILLIS,
                LIFE_POLL_MILLIS,
                TimeUnit.MILLISECONDS);
        pollStopsEvery(STOP_POLL_MILLIS, stops::stopping);
        pollStopsEvery(LIFE_POLL_MILLIS, worker -> !stops.stopping(worker));
    }

    private void pollStopsEvery(long millis, Predicate<LiveWorker> selected) {
        Runnable poll =
                () -> {
                    List<ProcessStat> listing = new ArrayList<>();
                    Supplier<List<ProcessStat>> all =
                            () -> {
                                if (listing.isEmpty()) {
                                    listing.addAll(ProcessStat.all());
                                }
                                return listing;
                            };
                    live.forEach((key, worker) -> {
                        if (selected.test(worker)) {
                            attempt(key, () -> stops.poll(worker, all));
                        }
                    });
                };
        Periodic.schedule(stopPoller, poll, millis, millis, TimeUnit.MILLISECONDS);
    }

    static ElasticPool pool(String name) {
        return new ElasticPool(
                LAUNCHERS, SLOW_MILLIS, Thread.ofPlatform().daemon().name(name, 0).factory());
    }

    public Launcher launcher() {
        return launch;
    }

    public WorkerStarts starts() {
        return starts;
    }

    /// Ends a worker that has no process.
    void fail(WorkerKey key, WorkerExit exit) {
        spares.refused(key);
        noteWithoutFiles(key);
        WorkerDirectory.of(directories.workers(), key).explain(exit.message());
        launch.cleanUp(key);
        // On a full disk, any step of a start can fail in a way that looks like the job's fault.
        boolean full = !DiskSpace.of(directories.workers()).lacks(false).isEmpty();
        listener.down(
                key,
                full
                        ? WorkerExitBuilder.builder(exit).cause(Cause.NODE).refused(true).build()
                        : exit);
    }

    void watch(WorkerKey key, LiveWorker started) {
        enter(key, started);
        Spawn.Child child = started.child().orElseThrow();
        listener.up(key, child.pid());
        child.code().thenRunAsync(() -> finish(key, started), finishers);
    }

    private void enter(WorkerKey key, LiveWorker worker) {
        live.put(key, worker);
        probes.watch(key, worker.directory().path());
        if (Files.isDirectory(worker.directory().asks())) {
            asking.put(key, worker.directory().asks());
        }
    }

    private void noteFiles(WorkerKey key) {
        if (Ends.wroteNothing(launch.directory(key))) {
            noteWithoutFiles(key);
        }
    }

    private void noteWithoutFiles(WorkerKey key) {
        synchronized (withoutFiles) {
            withoutFiles.add(key);
            if (withoutFiles.size() > MAX_WITHOUT_FILES) {
                withoutFiles.removeFirst();
            }
        }
    }

    /// {@return whether an ended worker is known to have left no file}
    public boolean wroteNothing(WorkerKey key) {
        synchronized (withoutFiles) {
            return withoutFiles.contains(key);
        }
    }

    public ExitTime exitTime(WorkerKey key) {
        return new ExitTime(WorkerDirectory.of(directories.workers(), key));
    }

    public BatchContainers containers() {
        return containers;
    }

    public NodeDevices devices() {
        return devices;
    }

    public WarmSpares spares() {
        return spares;
    }

    public SetupCache setups() {
        return launch.node().setups();
    }

    /// Runs a clean-up, which may make room before a worker is ended for a full disk.
    public void cleanUp(Runnable cleanUp) {
        disk.cleanUp(cleanUp);
    }

    public NodeInputs inputs() {
        return launch.node().inputs();
    }

    public NodeUploads uploads() {
        return uploads;
    }

    public WorkerAccess access() {
        return access;
    }

    /// {@return programs that run beside those of the workers}
    public StepProcesses steps() {
        return steps;
    }

    /// {@return live workers of batch jobs, and where their scripts write down what they ask; a
    /// live view}
    public Map<WorkerKey, Path> asking() {
        return Collections.unmodifiableMap(asking);
    }

    /// Looks for a worker that an agent before this one started.
    public Found adopt(WorkerKey key) throws IOException {
        return switch (adoption.look(key)) {
            case Adoption.Fate.Alive(LiveWorker found) -> {
                stops.resume(found);
                attachments.adopt(key, found.directory());
                access.pipes().adopt(key);
                enter(key, found);
                adopted.put(key, found);
                starts.adopt(key);
                yield new Found.Alive(
                        new Predecessor.Found(
                                found.shim().pid(),
                                found.spec().checkpointSignal(),
                                found.spec().failureMillis()));
            }
            case Adoption.Fate.Ended(WorkerExit exit) -> {
                noteFiles(key);
                launch.cleanUp(key);
                yield new Found.Ended(exit);
            }
        };
    }

    /// Shows a worker its gang, which grew or shrank. One that is being started sees it from its
    /// start on.
    public void showGang(WorkerKey key, Order.Gang gang) {
        gangs.set(key, gang);
        gangWriters.execute(() -> {
            try {
                gangs.write(key);
            } catch (IOException diskFull) {
                LOG.warn("{}: its gang could not be written: {}", key, diskFull.toString());
            }
        });
    }

    /// Tells a worker one stage of its stop.
    ///
    /// @param leftMillis time until the next stage
    /// @return whether there was somebody to hear it
    public boolean tell(WorkerKey key, Stage stage, Cause cause, long leftMillis) {
        return Optional.ofNullable(live.get(key))
                .map(worker -> stops.tell(worker, stage, cause, leftMillis))
                .orElse(true);
    }

    /// Asks a worker to save and go on.
    ///
    /// @param leftMillis how long its answer is waited for
    /// @return whether there was somebody to hear it
    public boolean askToSave(WorkerKey key, SaveReason why, long leftMillis) {
        return Optional.ofNullable(live.get(key))
                .map(worker -> stops.askToSave(worker, why, leftMillis))
                .orElse(true);
    }

    /// Tells a worker that nothing is asked of it, and how often it should save.
    ///
    /// @param intervalMillis best time between two checkpoints, 0 when nobody knows
    public void advise(WorkerKey key, long intervalMillis) {
        Optional.ofNullable(live.get(key))
                .ifPresent(worker -> NoticeFile.advise(worker.directory(), intervalMillis));
    }

    /// Raises the limits of a running worker that are lower. It can be repeated.
    ///
    /// @return whether nothing is left to raise; false while it does not run, or the kernel refuses
    public boolean grow(WorkerKey key, int cpuMilli, long memoryMib) {
        LiveWorker worker = live.get(key);
        if (worker == null) {
            return false;
        }
        try {
            cgroups.growCores(key.directoryName(), cpuMilli);
            worker.grow(cpuMilli, memoryMib);
            return true;
        } catch (IOException refused) {
            LOG.warn("{}: its limits could not be raised: {}", key, refused.toString());
            return false;
        }
    }

    private void lookForLife() {
        try {
            silence.look(now(), live);
            use.look(now(), live);
            disk.look(now(), live);
            access.pipes().expire();
        } catch (RuntimeException unexpected) {
            LOG.warn("the check for hung workers failed", unexpected);
        }
    }

    /// {@return the workers that show no sign of life, where their jobs set a time for it}
    public List<SilenceWatch.Silence> silent() {
        return silence.silent();
    }

    /// {@return what the probes of replicas say now}
    public List<ReplicaProbes.Result> probed() {
        return probes.results();
    }

    /// {@return what workers used, as far as it was measured since the last call}
    public List<UseMeter.Use> use() {
        return use.news();
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private void watchAdopted() {
        adopted.forEach((key, worker) -> {
            if (!worker.alive()) {
                adopted.remove(key);
                finishers.execute(() -> finish(key, worker));
            }
        });
    }

    private void finish(WorkerKey key, LiveWorker worker) {
        attempt(key, () -> access.pipes().drain(key));
        Optional<Integer> status = worker.child().map(child -> child.code().join());
        WorkerExit exit =
                starts.takeAborted(key)
                        .orElseGet(() ->
                                Ends.of(
                                        worker.directory(),
                                        worker.spec(),
                                        worker.cell(),
                                        status,
                                        folder ->
                                                listener.progress(
                                                        new AgentInput.StopWaits(
                                                                key,
                                                                "its output folder",
                                                                folder.toString(),
                                                                OutputPromise.TIMEOUT_MILLIS
                                                                        + ResultSync
                                                                                .TIMEOUT_MILLIS))));
        sweep(key, worker, exit, stops.forget(worker), 1);
    }

    private void releaseWithPeers(WorkerKey key, LiveWorker worker, WorkerExit exit) {
        if (exit.cause() == Cause.SUCCESS
                && hasRunningPeer(key)
                && new CountedGpus(worker.directory()).isNoted()) {
            stopPoller.schedule(
                    () -> finishers.execute(() -> releaseWithPeers(key, worker, exit)),
                    PEER_POLL_MILLIS,
                    TimeUnit.MILLISECONDS);
        } else {
            release(key, worker, exit);
        }
    }

    private boolean hasRunningPeer(WorkerKey key) {
        Predicate<WorkerKey> isPeer =
                one -> one.jobId() == key.jobId() && one.epoch() == key.epoch() && !one.equals(key);
        return starts.pending().stream().anyMatch(isPeer)
                || live.entrySet().stream()
                        .anyMatch(one -> isPeer.test(one.getKey()) && one.getValue().alive());
    }

    /// Reports the exit, which frees the worker's GPUs, only after its last process has gone.
    private void sweep(
            WorkerKey key,
            LiveWorker worker,
            WorkerExit exit,
            Collection<ProcessStat> seen,
            long pauseMillis) {
        List<ProcessStat> left = new ArrayList<>();
        attempt(key, () -> left.addAll(leftovers.sweep(worker, seen)));
        if (left.isEmpty()) {
            releaseWithPeers(key, worker, exit);
            return;
        }
        exitTime(key).discard();
        long next = Math.min(MAX_SWEEP_PAUSE_MILLIS, 2 * pauseMillis);
        if (next == MAX_SWEEP_PAUSE_MILLIS && pauseMillis < next) {
            LOG.warn(
                    "{}: process {} is still alive after KILL; the GPUs stay allocated until it ends",
                    key,
                    left.getFirst().pid());
        }
        if (next == MAX_SWEEP_PAUSE_MILLIS) {
            listener.progress(Leftovers.survivor(key, left));
        }
        stopPoller.schedule(
                () -> finishers.execute(() -> sweep(key, worker, exit, left, next)),
                pauseMillis,
                TimeUnit.MILLISECONDS);
    }

    private void release(WorkerKey key, LiveWorker worker, WorkerExit exit) {
        listener.progress(new AgentInput.StopWaits(key, "its clean-up", "", CLEAN_UP_MILLIS));
        live.remove(key);
        stops.forget(worker);
        attempt(key, () -> use.ended(key, worker.directory()));
        asking.remove(key);
        attempt(key, () -> noteFiles(key));
        launch.cleanUp(key);
        attempt(key, () -> listener.down(key, exit));
        if (Files.exists(worker.directory().resumed())) {
            Trees.deleteIfPossible(worker.directory().resumed());
        }
    }

    /// Whatever fails at a worker's end, the rest is done: it would hold its GPUs for ever else.
    private static void attempt(WorkerKey key, Runnable part) {
        try {
            part.run();
        } catch (RuntimeException unexpected) {
            LOG.warn("{}: a clean-up step failed", key, unexpected);
        }
    }

    /// Stops watching. The workers go on.
    @Override
    public void close() {
        spares.endAll();
        starts.close();
        finishers.shutdown();
        gangWriters.shutdown();
        stopPoller.shutdown();
        probes.close();
        launch.node().enclosure().shm().slots().close();
        access.pipes().close();
    }
}
