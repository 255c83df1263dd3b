package io.stoker.agent.workdir;

import io.stoker.agent.account.Account;
import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.EffectiveAccess;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.ShellTimes;
import io.stoker.agent.os.Trees;
import io.stoker.model.Cause;
import io.stoker.model.edge.SmallFile;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// One worker's directory: what the agent must find again after its own death.
///
/// | file | who writes it | what it holds |
/// | --- | --- | --- |
/// | `spec` | agent, before the start | boot id, memory limit, signal to save, where it starts |
/// | `memory` | agent | its memory limit in MiB, once that was raised |
/// | `account` | agent, before the start | the [Account] it runs as, unless that is the agent's |
/// | `user` | agent, before the start | the job's user |
/// | `device-access`, `mps` | agent | its devices and MPS daemon: see `agent.device` |
/// | `pid` | shim | the shim's line of `/proc/self/stat` |
/// | `starting` | agent, worker | whether the program is yet to run: see [StartMarker] |
/// | `stdout.log` | shim | stdout and stderr |
/// | `copy/`, `flushed` | agent, worker | the pipes that lead there: see `agent.pipe` |
/// | `stdout.times`, `stdout.gap` | agent | when it grew, what was dropped: see `agent.logs` |
/// | `stdin/`, `pipes/` | agent, shim | the streams of an attached client: see `agent.pipe` |
/// | `exit` | shim | the exit code and a line end |
/// | `ended` | shim, guard, agent | when it exited: see [ExitTime] |
/// | `code` | shim | the exit code during a stop, while other processes may still run |
/// | `stage` | agent | the last stage of the stop that was signalled, and its deadline |
/// | `cpu` | shim | processor time it used, as `times` prints it |
/// | `disk` | agent | how much disk it may fill, or that it filled more, as [DiskNote] says |
/// | `promised` | agent | what it must leave in its job's output directory: see [OutputPromise] |
/// | `results`, `sync-failed` | agent | what is synced at its success: see [ResultSync] |
/// | `replica` | agent | port and probes of a service's replica: see `agent.probe` |
/// | `engine-key.yaml` | agent | a replica's key, if its engine reads that from a file |
/// | `stopped` | agent, before it signals | the cause of the stop |
/// | `notice` | agent | what is asked of it: a checkpoint, or its end |
/// | `notify`, `progress` | worker | what it says about itself |
/// | `notify.seen`, `notify.looked` | guard | when it saw which checkpoint reports; its last read |
/// | `gang` | agent | its place in its gang, as [GangFile] says |
/// | `rank`, `joined` | agent | under `retries.scope: worker`: its rank; that it has joined |
/// | `spare`, `promoted` | agent | of a former warm spare: its old name; its new variables |
/// | `gang.known` | agent, worker | the gang it was told of last by `stoker-notify` |
/// | `asks/` | a batch job's commands, agent | what they ask, and the answers |
/// | `steps/N/` | agent, shim | a step that runs beside the worker's own program, kept likewise |
/// | `container/` | agent, engine | a container's description and what it wrote over its image |
/// | `container.*`, `containers/` | agent, worker | a batch job's containers |
/// | `setup` | agent | a link to the cache entry of its `setup`: see `agent.setup` |
/// | `tmp-link`, `tmp-links/` | agent | the short name of `tmp/` |
/// | `work/`, `tmp/` | worker | its own files |
///
/// @param path where it is
public record WorkerDirectory(Path path) {

    /// The limit of the notes in this directory, which a worker can overwrite.
    public static final int MOST_FILE_BYTES = 1 << 20;

