package io.stoker.control.forecast;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.Theatre;
import io.stoker.model.ElasticRules;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.reservation.ReservationSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForecastTest {

    private static final long HOUR = 3_600_000;

    private final Theatre theatre = new Theatre();

    /// The example of docs/reference/scheduling-rules.md.
    @Test
    void drawsTheRunTimesOfTheSameUserQueueAndName() {
        theatre.joinReal("n1", 1, 0);
        for (long seconds : new long[] {50, 60, 70}) {
            long id = theatre.submit(train(100_000));
            theatre.startAll(id);
            theatre.pass(seconds * 1_000);
            theatre.exit(id, 0, WorkerExit.SUCCESS);
        }
        long runs = theatre.submit(train(200_000));
        theatre.startAll(runs);
        long startedAt = theatre.now;
        long waits = theatre.submit(train(200_000));
        theatre.pass(110_000);

        StartEstimate estimate = forecast().waiting(waits).orElseThrow();

        assertThat(estimate.p10At()).isEqualTo(OptionalLong.of(startedAt + 120_000));
        assertThat(estimate.p90At()).isEqualTo(OptionalLong.of(startedAt + 140_000));
        assertThat(estimate.basis()).containsEntry(RunTimeBasis.NAME_HISTORY, 1);
        assertThat(estimate.basisWords())
                .isEqualTo(
                        "40 simulations; run times: 1 job from ended jobs of the same user, queue and name;"
                                + " later jobs and failures are not included");
    }

    @Test
    void aRunningJobsOwnProgressWinsOverItsHistory() {
        theatre.joinReal("n1", 1, 0);
        runFor(train(HOUR), 10_000);
        long runs = theatre.submit(train(HOUR));
        theatre.startAll(runs);
        long waits = theatre.submit(train(HOUR));
        theatre.pass(9_000);

        StartEstimate estimate =
                forecast().withProgress(Map.of(runs, 540_000L)).waiting(waits).orElseThrow();

        assertThat(estimate.p50At()).isEqualTo(OptionalLong.of(theatre.now + 540_000));
        assertThat(estimate.basis()).containsEntry(RunTimeBasis.PROGRESS, 1);
    }

    @ParameterizedTest
    @CsvSource({"smoke,5", "smoke%d,20", "train,5"})
    void trialsDoNotShortenALongRunToSeconds(String name, int trials) {
        theatre.joinReal("n1", 1, 0);
        for (int number = 0; number < trials; number++) {
            runFor(JobSpec.named(name.formatted(number)).withTime(limit(8 * HOUR)), 2_000);
        }
        theatre.startAll(theatre.submit(JobSpec.named("train").withTime(limit(6 * HOUR))));

        StartEstimate estimate = forecast().submitted(JobSpec.named("next"));

        assertThat(estimate.p50At().orElseThrow()).isGreaterThan(theatre.now + HOUR);
    }

    @Test
    void withoutADeclaredTimeShortRunsOfTheSameNameCountAtAnySize() {
        theatre.joinReal("n1", 2, 0);
        JobSpec small = JobSpec.named("train");
        for (int number = 0; number < 3; number++) {
            runFor(small, 2_000);
        }
        theatre.startAll(theatre.submit(small.withWorker(WorkerRequest.gpus(2))));

        assertThat(forecast().submitted(JobSpec.named("next")).basis())
                .containsEntry(RunTimeBasis.NAME_HISTORY, 1);
    }

    @Test
    void aRunThatHasOutlastedAllEarlierOnesIsNotAboutToEnd() {
        theatre.joinReal("n1", 1, 0);
        JobSpec job = JobSpec.named("train").withTime(limit(6 * HOUR));
        for (int number = 0; number < 5; number++) {
            runFor(job, 120_000);
        }
        theatre.startAll(theatre.submit(job));
        theatre.pass(300_000);

        assertThat(forecast().submitted(job).p90At().orElseThrow())
                .isGreaterThan(theatre.now + HOUR / 6);
    }

    private void runFor(JobSpec job, long millis) {
        long id = theatre.submit(job);
        theatre.startAll(id);
        theatre.pass(millis);
        theatre.exit(id, 0, WorkerExit.SUCCESS);
    }

    private static JobSpec train(long expectedMillis) {
        return JobSpec.named("train")
                .withUser("ana")
                .withTime(new TimeRules(0, 0, 0, expectedMillis));
    }

    private Forecast forecast() {
        return Forecast.over(theatre.state().image(), theatre.now, Forecast.DEFAULT_STEPS);
    }

    @Test
    void plansAheadThroughSeveralEndsAndLeavesTheStateAlone() {
        theatre.joinReal("n1", 2, 0);
        long one = theatre.submit(JobSpec.named("one").withTime(limit(100_000)));
        long two = theatre.submit(JobSpec.named("two").withTime(limit(100_000)));
        theatre.startAll(one);
        theatre.startAll(two);
        long both = theatre.submit(JobSpec.named("both").withWorkers(2).withTime(limit(50_000)));
        String before = theatre.state().digest();

        StartEstimate gang = forecast().waiting(both).orElseThrow();
        StartEstimate next =
                forecast().submitted(JobSpec.named("next").withWorker(WorkerRequest.gpus(2)));

        assertThat(gang.basis()).containsEntry(RunTimeBasis.LIMIT, 2);
        assertThat(gang.p90At().orElseThrow()).isBetween(theatre.now, theatre.now + 100_000);
        assertThat(gang.p10At().orElseThrow()).isLessThan(gang.p90At().orElseThrow());
        assertThat(next.p50At().orElseThrow()).isGreaterThan(gang.p50At().orElseThrow());
        assertThat(theatre.state().digest()).isEqualTo(before);
        assertThat(forecast().waiting(both)).isEqualTo(Optional.of(gang));
    }

    @Test
    void knowsNoTimeWhereNobodyKnowsHowLongTheHolderRuns() {
        theatre.joinReal("n1", 1, 0);
        theatre.startAll(theatre.submit(JobSpec.named("endless")));
        long waits = theatre.submit(JobSpec.named("waits"));

        StartEstimate estimate = forecast().waiting(waits).orElseThrow();

        assertThat(estimate.p50At()).isEmpty();
        assertThat(estimate.basis()).containsEntry(RunTimeBasis.UNKNOWN, 1);
    }

    @Test
    void saysWhenItsBudgetEndedTheWork() {
        theatre.joinReal("n1", 1, 0);
        theatre.startAll(theatre.submit(JobSpec.named("first").withTime(limit(1_000))));
        long last = 0;
        for (int i = 0; i < 20; i++) {
            last = theatre.submit(JobSpec.named("next").withTime(limit(1_000)));
        }

        StartEstimate estimate =
                Forecast.over(theatre.state().image(), theatre.now, 10).waiting(last).orElseThrow();

        assertThat(estimate.expired()).contains("a forecast after 10 steps");
        assertThat(estimate.p50At()).isEmpty();
    }

    @Test
    void knowsWhenMaintenanceEndsAndWhenTheReservationOfAJobBegins() {
        theatre.joinReal("n1", 1, 0);
        theatre.joinReal("n2", 1, 0);
        long now = theatre.now;
        reserve("repair", true, now, 3_600_000, "n1");
        reserve("demo", false, now + 7_200_000, 3_600_000, "n2");
        long invited =
                theatre.submit(
                        JobSpec.named("invited").toBuilder()
                                .reservation(Optional.of("demo"))
                                .build());
        long long3h = theatre.submit(JobSpec.named("long").withTime(limit(3 * 3_600_000)));

        assertThat(forecast().waiting(invited).orElseThrow().p50At())
                .isEqualTo(OptionalLong.of(now + 7_200_000));
        assertThat(forecast().waiting(long3h).orElseThrow().p50At())
                .isEqualTo(OptionalLong.of(now + 3_600_000));
    }

    /// Two workers of four have run for 100 s: that is 50 s of the 200 s that four would take. The
    /// 150 s that are left take two workers 300 s.
    @Test
    void anElasticGangWithHalfItsWorkersTakesTwiceAsLong() {
        theatre.ask(
                new Command.SetPolicy(theatre.now, PolicySpec.DEFAULT.withElastic(true), "test"));
        theatre.joinReal("n1", 2, 0);
        theatre.joinReal("n2", 2, 0);
        theatre.ask(new Command.DrainNode(theatre.now, 1, "test", ""));
        JobSpec half = train(200_000).withWorkers(4).withElastic(new ElasticRules(2, 4, 2, 1_000));
        long runs = theatre.submit(half);
        theatre.startAll(runs);
        long startedAt = theatre.now;
        long waits = theatre.submit(JobSpec.named("waits").withWorkers(2).withPriority(-1));
        theatre.pass(100_000);

        StartEstimate estimate = forecast().waiting(waits).orElseThrow();

        // The declared 200 s are drawn from 160 to 250 s.
        assertThat(estimate.p10At().orElseThrow())
                .isBetween(startedAt + 320_000, startedAt + 400_000);
        assertThat(estimate.p90At().orElseThrow())
                .isBetween(startedAt + 400_000, startedAt + 500_000);
    }

    private void reserve(String name, boolean maintenance, long from, long lasts, String node) {
        ReservationSpec spec =
                new ReservationSpec(
                        name,
                        maintenance,
                        from,
                        lasts,
                        Optional.empty(),
                        ReservationSpec.Place.nodes(List.of(node)),
                        List.of(),
                        List.of(),
                        "");
        theatre.ask(new Command.CreateReservation(theatre.now, spec, from, "ana"));
    }

    private static TimeRules limit(long millis) {
        return new TimeRules(millis, 0, 0, 0);
    }

    @Test
    void aStartThatHasPassedIsShownAsNow() {
        assertThat(StartEstimate.notBefore(OptionalLong.of(5), 9)).isEqualTo(9);
        assertThat(StartEstimate.notBefore(OptionalLong.of(12), 9)).isEqualTo(12);
        assertThat(StartEstimate.notBefore(OptionalLong.empty(), 9)).isZero();
    }
}
