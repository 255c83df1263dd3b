package io.stoker.agent.sandbox;

import io.stoker.agent.account.Account;
import io.stoker.agent.cgroup.DiskRate;
import io.stoker.agent.cgroup.Isolation;
import io.stoker.agent.cgroup.Limits;
import io.stoker.agent.container.Engine;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.os.MountNamespace;
import io.stoker.agent.os.Privileges;
import io.stoker.agent.os.Spawn;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.gang.WholeNodes;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Starts the programs of this node's workers so that a bad one harms neither the node nor others.
/// Safe to call from any thread.
public final class Enclosure {
    private static final int LEAST_PROCESSES = 4_096;
    private static final int PROCESSES_A_CORE = 1_024;

    /// The limit in which an account usually differs, because a JVM raises its own. One below 100
    /// is left to `prlimit`, since the shim opens files too.
    private static final Pattern OPEN_FILES = Pattern.compile("nofile=(\\d{3,18}):(\\d{3,18})");

    /// A shim's command that leaves its mount to the agent.
    public record Shortcut(MountNamespace namespace, List<String> command) {}

    private final Confinement confinement;

    private final int processes;
    private final int processesOfUser;
    private final boolean findsAllProcesses;
    private final JobUsers users;
    private final PrivateShm shm = new PrivateShm();
    private final Privileges privileges = new Privileges();
    private final Optional<Spawn> spawn = Spawn.find();

    /// @param isolation the limits that control groups hold here
    public Enclosure(JobUsers users, Isolation isolation) {
        this.confinement = users.confinement();

        this.processes =
                confinement.processes() > 0
                        ? confinement.processes()
                        : Math.max(
                                LEAST_PROCESSES,
                                PROCESSES_A_CORE * Runtime.getRuntime().availableProcessors());

        this.processesOfUser = isolation.processes() ? 0 : shareOfUser(Engine.root());
        this.findsAllProcesses = isolation.processes();
        this.users = users;
    }

    /// Chooses the user of a worker that is about to start, and records it in its directory.
    ///
    /// @param groups what its devices need beside its own
    /// @return empty for the agent's own
    public Optional<JobUser> assignUser(
            WorkerDirectory directory, String submitter, List<Integer> groups)
            throws IOException, Program.NotRunnable {
        Optional<JobUser> user = users.of(submitter).map(one -> one.withGroups(groups));
        if (user.isPresent()) {
            directory.account(user.get().account());
        }
        return user;
    }

    public JobUsers users() {
        return users;
    }

    /// {@return the user of a worker, live, adopted or ended; empty for the agent's own}
    public Optional<JobUser> user(WorkerDirectory directory) throws IOException {
        return users.of(directory);
    }

    /// {@return the command that makes these mounts as root, and becomes the worker's user}
    public WorkerCommand confine(Optional<JobUser> user, List<Bind> mounts, WorkerCommand command) {
        return Bind.around(
                mounts,
                jobMounts(user),
                command.after(user.map(JobUser::become).orElse(List.of())));
    }

    private boolean jobMounts(Optional<JobUser> user) {
        return user.isEmpty() || confinement.newPrivileges();
    }

    /// {@return whose [TaskSlots] a worker may take} That needs a task without peers, which can
    /// leave neither a mount nor a process behind.
    public Optional<TaskSlots.Owner> slotOwner(JobSpec job, Optional<JobUser> user) {
        boolean alone = job.places() == 1 && !job.elastic().active();
        return job.task()
                .filter(_ -> alone && findsAllProcesses && !jobMounts(user))
                .flatMap(task -> user.map(one -> new TaskSlots.Owner(task.arrayId(), one.uid())));
    }

    /// {@return what does the work of [#confine] with fewer programs, for the usual worker}
    ///
    /// @param underShim makes a command of [#command]
    public Optional<Shortcut> shortcut(
            Optional<JobUser> user,
            List<Bind> mounts,
            WorkerCommand command,
            UnaryOperator<List<String>> underShim) {
        return Bind.aroundShim(mounts, jobMounts(user))
                .map(namespace ->
                        new Shortcut(
                                namespace,
                                user.map(one -> asAccount(one.account(), command, underShim))
                                        .orElseGet(() -> underShim.apply(command.words()))));
    }

