package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.LaunchRules;
import io.stoker.model.RetryRules;
import io.stoker.model.StopRules;
import io.stoker.model.TimeRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.Command;
import io.stoker.model.feature.NoRequeue;
import io.stoker.model.worker.Order;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Programs that exit when they are asked to save and go on.
class InterruptedExitTest {
    private static final long GRACE_MILLIS = 10_000;
    private static final JobSpec TRAINING =
            JobSpec.named("train")
                    .withWorkload(new Workload.Exec(List.of("train")))
                    .withWorker(WorkerRequest.gpus(0))
                    .withStop(new StopRules("USR1", GRACE_MILLIS));
    private static final JobSpec LIMITED =
            TRAINING.withStop(new StopRules("USR1", GRACE_MILLIS, 30_000))
                    .withTime(TimeRules.NONE.withLimitMillis(60_000))
                    .withRetries(new RetryRules(1, 0, 0));

    private final Theatre t = new Theatre();
    private final int node = t.joinReal("n1", 4, 0);
    private long id;
    private long reports;

    private void start(JobSpec spec) {
        id = t.submit(spec);
        t.startAll(id);
        t.pass(1_000);
    }

    private void startAndDrain(JobSpec spec) {
        start(spec);
        t.ask(new Command.DrainNode(t.now, node, "ada", ""));
    }

    private void ask(SaveReason why) {
        t.ask(new Command.AskCheckpoint(t.now, id, why, t.now + 60_000, ""));
    }

    private void report(int rank, CheckpointReport report) {
        t.ask(new Command.ReportCheckpoint(t.now, id, t.epochOf(id), rank, ++reports, report));
    }

    private void save(int rank) {
        report(rank, CheckpointReport.saved(45, "/c/" + rank, 10, 100));
    }

    private JobState afterSuccess() {
        t.exit(id, 0, WorkerExit.SUCCESS);
        return t.stateOf(id);
    }

