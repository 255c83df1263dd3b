package io.stoker.chaos.feature;

import static io.stoker.chaos.feature.Client.BY;

import io.stoker.chaos.Violation;
import io.stoker.chaos.check.Check;
import io.stoker.chaos.oracle.Capacity;
import io.stoker.chaos.script.Step;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.bounds.Limits;
import io.stoker.control.loop.SilentWorker;
import io.stoker.control.size.Recommendation;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.DependencyRules;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.RunningWorker;
import io.stoker.model.worker.WorkerState;
import io.stoker.model.workflow.Workflow;
import io.stoker.simulator.shell.SimulatedCluster;
import io.stoker.spec.document.Format;
import io.stoker.spec.jobfile.JobFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Steps of users and of their programs. Argument 1 names a job or a service.
final class JobSteps {

    private static final Pattern JOB_REFERENCE = Pattern.compile("@(\\w+)");
    private static final int SCHEDULE_SECONDS = 1_200;
    private static final int MAX_TASKS_OF_SET = 50;
    private static final long UNKNOWN_JOB = Integer.MAX_VALUE;

    private final Client client;
    private final Realm realm;
    private final SimulatedCluster cluster;
    private final Map<String, Long> ids = new TreeMap<>();

    JobSteps(Client client, Realm realm) {
        this.realm = realm;
        this.client = client;
        this.cluster = client.cluster();
    }

    /// The step's time decides, so that stored scripts need no further word.
    private static ResumeChoice choice(Step step) {
        return List.of(ResumeChoice.DEFAULT, ResumeChoice.RESUME, ResumeChoice.RESTART)
                .get((int) (step.seconds() % 3));
    }

    void run(Step step) {
        String name = step.word(1);
        long id = id(name);
        switch (step.word(0)) {
            case "submit", "schedule" -> submit(step);
            case "bulky" -> bulky(step);
            case "workflow" -> workflow(step);
            case "cancel" -> change(new Command.CancelJob(0, id, BY, ""), step);
            case "force" -> change(new Command.ForceCancelJob(0, id, BY, ""), step);
            case "rerun" ->
                    change(new Command.ReopenJob(0, id, false, BY, true, choice(step)), step);
            case "reopen" ->
                    client.send(at ->
                            new Command.ReopenJob(at, id, false, BY, false, ResumeChoice.DEFAULT));
            case "amend" -> client.send(at -> amend(at, id, step));
            case "requeue" -> change(new Command.RequeueJob(0, id, BY, "", choice(step)), step);
            case "priority" -> change(new Command.SetPriority(0, id, step.number(2), BY), step);
            case "limit" ->
                    update(
                            id,
                            OptionalLong.of(step.number(2) * Check.MINUTE),
                            Optional.empty(),
                            step);
            case "move" -> update(id, OptionalLong.empty(), Optional.of(step.word(2)), step);
            case "scale" -> change(new Command.ScaleJob(0, id, step.number(2), BY), step);
            case "hold" -> {
                change(new Command.HoldJob(0, id, BY), step);
                client.after(step.number(2), () -> change(new Command.ReleaseJob(0, id, BY), step));
            }
            case "save" ->
                    client.send(at ->
                            new Command.AskCheckpoint(
                                    at, id, SaveReason.REQUEST, at + Check.MINUTE, BY));
            case "select" -> select(id, step);
            case "reshape" -> pods(id).ifPresent(pods -> pods.reshape(file(step).spec()));
            case "pods-wait", "pods-preempt", "pods-protect", "pod-leaves", "pod-moves" ->
                    pods(id).ifPresent(pods -> pods.run(step));
            case "depend" -> depend(id, id(step.word(2)), step);
            case "measure" -> measure(id, step.number(2));
            case "idle" -> new UseSteps(client).idle(step.number(1), step.number(2));
            case "grow" -> workers(name).forEach(new UseSteps(client)::fill);
            case "hang" -> hang(workers(name));
            case "straggle" -> workers(name).forEach(this::straggle);
            case "out-of-memory" -> workers(name).stream().findFirst().ifPresent(this::outOfMemory);
            case "rollout" -> rollout(step);
            case "rollback" ->
                    client.send(at -> new ServiceCommand.RollbackService(at, name, 0, BY));
            case "replicas" ->
                    client.send(at ->
                            new ServiceCommand.ScaleService(
                                    at, name, step.number(2), step.number(2) + 2, BY));
            default -> throw step.invalid("a known step, such as submit or drain");
        }
    }

    private void select(long id, Step step) {
        String role = step.word(2).equals("all") ? "" : step.word(2);
        change(new Command.SetNodeSelector(0, id, role, step.word(3), BY), step);
    }

