package io.stoker.agent.process;

import com.google.protobuf.ByteString;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.launch.CallerShell;
import io.stoker.agent.launch.LongVariables;
import io.stoker.agent.launch.RankStarter;
import io.stoker.agent.launch.ShellFragment;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.ShmFolder;
import io.stoker.agent.os.Signals;
import io.stoker.agent.os.Spawn;
import io.stoker.agent.os.TmpLink;
import io.stoker.agent.pipe.LogPipes;
import io.stoker.agent.sandbox.BatchContainers;
import io.stoker.agent.sandbox.BatchContainers.Wrappers;
import io.stoker.agent.sandbox.ContainerPlan;
import io.stoker.agent.sandbox.Enclosure;
import io.stoker.agent.sandbox.Handover;
import io.stoker.agent.sandbox.JobUser;
import io.stoker.agent.sandbox.PrivateText;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.sandbox.Shim;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.start.Launcher;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.Cause;
import io.stoker.model.edge.SmallFile;
import io.stoker.protocol.proto.StepSignal;
import io.stoker.spec.sbatch.ContainerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Programs that run inside a live worker beside its own: the steps of a batch job.
///
/// Each has a session of its own and a directory below its worker's, so it outlives the agent as
/// its worker does. It shares the worker's control groups, and ends with the worker at the latest.
/// Safe to call from any thread.
public final class StepProcesses {

    /// What a step runs on one worker.
    ///
    /// @param before words that start the program and its arguments in each task
    /// @param argv the program and its arguments
    /// @param environment all of its variables
    /// @param directory where it starts
    /// @param tasks variables of each of its processes, by their numbers
    /// @param graceMillis time that the others get when a task fails; negative lets them go on
    /// @param lines what becomes of their output
    /// @param devices GPUs that it has to itself while it runs
    /// @param input bytes for the file [#INPUT] in its folder, which its tasks may read
    /// @param output where its output is appended
    /// @param error where its errors are appended
    public record Part(
            List<String> before,
            List<String> argv,
            Map<String, String> environment,
            Path directory,
            SortedMap<Integer, SortedMap<String, String>> tasks,
            long graceMillis,
            RankStarter.Lines lines,
            List<String> devices,
            ByteString input,
            Path output,
            Path error) {}

    /// How a part stands.
    public sealed interface Standing {

        /// There is none of this number, or its worker is gone.
        record Unknown() implements Standing {}

        /// It runs.
        record Running() implements Standing {}

        /// It ended with this code.
        record Ended(int code) implements Standing {}
    }

    /// A part could not be started, for a reason that its script must mend.
    public static final class NotStarted extends Exception {
        private static final long serialVersionUID = 1;

        /// The exit code a shell would give.
        public final int code;

        NotStarted(int code, String message) {
            super(message);
            this.code = code;
        }
    }

    /// The part opens its outputs itself: a pipe that nobody reads would hold up the agent.
    private static final String OPEN = "exec >>\"$1\" 2>>\"$2\"; shift 2\n";

    /// The file in a part's folder that holds what was piped into its `srun`.
    public static final String INPUT = "input";

    /// The files in a part's folder where it prints when its output is fetched.
    public static final String OUTPUT = "output";

    public static final String ERRORS = "errors";

    private static final String DEVICES = "devices";

    /// The file in a part's folder with its worker's count of kills for memory at its start.
    private static final String EARLIER_KILLS = "earlier-kills";

    private record Started(WorkerKey worker, int step) {}

    private final Function<WorkerKey, Optional<LiveWorker>> workers;
    private final StopSignals stops;
    private final Launcher launcher;
    private final Enclosure enclosure;
    private final BatchContainers containers;
    private final Map<Started, Spawn.Child> children = new ConcurrentHashMap<>();
    private final Map<WorkerKey, Map<Integer, List<String>>> withDevices =
            new ConcurrentHashMap<>();

    StepProcesses(
            Function<WorkerKey, Optional<LiveWorker>> workers,
            StopSignals stops,
            Launcher launcher) {
        this.launcher = launcher;
        this.containers = launcher.node().batchContainers();
        this.workers = workers;
        this.enclosure = launcher.node().enclosure();
        this.stops = stops;
    }

    /// {@return the variables that a worker was started with; empty when it does not run here}
    public Optional<SortedMap<String, String>> environment(WorkerKey key) {
        return workers.apply(key)
                .filter(LiveWorker::alive)
                .map(one -> LongVariables.withFiles(one.environment(), one.directory().path()));
    }

    /// {@return where a worker starts that was told no other place}
    public Optional<Path> workingDirectory(WorkerKey key) {
        return workers.apply(key).map(worker -> worker.directory().work());
    }