    /// What the agent wrote down before the start.
    ///
    /// @param bootId the machine's boot in which the worker was started
    /// @param memoryMib its memory limit, 0 for none
    /// @param checkpointSignal signal that asks it to save, empty for none
    /// @param workingDirectory where it starts; empty for its own folder
    /// @param failureMillis mean time between failures of its gang, 0 when it is not known
    /// @param hangMillis how long it may show no sign of life, 0 for ever
    /// @param checkpoints where it saves on a file system that others share; empty when this node
    ///   keeps what it saves
    /// @param keepMillis how long its files are kept, 0 for as long as the node keeps them
    /// @param progressPattern how it prints its progress, empty for the usual ways
    /// @param searchMetric by which its sweep compares it; empty for none
    public record Spec(
            String bootId,
            long memoryMib,
            String checkpointSignal,
            String workingDirectory,
            long failureMillis,
            long hangMillis,
            String checkpoints,
            long keepMillis,
            String progressPattern,
            String searchMetric) {}

    /// {@return the directory of a worker below `workers`}
    public static WorkerDirectory of(Path workers, WorkerKey key) {
        return new WorkerDirectory(workers.resolve(key.directoryName()));
    }

    public Path log() {
        return path.resolve("stdout.log");
    }

    /// {@return the folder of its output's pipes, if a client reads them: see `agent.pipe`}
    public Path pipes() {
        return path.resolve("pipes");
    }

    /// {@return the lines of [#explain] for that client}
    public Path notes() {
        return pipes().resolve("notes");
    }

    public Path work() {
        return path.resolve("work");
    }

    public Path temporary() {
        return path.resolve("tmp");
    }

    /// {@return where the container of a worker is described, if it has one}
    public Path container() {
        return path.resolve("container");
    }

    /// Makes the files that a worker speaks through, for one that cannot make them itself.
    ///
    /// @return all that such a worker may write to here: the agent trusts the rest
    public List<Path> openToWorker() throws IOException {
        if (!Files.exists(notifications())) {
            Files.createFile(notifications());
            Files.writeString(progress(), "{}\n");
        }
        var all = new ArrayList<>(List.of(work(), temporary(), notifications(), progress()));
        all.add(Files.write(new StartMarker(this).file(), new byte[0], StandardOpenOption.CREATE));
        Stream.of(knownGang(), resumed()).filter(Files::exists).forEach(all::add);
        return all;
    }

    /// {@return where a worker that joins a running gang gets its copy of the checkpoint}
    public Path resumed() {
        return path.resolve("resumed");
    }

    /// Deletes what an earlier start of this worker has left.
    public void deleteLeftover() throws IOException {
        if (Files.exists(path)) {
            Trees.delete(path);
        }
    }

    public Path notice() {
        return path.resolve("notice");
    }

    public Path notifications() {
        return path.resolve("notify");
    }

    public Path gang() {
        return path.resolve("gang");
    }

    /// {@return its own `/etc/hosts`, which few workers have}
    public Path hosts() {
        return path.resolve("hosts");
    }

    /// {@return its `STOKER_RANK`, if its job has `retries.scope: worker`}
    public Optional<Integer> replaceableRank() {
        return read("rank", Integer::valueOf);
    }

    void replaceableRank(int rank) throws IOException {
        Files.writeString(path.resolve("rank"), Integer.toString(rank));
    }

    /// {@return the name that it had as a warm spare, and that its processes' variables still have}
    public Optional<String> spareName() {
        return read("spare").filter(name -> name.matches("[\\d.]{1,50}"));
    }

    public void spareName(String name) throws IOException {
        write(path.resolve("spare"), name);
    }

    public Optional<Long> raisedMemoryMib() {
        return read("memory", Long::valueOf);
    }

    public void raisedMemoryMib(long mib) throws IOException {
        write(path.resolve("memory"), Long.toString(mib));
    }

    Path knownGang() {
        return path.resolve("gang.known");
    }

    /// {@return where commands of a batch job write down what they ask}
    public Path asks() {
        return path.resolve("asks");
    }

    /// {@return the directory of a step that runs beside the worker's own program}
    public WorkerDirectory step(int number) {
        return new WorkerDirectory(path.resolve("steps").resolve(Integer.toString(number)));
    }

