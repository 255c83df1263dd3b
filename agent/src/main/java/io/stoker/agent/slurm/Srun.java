package io.stoker.agent.slurm;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.process.StepProcesses;
import io.stoker.model.feature.ScriptImage;
import io.stoker.model.text.HostList;
import io.stoker.protocol.proto.StepStart;
import io.stoker.spec.sbatch.ContainerOptions;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SrunOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One `srun` from its command line until its step starts. Its workers are written down, so that an
/// agent after this one finds the same.
final class Srun {
    private static final String WORKERS = "workers";
    private static final long NOTICE_MILLIS = 3_000;
    private static final String BUSY = "Requested nodes are busy";

    private final Ask ask;
    private final Map<String, String> job;
    private final List<String> hosts;
    private final SrunOptions line;
    private final List<String> program;
    private final StepSize size;
    private final long namedCores;
    private final List<Integer> others;
    private final List<List<Integer>> required;
    private final long askedAt;
    private final long maxWaitMillis;
    private SrunRequest request;
    private boolean placed;
    private boolean told;

    /// @param job variables that the script was started with
    Srun(Ask ask, SrunOptions given, Map<String, String> job, long now) throws IOException, Misuse {
        this.ask = ask;
        this.job = job;
        this.askedAt = now;
        this.hosts = HostList.names(job.getOrDefault("SLURM_JOB_NODELIST", ""));
        HostFiles files = new HostFiles(ask.files(), root(), ask.directory(), ask.folder());
        SrunOptions expanded = withFirstNode(files.expand(given, ask.environment()));
        Optional<MultiProgram> programs =
                given.has("multi-prog") && !given.argv().isEmpty()
                        ? Optional.of(
                                MultiProgram.parse(
                                        files.read("--multi-prog", given.argv().getFirst())))
                        : Optional.empty();
        this.line =
                programs.isPresent()
                        ? programs.get().applyTo(expanded, ask.environment())
                        : expanded;
        this.program = programs.map(MultiProgram::first).orElse(line.argv());
        int perNode =
                Integer.parseInt(job.getOrDefault("SLURM_TASKS_PER_NODE", "1").split("\\D")[0]);
        this.request = SrunRequest.of(line, hosts, perNode, ask.environment());
        if (programs.isPresent()) {
            programs.get().requireTasks(request.taskCount());
        }
        if (job.containsKey(ScriptImage.ONLY)) {
            ContainerOptions.decode(job.getOrDefault(ContainerOptions.VARIABLE, ""))
                    .requireImageOf(request.argv(), ask.directory().toString());
        }
        StepSize asked = StepSize.of(line, request, ask.environment(), job);
        this.size = asked.within(StepSize.ofWorker(job));
        this.namedCores = StepSize.namesCores(line, request) ? size.cores() : 0;
        this.others = request.alternatives(line, hosts);
        this.required = namedWorkers();
        this.maxWaitMillis = maxWaitMillis();
        if (!isResumed() && isOversized(asked, perNode)) {
            ask.show(
                    "",
                    "srun: warning: the step asks for more cores or memory than its job has on a node, and gets what is there\n");
        }
    }

    /// {@return for each node that the step names, the job's workers on it}
    private List<List<Integer>> namedWorkers() {
        Set<Integer> open = Set.copyOf(others);
        List<String> nodes = new ArrayList<>(hosts);
        // The first worker may be listed by its address.
        nodes.set(0, job.getOrDefault("STOKER_NODE", hosts.getFirst()));
        Map<String, List<Integer>> byNode =
                IntStream.range(0, hosts.size()).boxed().collect(Collectors.groupingBy(nodes::get));
        // Tasks follow the order of the workers, so another worker could change their nodes.
        boolean fixed =
                TaskOrder.isArbitrary(
                        line.text("distribution")
                                .orElse(ask.environment().getOrDefault("SLURM_DISTRIBUTION", "")));
        return request.tasks().keySet().stream()
                .filter(one -> !open.contains(one))
                .map(one ->
                        fixed
                                ? List.of(one)
                                : Stream.concat(
                                                Stream.of(one),
                                                byNode
                                                        .getOrDefault(nodes.get(one), List.of())
                                                        .stream())
                                        .toList())
                .toList();
    }

    private boolean isOversized(StepSize asked, int tasksPerNode) {
        long cores = StepSize.ofWorker(job).cores();
        boolean shares =
                line.has("overcommit")
                        || ask.environment().containsKey("SLURM_OVERCOMMIT")
                        || request.startsRanks()
                        || request.gpus().overlap();
        boolean tooManyTasks =
                !shares
                        && request.tasks().values().stream()
                                .anyMatch(tasks -> tasks.size() > Math.max(cores, tasksPerNode));
        return (asked.cores() > cores || tooManyTasks) && cores > 0
                || asked.memoryMib() > size.memoryMib() && size.memoryMib() > 0;
    }

    private Path root() {
        return Path.of("/proc", Long.toString(ask.pid()), "root");
    }

    /// Where the first node's name does not resolve, the job knows it by its address. Both name it.
    private SrunOptions withFirstNode(SrunOptions given) throws Misuse {
        String name = job.getOrDefault("STOKER_NODE", "");
        Map<String, String> options = new TreeMap<>(given.options());
        for (String option :
                hosts.contains(name) ? List.<String>of() : List.of("nodelist", "exclude")) {
            List<String> names = new ArrayList<>(SrunRequest.names(given, option));
            names.replaceAll(one -> one.equals(name) ? hosts.getFirst() : one);
            options.computeIfPresent(option, (_, _) -> String.join(",", names));
        }
        return new SrunOptions(options, given.argv());
    }