    /// {@return access to the files that a worker controls}
    public UserFiles files(WorkerKey key) throws IOException {
        return workers.apply(key)
                .orElseThrow(() -> new IOException("the worker has ended"))
                .directory()
                .files();
    }

    /// {@return where the files of a part are}
    public Optional<Path> folder(WorkerKey key, int step) {
        return workers.apply(key).map(worker -> worker.directory().step(step).path());
    }

    /// {@return a worker's log}
    public Optional<Path> log(WorkerKey key) {
        return workers.apply(key).map(worker -> worker.directory().log());
    }

    /// {@return what a worker's program prints into: a pipe, or under an older agent the log}
    public Optional<Path> logInput(WorkerKey key) {
        return workers.apply(key)
                .map(worker -> new LogPipes(worker.directory()).output())
                .filter(Files::exists)
                .or(() -> log(key));
    }

    /// Starts a part, unless it was started before.
    ///
    /// @throws NotStarted when there is no such program
    public void start(WorkerKey key, int step, Part part) throws IOException, NotStarted {
        LiveWorker worker = workers.apply(key).filter(LiveWorker::alive).orElse(null);
        if (worker == null || Files.exists(worker.directory().step(step).path())) {
            return;
        }
        Optional<JobUser> user = enclosure.user(worker.directory());
        WorkerDirectory directory = worker.directory().step(step);
        Map<String, String> environment =
                LongVariables.ofStep(part.environment(), directory.path());
        Path file = directory.path().resolve(PrivateText.FILE);
        PrivateText program =
                PrivateText.of(
                        part.argv().subList(hasContainer(part.argv()) ? 2 : 0, part.argv().size()),
                        file);
        List<String> argv = new ArrayList<>(part.before());
        Wrappers wrappers = Wrappers.NONE;
        Path work = new ShmFolder(worker.directory().path()).inside(part.directory());
        try {
            Optional<ContainerOptions> options = container(part.argv());
            if (options.isPresent()) {
                var plan =
                        new ContainerPlan(
                                options.get().resolvedIn(work.toString()),
                                worker.directory(),
                                environment,
                                work);
                wrappers = containers.prepare(key, plan, directory.path(), user);
                argv.addAll(
                        wrappers.enter()
                                .apply(
                                        withFunctions(
                                                part, afterSetup(worker, part, program.argv()))));
            } else {
                argv.addAll(withFunctions(part, resolve(worker, user, part, program.argv())));
            }
        } catch (Program.NotRunnable notRunnable) {
            throw new NotStarted(notRunnable.code(), notRunnable.message());
        }
        Path ranks = createFiles(directory.path(), part, user, worker.cell().oomKills());
        program.write(file, user);
        var manner =
                new RankStarter.Manner(
                        ranks.resolve("pipe"),
                        worker.directory().stopFile(),
                        part.graceMillis(),
                        List.of(),
                        part.lines());
        WorkerCommand inside =
                WorkerCommand.of(argv)
                        .after(RankStarter.fragment(manner, part.tasks()))
                        .wrapped(wrappers.hold());
        inside = printing(inside, part, worker.directory(), directory);
        inside = CallerShell.withUmask(inside, environment);
        Map<String, String> outside = environment;
        if (user.isPresent() || !work.equals(part.directory())) {
            inside = inside.after(Handover.entering(work));
            outside = Handover.carrying(environment);
            // By this the lease guard knows its shim.
            outside.put("STOKER_NOTIFY", worker.directory().notifications().toString());
        }
        Spawn.Child child =
                spawn(
                        worker,
                        directory,
                        inside,
                        wrappers,
                        outside,
                        user.isPresent() ? Path.of("/") : part.directory());
        Started started = new Started(key, step);
        children.put(started, child);
        if (!part.devices().isEmpty()) {
            withDevices(key).put(step, part.devices());
        }
        child.code().thenRun(() -> children.remove(started));
    }

    /// {@return the command with the outputs that a part asks for} It gets Stoker's files as pipes.
    private static WorkerCommand printing(
            WorkerCommand command, Part part, WorkerDirectory worker, WorkerDirectory step)
            throws IOException {
        if (part.output().equals(worker.log())) {
            new LogPipes(step).createMerged();
        } else if (part.output().equals(step.path().resolve(OUTPUT))) {
            new LogPipes(step).createSeparate();
        } else {
            return command.after(
                    ShellFragment.preparing("step", OPEN, part.output(), part.error()));
        }
        return command;
    }

