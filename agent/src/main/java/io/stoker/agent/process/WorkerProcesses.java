package io.stoker.agent.process;

import io.stoker.agent.container.Engine;
import io.stoker.agent.os.ProcessMemory;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Signals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The processes of one worker as they stood at one moment, and who started whom. Those count too
/// that left the worker's session, as the ranks of `torchrun` do.
final class WorkerProcesses {

    /// What tells ranks apart: a process that starts others with other values is a launcher.
    private static final List<String> IDENTITY =
            List.of(
                    Engine.VARIABLE,
                    "RANK",
                    "LOCAL_RANK",
                    "SLURM_PROCID",
                    "PMI_RANK",
                    "OMPI_COMM_WORLD_RANK",
                    "TORCHELASTIC_USE_AGENT_STORE");

    /// The worker's own and those of its steps: they survive signals, and are no ranks.
    private final Set<Long> shims = new LinkedHashSet<>();

    private final Map<Long, ProcessStat> members = new LinkedHashMap<>();
    private final Map<Long, List<ProcessStat>> children = new LinkedHashMap<>();

    private final ProcessMemory reader;

    private WorkerProcesses(ProcessMemory reader) {
        this.reader = reader;
    }

    static WorkerProcesses of(LiveWorker worker) {
        return of(worker, ProcessStat.all());
    }

    /// @param all the machine's processes
    static WorkerProcesses of(LiveWorker worker, List<ProcessStat> all) {
        Set<Long> inCell = new LinkedHashSet<>(worker.cell().members());
        return find(worker.memory(), shims(worker), all, process -> inCell.contains(process.pid()));
    }

    /// {@return the processes of some steps}
    static WorkerProcesses ofSteps(List<ProcessStat> shims, List<ProcessStat> all) {
        return ofSteps(new ProcessMemory(), shims, all);
    }

    static WorkerProcesses ofSteps(
            ProcessMemory reader, List<ProcessStat> shims, List<ProcessStat> all) {
        return find(reader, shims, all, _ -> false);
    }

    /// {@return every process of a worker} Without cgroups, an orphan outside the worker's process
    /// group is found by its environment, or because it was seen before.
    ///
    /// @param seen processes that were found earlier
    static WorkerProcesses withOrphans(
            LiveWorker worker, List<ProcessStat> all, Collection<ProcessStat> seen) {
        String mark = worker.directory().notifications().toString();
        Set<Long> known = new LinkedHashSet<>(worker.cell().members());
        boolean inCell = !known.isEmpty();
        seen.stream().filter(ProcessStat::alive).forEach(process -> known.add(process.pid()));
        List<ProcessStat> shims = shims(worker);
        // The id of an empty group may have been given to an unrelated process since.
        boolean reused =
                ProcessStat.of(worker.shim().pid())
                        .map(now -> now.startTicks() != worker.shim().startTicks())
                        .orElse(
                                worker.child().isEmpty()
                                        && worker.directory().exitCode().isPresent());
        return find(
                worker.memory(),
                reused ? shims.subList(1, shims.size()) : shims,
                all,
                process ->
                        known.contains(process.pid())
                                || process.startTicks() >= worker.shim().startTicks()
                                        && !inCell
                                        && worker.memory()
                                                .environment(process.pid())
                                                .containsValue(mark));
    }

    private static List<ProcessStat> shims(LiveWorker worker) {
        List<ProcessStat> shims = new ArrayList<>(List.of(worker.shim()));
        shims.addAll(worker.steps());
        return shims;
    }

    private static WorkerProcesses find(
            ProcessMemory reader,
            List<ProcessStat> shims,
            List<ProcessStat> all,
            Predicate<ProcessStat> alsoMember) {
        WorkerProcesses found = new WorkerProcesses(reader);
        shims.forEach(shim -> found.shims.add(shim.pid()));
        for (ProcessStat process : all) {
            found.children.computeIfAbsent(process.parent(), _ -> new ArrayList<>()).add(process);
        }
        for (ProcessStat process : all) {
            if (found.shims.contains(process.group()) || alsoMember.test(process)) {
                found.add(process);
            }
        }
        return found;
    }

    /// {@return all of them, shims included}
    List<ProcessStat> all() {
        return List.copyOf(members.values());
    }

    /// {@return whether anything is left but Stoker's own shell wrappers, their timers, and copiers
    /// that have nothing to copy}
    boolean hasUserProcess() {
        return programs().stream()
                .anyMatch(process ->
                        wrapperName(process.pid()).isEmpty()
                                && !isTimer(process)
                                && !isIdleCopier(process));
    }

    /// The job's program has ended when this is asked, so a `cat` below a shim is its copier.
    private boolean isIdleCopier(ProcessStat process) {
        return process.state() == 'S'
                && reader.arguments(process.pid()).equals(List.of("cat"))
                && wrapperName(process.parent()).equals("stoker-worker");
    }

    /// {@return whether the rank starter still times a grace period, after a rank has failed}
    boolean hasRankTimer() {
        return programs().stream()
                .anyMatch(process ->
                        isTimer(process) && wrapperName(process.parent()).equals("stoker-ranks"));
    }

    private boolean isTimer(ProcessStat process) {
        List<String> arguments = reader.arguments(process.pid());
        return arguments.indexOf("sleep") == 0 && !wrapperName(process.parent()).isEmpty();
    }

