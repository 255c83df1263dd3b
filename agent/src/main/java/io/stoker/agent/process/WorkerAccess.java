package io.stoker.agent.process;

import io.stoker.agent.cgroup.MemoryReserve;
import io.stoker.agent.container.Engine;
import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.files.WorkerOutputs;
import io.stoker.agent.launch.CallerShell;
import io.stoker.agent.launch.ShellFragment;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Pty;
import io.stoker.agent.os.Signals;
import io.stoker.agent.os.Spawn;
import io.stoker.agent.pipe.WorkerPipes;
import io.stoker.agent.sandbox.BatchContainers;
import io.stoker.agent.sandbox.ContainerLaunch;
import io.stoker.agent.sandbox.Enclosure;
import io.stoker.agent.sandbox.Handover;
import io.stoker.agent.sandbox.PrivateText;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.start.Attachments;
import io.stoker.agent.start.Launcher;
import io.stoker.agent.workdir.StartMarker;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.Cause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

/// Looks into running workers, and starts commands with their user, limits, environment and
/// container. Safe for any thread.
public final class WorkerAccess {

    /// Runs as the agent's user. Without its control groups a command would have no limits, so it
    /// does not start.
    private static final String JOIN =
            """
            _tty=$1 _joins=$2; shift 2
            [ -z "$_tty" ] || exec <>"$_tty" >&0 2>&0
            while [ "$_joins" -gt 0 ]; do echo $$ > "$1" || exit 126; shift; _joins=$((_joins - 1)); done
            exec "$@"
            """;

    /// Runs as the job's user.
    private static final String ENTER =
            """
            [ -z "$1" ] || export TERM="$1"; shift
            [ $# -gt 0 ] || set -- "$(command -v bash || echo /bin/sh)"
            """;

    private final Function<WorkerKey, Optional<LiveWorker>> workers;
    private final Launcher launcher;
    private final Enclosure enclosure;
    private final Engine engine;
    private final BatchContainers containers;
    private final Attachments attachments;
    private final WorkerOutputs outputs;
    private final StopSignals stops;

    WorkerAccess(
            Function<WorkerKey, Optional<LiveWorker>> workers,
            Launcher launcher,
            Engine engine,
            StopSignals stops) {
        this.stops = stops;
        this.workers = workers;
        this.launcher = launcher;
        this.engine = engine;
        this.enclosure = launcher.node().enclosure();
        this.containers = launcher.node().batchContainers();
        this.attachments = launcher.node().attachments();
        this.outputs = new WorkerOutputs(launcher.node().directories(), enclosure);
    }

    /// A command that is ready to start in a session of its own.
    ///
    /// @param text the file with its shell text, if it has any
    private record Command(
            List<String> words, Map<String, String> environment, Path directory, Path text) {
        void ended() {
            text.toFile().delete();
        }
    }

    public WorkerOutputs outputs() {
        return outputs;
    }

    public Attachments attachments() {
        return attachments;
    }

    public WorkerPipes pipes() {
        return launcher.node().pipes();
    }

    /// {@return whether a worker runs and has not been told to stop}
    public boolean runs(WorkerKey key) {
        return workers.apply(key)
                .filter(worker -> worker.alive() && worker.directory().stopped().isEmpty())
                .isPresent();
    }

    /// {@return whether it runs and its `setup`, if any, is done}
    public boolean runsProgram(WorkerKey key) {
        return runs(key)
                && workers.apply(key)
                        .filter(one -> !SetupCache.unfinished(one.directory()))
                        .isPresent();
    }

    /// {@return a worker's processes, also those that have left its groups, and its SSH sessions}
    public List<ProcessStat> processes(WorkerKey key) {
        return workers.apply(key)
                .map(worker ->
                        WorkerProcesses.withOrphans(worker, ProcessStat.all(), worker.logins())
                                .all())
                .orElse(List.of());
    }

    public List<PythonStacks.Stack> stacks(WorkerKey key) throws IOException {
        return PythonStacks.of(
                workers.apply(key).orElseThrow(() -> new IOException("the worker does not run")));
    }

    /// Sends a signal to some of a worker's processes, which may outlast it.
    public void signal(WorkerKey key, Collection<ProcessStat> processes, int signal) {
        launcher.node().devices().mps().beforeSignal(launcher.directory(key), processes, signal);
        new Signals().toEach(processes, signal);
    }

    /// Adds a line to a worker's log.
    public void explain(WorkerKey key, String line) {
        workers.apply(key).ifPresent(worker -> worker.directory().explain(line));
    }

    /// Kills a worker before it returns. One that is stopping keeps its grace period.
    public void kill(WorkerKey key, String why) {
        if (runs(key)) {
            explain(key, why);
            workers.apply(key).ifPresent(one -> stops.tell(one, Stage.KILL, Cause.USER_ERROR, 0));
        }
    }