    private Spawn.Child spawn(
            LiveWorker worker,
            WorkerDirectory step,
            WorkerCommand command,
            Wrappers wrappers,
            Map<String, String> environment,
            Path startsIn)
            throws IOException {
        boolean usesMps = launcher.node().devices().mps().serves(worker.directory());
        UnaryOperator<List<String>> underShim =
                argv -> {
                    List<String> shim =
                            enclosure.command(
                                    step.path(),
                                    worker.spec().memoryMib(),
                                    worker.cell().joins(),
                                    argv);
                    return usesMps ? Shim.leavingItsGroup(shim) : shim;
                };
        List<String> confined = launcher.confine(worker.directory(), command);
        List<String> exported = wrappers.export().apply(confined);
        Spawn.Child child =
                enclosure.start(
                        underShim.apply(exported),
                        exported.equals(confined)
                                ? launcher.shortcut(worker.directory(), command, underShim)
                                : Optional.empty(),
                        environment,
                        startsIn,
                        Path.of("/dev/null"),
                        worker.directory().log());
        if (usesMps) {
            child.code()
                    .thenRunAsync(
                            () -> stops.killGroup(worker, child.pid()), Thread::startVirtualThread);
        }
        return child;
    }

    /// {@return the folder for the part's tasks}
    private static Path createFiles(Path folder, Part part, Optional<JobUser> user, long kills)
            throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve(EARLIER_KILLS), Long.toString(kills));
        Files.write(folder.resolve(DEVICES), part.devices());
        Files.write(folder.resolve(INPUT), part.input().toByteArray());
        LongVariables.writeStepList(part.environment(), folder);
        Path ranks = Files.createDirectory(folder.resolve("ranks"));
        if (user.isPresent()) {
            user.get().own(ranks);
            user.get().own(folder.resolve(INPUT));
            user.get().own(Files.createFile(folder.resolve(OUTPUT)));
            user.get().own(Files.createFile(folder.resolve(ERRORS)));
        }
        return ranks;
    }

    private static Optional<ContainerOptions> container(List<String> argv)
            throws Program.NotRunnable {
        return hasContainer(argv)
                ? Optional.of(BatchContainers.decode(argv.get(1)))
                : Optional.empty();
    }

    private static boolean hasContainer(List<String> argv) {
        return argv.size() > 2 && argv.getFirst().equals(ContainerOptions.PROGRAM);
    }

    /// {@return whether a part must wait, because its image is being looked for or pulled}
    public boolean awaitsImage(WorkerKey key, List<String> argv) {
        try {
            return container(argv)
                    .filter(options -> !containers.fetch(key, options).isDone())
                    .isPresent();
        } catch (Program.NotRunnable reportedAtTheStart) {
            return false;
        }
    }

    /// {@return a path that a worker names, as the agent finds it}
    public Path outside(WorkerKey key, Path seen) {
        return workers.apply(key)
                .map(worker -> new TmpLink(worker.directory().path()).outside(seen))
                .orElse(seen);
    }

    private static List<String> resolve(
            LiveWorker worker, Optional<JobUser> user, Part part, List<String> program)
            throws IOException, Program.NotRunnable {
        String places =
                part.directory()
                        + ":"
                        + part.argv().getFirst()
                        + ":"
                        + part.environment().get("PATH");
        if (places.contains(ShmFolder.NODE.toString())
                && new ShmFolder(worker.directory().path()).isPrivate()) {
            // Links and interpreters there can only be followed in the job's own mounts.
            return Stream.concat(
                            Stream.of("/usr/bin/env", "--"),
                            afterSetup(worker, part, program).stream())
                    .toList();
        }
        TmpLink tmp = new TmpLink(worker.directory().path());
        List<String> argv = new ArrayList<>(program);
        argv.set(0, tmp.outside(Path.of(argv.getFirst())).toString());
        argv = afterSetup(worker, part, argv);
        String searchPath =
                Stream.of(part.environment().getOrDefault("PATH", "").split(":"))
                        .map(folder -> tmp.outside(Path.of(folder)).toString())
                        .collect(Collectors.joining(":"));
        return Program.resolve(user, argv, part.directory(), searchPath);
    }

    /// The shell of `setup` would drop the functions.
    private static List<String> afterSetup(LiveWorker worker, Part part, List<String> argv) {
        return SetupCache.isUsed(worker.directory())
                ? SetupCache.command(worker.directory(), withFunctions(part, argv))
                : argv;
    }

    private static List<String> withFunctions(Part part, List<String> argv) {
        return CallerShell.withFunctions(WorkerCommand.of(argv), part.environment()).words();
    }

    /// {@return how a part stands}
    public Standing look(WorkerKey key, int step) {
        Optional<WorkerDirectory> found =
                workers.apply(key)
                        .map(worker -> worker.directory().step(step))
                        .filter(directory -> Files.exists(directory.path()));
        if (found.isEmpty()) {
            return new Standing.Unknown();
        }
        WorkerDirectory directory = found.get();
        if (directory.shimPaused()) {
            Optional<ProcessStat> shim = directory.shim().filter(ProcessStat::alive);
            workers.apply(key)
                    .ifPresent(worker ->
                            shim.ifPresent(one -> stops.pollStep(worker, directory, one)));
        }
        Spawn.Child child = children.get(new Started(key, step));
        boolean runs =
                child != null
                        ? !child.code().isDone()
                        : directory.shim().filter(ProcessStat::alive).isPresent();
        // Asked in this order: a shim writes the code and then ends.
        Optional<Integer> code = directory.exitCode();
        if (code.isPresent()) {
            return new Standing.Ended(code.get());
        }
        return runs
                ? new Standing.Running()
                : new Standing.Ended(directory.programCode().orElse(128 + Signals.KILL));
    }

    /// {@return whether the kernel killed a process of the worker for memory since a part started}
    public boolean hadMemoryKill(WorkerKey key, int step) {
        LiveWorker worker = workers.apply(key).orElse(null);
        long kills = worker == null ? 0 : worker.cell().oomKills();
        if (worker == null || kills == 0) {
            return false;
        }
        try {
            Path earlier = worker.directory().step(step).path().resolve(EARLIER_KILLS);
            return kills
                    > Long.parseLong(
                            SmallFile.regularText(earlier, WorkerDirectory.MOST_FILE_BYTES));
        } catch (IOException | NumberFormatException startedByAnOlderAgent) {
            return false;
        }
    }

    /// Tells a part to end, or ends it.
    public void stop(WorkerKey key, int step, boolean kill) {
        workers.apply(key)
                .ifPresent(worker -> {
                    WorkerDirectory directory = worker.directory().step(step);
                    directory
                            .shim()
                            .filter(ProcessStat::alive)
                            .ifPresent(shim -> stops.stopStep(worker, directory, shim, kill));
                });
    }

    /// Sends a signal to a part, or to a worker's script or steps.
    public void signal(WorkerKey key, int step, StepSignal signal) {
        LiveWorker worker = workers.apply(key).filter(LiveWorker::alive).orElse(null);
        if (worker == null) {
            return;
        }
        List<ProcessStat> targets =
                switch (signal.getTarget()) {
                    case STEP ->
                            BatchTargets.tasks(
                                    worker
                                            .directory()
                                            .step(step)
                                            .shim()
                                            .filter(ProcessStat::alive)
                                            .stream()
                                            .toList());
                    case ALL_STEPS -> BatchTargets.tasks(worker.steps());
                    case BATCH -> BatchTargets.script(worker);
                    case FULL -> BatchTargets.everybody(worker);
                    case UNRECOGNIZED -> List.of();
                };
        stops.send(worker, targets, signal.getNumber());
    }

    /// Notes that `scontrol` is about to requeue a worker's job.
    public void requeues(WorkerKey key) {
        workers.apply(key).ifPresent(stops::requeues);
    }

    /// {@return GPUs that running steps have to themselves}
    public Set<String> devicesInUse(WorkerKey key) {
        withDevices.keySet().removeIf(one -> workers.apply(one).isEmpty());
        Map<Integer, List<String>> steps = withDevices(key);
        steps.keySet().removeIf(step -> !(look(key, step) instanceof Standing.Running));
        return steps.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    /// The folders are read once, for the steps of an earlier agent: a script may run thousands.
    private Map<Integer, List<String>> withDevices(WorkerKey key) {
        return withDevices.computeIfAbsent(
                key,
                _ -> {
                    Map<Integer, List<String>> found = new ConcurrentHashMap<>();
                    for (WorkerDirectory step :
                            workers.apply(key)
                                    .map(one -> one.directory().steps())
                                    .orElse(List.of())) {
                        try {
                            found.put(
                                    Integer.valueOf(step.path().getFileName().toString()),
                                    SmallFile.regularText(
                                                    step.path().resolve(DEVICES),
                                                    WorkerDirectory.MOST_FILE_BYTES)
                                            .lines()
                                            .toList());
                        } catch (IOException notWritten) {
                            // The step never started.
                        }
                    }
                    return found;
                });
    }

    /// {@return whether a worker was told to stop}
    public boolean stopping(WorkerKey key) {
        Optional<Cause> cause = workers.apply(key).flatMap(worker -> worker.directory().stopped());
        return cause.isPresent();
    }
}
