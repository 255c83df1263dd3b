package io.stoker.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.search.SearchRules;
import io.stoker.model.text.Texts;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// What a user submits. Start from [#named] and refine with the `with` methods.
///
/// @param name for people; not unique
/// @param kind training, batch or service
/// @param realm whether real or simulated nodes run it
/// @param queue the tenant's place in the fair-share tree
/// @param user who submitted it
/// @param priority higher goes first; the classes are 100 low, 500 normal, 900 high
/// @param workers size of the gang
/// @param worker what each worker needs; of roles what the largest needs, whatever was given
/// @param workload what each worker runs
/// @param environment variables added to the worker's environment, in name order
/// @param workingDirectory where workers start; the agent chooses when absent
/// @param time limit, deadline, begin
/// @param retries how often failures of its own are retried
/// @param stop how workers are asked to stop
/// @param held whether it waits for a release from the start
/// @param labels free tags, in name order
/// @param externalId an id of the submitter's own, unique in the cluster
/// @param roles sub-groups with needs of their own, in rank order; empty when all workers are alike
/// @param programs for each role what it has of its own; empty when roles differ only in needs
/// @param topology which workers must or should be near each other
/// @param elastic between which sizes the gang may grow and shrink
/// @param checkpoint what a stop costs it
/// @param preemption whether and when others may take its place
/// @param array the tasks, when it is an array of alike jobs
/// @param dependencies the jobs it waits for
/// @param task which task of an array it is; never given by a submitter
/// @param reservation the reservation whose nodes it runs on, and no others
/// @param launch how its programs are started
/// @param failures what becomes of it when something fails
/// @param inputs jobs whose outputs it is shown, by number
/// @param output where else its output goes
/// @param logs what becomes of what its workers print
/// @param results what it leaves for others
/// @param privateVariables further variables, whose values are encrypted
/// @param setupKey the files on which its `setup` depends; absent where that is not cached
/// @param search how its array draws, stops and chooses tasks
@RecordBuilder
public record JobSpec(
        String name,
        JobKind kind,
        Realm realm,
        String queue,
        String user,
        int priority,
        int workers,
        WorkerRequest worker,
        Workload workload,
        SortedMap<String, String> environment,
        Optional<String> workingDirectory,
        TimeRules time,
        RetryRules retries,
        StopRules stop,
        boolean held,
        SortedMap<String, String> labels,
        Optional<String> externalId,
        List<Role> roles,
        List<Role.Program> programs,
        TopologyRules topology,
        ElasticRules elastic,
        CheckpointRules checkpoint,
        PreemptionRules preemption,
        Optional<ArrayRules> array,
        DependencyRules dependencies,
        Optional<ArrayTask> task,
        Optional<String> reservation,
        LaunchRules launch,
        FailureRules failures,
        List<Long> inputs,
        OutputRules output,
        LogRules logs,
        ResultRules results,
        PrivateVariables privateVariables,
        Optional<List<String>> setupKey,
        Optional<SearchRules> search) {
    /// The user of a job that was submitted without a token and names nobody.
    public static final String NO_USER = "unknown";

    /// Stands before the name of a variable whose value is a secret: the environment holds only the
    /// secret's name, and the node that runs the job has its value.
    public static final String SECRET = "secret:";

    /// The queue of jobs that name none.
    public static final String DEFAULT_QUEUE = "default";

    /// Most workers in one gang.
    public static final int MAX_WORKERS = 100_000;

    /// Priority of jobs that name none.
    public static final int NORMAL_PRIORITY = 500;

    /// The highest priority, and negated the lowest. Jobs that stand for pods have the range of
    /// Kubernetes.
    public static final int MAX_PRIORITY = 1_000_000;

    private static final JobSpec PLAIN =
            new JobSpec(
                    "plain",
                    JobKind.BATCH,
                    Realm.REAL,
                    DEFAULT_QUEUE,
                    NO_USER,
                    NORMAL_PRIORITY,
                    1,
                    WorkerRequest.gpus(1),
                    Workload.sleep(0),
                    Collections.emptySortedMap(),
                    Optional.empty(),
                    TimeRules.NONE,
                    RetryRules.DEFAULT,
                    StopRules.DEFAULT,
                    false,
                    Collections.emptySortedMap(),
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    TopologyRules.NONE,
                    ElasticRules.NONE,
                    CheckpointRules.NONE,
                    PreemptionRules.DEFAULT,
                    Optional.empty(),
                    DependencyRules.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    LaunchRules.DEFAULT,
                    FailureRules.NONE,
                    List.of(),
                    OutputRules.NONE,
                    LogRules.DEFAULT,
                    ResultRules.NONE,
                    PrivateVariables.NONE,
                    Optional.empty(),
                    Optional.empty());

    public JobSpec {
        name = requireText("name", name, 128);
        queue = requireQueue(queue);
        user = requireText("user", user, 64);
        if (workers < 1 || workers > MAX_WORKERS) {
            throw new IllegalArgumentException(
                    "workers: expected 1 to %d, found %d".formatted(MAX_WORKERS, workers));
        }
        if (!workload.standsForPods()) {
            requirePriority(priority);
        }
        environment = Texts.from(environment);
        labels = Texts.from(labels);
        externalId = externalId.map(id -> requireText("task_id", id, 128));
        reservation = reservation.map(one -> requireText("reservation", one, 128));
        roles = List.copyOf(roles);
        programs = List.copyOf(programs);
        if (!programs.isEmpty()) {
            Role.requirePrograms(roles, programs);
        }
        inputs = List.copyOf(inputs);
        setupKey = setupKey.map(List::copyOf);
        if (!roles.isEmpty()) {
            worker = Role.largest(roles);
            Role.requireNames(roles);
            long together = roles.stream().mapToLong(Role::workers).sum();
            if (together != workers) {
                throw new IllegalArgumentException(
                        "workers: expected %d, the sum over roles, found %d"
                                .formatted(together, workers));
            }
            if (elastic.active()) {
                throw new IllegalArgumentException(
                        "elastic: cannot be combined with roles, found %d of them"
                                .formatted(roles.size()));
            }
        }
        if (elastic.active()
                && (workers < elastic.minWorkers() || workers > elastic.maxWorkers())) {
            throw new IllegalArgumentException(
                    "workers: expected %d to %d as elastic says, found %d"
                            .formatted(elastic.minWorkers(), elastic.maxWorkers(), workers));
        }
        topology.requireFor(workers);
        if (!roles.isEmpty() && topology.segmentWorkers() > 0) {
            throw new IllegalArgumentException(
                    "topology.segment: cannot be combined with roles, found %d of them"
                            .formatted(roles.size()));
        }
        if (topology.spares() > 0 && !roles.isEmpty()) {
            throw new IllegalArgumentException(
                    "topology.spares: cannot be combined with roles, found %d of them"
                            .formatted(roles.size()));
        }
        launch.requireFor(elastic.active(), roles, programs);
        if (elastic.active() && topology.exclusive().isPresent()) {
            throw new IllegalArgumentException(
                    "topology.exclusive: cannot be combined with elastic, found %d to %d workers"
                            .formatted(elastic.minWorkers(), elastic.maxWorkers()));
        }
    }

    /// {@return a real one-worker batch job with one whole GPU that sleeps for no time}
    public static JobSpec named(String name) {
        return builder(name).build();
    }

    /// {@return a builder that starts from [#named]}
    public static JobSpecBuilder builder(String name) {
        return JobSpecBuilder.builder(PLAIN).name(name);
    }

    /// {@return places it takes: its workers and the spares that are kept beside them}
    public int places() {
        return workers + topology.spares();
    }

    /// {@return thousandths of a GPU over the whole gang, spares included}
    public long totalGpuMilli() {
        if (roles.isEmpty()) {
            return (long) places() * worker.gpuMilli();
        }
        long total = 0;
        for (Role role : roles) {
            total += (long) role.workers() * role.worker().gpuMilli();
        }
        return total;
    }

    /// {@return what the worker of this rank needs}
    public WorkerRequest workerOf(int rank) {
        int left = rank;
        for (Role role : roles) {
            if (left < role.workers()) {
                return role.worker();
            }
            left -= role.workers();
        }
        return worker;
    }

    /// {@return the least workers that a start needs}
    public int leastWorkers() {
        return elastic.active() ? elastic.minWorkers() : workers;
    }

    /// {@return whether a gang of this job may start on this many places: all of `workers`, and
    /// spares up to what it asks for, or, when it is elastic, an allowed size below; only an
    /// allowed one where a person chose the size}
    public boolean mayStartWith(int size) {
        if (elastic.wantedWorkers() > 0) {
            return allowsSize(size > workers && size <= places() ? workers : size)
                    && (topology.spares() == 0 || size <= places());
        }
        return size >= workers ? size <= places() : allowsSize(size);
    }

    /// {@return whether its running gang may have this many workers: an elastic gang of an allowed
    /// size that its segments divide; never for one with rules about its neighbours, which keeps
    /// its size}
    public boolean allowsSize(int size) {
        return elastic.active()
                && elastic.allows(size)
                && (topology.segmentWorkers() == 0 || size % topology.segmentWorkers() == 0)
                && topology.exclusive().isEmpty()
                && topology.apartKey().isEmpty();
    }

    /// {@return the largest size that its running gang may have, at most this; 0 when it may have
    /// none}
    public int largestSize(int atMost) {
        int size = elastic.active() ? elastic.floor(atMost) : 0;
        while (size > 0 && !allowsSize(size)) {
            size = elastic.floor(size - 1);
        }
        return size;
    }

    /// {@return thousandths of a GPU that a gang of this size holds; for gangs without roles}
    public long gpuMilliOf(int size) {
        return (long) size * worker.gpuMilli();
    }

    /// {@return a builder that starts from this job}
    public JobSpecBuilder toBuilder() {
        return JobSpecBuilder.builder(this);
    }

    public JobSpec withKind(JobKind value) {
        return value == kind ? this : toBuilder().kind(value).build();
    }

    public JobSpec withRealm(Realm value) {
        return value == realm ? this : toBuilder().realm(value).build();
    }

    /// {@return the name, if a job's queue may have it}
    public static String requireQueue(String name) {
        return requireText("queue", name, 128);
    }

    public JobSpec withQueue(String value) {
        return value.equals(queue) ? this : toBuilder().queue(value).build();
    }

    public JobSpec withUser(String value) {
        return value.equals(user) ? this : toBuilder().user(value).build();
    }

    public JobSpec withPriority(int value) {
        return value == priority ? this : toBuilder().priority(value).build();
    }

    public JobSpec withWorkers(int value) {
        return value == workers ? this : toBuilder().workers(value).build();
    }

    public JobSpec withWorker(WorkerRequest value) {
        return value == worker ? this : toBuilder().worker(value).build();
    }

    public JobSpec withWorkload(Workload value) {
        return value == workload ? this : toBuilder().workload(value).build();
    }

    public JobSpec withEnvironment(SortedMap<String, String> value) {
        return value == environment ? this : toBuilder().environment(value).build();
    }

    public JobSpec withPrivateVariables(PrivateVariables value) {
        return value == privateVariables ? this : toBuilder().privateVariables(value).build();
    }

    public JobSpec withTime(TimeRules value) {
        return value == time ? this : toBuilder().time(value).build();
    }

    public JobSpec withRetries(RetryRules value) {
        return value == retries ? this : toBuilder().retries(value).build();
    }

    public JobSpec withStop(StopRules value) {
        return value == stop ? this : toBuilder().stop(value).build();
    }

    public JobSpec withHeld(boolean value) {
        return value == held ? this : toBuilder().held(value).build();
    }

    public JobSpec withLabels(SortedMap<String, String> value) {
        return value == labels ? this : toBuilder().labels(value).build();
    }

    public JobSpec withRoles(List<Role> value) {
        return value == roles ? this : toBuilder().roles(value).build();
    }

    public JobSpec withTopology(TopologyRules value) {
        return value == topology ? this : toBuilder().topology(value).build();
    }

    public JobSpec withElastic(ElasticRules value) {
        return value == elastic ? this : toBuilder().elastic(value).build();
    }

    public JobSpec withCheckpoint(CheckpointRules value) {
        return value == checkpoint ? this : toBuilder().checkpoint(value).build();
    }

    public JobSpec withPreemption(PreemptionRules value) {
        return value == preemption ? this : toBuilder().preemption(value).build();
    }

    public JobSpec withDependencies(DependencyRules value) {
        return value == dependencies ? this : toBuilder().dependencies(value).build();
    }

    /// {@return the same job, which runs on the nodes of a reservation and on no others}
    public JobSpec withReservation(String name) {
        return toBuilder().reservation(Optional.of(name)).build();
    }

    public JobSpec withLaunch(LaunchRules value) {
        return value == launch ? this : toBuilder().launch(value).build();
    }

    public JobSpec withOutput(OutputRules value) {
        return value == output ? this : toBuilder().output(value).build();
    }

    public JobSpec withFailures(FailureRules value) {
        return value == failures ? this : toBuilder().failures(value).build();
    }

    public JobSpec withInputs(List<Long> value) {
        return value == inputs ? this : toBuilder().inputs(value).build();
    }

    public JobSpec withLogs(LogRules value) {
        return value == logs ? this : toBuilder().logs(value).build();
    }

    public JobSpec withResults(ResultRules value) {
        return value == results ? this : toBuilder().results(value).build();
    }

    public JobSpec withWorkingDirectory(String value) {
        return toBuilder().workingDirectory(Optional.of(value)).build();
    }

    public JobSpec withExternalId(String value) {
        return toBuilder().externalId(Optional.of(value)).build();
    }

    public JobSpec withArray(ArrayRules value) {
        return toBuilder().array(Optional.of(value)).build();
    }

    /// {@return `value`, when it is printable text of 1 to `most` characters}
    ///
    /// @throws IllegalArgumentException that names the field, for anything else
    public static String requireText(String field, String value, int most) {
        if (value.isEmpty() || value.length() > most) {
            throw new IllegalArgumentException(
                    "%s: expected 1 to %d characters, found %d"
                            .formatted(field, most, value.length()));
        }
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (Character.isISOControl(c)) {
                throw new IllegalArgumentException(
                        "%s: expected printable text, found control character U+%04X at position %d"
                                .formatted(field, (int) c, i + 1));
            }
        }
        return value;
    }

    public static void requirePriority(int priority) {
        if (priority < -MAX_PRIORITY || priority > MAX_PRIORITY) {
            throw new IllegalArgumentException(
                    "priority: expected -1000000 to 1000000, found " + priority);
        }
    }
}