    /// At even seconds the job is part of a set, behind an unknown job and half of its tasks.
    private void change(Command change, Step step) {
        long id = ChangeJobs.jobOf(change);
        int tasks =
                Optional.ofNullable(client.state().jobs().get(id))
                        .flatMap(job -> job.spec().array())
                        .map(array -> Math.min(MAX_TASKS_OF_SET, array.count() / 2))
                        .orElse(0);
        List<Long> jobs = new ArrayList<>(List.of(UNKNOWN_JOB));
        IntStream.range(0, tasks).forEach(place -> jobs.add(ArrayTask.numberOf(id, place)));
        jobs.add(id);
        Command alone = ChangeJobs.copy(change, cluster.now(), id);
        ChangeJobs set = ChangeJobs.of(alone, jobs);
        if (step.seconds() % 2 != 0 || !client.state().has(ClusterFeature.JOB_SETS)) {
            client.send(_ -> alone);
        } else if (client.send(_ -> set) instanceof Outcome.Done done
                && !done.refused().containsKey(UNKNOWN_JOB)) {
            throw new Violation("refusal-lost: %s got %s".formatted(set, done));
        }
    }

    private void update(long id, OptionalLong limitMillis, Optional<String> queue, Step step) {
        change(new Command.UpdateJob(0, id, limitMillis, OptionalInt.empty(), queue, BY), step);
    }

    private Optional<PodSteps> pods(long id) {
        return Optional.ofNullable(client.state().jobs().get(id))
                .map(job -> new PodSteps(client, job));
    }

    private long id(String name) {
        return ids.getOrDefault(name, UNKNOWN_JOB);
    }

    private JobFile.Accepted file(Step step) {
        String keys =
                JOB_REFERENCE
                        .matcher(step.from(2))
                        .replaceAll(match -> String.valueOf(id(match.group(1))));
        String text =
                String.join(
                        "\n",
                        "name: " + step.word(1),
                        "realm: " + realm.name().toLowerCase(Locale.ROOT),
                        keys.replace("; ", "\n"));
        return switch (JobFile.parse(
                text, Format.YAML, new JobFile.Defaults(cluster.now(), "u1"))) {
            case JobFile.Accepted accepted -> accepted;
            case JobFile.Refused refused ->
                    throw step.invalid("a valid job file " + refused.problems());
        };
    }

    private void submit(Step step) {
        JobFile.Accepted file = file(step);
        if (file.schedule().orElse(null) instanceof ScheduleSpec schedule) {
            client.during(
                    SCHEDULE_SECONDS,
                    at -> new Command.PutSchedule(at, schedule, schedule.cron().nextAfter(at), BY),
                    at -> new Command.DeleteSchedule(at, schedule.name(), BY));
        } else if (client.send(at -> new Command.SubmitJob(at, admitted(file), Optional.empty()))
                instanceof Outcome.Done done) {
            ids.put(step.word(1), done.subject());
        }
    }

    /// As the HTTP API admits it. A schedule is stored as written, as by an earlier release.
    private static JobSpec admitted(JobFile.Accepted file) {
        if (file.spec().name().equals("reader")) {
            // Otherwise only real jobs would have inputs.
            return InputRules.bound(file.spec().withInputs(file.spec().dependencies().endedJobs()));
        }
        return JobFeature.standsForPods(file.spec())
                ? file.spec()
                : withPrivateValues(ReservedNames.ofJob(file.spec(), _ -> {}));
    }

    /// The core never decrypts, so any bytes stand for an encrypted value.
    private static JobSpec withPrivateValues(JobSpec job) {
        var plain = new TreeMap<>(job.environment());
        var encrypted = new TreeMap<>(job.privateVariables().encrypted());
        encrypted.replaceAll((name, _) -> "\u00ff" + plain.remove(name));
        return job.withEnvironment(plain).withPrivateVariables(new PrivateVariables(encrypted));
    }

    /// Ends more large jobs than the state may keep.
    private void bulky(Step step) {
        var environment = new TreeMap<String, String>();
        environment.put("BULK", "x".repeat(1 << 20));
        JobSpec job = file(step).spec().withEnvironment(environment);
        long maximum = (Limits.LARGE_JOBS_BYTES >> 20) + 2;
        for (int i = 0; i < maximum + 6; i++) {
            if (client.send(at -> new Command.SubmitJob(at, job, Optional.empty()))
                    instanceof Outcome.Done done) {
                client.send(at -> new Command.CancelJob(at, done.subject(), BY, ""));
            }
        }
        client.send(Command.FreeMemory::new);
        List<Job> kept = new ArrayList<>();
        cluster.state().jobs().forEach(kept::add);
        kept.removeIf(one -> !one.over() || !one.spec().environment().containsKey("BULK"));
        if (kept.size() > maximum) {
            throw new Violation(
                    "ended-jobs-unbounded: %d of 1 MiB are kept".formatted(kept.size()));
        }
    }

