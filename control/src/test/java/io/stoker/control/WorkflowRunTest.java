package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.state.Job;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.ArrayRules;
import io.stoker.model.Cause;
import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.RetryRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.schedule.CronRule;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.worker.Order;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.model.workflow.WorkflowRun.Outcome;
import io.stoker.testing.SeededRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Random workflows under failures, cancellations, requeues and changes of the leader.
class WorkflowRunTest {
    private static final List<Kind> KINDS =
            List.of(Kind.AFTEROK, Kind.AFTEROK, Kind.AFTERANY, Kind.AFTERNOTOK, Kind.AFTERCORR);
    private static final WorkerExit FAILURE = new WorkerExit(3, Cause.USER_ERROR, "exit code 3");

    private Theatre t = new Theatre();

    /// When each job last completed, in exits.
    private final Map<Long, Integer> completedAt = new TreeMap<>();

    private int exits;

    @SeededRange(last = 300)
    void aRunAlwaysEndsAndARequeueGivesTheUndisturbedOutcome(long seed) {
        var random = new Random(seed);

        t.joinReal("node", 2, 0);
        Workflow workflow = workflow(random);
        t.ask(new Command.SubmitWorkflow(t.now, workflow, Optional.empty()));
        finish(random, 0.2);
        assertThat(run().outcome()).as("seed %d: %s", seed, run()).isNotEqualTo(Outcome.OPEN);

        requeue();
        finish(random, 0);
        assertThat(run().steps())
                .as("seed %d: %s", seed, run())
                .extracting(WorkflowRun.Step::outcome)
                .isEqualTo(undisturbed(workflow));
        requireOrder(seed);
    }

    @Test
    void aRequeueOfTheFailedJobBringsBackItsSkippedSteps() {
        t.joinReal("node", 2, 0);
        t.ask(
                new Command.SubmitWorkflow(
                        t.now,
                        new Workflow(
                                "w",
                                List.of(
                                        new Workflow.Step(job("prep"), List.of()),
                                        new Workflow.Step(
                                                job("train"),
                                                List.of(
                                                        new Workflow.Need(
                                                                Kind.AFTEROK, 0, 0, true))))),
                        Optional.empty()));
        t.startAll(1);
        t.exit(1, 0, FAILURE);
        assertThat(run().steps())
                .extracting(WorkflowRun.Step::outcome)
                .containsExactly(Outcome.FAILED, Outcome.SKIPPED);
        assertThat(t.ask(reopen(2))).isInstanceOf(io.stoker.control.Outcome.Refused.class);

        t.ask(reopen(1));
        finish(new Random(0), 0);
        assertThat(run().outcome()).isEqualTo(Outcome.COMPLETED);
    }

    @Test
    void aFailedJobOutsideFailsTheRun() {
        long outside = t.submit(job("outside"));
        JobSpec waiting =
                job("step")
                        .withDependencies(
                                new DependencyRules(
                                        false,
                                        List.of(
                                                new DependencyRules.Condition(
                                                        Kind.AFTEROK, outside, 0))));
        t.ask(
                new Command.SubmitWorkflow(
                        t.now,
                        new Workflow("w", List.of(new Workflow.Step(waiting, List.of()))),
                        Optional.empty()));
        t.ask(new Command.CancelJob(t.now, outside, "ada", ""));
        assertThat(t.state().workflows().get(2L).outcome()).isEqualTo(Outcome.FAILED);
    }

    @Test
    void aScheduleSkipsWhileAnyStepOfItsLastRunIsOpen() {
        t.joinReal("node", 2, 0);
        var workflow =
                new Workflow(
                        "w",
                        List.of(
                                new Workflow.Step(job("a"), List.of()),
                                new Workflow.Step(job("b"), List.of())));
        var schedule =
                new ScheduleSpec(
                        "w",
                        CronRule.utc("* * * * *"),
                        ScheduleSpec.Overlap.SKIP,
                        false,
                        job("a"),
                        Optional.of(workflow));
        t.ask(new Command.PutSchedule(t.now, schedule, schedule.cron().nextAfter(t.now), "ada"));
        t.pass(60_000);
        t.startAll(1);
        t.startAll(2);
        t.exit(1, 0, WorkerExit.SUCCESS);
        t.pass(60_000);
        assertThat(t.state().workflows().keySet()).containsExactly(1L);
        t.exit(2, 0, WorkerExit.SUCCESS);
        t.pass(60_000);
        assertThat(t.state().workflows().keySet()).containsExactly(1L, 3L);
    }

    private static JobSpec job(String name) {
        return JobSpec.named(name).withUser("ada").withRetries(RetryRules.NONE);
    }