    /// Starts a command with pipes; no words start a shell.
    public Process start(WorkerKey key, List<String> argv) throws IOException {
        Command command = command(worker(key), "", Optional.empty(), argv);
        ProcessBuilder builder =
                new ProcessBuilder(command.words()).directory(command.directory().toFile());
        builder.environment().clear();
        builder.environment().putAll(command.environment());
        Process process = enclosure.start(builder);
        var _ = process.onExit().thenRun(command::ended);
        return process;
    }

    /// Starts a command whose controlling terminal is `pty`.
    ///
    /// @param type the value of `TERM`
    public Spawn.Child start(WorkerKey key, Pty pty, String type, List<String> argv)
            throws IOException {
        LiveWorker worker = worker(key);
        Command command = command(worker, pty.device().toString(), Optional.of(type), argv);
        // Programs such as tmux open the terminal again by its name.
        Files.setAttribute(
                pty.device(),
                "unix:uid",
                Files.getAttribute(
                        worker.directory().work(),
                        "unix:uid",
                        java.nio.file.LinkOption.NOFOLLOW_LINKS));
        Spawn.Child child =
                enclosure.start(
                        command.words(),
                        Optional.empty(),
                        command.environment(),
                        command.directory(),
                        Path.of("/dev/null"),
                        worker.directory().log());
        var _ = child.code().thenRun(command::ended);
        return child;
    }

    private LiveWorker worker(WorkerKey key) throws IOException {
        return workers.apply(key)
                .filter(_ -> runs(key))
                .orElseThrow(() ->
                        new IOException(
                                "the worker has ended, is stopping, or is a built-in workload without processes"));
    }

    private Command command(
            LiveWorker worker, String tty, Optional<String> terminal, List<String> asked)
            throws IOException {
        WorkerDirectory directory = worker.directory();
        Path text = directory.path().resolve(PrivateText.FILE + "-" + UUID.randomUUID());
        PrivateText program = PrivateText.of(asked, text);
        program.write(text, enclosure.user(directory));
        List<String> argv = program.argv();
        List<Path> joins = worker.cell().joins();
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "setsid",
                                "/bin/sh",
                                "-c",
                                MemoryReserve.raiseOomScore(worker.spec().memoryMib()) + JOIN,
                                "stoker-exec",
                                tty,
                                Integer.toString(joins.size())));
        joins.forEach(join -> words.add(join.toString()));
        SortedMap<String, String> environment = ProcessStat.environment(worker.shim().pid());
        if (Files.isDirectory(directory.container())) {
            awaitContainer(worker);
            words.addAll(
                    ContainerLaunch.of(directory)
                            .exec(
                                    engine,
                                    enginePid(worker),
                                    terminal,
                                    argv.isEmpty() ? entering("", argv, Map.of()).words() : argv));
            return new Command(words, environment, Path.of("/"), text);
        }
        Map<String, String> job = Handover.unpacked(environment);
        WorkerCommand inside =
                CallerShell.withUmask(entering(terminal.orElse(""), argv, job), job)
                        .wrapped(all -> containers.besideScript(directory, all));
        // The shim's environment is in the form that Handover unpacks, where the job has another
        // user.
        words.addAll(
                launcher.confine(
                        directory, inside.after(Handover.entering(workingDirectory(worker)))));
        return new Command(
                words,
                Handover.adding(environment, Promotion.changes(directory)),
                Path.of("/"),
                text);
    }

    private static WorkerCommand entering(
            String terminal, List<String> argv, Map<String, String> variables) {
        return CallerShell.withFunctions(WorkerCommand.of(argv), variables)
                .after(ShellFragment.preparing("exec", ENTER, terminal));
    }

    /// A worker counts as running a moment before its engine has made the container.
    private static void awaitContainer(LiveWorker worker) {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        var marker = new StartMarker(worker.directory());
        while (marker.isSet() && worker.alive() && System.nanoTime() < until) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private static Stream<ProcessStat> children(long pid, List<ProcessStat> all) {
        return all.stream().filter(one -> one.parent() == pid);
    }

    /// One child of the shim makes the namespaces, and its child is the engine. The shim's other
    /// children copy the log.
    private static long enginePid(LiveWorker worker) throws IOException {
        List<ProcessStat> all = ProcessStat.all();
        return children(worker.shim().pid(), all)
                .filter(one -> ProcessStat.name(one.pid()).equals("unshare"))
                .flatMap(one -> children(one.pid(), all))
                .min(ProcessStat.PARENTS_FIRST)
                .orElseThrow(() -> new IOException("its container is not running yet; try again"))
                .pid();
    }

    private static Path workingDirectory(LiveWorker worker) throws IOException {
        Path started = worker.directory().work().resolve(worker.spec().workingDirectory());
        return worker.directory().files().test(started, Files::isDirectory)
                ? started
                : worker.directory().work();
    }
}