    private JobState afterSuccess(long agoMillis, long steppedAt) {
        t.ask(
                new Command.ReportWorkerExited(
                        t.now,
                        id,
                        t.epochOf(id),
                        0,
                        WorkerExit.SUCCESS,
                        agoMillis,
                        steppedAt,
                        false));
        return t.stateOf(id);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 138})
    void aJobThatExitsInAnswerToADrainResumesWithoutARetry(int code) {
        startAndDrain(TRAINING);
        save(0);
        t.exit(id, 0, WorkerExit.ofCode(code));
        assertThat(t.stateOf(id)).isEqualTo(JobState.PENDING);
        assertThat(t.job(id).retries()).isZero();

        t.ask(new Command.UndrainNode(t.now, node, "ada"));
        t.startAll(id);
        assertThat(t.ordersOf(Order.StartWorker.class).getLast().recovery().step()).isEqualTo(45);
        assertThat(afterSuccess()).isEqualTo(JobState.COMPLETED);
    }

    @ParameterizedTest
    @EnumSource(names = {"MAINTENANCE", "PRECAUTION", "REQUEST"})
    void soDoesOneThatAnswersOtherRequestsAndReportsNothing(SaveReason why) {
        start(TRAINING);
        ask(why);
        t.pass(GRACE_MILLIS);
        t.exit(id, 0, new WorkerExit(0, Cause.MISSING_OUTPUT, "model.pt"));

        assertThat(t.job(id).attempts().getFirst().cause()).contains(Cause.REQUEUED);
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST", "TIME_LIMIT"})
    void aJobThatSavesAndTrainsOnCompletes(SaveReason why) {
        start(TRAINING);
        ask(why);
        save(0);
        t.pass(4_000);

        assertThat(afterSuccess(0, t.now)).isEqualTo(JobState.COMPLETED);
    }

    @Test
    void anAnswerBeforeTheTimeLimitUsesARetrySoThatTheJobEnds() {
        start(LIMITED);
        t.pass(30_000);
        save(0);
        assertThat(afterSuccess()).isEqualTo(JobState.SCHEDULED);
        assertThat(t.job(id).retries()).isOne();

        t.startAll(id);
        assertThat(t.ordersOf(Order.StartWorker.class).getLast().recovery().step()).isEqualTo(45);
        t.pass(31_000);

        assertThat(afterSuccess()).isEqualTo(JobState.FAILED);
        assertThat(t.job(id).cause()).contains(Cause.TIMEOUT);
    }

    @Test
    void anAnswerToTheNodesOwnWarningCountsToo() {
        start(LIMITED);
        t.now += 40_000; // No controller is awake to ask.

        assertThat(afterSuccess(10_000, 0)).isEqualTo(JobState.SCHEDULED);
    }

    @Test
    void aJobThatEndsBeforeTheWarningCompletes() {
        start(LIMITED);
        t.pass(28_000);

        assertThat(afterSuccess()).isEqualTo(JobState.COMPLETED);
    }

    @Test
    void aBatchScriptEndsByItsExitCodeAfterTheWarningAsUnderSlurm() {
        start(LIMITED.withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 1, "")));
        t.pass(30_000);
        save(0);

        assertThat(afterSuccess()).isEqualTo(JobState.COMPLETED);
    }

    @Test
    void aJobThatAnswersAtTheEndOfALongEpochRunsAgain() {
        startAndDrain(TRAINING);
        t.pass(600_000);
        save(0);
        t.pass(GRACE_MILLIS);

        assertThat(afterSuccess()).isEqualTo(JobState.PENDING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStepOfTheClockDoesNotEndTheTimeForAnAnswer(boolean saved) {
        startAndDrain(TRAINING);
        if (saved) {
            save(0);
        }
        long toAt = t.now + 3_600_000;
        t.ask(new Command.StepClock(t.now, toAt));
        t.now = toAt;

        assertThat(afterSuccess()).isEqualTo(JobState.PENDING);
    }

    @Test
    void aLargeGangRunsAgainWhenEachRankHasReportedItsOwnFile() {
        startAndDrain(TRAINING.withWorkers(16));
        for (int rank = 0; rank < 16; rank++) {
            save(rank);
        }

        assertThat(afterSuccess()).isEqualTo(JobState.PENDING);
    }

    @Test
    void aJobThatRunsBeyondItsGracePeriodCompletes() {
        startAndDrain(TRAINING);
        save(0);
        t.pass(GRACE_MILLIS + 1);

        assertThat(afterSuccess()).isEqualTo(JobState.COMPLETED);
    }

    @Test
    void aJobThatMakesFurtherStepsCompletes() {
        startAndDrain(TRAINING);
        save(0);
        t.pass(4_000);

        assertThat(afterSuccess(0, t.now)).isEqualTo(JobState.COMPLETED);
    }

    @Test
    void aJobThatHandlesNoSignalCompletes() {
        startAndDrain(TRAINING);
        report(0, CheckpointReport.without(CheckpointReport.Outcome.UNANSWERED, "no handler"));

        assertThat(afterSuccess()).isEqualTo(JobState.COMPLETED);
    }

    @Test
    void aWorkerAnswersAlthoughTheFirstHandlesNoSignal() {
        startAndDrain(TRAINING.withWorkers(2));
        report(0, CheckpointReport.without(CheckpointReport.Outcome.UNANSWERED, "no handler"));
        t.exit(id, 1, WorkerExit.SUCCESS);

        assertThat(t.stateOf(id)).isEqualTo(JobState.PENDING);
    }

    @Test
    void aJobThatHadExitedBeforeTheDrainCompletes() {
        startAndDrain(TRAINING);

        assertThat(afterSuccess(500, 0)).isEqualTo(JobState.COMPLETED);
    }

    @Test
    void anAnswerThatIsReportedLateStillCounts() {
        startAndDrain(TRAINING);
        t.pass(90_000);

        assertThat(afterSuccess(89_000, 0)).isEqualTo(JobState.PENDING);
    }

    @Test
    void aScriptWithNoRequeueFails() {
        startAndDrain(TRAINING.withEnvironment(new TreeMap<>(Map.of(NoRequeue.VARIABLE, "1"))));
        save(0);

        assertThat(afterSuccess()).isEqualTo(JobState.FAILED);
    }
}
