package io.stoker.agent.start;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.MasterPort;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Spawn;
import io.stoker.agent.sandbox.Bind;
import io.stoker.agent.sandbox.Enclosure;
import io.stoker.agent.sandbox.Handover;
import io.stoker.agent.sandbox.PrivateShm;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.Shim;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns an order into a process, and releases what the worker held. Safe for any thread.
public final class Launcher {

    private static final Logger LOG = LoggerFactory.getLogger(Launcher.class);

    /// A worker that has a process.
    public record Started(
            WorkerDirectory directory, WorkerDirectory.Spec spec, Cell cell, Spawn.Child shim) {}

    private final NodeParts node;
    private final List<LaunchStep> steps;
    private final List<LaunchStep> takeover;

    public Launcher(NodeParts node) {
        this(node, steps(node));
    }

    Launcher(NodeParts node, List<LaunchStep> steps) {
        this.node = node;
        this.steps = steps;
        this.takeover =
                List.of(
                        new NetworkSteps.Gang(node.gangs()),
                        new JobFolderSteps.Outputs(node.directories()),
                        new ResourceSteps.Gpus(node.devices()),
                        new ResourceSteps.ControlGroups(node));
    }

    /// Mounts are made in this order too, and each wrapper runs in front of the earlier ones.
    static List<LaunchStep> steps(NodeParts node) {
        return List.of(
                new NetworkSteps.MeetingPort(node.gangs()),
                new OwnFolderSteps.Directory(node.bootId()),
                new OwnFolderSteps.Pipes(node.pipes()),
                new OwnFolderSteps.ShortTemporary(),
                new NetworkSteps.Gang(node.gangs()),
                new UserSteps.Account(node),
                new JobFolderSteps.SubmittedWorkdir(node),
                new ContainerSteps.Mounts(node),
                new JobFolderSteps.Checkpoints(node.directories()),
                new ContainerSteps.ImageLookup(node.containers()),
                new OwnFolderSteps.Upload(node.uploads()),
                new JobFolderSteps.Workdir(node),
                new ProgramSteps.Environment(node),
                new NetworkSteps.HostName(node),
                new ResultSteps.Earlier(node.inputs()),
                new JobFolderSteps.Outputs(node.directories()),
                new ResultSteps.Inputs(node.inputs(), new PrivateShm()),
                new OwnFolderSteps.VariableFiles(),
                new NetworkSteps.Ports(node.attachments()),
                new ResourceSteps.Gpus(node.devices()),
                new ResourceSteps.SharedMemory(node),
                new NetworkSteps.Probes(node.probes()),
                new UserSteps.Ownership(node.directories()),
                new ResultSteps.Beside(),
                new UserSteps.Home(),
                new ProgramSteps.Scripts(node.enclosure()),
                new ProgramSteps.Setup(node),
                new VariablePrefixes(),
                new ContainerSteps.Apptainer(node.directories().tools()),
                new ContainerSteps.ScriptContainer(node.batchContainers()),
                new UserSteps.PrivateTemporary(node.enclosure()),
                new ProgramSteps.Executable(node.directories()),
                new ProgramSteps.Ranks(),
                new ProgramSteps.Output(node.environment().nodeName(), node.directories()),
                new ProgramSteps.Umask(),
                new ContainerSteps.Folders(node),
                new ResourceSteps.ControlGroups(node));
    }

    public NodeParts node() {
        return node;
    }

    /// Starts a worker. After a failure the caller calls [#cleanUp].
    ///
    /// @param restored the checkpoint that was put back for it, if there is one
    /// @throws Program.NotRunnable when its job file asks for what this node cannot run
    /// @throws MasterPort.Taken when its gang cannot meet where it was told to
    public Started start(PendingStart start, Order.StartWorker order, Optional<Restored> restored)
            throws IOException, Program.NotRunnable, MasterPort.Taken {
        var launch = new Launch(start, directory(start.key()), order, restored);
        setUp(steps, launch);
        return spawn(launch);
    }

    /// Repeats the steps that depend on a worker's place, for a warm spare that takes it.
    ///
    /// @param variables gets those of the steps
    /// @return its control groups
    public Cell takeOver(
            PendingStart start, Order.StartWorker order, SortedMap<String, String> variables)
            throws IOException, Program.NotRunnable, MasterPort.Taken {
        var launch = new Launch(start, directory(start.key()), order, Optional.empty());
        launch.variables = variables;
        setUp(takeover, launch);
        return launch.cell;
    }