    private long maxWaitMillis() throws Misuse {
        String seconds = line.text("immediate").orElse(ask.environment().get("SLURM_IMMEDIATE"));
        return seconds == null ? Long.MAX_VALUE : SrunOptions.immediateMillis(seconds);
    }

    StepRoom emptyRoom() {
        return new StepRoom(hosts.size(), StepSize.ofWorker(job));
    }

    Ask ask() {
        return ask;
    }

    boolean isPlaced() {
        return placed;
    }

    /// {@return whether an agent before this one has given the step its workers}
    boolean isResumed() {
        return ask.files().exists(ask.folder().resolve(WORKERS))
                || ask.files().exists(ask.folder().resolve("step"));
    }

    /// Takes the workers that the step had. An agent of 0.2.0 noted none, and took the first.
    void resume(StepRoom room) throws IOException, Misuse {
        List<Integer> noted =
                ask.noted(WORKERS).stream().map(Long::intValue).distinct().sorted().toList();
        if (!noted.isEmpty()
                && (noted.size() != request.tasks().size()
                        || noted.getFirst() < 0
                        || noted.getLast() >= hosts.size())) {
            throw new Misuse("the step's list of workers was changed");
        }
        take(room, noted.isEmpty() ? List.copyOf(request.tasks().keySet()) : noted);
    }

    /// Takes workers for the step, if enough have room.
    void place(StepRoom room) throws IOException {
        Optional<List<Integer>> workers = room.find(size, request.tasks().size(), required, others);
        if (workers.isPresent()) {
            ask.note(WORKERS, workers.get().stream().map(Integer::longValue).toList());
            take(room, workers.get());
        }
    }

    private void take(StepRoom room, List<Integer> workers) {
        request = request.on(workers);
        room.hold(size, request.tasks().keySet(), 1);
        placed = true;
    }

    void release(StepRoom room) {
        if (placed) {
            room.hold(size, request.tasks().keySet(), -1);
            placed = false;
        }
    }

    /// Ends the command of a step without workers if it was interrupted, or may wait no longer.
    ///
    /// @return whether it has ended
    boolean endsWaiting(long now) throws IOException {
        String id = job.getOrDefault("SLURM_JOB_ID", "");
        if (ask.abandoned() || ask.cancelled()) {
            ask.end(
                    1,
                    "",
                    "srun: error: Unable to create step for job %s: Job/step already completing or completed%n"
                            .formatted(id));
            return true;
        }
        if (now - askedAt >= maxWaitMillis) {
            ask.end(
                    1,
                    "",
                    "srun: error: Unable to create step for job %s: %s%n".formatted(id, BUSY));
            return true;
        }
        if (!told && now - askedAt >= NOTICE_MILLIS && !line.has("quiet")) {
            told = true;
            ask.show(
                    "",
                    "srun: Job %s step creation temporarily disabled, retrying (%s)%n"
                            .formatted(id, BUSY));
        }
        return false;
    }

    /// {@return what its workers are to run; empty while its input is being collected}
    Optional<StepPlan> plan(WorkerKey script, StepProcesses processes) throws IOException, Misuse {
        Optional<StepStart> input = StepInput.of(ask, request);
        if (input.isEmpty()) {
            return Optional.empty();
        }
        StepStart common =
                MpiChoice.addTo(
                        input.get(), ask, new SrunOptions(line.options(), program), request, hosts);
        if (namedCores > 0) {
            common =
                    common.toBuilder()
                            .addEnvironment(StepVariables.OWN_CORES + "=" + namedCores)
                            .build();
        }
        boolean started = ask.files().exists(ask.folder().resolve("step"));
        long graceMillis =
                1_000 * Long.parseLong(job.getOrDefault("STOKER_STOP_GRACE_SECONDS", "5"));
        // Where the command prints into the job's log, each worker keeps its own, unless the job's
        // output file is to hold everything.
        boolean relayed =
                job.containsKey("STOKER_RELAY_STEPS")
                        || !ask.printsInto(
                                processes
                                        .logInput(script)
                                        .orElseThrow(
                                                () -> new IOException("the worker has ended")));
        StepPlan plan = StepPlan.of(ask, request, number(), hosts, graceMillis, relayed, common);
        if (request.files().truncate() && !started) {
            plan.truncateFiles(root(), ask.files());
        }
        return Optional.of(plan);
    }

    /// {@return the number of the step: the same when an agent after this one asks again}
    int number() throws IOException {
        Path given = ask.folder().resolve("step");
        if (ask.files().exists(given)) {
            return Integer.parseInt(ask.files().text(given, Ask.MAX_NOTE_BYTES).strip());
        }
        Path last = ask.folder().resolveSibling("steps");
        int number =
                ask.files().exists(last)
                        ? Integer.parseInt(ask.files().text(last, Ask.MAX_NOTE_BYTES).strip())
                        : 0;
        ask.files().replace(last, (number + 1) + "\n");
        ask.files().replace(given, number + "\n");
        return number;
    }
}