    /// Stoker runs each of its wrappers as `/bin/sh -c TEXT stoker-NAME`.
    private String wrapperName(long pid) {
        List<String> words = reader.arguments(pid);
        boolean wrapper =
                words.size() > 3
                        && words.subList(0, 2).equals(List.of("/bin/sh", "-c"))
                        && words.get(3).startsWith("stoker-");
        return wrapper ? words.get(3) : "";
    }

    /// {@return the programs that a signal to the shims' process groups does not reach}
    List<ProcessStat> outsideGroups() {
        return programs().stream().filter(process -> !shims.contains(process.group())).toList();
    }

    /// {@return the process that is expected to forward TERM to this one} A launcher such as
    /// `torchrun` signals each rank's process group; a container engine signals its child only.
    Optional<ProcessStat> forwarderOf(ProcessStat process) {
        ProcessStat leader = members.get(process.group());
        ProcessStat parent = leader == null ? null : members.get(leader.parent());
        if (leader == null
                || parent == null
                || !wrapperName(parent.pid()).isEmpty()
                || !ProcessStat.catches(parent.pid(), Signals.TERM)) {
            return Optional.empty();
        }
        SortedMap<String, String> identity = identity(reader.environment(parent.pid()));
        boolean forwards =
                identity.containsKey(Engine.VARIABLE)
                        ? process.equals(leader)
                        : isAnother(leader, identity);
        return forwards ? Optional.of(parent) : Optional.empty();
    }

    private void add(ProcessStat process) {
        if (members.put(process.pid(), process) == null) {
            below(process).forEach(this::add);
        }
    }

    private List<ProcessStat> below(ProcessStat process) {
        return children.getOrDefault(process.pid(), List.of());
    }

    /// {@return processor time that its living processes and the dead ones below them have used,
    /// hundredths of a second}
    long cpuTicks() {
        return members.keySet().stream().mapToLong(ProcessStat::cpuTicks).sum();
    }

    /// {@return memory that they have; what they share counts once, for the one that shares most}
    long memoryBytes() {
        long own = 0;
        long shared = 0;
        for (long pid : members.keySet()) {
            ProcessStat.Memory memory = ProcessStat.memory(pid);
            own += memory.ownBytes();
            shared = Math.max(shared, memory.sharedBytes());
        }
        return own + shared;
    }

    /// {@return all of them but the shims}
    List<ProcessStat> programs() {
        return members.values().stream().filter(process -> !shims.contains(process.pid())).toList();
    }

    /// {@return the ranks that handle a signal: never a launcher, which it would end, and never
    /// what a rank started itself, which inherited its handler}
    List<ProcessStat> ranks(int signal) {
        Set<ProcessStat> ranks = new LinkedHashSet<>();
        for (ProcessStat process : members.values()) {
            if (shims.contains(process.pid()) || !members.containsKey(process.parent())) {
                collect(process, signal, ranks);
            }
        }
        return List.copyOf(ranks);
    }

    /// {@return the batch script or the tasks whose shim this is, without what they started}
    List<ProcessStat> tasks(ProcessStat shim) {
        List<ProcessStat> tasks = new ArrayList<>();
        for (ProcessStat child : below(shim)) {
            String task = reader.environment(child.pid()).getOrDefault("SLURM_TASK_PID", "");
            tasks.addAll(task.equals(Long.toString(child.pid())) ? List.of(child) : tasks(child));
        }
        return tasks;
    }

    /// {@return a process and all that it started, but for `srun` and its like}
    Stream<ProcessStat> tree(ProcessStat process) {
        Stream<ProcessStat> started =
                below(process).stream().filter(child -> !isCommand(child)).flatMap(this::tree);
        return Stream.concat(Stream.of(process), started);
    }

    /// `srun` passes signals on to tasks that get them anyway.
    private boolean isCommand(ProcessStat process) {
        List<String> words = reader.arguments(process.pid());
        return words.size() > 1
                && words.getFirst().equals("/bin/sh")
                && words.get(1).matches("(?s).*/slurm/s[a-z]+");
    }

    private void collect(ProcessStat process, int signal, Set<ProcessStat> ranks) {
        boolean handles =
                !shims.contains(process.pid())
                        && ProcessStat.catches(process.pid(), signal)
                        && wrapperName(process.pid()).isEmpty()
                        && !isCommand(process)
                        && !launches(process, identity(reader.environment(process.pid())));
        if (handles) {
            ranks.add(process);
        } else {
            below(process).forEach(child -> collect(child, signal, ranks));
        }
    }

    private boolean launches(ProcessStat process, SortedMap<String, String> identity) {
        return below(process).stream()
                .anyMatch(child -> isAnother(child, identity) || launches(child, identity));
    }

    /// A program that is just being loaded has no environment yet, and says nothing; nor does one
    /// that has just ended. So it is read once: a rank whose short-lived child ended between two
    /// looks would be taken for a launcher, and not be asked to save.
    private boolean isAnother(ProcessStat process, SortedMap<String, String> identity) {
        SortedMap<String, String> variables = reader.environment(process.pid());
        return !variables.isEmpty() && !identity(variables).equals(identity);
    }

    private static SortedMap<String, String> identity(SortedMap<String, String> variables) {
        SortedMap<String, String> identity = new TreeMap<>(variables);
        identity.keySet().retainAll(IDENTITY);
        return identity;
    }
}