    private static void setUp(List<LaunchStep> some, Launch launch)
            throws IOException, Program.NotRunnable, MasterPort.Taken {
        for (LaunchStep step : some) {
            launch.enter(step);
            step.setUp(launch);
        }
    }

    private Started spawn(Launch launch) throws IOException, Program.NotRunnable {
        WorkerDirectory directory = launch.directory;
        WorkerDirectory.Spec spec = launch.stored(node.bootId());
        WrapperWait.begin(launch, node.environment().nodeName());
        SortedMap<String, String> outside = launch.variables;
        Path startsIn = Path.of("/");
        Enclosure enclosure = node.enclosure();
        WorkerCommand command = launch.command;
        List<Bind> mounts = List.of();
        if (launch.image.isPresent()) {
            outside = ContainerSteps.engineVariables(node.containers());
        } else if (launch.user.isPresent()) {
            outside = Handover.carrying(launch.variables);
            command = command.after(Handover.entering(launch.work));
            mounts = mounts(directory);
        } else {
            startsIn = launch.work;
            mounts = mounts(directory);
        }
        List<String> argv =
                launch.image.isPresent()
                        ? ContainerSteps.engineCommand(node.containers(), launch)
                        : enclosure.confine(launch.user, mounts, command).words();
        // By this the guard of the lease knows them.
        outside.put("STOKER_NOTIFY", directory.notifications().toString());
        List<String> exported = launch.scriptContainer.export().apply(argv);
        Path input = node.pipes().input(launch.key);
        UnaryOperator<List<String>> underShim = commit(launch, spec);
        // An image is exported outside the worker's mounts and limits.
        Optional<Enclosure.Shortcut> shortcut =
                exported.equals(argv)
                        ? enclosure.shortcut(launch.user, mounts, command, underShim)
                        : Optional.empty();
        Spawn.Child child =
                enclosure.start(
                        underShim.apply(exported),
                        shortcut,
                        outside,
                        startsIn,
                        input,
                        directory.log());
        return new Started(directory, spec, launch.cell, child);
    }

    /// {@return what puts the shim in front of a command} It runs none once the lease is over.
    private UnaryOperator<List<String>> commit(Launch launch, WorkerDirectory.Spec spec)
            throws IOException {
        List<Path> joins = launch.cell.joins();
        boolean usesMps = node.devices().mps().serves(launch.directory);
        long latestUptimeMillis = ProcessStat.uptimeMillis() + launch.start.commit();
        return argv -> {
            List<String> shim =
                    node.enclosure()
                            .command(launch.directory.path(), spec.memoryMib(), joins, argv);
            return Shim.startingBy(latestUptimeMillis, usesMps ? Shim.leavingItsGroup(shim) : shim);
        };
    }

    /// {@return the words that run a command with a worker's mounts, as its user}
    public List<String> confine(WorkerDirectory worker, WorkerCommand command) throws IOException {
        Enclosure enclosure = node.enclosure();
        return enclosure.confine(enclosure.user(worker), mounts(worker), command).words();
    }

    /// {@return the same with fewer programs, where that is possible}
    ///
    /// @param underShim puts a shim in front of a command
    public Optional<Enclosure.Shortcut> shortcut(
            WorkerDirectory worker, WorkerCommand command, UnaryOperator<List<String>> underShim)
            throws IOException {
        Enclosure enclosure = node.enclosure();
        return enclosure.shortcut(enclosure.user(worker), mounts(worker), command, underShim);
    }

    private List<Bind> mounts(WorkerDirectory worker) {
        return steps.stream().flatMap(step -> step.mounts(worker).stream()).toList();
    }

    /// Releases all that a worker or its failed start holds, but keeps its files. The worker must
    /// have no process left.
    public void cleanUp(WorkerKey key) {
        cleanUp(steps, key);
    }

    /// Releases what a warm spare held under its own name, after [#takeOver].
    public void cleanUpSpare(WorkerKey key) {
        cleanUp(takeover, key);
        node.attachments().forget(key);
    }

    /// Whatever fails, the rest is done: the worker would hold its GPUs for ever otherwise.
    private void cleanUp(List<LaunchStep> some, WorkerKey key) {
        WorkerDirectory worker = directory(key);
        for (LaunchStep step : some.reversed()) {
            try {
                step.cleanUp(key, worker);
            } catch (RuntimeException unexpected) {
                LOG.warn("{}: the clean-up of {} failed", key, step.name(), unexpected);
            }
        }
    }

    public WorkerDirectory directory(WorkerKey key) {
        return WorkerDirectory.of(node.directories().workers(), key);
    }
}
