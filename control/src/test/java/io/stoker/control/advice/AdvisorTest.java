package io.stoker.control.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.control.Theatre;
import io.stoker.control.decide.Decision;
import io.stoker.control.decide.StateMachine;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.ArrayRules;
import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Condition;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.TimeRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.generator.Draws;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.testing.SeededRange;
import io.stoker.testing.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AdvisorTest {

    private final Theatre theatre = new Theatre();

    @Test
    void namesWhoHoldsThePlaceAndTheGangThatWouldFit() {
        theatre.joinReal("n1", 4, 0);
        long holder =
                theatre.submit(
                        JobSpec.named("holder")
                                .withUser("ana")
                                .withWorker(WorkerRequest.gpus(1))
                                .withTime(new TimeRules(60_000, 0, 0, 0)));
        theatre.startAll(holder);
        long waits = theatre.submit(JobSpec.named("gang").withWorkers(4));

        Advice advice = advise(waits);

        assertThat(advice.startsNow()).isEmpty();
        assertThat(advice.reason().orElseThrow().code()).isEqualTo("Resources");
        assertThat(advice.blockers())
                .containsExactly(new Advice.Blocker(holder, "ana", 1_000, theatre.now + 60_000));
        assertThat(advice.whatWouldHelp()).contains(new Advice.Help("workers: 3", 0));
    }

    @Test
    void saysWhereAJobWouldStartThatNobodySubmitted() {
        theatre.joinReal("n1", 2, 0);
        String before = theatre.state().digest();

        Advice advice = advisor().estimate(JobSpec.named("small").withWorkers(2));

        assertThat(advice.startsNow()).extracting(Allocation::nodeId).containsExactly(0, 0);
        assertThat(theatre.state().digest()).isEqualTo(before);
    }

    @Test
    void namesEverythingThatWouldKeepTheJobByItself() {
        theatre.joinReal("n1", 2, 0);
        queue(1_000);
        long holder = theatre.submit(JobSpec.named("holder").withQueue("small"));
        theatre.submit(JobSpec.named("other"));
        long waits = theatre.submit(JobSpec.named("waits").withQueue("small"));

        Advice both = advise(waits);
        theatre.exit(2, 0, WorkerExit.SUCCESS);
        Advice limited = advise(waits);

        assertThat(both.reasons())
                .extracting(PendingReason::code)
                .containsExactly("QueueLimit", "Resources");
        assertThat(both.whatWouldHelp()).as("no single change is enough").isEmpty();
        assertThat(both.nodes().rejected()).containsEntry("Resources", 1);
        assertThat(limited.reasons()).extracting(PendingReason::code).containsExactly("QueueLimit");
        assertThat(limited.blockers()).extracting(Advice.Blocker::jobId).containsExactly(holder);
        assertThat(limited.whatWouldHelp())
                .contains(
                        new Advice.Help("queue: default", 0),
                        new Advice.Help(
                                "queue small: --max-gpus raised to 2", Advice.Who.OPERATOR, 0));
    }

    @Test
    void namesASearchLimitForTheJobsBeyondIt() {
        theatre.joinReal("n1", 2, 0);
        theatre.ask(
                new Command.SetPolicy(
                        theatre.now,
                        PolicySpec.DEFAULT.withBackfill("conservative").withBackfillDepth(1),
                        "test"));
        JobSpec job = JobSpec.named("job").withWorkers(2).withTime(new TimeRules(60_000, 0, 0, 0));
        theatre.startAll(theatre.submit(job));
        long first = theatre.submit(job);
        long second = theatre.submit(job);

        assertThat(advise(first).reasons())
                .extracting(PendingReason::code)
                .contains("Resources")
                .doesNotContain("SearchLimit");
        assertThat(advise(second).reasons().getLast().message())
                .contains("its limit of 10000 jobs with a reserved start, or backfillDepth")
                .doesNotContain("_");
    }

    private void queue(long maxGpuMilli) {
        QueueSpec small = new QueueSpec("small", false).withLimits(maxGpuMilli, 0);
        theatre.ask(new Command.PutQueue(theatre.now, small, "test"));
    }

    @Test
    void aHeldJobWouldStartOnceItIsReleasedIfThereIsRoom() {
        theatre.joinReal("n1", 2, 0);
        long held = theatre.submit(JobSpec.named("held").withHeld(true));
        long large = theatre.submit(JobSpec.named("large").withWorkers(2).withHeld(true));
        theatre.submit(JobSpec.named("holder"));

        assertThat(advise(held).reason()).containsInstanceOf(PendingReason.Held.class);
        assertThat(advise(held).whatWouldHelp()).containsExactly(new Advice.Help("release", 0));
        assertThat(advise(large).reasons())
                .extracting(PendingReason::code)
                .containsExactly("JobHeldUser", "Resources");
        assertThat(advise(large).whatWouldHelp())
                .contains(new Advice.Help("release, workers: 1", 0));
    }

    @Test
    void aFinishedJobBlocksNoneThatDependsOnIt() {
        theatre.joinReal("n1", 2, 0);
        long done = theatre.submit(JobSpec.named("done"));
        long runs = theatre.submit(JobSpec.named("runs"));
        long both = theatre.submit(dependent(Kind.AFTEROK, done, runs));
        long never = theatre.submit(dependent(Kind.AFTERNOTOK, done));
        theatre.exit(done, 0, WorkerExit.SUCCESS);

        assertThat(advise(both).blockers()).extracting(Advice.Blocker::jobId).containsExactly(runs);
        assertThat(advise(never).reason())
                .containsInstanceOf(PendingReason.DependencyNeverSatisfied.class);
        assertThat(advise(never).blockers()).isEmpty();
    }

    private static JobSpec dependent(Kind kind, long... jobs) {
        List<Condition> all =
                LongStream.of(jobs).mapToObj(id -> new Condition(kind, id, 0)).toList();
        return JobSpec.named("waits").toBuilder()
                .dependencies(new DependencyRules(false, all))
                .build();
    }

    @Test
    void aTaskOfAThrottledArrayWaitsForTheOthers() {
        theatre.joinReal("n1", 4, 0);
        JobSpec tasks =
                JobSpec.named("tasks").toBuilder()
                        .array(Optional.of(ArrayRules.parse("0-3%1")))
                        .build();
        long array = theatre.submit(tasks);
        String before = theatre.state().digest();

        Advice advice = advise(array);

        assertThat(advice.reason()).containsInstanceOf(PendingReason.ArrayLimit.class);
        assertThat(advice.blockers()).extracting(Advice.Blocker::jobId).containsExactly(array + 1);
        assertThat(advice.whatWouldHelp()).contains(new Advice.Help("array: without %1", 0));
        assertThat(theatre.state().digest()).isEqualTo(before);
    }

    @SeededRange(last = 8)
    void whatItSaysWouldHelpDoesHelp(long seed) {
        Draws draws = Draws.stream(seed, "advisor");
        for (int node = 0; node < 4; node++) {
            theatre.joinReal("n" + node, 8, 0);
        }
        for (int i = 0; i < 16; i++) {
            long id = theatre.submit(job(draws));
            if (theatre.stateOf(id) == JobState.SCHEDULED) {
                theatre.startAll(id);
            }
        }
        long waits = theatre.submit(job(draws).withWorkers(2 + draws.below(5)));
        assumeTrue(Seeds.areFixed() || theatre.stateOf(waits) == JobState.PENDING);
        assertThat(theatre.stateOf(waits)).isEqualTo(JobState.PENDING);
        Advice advice = advise(waits);
        for (Variants.Change change : Variants.of(theatre.job(waits).spec(), theatre.state())) {
            var help = new Advice.Help(change.words(), 0);
            if (advice.whatWouldHelp().contains(help)) {
                ClusterState fork = StateRestorer.restore(theatre.state().image());
                assertThat(startsAtOnce(fork, waits, change.spec())).as(help.change()).isTrue();
            }
        }
    }

    private boolean startsAtOnce(ClusterState fork, long instead, JobSpec spec) {
        var machine = new StateMachine(fork);
        long at = theatre.now;
        machine.apply(fork.appliedIndex() + 1, new Command.CancelJob(at, instead, "test", ""));
        Decision submitted =
                machine.apply(
                        fork.appliedIndex() + 1,
                        new Command.SubmitJob(at, spec, java.util.Optional.empty()));
        var cycle =
                io.stoker.scheduler.Planner.plan(
                        fork.scheduling(), fork.policy(), fork::queuePaused, at, 1_000);
        machine.apply(fork.appliedIndex() + 1, new Command.CommitPlan(at, cycle.plan()));
        return fork.jobImage(submitted.subject()).orElseThrow().state() == JobState.SCHEDULED;
    }

    private static JobSpec job(Draws draws) {
        return JobSpec.named("j")
                .withWorker(
                        new WorkerRequest(
                                GpuRequest.whole(1 + draws.below(4)),
                                draws.below(3) * 1_000,
                                draws.below(3) * 1_024L));
    }

    private Advice advise(long jobId) {
        return advisor().waiting(jobId).orElseThrow();
    }

    private Advisor advisor() {
        return Advisor.over(theatre.state().image(), theatre.now);
    }
}