    /// {@return the directories of all steps so far}
    public List<WorkerDirectory> steps() {
        File[] entries = path.resolve("steps").toFile().listFiles();
        return entries == null
                ? List.of()
                : Stream.of(entries).map(one -> new WorkerDirectory(one.toPath())).toList();
    }

    /// {@return the account that the worker runs as; empty for the agent's own}
    public Optional<Account> account() throws IOException {
        return Account.read(path.resolve("account"));
    }

    /// {@return access to the files that the worker controls}
    public UserFiles files() throws IOException {
        Optional<Account> account = account();
        return account.isEmpty() && ofUnrecordedUser()
                ? UserFiles.ofOwner(work())
                : new UserFiles(account);
    }

    /// {@return whether an earlier version, which recorded no account, opened this folder to the
    /// owner of [#work]}
    public boolean ofUnrecordedUser() throws IOException {
        return EffectiveAccess.isMissing(path.resolve("account"))
                && EffectiveAccess.exists(work())
                && Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_EXECUTE);
    }

    public void account(Account account) throws IOException {
        account.write(path.resolve("account"));
    }

    /// {@return the job's user; empty in directories from before 0.5.0}
    public Optional<String> user() {
        return read("user");
    }

    public void user(String name) throws IOException {
        write(path.resolve("user"), name);
    }

    public Path progress() {
        return path.resolve("progress");
    }

    public void create(Spec spec) throws IOException {
        Files.createDirectories(
                path,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.createDirectories(work());
        Files.createDirectories(temporary());
        Files.writeString(
                path.resolve("spec"),
                "boot "
                        + spec.bootId()
                        + "\nmemory "
                        + spec.memoryMib()
                        + "\ncheckpoint "
                        + spec.checkpointSignal()
                        + "\nstarts "
                        + spec.workingDirectory().replace('\n', ' ')
                        + "\nfails "
                        + spec.failureMillis()
                        + "\nhangs "
                        + spec.hangMillis()
                        + "\nsaves "
                        + spec.checkpoints().replace('\n', ' ')
                        + "\nkeeps "
                        + spec.keepMillis()
                        + "\nprints "
                        + spec.progressPattern()
                        + "\nsearch "
                        + spec.searchMetric()
                        + "\n");
    }

    public Optional<Spec> spec() {
        // Only a line feed ends a line here: a path may hold any other character.
        return read("spec", text -> spec(List.of(text.split("\n"))));
    }

    private static Spec spec(List<String> lines) {
        return new Spec(
                lines.get(0).substring("boot ".length()),
                Long.parseLong(lines.get(1).substring("memory ".length())),
                lines.get(2).substring("checkpoint ".length()),
                // Earlier versions wrote less.
                lines.size() < 4 ? "" : lines.get(3).substring(7),
                lines.size() < 5 ? 0 : Long.parseLong(lines.get(4).substring(6)),
                lines.size() < 6 ? 0 : Long.parseLong(lines.get(5).substring(6)),
                lines.size() < 7 ? "" : lines.get(6).substring(6),
                lines.size() < 8 ? 0 : Long.parseLong(lines.get(7).substring(6)),
                lines.size() < 9 ? "" : lines.get(8).substring(7),
                lines.size() < 10 ? "" : lines.get(9).substring(7));
    }

    /// {@return when the agent made the directory}
    FileTime startedAt() {
        try {
            return Files.getLastModifiedTime(path.resolve("spec"));
        } catch (IOException absent) {
            return FileTime.fromMillis(0);
        }
    }

    /// {@return the shim, as it described itself}
    public Optional<ProcessStat> shim() {
        return read("pid").flatMap(ProcessStat::parse);
    }

    /// {@return the exit code, once the shim has written all of it}
    public Optional<Integer> exitCode() {
        return code("exit").or(this::linkedCode);
    }

    /// A short link needs no block, so the shim can make one on a full disk.
    private Optional<Integer> linkedCode() {
        Path link = path().resolve("exit-link");
        try {
            return Files.isSymbolicLink(link)
                    ? Optional.of(Files.readSymbolicLink(link).toString())
                            .filter(text -> text.matches("\\d{1,3}"))
                            .map(Integer::parseInt)
                    : Optional.empty();
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /// {@return the program's exit code, also while the shim waits for other processes}
    public Optional<Integer> programCode() {
        return exitCode().or(() -> code("code"));
    }

    /// {@return whether the program has ended and the shim waits for other processes}
    public boolean shimPaused() {
        return code("code").isPresent();
    }

    private Optional<Integer> code(String file) {
        return read(file)
                .filter(text -> text.matches("\\d{1,3}\n"))
                .map(text -> Integer.parseInt(text.strip()));
    }

    /// {@return processor time that it used until its end, when its shim saw that}
    public Optional<Long> cpuMillis() {
        return read("cpu").flatMap(ShellTimes::millis);
    }

    /// Takes the worker away from a shim that has not come to life yet.
    ///
    /// @return whether it was free; if not, a shim has it
    public boolean claim() throws IOException {
        try {
            Files.writeString(path.resolve("pid"), "abandoned\n", StandardOpenOption.CREATE_NEW);
            return true;
        } catch (FileAlreadyExistsException shimWasFaster) {
            return false;
        }
    }

    /// {@return the file that is there once the worker was told to stop}
    public Path stopFile() {
        return path.resolve("stopped");
    }

    public void stopped(Cause cause) throws IOException {
        write(stopFile(), cause.name());
    }

    /// {@return the file that exists once the lease guard has sent TERM at the time limit}
    public Path timedOutFile() {
        return path.resolve("timed-out");
    }

    public boolean timedOut() {
        return Files.exists(timedOutFile());
    }

    /// How far a stop has come.
    ///
    /// @param killAt end of the grace period on the machine's monotonic clock, milliseconds
    public record StopStage(Stage stage, long killAt) {}

    public void stopStage(StopStage reached) throws IOException {
        write(path.resolve("stage"), reached.stage() + " " + reached.killAt() + "\n");
    }

    public Optional<StopStage> stopStage() {
        return read(
                "stage",
                text -> {
                    String[] words = text.substring(0, text.indexOf('\n')).split(" ");
                    return new StopStage(Stage.valueOf(words[0]), Long.parseLong(words[1]));
                });
    }

    private static void write(Path file, String text) throws IOException {
        if (!Files.isRegularFile(file)) {
            Files.deleteIfExists(file); // Writing to a named pipe would wait for ever.
        }
        Files.writeString(file, text);
    }

    public Optional<Cause> stopped() {
        return read("stopped", Cause::valueOf);
    }

    /// Adds a line of the agent's own to the log, for whoever wonders why there is nothing else. A
    /// client that reads the worker's pipes prints it on standard error.
    public void explain(String line) {
        byte[] bytes = ("stoker: " + line + "\n").getBytes(StandardCharsets.UTF_8);
        try {
            Files.write(log(), bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            if (Files.isRegularFile(notes())) {
                Files.write(notes(), bytes, StandardOpenOption.APPEND);
            }
        } catch (IOException noLog) {
            // The same words are in the worker's exit message.
        }
    }

    private Optional<String> read(String name) {
        return read(name, text -> text);
    }

    /// {@return what a file means; nothing when a loss of power, or the worker, has spoilt it}
    private <T> Optional<T> read(String name, Function<String, T> meaning) {
        Path file = path.resolve(name);
        try {
            // Most notes are absent, and an exception costs more than the look.
            return Files.isRegularFile(file)
                    ? Optional.of(meaning.apply(SmallFile.text(file, MOST_FILE_BYTES)))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException spoilt) {
            return Optional.empty();
        }
    }
}
