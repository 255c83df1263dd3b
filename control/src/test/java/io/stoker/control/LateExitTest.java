package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.stoker.control.replica.AgentProtocol;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.LaunchRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.command.Command;
import io.stoker.model.command.PriceCommand;
import io.stoker.model.cost.Curve;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.cost.Rate;
import io.stoker.model.image.JobImage;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.running.QueueUse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Jobs start at midnight, with one GPU for each worker, and report their exits hours later.
class LateExitTest {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;
    private static final long MIDNIGHT = 20_000 * DAY;
    private static final long GPU_MINUTE = 1_000 * MINUTE;
    private static final JobSpec JOB =
            JobSpec.named("train").withWorkload(new Workload.Exec(List.of("train")));
    private static final JobSpec SCRIPT =
            JOB.withWorkers(2).withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 0));

    private Theatre t = new Theatre();
    private long id;

    private void place(JobSpec spec) {
        t = new Theatre();
        t.now = MIDNIGHT;
        var price = new Rate.Period(t.now, Optional.of(Curve.constant(6)));
        t.ask(new PriceCommand.SetRate(t.now, Rate.gpu("H100"), price, "ada"));
        QueueSpec queue =
                new QueueSpec("default", false)
                        .withBudget(9 * DAY, DAY).toBuilder()
                                .limits(QueueLimits.NONE.withBudget(9_000_000_000L, DAY))
                                .build();
        t.ask(new Command.PutQueue(t.now, queue, "ada"));
        t.joinReal("n0", 1, 0);
        t.joinReal("n1", 1, 0);
        id = t.submit(spec);
    }

    private void runThroughOutage(JobSpec spec) {
        place(spec);
        t.startAll(id);
        t.pass(10 * HOUR);
    }

    private void exit(int rank, long minute, WorkerExit exit) {
        long ago = t.now - MIDNIGHT - minute * MINUTE;
        t.ask(
                new Command.ReportWorkerExited(
                        t.now,
                        id,
                        t.job(id).attempts().getFirst().epoch(),
                        rank,
                        exit,
                        ago,
                        0,
                        false));
    }

    private QueueUse use() {
        return t.state().scheduling().running().tenants().use("default");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 30})
    void aLateReportCostsWhatAPromptOneDoesAlsoInTheNextBudgetWindow(int hours) {
        place(JOB);
        t.startAll(id);
        t.startAll(t.submit(JOB));
        t.pass(MINUTE);
        exit(0, 1, WorkerExit.SUCCESS);
        JobImage prompt = t.job(id);
        QueueUse expected = use();

        place(JOB);
        t.startAll(id);
        t.startAll(t.submit(JOB));
        t.pass(hours * HOUR);
        exit(0, 1, WorkerExit.SUCCESS);

        assertThat(t.job(id))
                .usingRecursiveComparison()
                .ignoringFields("attempts.workers.bookedAt")
                .isEqualTo(prompt);
        assertThat(prompt.cost().microDollars()).isEqualTo(100_000);
        assertThat(use().spentGpuMillis(t.now)).isEqualTo(expected.spentGpuMillis(t.now));
        assertThat(use().spentMicroDollars(t.now)).isEqualTo(expected.spentMicroDollars(t.now));
        assertThat(use().recentGpuMilli(t.now))
                .isCloseTo(expected.recentGpuMilli(t.now), within(1L));
        assertThat(use().meters().getFirst().total().gpuTime())
                .isEqualTo((hours * 60 + 1) * GPU_MINUTE);
    }

    @Test
    void aGangEndsWithItsLastExitInAnyOrderOfReports() {
        runThroughOutage(JOB.withWorkers(2));
        exit(0, 3, WorkerExit.SUCCESS);
        t = new Theatre(StateRestorer.restore(t.state().image()), t.now);
        exit(1, 1, WorkerExit.SUCCESS);

        assertThat(t.job(id).finishedAt()).isEqualTo(MIDNIGHT + 3 * MINUTE);
        assertThat(t.job(id).account().held()).isEqualTo(6 * GPU_MINUTE);
    }

    @Test
    void aWorkerThatOutlivesAFailureIsChargedUntilItsOwnExit() {
        runThroughOutage(JOB.withWorkers(2));
        exit(0, 1, WorkerExit.ofCode(1));
        exit(1, 5, WorkerExit.ofCode(1));

        assertThat(t.job(id).account())
                .isEqualTo(new GpuTime(6 * GPU_MINUTE, 0, 0, 2 * GPU_MINUTE, 4 * GPU_MINUTE));
    }

    @Test
    void aCancelAfterTheExitAddsNoCharge() {
        runThroughOutage(JOB);
        t.ask(new Command.CancelJob(t.now, id, "ada", ""));
        exit(0, 1, WorkerExit.SUCCESS);

        assertThat(t.job(id).account()).isEqualTo(new GpuTime(GPU_MINUTE, 0, GPU_MINUTE, 0, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -999})
    void theEndIsNeverBeforeThePlacementOrTheStart(int minute) {
        place(JOB);
        t.now += 10 * HOUR;
        t.startAll(id);
        exit(0, minute, WorkerExit.SUCCESS);

        assertThat(t.job(id).account().held()).isEqualTo(Math.max(0, minute) * GPU_MINUTE);
        assertThat(t.job(id).firstStartedAt()).isEqualTo(t.job(id).finishedAt());
    }

    @Test
    void theOtherNodesOfAScriptAreChargedOnlyForTheirGrace() {
        runThroughOutage(SCRIPT);
        exit(0, 1, WorkerExit.SUCCESS);
        exit(1, 600, WorkerExit.ofCode(143));

        assertThat(t.job(id).account().held())
                .isEqualTo(2 * GPU_MINUTE + 1_000 * SCRIPT.stop().graceMillis());
    }

    @Test
    void aScriptThatFinishedInTimeIsNotTimedOutByItsOtherNodes() {
        runThroughOutage(SCRIPT);
        exit(1, 60, new WorkerExit(143, Cause.TIMEOUT, ""));
        exit(0, 1, WorkerExit.SUCCESS);

        assertThat(t.stateOf(id)).isEqualTo(JobState.COMPLETED);
        assertThat(t.job(id).account().held()).isEqualTo(2 * GPU_MINUTE);
    }

    @Test
    void onlyTheAgeOfALateReportIsJournalled() {
        assertThat(AgentProtocol.exitAgoMillis(HOUR)).isEqualTo(HOUR);
        assertThat(AgentProtocol.exitAgoMillis(1_000)).isZero();
        assertThat(AgentProtocol.exitAgoMillis(-HOUR)).isZero();
    }
}