    private static List<String> asAccount(
            Account account, WorkerCommand command, UnaryOperator<List<String>> underShim) {
        Matcher files = OPEN_FILES.matcher(String.join(" ", account.limits()));
        if (!files.matches()) {
            return underShim.apply(command.after(account.become()).words());
        }
        return Shim.withOpenFiles(
                Long.parseLong(files.group(1)),
                Long.parseLong(files.group(2)),
                underShim.apply(command.after(account.withoutLimits().become()).words()));
    }

    /// {@return a worker's own `/tmp`, where workers have one}
    public Optional<Bind> ownTmp(WorkerDirectory directory) {
        return confinement.privateTmp()
                ? Optional.of(new Bind(directory.temporary(), Bind.TMP))
                : Optional.empty();
    }

    /// Refuses a folder that [#ownTmp] would hide, by its name or by where its links lead.
    public void requireVisible(String field, Path folder, Optional<JobUser> user)
            throws IOException, Program.NotRunnable {
        if (!confinement.privateTmp()) {
            return;
        }
        OwnTmp.requireOutside(field, folder.normalize());
        try {
            OwnTmp.requireOutside(field, JobUser.filesOf(user).access(folder::toRealPath));
        } catch (FileSystemException moved) {
            // A job can bring this about, and must not make its node look broken.
            throw new Program.NotRunnable(
                    126,
                    "%s: expected '%s' to stay in reach; name another folder"
                            .formatted(field, folder));
        }
    }

    /// Without control groups, a limit of the user's is what there is. It counts the agent too,
    /// which keeps a quarter. Root has no such limit.
    private static int shareOfUser(boolean root) {
        if (root) {
            return 0;
        }
        try {
            return Files.readAllLines(Path.of("/proc/self/limits")).stream()
                    .filter(line -> line.startsWith("Max processes"))
                    .map(line -> line.split("\\s+")[2])
                    .filter(most -> !most.equals("unlimited"))
                    .mapToInt(
                            most -> (int) Math.min(Integer.MAX_VALUE, Long.parseLong(most) / 4 * 3))
                    .findFirst()
                    .orElse(0);
        } catch (IOException | UnsupportedOperationException notLinux) {
            return 0;
        }
    }

    public PrivateShm shm() {
        return shm;
    }

    /// {@return what a worker may use}
    public Limits limits(Order.StartWorker order) throws IOException {
        Allocation holds = order.allocation();
        // A job of whole nodes is sized for the smallest of them.
        return new Limits(
                WholeNodes.of(order.spec()).isPresent() ? 0 : holds.cpuMilli(),
                holds.memoryMib(),
                processes,
                DiskRate.of(Path.of("/sys/block"), confinement.diskMibPerSecond()),
                holds.gpuMask());
    }

    /// {@return the command that runs `argv` under the shim}
    ///
    /// @param directory the worker's directory
    /// @param joins `cgroup.procs` files to join, in order
    /// @param argv the program, as an absolute path, and its arguments
    public List<String> command(
            Path directory, long memoryMib, List<Path> joins, List<String> argv) {
        return Shim.command(directory, memoryMib, processesOfUser, joins, argv);
    }

    /// Starts a program.
    public Process start(ProcessBuilder builder) throws IOException {
        if (!confinement.newPrivileges()) {
            privileges.giveUp();
        }
        return builder.start();
    }

    /// Starts a worker's shim, which reads `input` and prints into the log.
    ///
    /// @param command one of [#command]
    /// @param shortcut is tried first
    public Spawn.Child start(
            List<String> command,
            Optional<Shortcut> shortcut,
            Map<String, String> environment,
            Path work,
            Path input,
            Path log)
            throws IOException {
        if (!confinement.newPrivileges()) {
            privileges.giveUp();
        }
        Optional<Spawn.Child> child = Optional.empty();
        if (spawn.isPresent() && shortcut.isPresent()) {
            List<String> argv = Shim.inItsSession(shortcut.get().command());
            MountNamespace namespace = shortcut.get().namespace();
            ToIntFunction<IntSupplier> inside =
                    start -> shm.slots().start(log.resolveSibling(""), namespace, start);
            child = spawn.get().startIn(inside, argv, environment, work, input, log);
        }
        if (spawn.isPresent() && child.isEmpty()) {
            child = spawn.get().start(Shim.inItsSession(command), environment, work, input, log);
        }
        if (child.isPresent()) {
            return child.get();
        }
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(work.toFile())
                        .redirectInput(input.toFile())
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        return new Spawn.Child(process.pid(), process.onExit().thenApply(Process::exitValue));
    }
}