    private void workflow(Step step) {
        JobSpec job = admitted(file(step));
        if (step.word(1).equals("pipeline")) {
            new WorkflowSteps(client).run(job);
            return;
        }
        var second =
                new Workflow.Step(
                        job.toBuilder().name("second").build(),
                        List.of(new Workflow.Need(DependencyRules.Kind.AFTEROK, 0, 0, false)));
        var workflow =
                new Workflow(step.word(1), List.of(new Workflow.Step(job, List.of()), second));
        client.send(at -> new Command.SubmitWorkflow(at, workflow, Optional.empty()));
    }

    private void depend(long id, long other, Step step) {
        var condition = new DependencyRules.Condition(DependencyRules.Kind.AFTERANY, other, 0);
        change(
                new Command.SetDependencies(
                        0, id, new DependencyRules(false, List.of(condition)), BY),
                step);
    }

    /// The job is requeued, because only a new attempt takes the measured size.
    private void measure(long id, int cpus) {
        var size = new WorkerSize(1_000 * cpus, 4_096L * cpus, 0);
        cluster.tell(
                new Input.UseMeasured(id, new Recommendation(size, Recommendation.SETTLED_MILLIS)));
        client.send(at -> new Command.RequeueJob(at, id, BY, ""));
    }

    private void hang(List<Worker> workers) {
        List<SilentWorker> silent =
                workers.stream()
                        .map(one ->
                                new SilentWorker(
                                        new RunningWorker(
                                                one.job().id(), one.attempt().epoch(), one.rank()),
                                        2 * Check.MINUTE,
                                        List.of(rankState(one == workers.getLast()))))
                        .toList();
        workers.forEach(
                one -> cluster.tell(new Input.WorkersSilent(one.allocation().nodeId(), silent)));
        // Survivors go on.
        client.after(
                1,
                () ->
                        workers.forEach(one ->
                                cluster.tell(
                                        new Input.WorkersSilent(
                                                one.allocation().nodeId(), List.of()))));
    }

    private static SilentWorker.Rank rankState(boolean behind) {
        var collectives = new TreeMap<Long, Long>();
        collectives.put(0L, behind ? 4L : 5L);
        return new SilentWorker.Rank(false, false, 1, collectives);
    }

    private void straggle(Worker worker) {
        var timed =
                new Input.StepTimed(
                        worker.job().id(),
                        worker.attempt().epoch(),
                        worker.rank(),
                        worker.rank() == 0 ? 5 : 1);
        IntStream.range(1, 9).forEach(second -> client.after(second, () -> cluster.tell(timed)));
    }

    private void outOfMemory(Worker worker) {
        cluster.fleet()
                .carryOut(
                        new Order.StopWorker(
                                worker.allocation().nodeId(),
                                worker.job().id(),
                                worker.attempt().epoch(),
                                worker.rank(),
                                Cause.OUT_OF_MEMORY,
                                0));
    }

    private List<Worker> workers(String name) {
        return Capacity.of(client.state(), cluster.now()).holders().stream()
                .filter(one ->
                        one.state() == WorkerState.RUNNING
                                && one.job()
                                        .spec()
                                        .labels()
                                        .getOrDefault(
                                                ReplicaTemplate.SERVICE, one.job().spec().name())
                                        .equals(name))
                .toList();
    }

    private void rollout(Step step) {
        if (client.state().services().get(step.word(1)) instanceof Service service) {
            ReplicaTemplate first = service.revisions().getFirst().template();
            JobSpec job =
                    first.job()
                            .withWorker(
                                    first.job()
                                            .worker()
                                            .withGpus(GpuRequest.whole(step.number(2))));
            if (step.word(3).equals("crashes")) {
                job =
                        job.withWorkload(
                                file(new Step(
                                                0,
                                                "submit crash workload: {executor: compute, duration_ms: 500, exit_code: 1}"))
                                        .spec()
                                        .workload());
            }
            ServiceSpec next =
                    service.spec()
                            .withTemplate(first.withJob(job))
                            .withRoute(
                                    service.settings(service.revisions().getFirst().number())
                                            .route());
            client.send(at ->
                    new ServiceCommand.PutService(at, next, first.job().user(), Optional.empty()));
        }
    }

    private static Command amend(long at, long id, Step step) {
        var update =
                new Command.UpdateJob(
                        at, id, OptionalLong.empty(), OptionalInt.empty(), Optional.empty(), BY);
        return new Command.AmendJob(
                update, new TreeMap<>(Collections.singletonMap(step.word(2), step.word(3))));
    }
}