    private Command reopen(long id) {
        return new Command.ReopenJob(t.now, id, false, "ada", true, ResumeChoice.DEFAULT);
    }

    private static Workflow workflow(Random random) {
        var steps = new ArrayList<Workflow.Step>();
        for (int place = 0, count = 2 + random.nextInt(5); place < count; place++) {
            boolean array = random.nextBoolean();
            var needs = new ArrayList<Workflow.Need>();
            for (int other = 0; other < place; other++) {
                Kind kind = KINDS.get(random.nextInt(KINDS.size()));
                if (random.nextInt(place + 1) < 2
                        && (kind != Kind.AFTERCORR
                                || array == steps.get(other).job().array().isPresent())) {
                    needs.add(new Workflow.Need(kind, other, 0, true));
                }
            }
            JobSpec job = job("s" + place);
            steps.add(
                    new Workflow.Step(array ? job.withArray(ArrayRules.parse("0-2")) : job, needs));
        }
        return new Workflow("w", steps);
    }

    private static List<Outcome> undisturbed(Workflow workflow) {
        var outcomes = new ArrayList<Outcome>();
        for (Workflow.Step step : workflow.steps()) {
            boolean runs =
                    step.needs().stream()
                            .allMatch(need ->
                                    need.kind() == Kind.AFTERANY
                                            || (need.kind() == Kind.AFTERNOTOK)
                                                    == (outcomes.get(need.step())
                                                            == Outcome.SKIPPED));
            outcomes.add(runs ? Outcome.COMPLETED : Outcome.SKIPPED);
        }
        return outcomes;
    }

    /// No step may keep what it made of an earlier run of a step before it.
    private void requireOrder(long seed) {
        for (WorkflowRun.Step step : run().steps()) {
            for (Workflow.Need need : step.needs()) {
                WorkflowRun.Step other = run().steps().get(need.step());
                for (long own : workers(step)) {
                    for (long theirs : workers(other)) {
                        if (need.kind() != Kind.AFTERCORR
                                || own - step.jobId() == theirs - other.jobId()) {
                            assertThat(completedAt.get(own))
                                    .as("seed %d: job %d behind %d", seed, own, theirs)
                                    .isGreaterThan(completedAt.get(theirs));
                        }
                    }
                }
            }
        }
    }

    private static long[] workers(WorkflowRun.Step step) {
        return step.outcome() != Outcome.COMPLETED
                ? new long[0]
                : LongStream.rangeClosed(
                                step.jobId() + Math.min(1, step.tasks()),
                                step.jobId() + step.tasks())
                        .toArray();
    }

    private WorkflowRun run() {
        return t.state().workflows().get(1L);
    }

    private void requeue() {
        t.ask(new WorkflowCommand.RequeueWorkflow(t.now, 1, "ada", ResumeChoice.DEFAULT));
    }

    private void finish(Random random, double trouble) {
        for (int turn = 0; turn < 300 && run().outcome() == Outcome.OPEN; turn++) {
            stopWorkers();
            var live = new ArrayList<Long>();
            t.state()
                    .jobs()
                    .forEach(job -> {
                        if (job.liveAttempt() != null) {
                            live.add(job.id());
                        }
                    });
            if (turn < 40 && random.nextDouble() < trouble) {
                disturb(random);
            } else if (!live.isEmpty()) {
                long id = live.get(random.nextInt(live.size()));
                boolean fails = random.nextDouble() < trouble;
                t.startAll(id);
                t.exit(id, 0, fails ? FAILURE : WorkerExit.SUCCESS);
                completedAt.put(id, exits++);
            }
            t.pass(100);
        }
        stopWorkers();
    }

    private void disturb(Random random) {
        long job = 1 + random.nextInt((int) t.state().nextJobId() - 1);
        switch (random.nextInt(6)) {
            case 0 -> t.ask(new WorkflowCommand.CancelWorkflow(t.now, 1, "ada", "", false));
            case 1 -> t.ask(new Command.CancelJob(t.now, job, "ada", ""));
            case 2 -> {
                if (t.state().jobs().get(job) instanceof Job known
                        && known.state() == JobState.FAILED) {
                    t.ask(reopen(job));
                }
            }
            case 3 -> {
                stopWorkers();
                t = new Theatre(StateRestorer.restore(t.state().image()), t.now);
            }
            default -> requeue();
        }
    }

    private void stopWorkers() {
        List<Order.StopWorker> stops = t.ordersOf(Order.StopWorker.class);
        t.orders.clear();
        stops.forEach(stop ->
                t.ask(
                        new Command.ReportWorkerExited(
                                t.now,
                                stop.jobId(),
                                stop.epoch(),
                                stop.rank(),
                                new WorkerExit(143, stop.cause(), ""))));
    }
}
