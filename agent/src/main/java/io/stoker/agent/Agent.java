package io.stoker.agent;

import io.grpc.Channel;
import io.stoker.agent.AgentLoop.Heard;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.cgroup.Isolation;
import io.stoker.agent.checkpoints.CheckpointKeeper;
import io.stoker.agent.container.ImagePulls;
import io.stoker.agent.core.AgentAction;
import io.stoker.agent.core.AgentCore;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.Predecessor;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.core.WorkerListener;
import io.stoker.agent.gpu.GpuReport;
import io.stoker.agent.gpu.Gpus;
import io.stoker.agent.logs.LogKeeper;
import io.stoker.agent.logs.LogLineReads;
import io.stoker.agent.logs.LogPieces;
import io.stoker.agent.loop.Stalls;
import io.stoker.agent.loop.WorkerSignals;
import io.stoker.agent.notify.ProgressBoard;
import io.stoker.agent.notify.Voices;
import io.stoker.agent.os.TaskQueue;
import io.stoker.agent.process.LeaseGuard;
import io.stoker.agent.process.ProcessWorkers;
import io.stoker.agent.result.InputCopies;
import io.stoker.agent.result.OutputWatch;
import io.stoker.agent.result.ResultDesk;
import io.stoker.agent.sandbox.ApiFiles;
import io.stoker.agent.sandbox.JobUsers;
import io.stoker.agent.slurm.SlurmDesk;
import io.stoker.agent.trust.SecureLines;
import io.stoker.agent.tunnel.TunnelDesk;
import io.stoker.agent.use.UseReports;
import io.stoker.agent.work.InsideWorkers;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.EarlierFolders;
import io.stoker.agent.workdir.EndedFolders;
import io.stoker.agent.workdir.Retention;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.edge.Periodic;
import io.stoker.model.node.NodeSpec;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.ToAgent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running agent: the shell that feeds [AgentCore] and does what it decides. [AgentLoop] steps
/// the core; everything else only puts inputs into its queue.
///
/// Closing an agent leaves its processes running: the next agent on the same data directory adopts
/// them. Work inside the agent ends with it.
public final class Agent implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);
    private static final long PREPARE_STOP_MILLIS = 3_000;
    private static final long LINGER_MILLIS = 250;
    private static final long SHUTDOWN_GRACE_MILLIS = 5_000;

    private final AgentConfig config;
    private final DataDirectory directory;
    private final AgentJournal journal;

    private final Vitals vitals;
    private final NodeTestRunner tests;
    private final PreparedHost host;
    private final Cgroups cgroups;

    private final Directories directories;
    private final ProcessWorkers processes;
    private final SlurmDesk slurm;
    private final TunnelDesk tunnels;
    private final InsideWorkers inside;
    private final ProgressBoard progress = new ProgressBoard(key -> say(Wire.joined(key)));
    private final Voices voices;
    private final CheckpointKeeper checkpoints;
    private final LogKeeper logs;
    private final SideRequests requests;
    private final OldFiles oldFiles;
    private final OutputWatch outputs;
    private final ForeignFiles foreignFiles;
    private final LeaseShell lease;
    private final ImagePulls pulls;
    private final Launches launches;
    private final Link link;
    private final AgentLoop loop;
    private final TaskQueue disk = new TaskQueue("stoker-agent-disk");
    private final TaskQueue served = new TaskQueue("stoker-agent-requests");
    private final ScheduledExecutorService timer;

    /// Not the shared timer: jobs' outputs may lie on a share that hangs.
    private final ScheduledExecutorService pruner =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("stoker-prune").factory());

    private final BlockingQueue<Heard> heard = new LinkedBlockingQueue<>();

    private final JobUsers users;
    private final KnownWorkers known = new KnownWorkers();
    private final Set<WorkerKey> running = known.running();

    private Agent(AgentConfig config, ControllerLines callable) throws IOException {
        this.config = config;
        this.directory = DataDirectory.open(config.dataDirectory());
        this.journal = new AgentJournal(directory.journal());
        // Two threads: deleting old uploads may keep one busy for long.
        this.timer =
                new ScheduledThreadPoolExecutor(
                        2, Thread.ofPlatform().daemon().name("stoker-agent-timer").factory());
        Gpus gpus = config.openGpus();
        this.users = new JobUsers(config.confinement());
        this.directories =
                Directories.below(directory.path(), config.outputs(), users.mayDifferFromAgent());
        if (users.separates()) {
            EarlierFolders.close(directories);
        }
        var api = new ApiFiles(directories.tools());
        this.host = PreparedHost.of(config, directory, gpus, api, users);
        this.cgroups = host.cgroups();

        WorkerListener listener = new Ears();
        this.pulls = host.pulls(config, directories);
        this.processes =
                new ProcessWorkers(
                        directories,
                        host.environment(),
                        cgroups,
                        users,
                        new ProcessWorkers.ContainerSources(pulls, host.devices()),
                        listener,
                        timer);
        var use =
                new UseReports(
                        gpus,
                        config.hardware().power(),
                        directory.path(),
                        config.heartbeatMillis(),
                        processes);
        this.vitals = new Vitals(gpus, config, host, use, this::running, this::idle, this::tell);
        this.tests = new NodeTestRunner(config, vitals, running::isEmpty, this::say);
        this.slurm =
                new SlurmDesk(
                        processes,
                        directories.tools(),
                        word -> say(FromAgent.newBuilder().setGangWord(word).build()),
                        ask -> say(FromAgent.newBuilder().setSlurmAsk(ask).build()),
                        timer);
        this.checkpoints =
                new CheckpointKeeper(
                        new CheckpointKeeper.Settings(
                                directory.path(),
                                directories,
                                config.address(),
                                config.checkpointBytes(),
                                users::mayDifferFromAgent,
                                config.credentials()),
                        kept -> say(FromAgent.newBuilder().setCheckpointsKept(kept).build()));
        this.tunnels =
                new TunnelDesk(
                        processes.access(),
                        new ResultDesk(
                                processes.inputs().results(),
                                checkpoints.files(),
                                checkpoints.peerSecret()),
                        use.meters(),
                        timer,
                        key ->
                                tell(
                                        new AgentInput.StopOrdered(
                                                key, Cause.TIMEOUT, SHUTDOWN_GRACE_MILLIS)));
        this.inside = new InsideWorkers(config.executors(), directories.workers(), listener);
        this.logs = new LogKeeper(directories.workers(), config.logs().mostBytes());
        this.voices =
                new Voices(
                        (key, readTo, checkpoints) ->
                                tell(new AgentInput.WorkerSaid(key, readTo, checkpoints)),
                        progress);
        this.foreignFiles =
                new ForeignFiles(directory.path(), directories, checkpoints, journal::cluster);
        Inheritance inheritance =
                new Inheritance(journal, processes, directories, voices, this::hear, this::keep);
        journal.ends().keySet().forEach(known::ended);

        var copies = new InputCopies(directories, config.outputs(), running);
        var retention = new Retention(directories.workers(), config.logs());
        var caches = new NodeCaches(retention, processes, config.outputs(), running);
        this.oldFiles =
                new OldFiles(
                        retention,
                        new EndedFolders(directories, config.outputs(), caches),
                        processes.setups(),
                        copies,
                        running,
                        this::say);
        this.lease = new LeaseShell(directory.path(), config.address(), cgroups, this::tell);
        this.link =
                new Link(
                        config,
                        callable,
                        new ControllerMessages(
                                foreignFiles,
                                new ClusterFollower(
                                        config,
                                        callable,
                                        api,
                                        () -> tell(new AgentInput.DescriptionChanged())),
                                disk,
                                this::serve,
                                this::stream,
                                this::received));
        processes.inputs().connect(copies, link.uploads(), checkpoints.peerSecret());
        this.outputs = new OutputWatch(directories.workers(), running, this::say);
        this.launches =
                new Launches(
                        vitals,
                        checkpoints,
                        processes,
                        inside,
                        new Launches.Sources(pulls, link.uploads()),
                        lease.table()::endsAt);
        this.requests =
                new SideRequests(
                        link,
                        new LogPieces(directories.workers(), known::contains),
                        new LogLineReads(directories.workers(), known::contains),
                        logs,
                        slurm,
                        tunnels,
                        pulls,
                        jobs -> pruner.execute(() -> processes.cleanUp(() -> oldFiles.prune(jobs))),
                        list -> SecureLines.learn(config.credentials(), list));
        var speaker =
                new Wire.Speaker(
                        tests::description,
                        directory.incarnation(),
                        config.version(),
                        !config.host().registries().allowed().isEmpty(),
                        users.onlyAccount());
        long startedAt = now();
        Predecessor left = inheritance.take(directory, lease.state());
        running.addAll(left.running().keySet());
        lease.adopt(left);
        use.meters().adopt(running);
        var stalls = new Stalls(directory.path(), disk::busyMillis);
        this.loop =
                new AgentLoop(
                        new AgentCore(config.core(), startedAt, left, callable.names()),
                        heard,
                        new Sender(
                                link,
                                message ->
                                        Wire.encode(
                                                message, speaker, vitals, progress, processes,
                                                stalls),
                                foreignFiles,
                                lease,
                                disk,
                                stalls),
                        lease,
                        new DiskActions(
                                disk,
                                journal,
                                foreignFiles,
                                launches,
                                processes,
                                this::remembered,
                                this::tell),
                        new WorkerSignals(processes, inside, lease.table(), this::tell),
                        stalls);
        Periodic.schedule(pruner, oldFiles::ask, 30, 600, TimeUnit.SECONDS);
        var room = new RoomCheck(directory.path(), running, oldFiles::ask, vitals::deletedEarly);
        Periodic.schedule(pruner, room::look, 1, 1, TimeUnit.SECONDS);
        pulls.pruneUnused(timer, running);
    }

    /// Starts an agent. It looks for its leader by itself, for as long as it takes.
    ///
    /// @param controllers how to reach them; stays the caller's to close
    /// @throws UncheckedIOException that says what to do, when its directory cannot be used
    public static Agent start(AgentConfig config, ControllerLines controllers) {
        try {
            Agent agent = new Agent(config, controllers);
            LOG.info(
                    "node {}: {} GPUs{}, {} MiB; {}",
                    config.nodeName(),
                    agent.spec().gpus().size(),
                    agent.spec().gpus().stream().anyMatch(gpu -> gpu.virtual()) ? " (virtual)" : "",
                    agent.spec().memoryMib(),
                    agent.isolation().note());
            agent.tell(new AgentInput.Begin());
            agent.vitals.start();
            agent.loop.start();
            return agent;
        } catch (IOException unusable) {
            throw new UncheckedIOException(unusable.getMessage(), unusable);
        }
    }

    /// Starts an agent of the only controller there is, which `channel` reaches.
    public static Agent start(AgentConfig config, Channel channel) {
        return start(config, ControllerLines.only(channel));
    }

    /// Has workers ended with the lease also when this agent is dead or frozen by then. For an
    /// agent whose controller may outlive it; with several controllers that happens by itself.
    public void guardLease() {
        if (config.leaseMillis() > 0) {
            lease.guard();
        }
    }

    /// {@return what this machine offers}
    public NodeSpec spec() {
        return vitals.description();
    }

    /// {@return whether the controller knows this node now}
    public boolean registered() {
        return loop.registered();
    }

    /// {@return what the driver last said about each real GPU} Any thread may ask.
    public List<GpuReport> gpuReports() {
        return vitals.reports();
    }

    /// {@return how this host holds workers to their limits}
    public Isolation isolation() {
        return cgroups.isolation();
    }

    /// {@return the workers that run, or are about to}
    public Set<WorkerKey> running() {
        return Set.copyOf(running);
    }

    private void hear(WorkerKey key, long readTo) {
        logs.add(key);
        directories.places(key).ifPresent(places -> voices.add(key, places, readTo));
    }

    private void remembered(AgentAction action) {
        switch (action) {
            case AgentAction.RememberStart start -> running.add(start.key());
            case AgentAction.RememberExit end -> known.ended(end.key());
            case AgentAction.RememberCheckpoint one -> {
                outputs.saved(one.key());
                keep(one.key(), one.checkpoint());
            }
            case AgentAction.RememberFiles(var files) -> known.forget(files.fork());
            default -> {}
        }
    }

    private void serve(ToAgent message) {
        Wire.accounts(message).ifPresent(users::follow);
        Wire.userId(message).ifPresent(users::allot);
        checkpoints.heard(message, running);
        vitals.heard(message);
        tests.heard(message);
        launches.heard(message);
        if (message.getStart().hasLocation()) {
            var location = message.getStart().getLocation();
            host.locate(location.getBlock(), location.getRack());
        }
        served.execute(() -> requests.serve(message));
    }

    private boolean idle() {
        return running.isEmpty() && (tests == null || !tests.running());
    }

    private long stream() {
        return link.stream();
    }

    private void say(FromAgent message) {
        link.send(message);
    }

    private void keep(WorkerKey key, CheckpointReport checkpoint) {
        if (checkpoint.saved() && directories.keeps(key)) {
            checkpoints.saved(key, checkpoint);
        }
    }

    private void received(AgentInput input, long stream) {
        // Before the first heartbeat, which would give an old job's values to a new one.
        if (input instanceof AgentInput.Heard(_, AgentInput.Registered registered)
                && stream == stream()) {
            progress.drop(key -> key.beyond(registered.files().fork()));
        }
        heard.add(new Heard(stream, input));
    }

    private void tell(AgentInput input) {
        heard.add(new Heard(AgentLoop.ANY_STREAM, input));
    }

    private static long now() {
        return LeaseGuard.now();
    }

    /// Asks the leader and the witnesses for a lease that lasts until the next agent starts. Call
    /// it before [#close]; it takes a few seconds at most.
    ///
    /// @param machineStops whether the workers are about to die with the machine; they are then
    ///   stopped first, so that their jobs move at once
    public void prepareStop(boolean machineStops) {
        long graceMillis = machineStops ? SHUTDOWN_GRACE_MILLIS : 0;
        stopWorkers(key -> machineStops || inside.runs(key), Cause.NODE, graceMillis);
        tell(new AgentInput.PrepareStop());
        await(loop::readyToStop, PREPARE_STOP_MILLIS);
        // Nodes that have this one as a witness now ask it for extensions of their own.
        await(() -> false, LINGER_MILLIS);
        if (!running.isEmpty()) {
            long seconds = (lease.endsAt() - now()) / 1_000;
            LOG.info(
                    "{} workers keep running {}; the next agent on this directory adopts them",
                    running.size(),
                    lease.endsAt() == Long.MAX_VALUE
                            ? "without a time limit"
                            : "for " + seconds + " s");
        }
    }

    /// Starts are refused first, because the leader gives freed GPUs to the next job at once.
    private void stopWorkers(Predicate<WorkerKey> selected, Cause cause, long graceMillis) {
        tell(new AgentInput.RefuseStarts());
        await(loop::refusesStarts, PREPARE_STOP_MILLIS);
        List<WorkerKey> ending = running.stream().filter(selected).toList();
        ending.forEach(key -> tell(new AgentInput.StopOrdered(key, cause, graceMillis)));
        await(() -> ending.stream().noneMatch(running::contains), graceMillis + 2_000);
    }

    private static void await(BooleanSupplier done, long maxMillis) {
        long until = now() + maxMillis;
        try {
            while (!done.getAsBoolean() && now() < until) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }

    /// Stops every worker, processes too, and closes.
    ///
    /// @param graceMillis time between TERM and KILL
    public void closeAndStopWorkers(long graceMillis) {
        stopWorkers(_ -> true, Cause.CANCELLED, graceMillis);
        if (!lease.state().current().isEmpty()) {
            prepareStop(false); // Other nodes may need this one's extensions.
        }
        close();
    }

    @Override
    public void close() {
        if (loop.closed()) {
            return;
        }
        loop.close();
        disk.close();
        served.close();
        link.close("the agent stops");
        tests.close();
        vitals.close();
        inside.close();
        slurm.close();
        tunnels.close();
        outputs.close();
        pulls.close();
        processes.close();
        voices.close();
        logs.close();
        checkpoints.close();
        timer.shutdownNow();
        pruner.shutdownNow();
        lease.handOver(!running.isEmpty());
        lease.close();
        cgroups.removeParents();
        try {
            journal.close();
            directory.close();
        } catch (IOException lost) {
            LOG.warn("the agent's directory could not be closed: {}", lost.toString());
        }
    }

    private final class Ears implements WorkerListener {
        @Override
        public void up(WorkerKey key, long pid) {
            if (pid > 0) {
                lease.table().started(key, pid);
            }
            hear(key, 0);
            tell(new AgentInput.WorkerUp(key, pid));
            slurm.started(key);
        }

        @Override
        public void down(WorkerKey key, WorkerExit exit) {
            logs.end(key);
            voices.end(key);
            cgroups.release(key.directoryName());
            launches.ended(key, exit, Agent.this::tell);
        }

        @Override
        public void progress(AgentInput.Progress progress) {
            tell(progress);
        }
    }
}
