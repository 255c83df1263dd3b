package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.state.ClockStep;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.WorkerExit;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.explain.PreemptionForbidden;
import io.stoker.scheduler.job.PendingJob;
import org.junit.jupiter.api.Test;

class AgeingTest {
    private static final long HOUR = 3_600_000;

    private final Theatre theatre = new Theatre();

    @Test
    void aJobKeepsWhatItEarnedThroughAHoldAndARun() {
        long id = theatre.submit(JobSpec.named("patient"));
        theatre.pass(HOUR);
        theatre.ask(new Command.HoldJob(theatre.now, id, "root"));
        theatre.pass(12 * HOUR);
        theatre.ask(new Command.ReleaseJob(theatre.now, id, "root"));
        assertThat(theatre.job(id).queuedAt()).isEqualTo(theatre.now);
        theatre.pass(HOUR);
        theatre.joinReal("n1", 1, 0);
        theatre.startAll(id);
        theatre.submit(JobSpec.named("next").withPriority(5_000));
        theatre.pass(12 * HOUR);
        ClockStep.apply(theatre.state(), theatre.now += HOUR);

        theatre.ask(new Command.RequeueJob(theatre.now, id, "root", "", ResumeChoice.DEFAULT));
        theatre.exit(id, 0, WorkerExit.ofCode(143));

        assertThat(age(id)).isEqualTo(2 * HOUR);
    }

    @Test
    void theTasksOfAnArrayDoNotAgeWhileItsThrottleKeepsThemBack() {
        theatre.joinReal("n1", 1, 0);
        long array = theatre.submit(JobSpec.named("sweep").withArray(ArrayRules.parse("1-3%1")));
        long first = ArrayTask.numberOf(array, 0);
        theatre.startAll(first);
        theatre.pass(12 * HOUR);
        long urgent = theatre.submit(JobSpec.named("urgent").withPriority(900));

        theatre.exit(first, 0, WorkerExit.SUCCESS);

        assertThat(theatre.stateOf(urgent)).isEqualTo(JobState.SCHEDULED);
        assertThat(age(ArrayTask.numberOf(array, 1))).isZero();
    }

    @Test
    void waitingProtectsOnlyAgainstThePrioritiesThatAJobPassed() {
        theatre.ask(
                new Command.SetPolicy(
                        theatre.now, PolicySpec.DEFAULT.withPreemption("priority"), "root"));
        long low = theatre.submit(JobSpec.named("low").withPriority(100));
        theatre.pass(20 * HOUR);
        theatre.submit(JobSpec.named("passed"));
        theatre.joinReal("n1", 1, 0);
        theatre.startAll(low);
        long later = theatre.submit(JobSpec.named("later"));
        theatre.pass(30 * HOUR);
        assertThat(theatre.stateOf(low)).isEqualTo(JobState.RUNNING);
        assertThat(
                        StateRestorer.restore(theatre.state().image())
                                .jobs()
                                .get(low)
                                .pending()
                                .priority())
                .isEqualTo(500);

        PendingJob waits = theatre.state().pending().job(later).orElseThrow();
        assertThat(
                        PreemptionForbidden.of(
                                theatre.state().scheduling(),
                                theatre.state().policy(),
                                waits,
                                _ -> true))
                .contains(new PreemptionForbidden(PreemptionForbidden.Rule.PASSED_IN_LINE));

        theatre.submit(JobSpec.named("high").withPriority(900));
        theatre.pass(1_000);

        assertThat(theatre.stateOf(low)).isEqualTo(JobState.PENDING);
        assertThat(theatre.state().jobs().get(low).pending().priority()).isEqualTo(100);
    }

    private long age(long id) {
        return theatre.now - theatre.state().pending().job(id).orElseThrow().queuedAt();
    }
}
