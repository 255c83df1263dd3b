package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.state.ArrayEvolver;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ResultRules;
import io.stoker.model.ResultRulesBuilder;
import io.stoker.model.RetryRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.feature.Matrix;
import io.stoker.model.search.Rung;
import io.stoker.model.search.SearchProgress;
import io.stoker.model.search.SearchRules;
import io.stoker.model.search.TrialReport;
import io.stoker.model.worker.Order;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What a sweep with `search` does, case by case.
class SearchLifeTest {
    private static final WorkerExit BROKEN = new WorkerExit(1, Cause.USER_ERROR, "broke");

    private Theatre t = new Theatre();
    private long sweep;

    private static JobSpec job(String name) {
        return JobSpec.named(name)
                .withUser("ada")
                .withRetries(new RetryRules(0, 0, 0))
                .withWorkload(new Workload.Exec(List.of("train")));
    }

    private static JobSpec sweep(int tasks, boolean maximizes, boolean stops) {
        return job("sweep")
                .withArray(ArrayRules.parse("0-" + (tasks - 1)))
                .withEnvironment(new TreeMap<>(Map.of(Matrix.VARIABLE, "LR=a,b,c,d,e,f,g,h,i")))
                .toBuilder()
                .search(Optional.of(new SearchRules("loss", maximizes, stops, 0, 0)))
                .build();
    }

    private static JobSpec afterBest(long other) {
        return job("next")
                .withInputs(List.of(other))
                .withDependencies(
                        new DependencyRules(
                                false,
                                List.of(
                                        new DependencyRules.Condition(
                                                DependencyRules.Kind.BEST, other, 0))));
    }

    private void start(JobSpec spec) {
        t.joinReal("n", 16, 0);
        sweep = t.submit(spec);
        IntStream.range(0, spec.array().orElseThrow().count())
                .forEach(place -> t.startAll(task(place)));
    }

    private long task(int place) {
        return ArrayTask.numberOf(sweep, place);
    }

    private void report(int place, TrialReport report) {
        long epoch = t.epochOf(task(place));
        t.ask(new ReportTrial(t.now, task(place), epoch, report));
        for (Order.StopWorker stop : t.ordersOf(Order.StopWorker.class)) {
            t.ask(
                    new Command.ReportWorkerExited(
                            t.now,
                            stop.jobId(),
                            stop.epoch(),
                            0,
                            new WorkerExit(143, Cause.CANCELLED, "")));
        }
    }

    private void reach(int rung, double... values) {
        for (int place = 0; place < values.length; place++) {
            report(place, TrialReport.of(new Rung(rung, values[place])));
        }
    }

    private void end(int place, double value, WorkerExit exit) {
        report(place, TrialReport.ofLast(value));
        t.exit(task(place), 0, exit);
    }

    private SearchProgress search() {
        return t.job(sweep).tasks().orElseThrow().search();
    }

    private List<Integer> stopped() {
        return IntStream.range(0, 9).filter(search()::isStopped).boxed().toList();
    }

    @Test
    void weakTrialsStopAlsoIfTheyReportedFirstAndTheSweepCompletes() {
        start(sweep(4, false, true));
        long next = t.submit(afterBest(sweep));
        long strangers = t.submit(afterBest(sweep).withUser("bo"));

        reach(1, 4, 3, 2, 1);
        assertThat(stopped()).containsExactly(0, 1);
        end(2, 0.1, WorkerExit.SUCCESS);
        assertThat(t.stateOf(next)).isEqualTo(JobState.PENDING);
        end(3, 0.2, WorkerExit.SUCCESS);

        assertThat(t.stateOf(sweep)).isEqualTo(JobState.COMPLETED);
        assertThat(t.stateOf(next)).isEqualTo(JobState.SCHEDULED);
        assertThat(t.job(next).spec().inputs()).containsExactly(task(2));
        String value = Matrix.expand(t.job(task(2)).spec()).environment().get("LR");
        assertThat(t.job(next).spec().environment()).isEqualTo(Map.of("STOKER_BEST_LR", value));
        assertThat(t.job(strangers).spec().environment()).isEmpty();
    }

    @Test
    void aThirdGoesOnAndTiesStay() {
        start(sweep(9, true, true));

        reach(1, 9, 8, 1, 2, 3, 4, 7, 7, 5);

        assertThat(stopped()).containsExactly(2, 3, 4, 5, 8);
    }

    @Test
    void aTrialIsJudgedOnlyAtItsNewestRung() {
        start(sweep(3, false, true));
        reach(1, 9);
        reach(2, 1);

        report(1, TrialReport.of(new Rung(1, 2)));
        report(2, TrialReport.of(new Rung(1, 3)));

        assertThat(stopped()).isEmpty();
    }

    @Test
    void aNewLeaderKnowsWhatTrialsHaveReported() {
        start(sweep(3, false, true));
        reach(1, 1, 2);

        t = new Theatre(StateRestorer.restore(t.state().image()), t.now);
        report(2, TrialReport.of(new Rung(1, 3)));

        assertThat(stopped()).containsExactly(2);
    }

    @Test
    void neitherAFailedTrialNorNaNIsTheBest() {
        start(
                sweep(5, false, false)
                        .withResults(
                                ResultRulesBuilder.builder(ResultRules.NONE)
                                        .name("model")
                                        .build()));
        reach(1, 1, Double.NaN, 3, 4, 5);

        end(0, 0.001, BROKEN);
        end(1, Double.NaN, WorkerExit.SUCCESS);
        end(2, Double.NEGATIVE_INFINITY, WorkerExit.SUCCESS);
        end(4, 2, WorkerExit.SUCCESS);
        end(3, 2, WorkerExit.SUCCESS);

        assertThat(ArrayEvolver.bestTask(t.state(), sweep)).hasValue(task(3));
        assertThat(t.job(sweep).message()).isEqualTo("1 of 5 tasks failed");
        assertThat(t.state().namedResults().versions().map(one -> one.from().jobId()))
                .containsExactly(task(3));
    }

    @Test
    void aFailedTrialStopsNoLaterOne() {
        start(sweep(4, false, true));
        reach(1, 1, 2);
        t.exit(task(0), 0, BROKEN);

        report(2, TrialReport.of(new Rung(1, 3)));
        report(3, TrialReport.of(new Rung(2, Double.NaN)));

        assertThat(stopped()).containsExactly(3);
    }

    @Test
    void aRequeueRepeatsFailedTrialsButNotStoppedOnes() {
        start(sweep(3, false, true));
        reach(1, 1, 2, 3);
        end(1, 2, WorkerExit.SUCCESS);
        t.exit(task(0), 0, BROKEN);

        t.ask(new Command.ReopenJob(t.now, sweep, false, "ada", true, ResumeChoice.DEFAULT));
        assertThat(ArrayEvolver.bestTask(t.state(), sweep)).isEmpty();
        t.startAll(task(0));
        end(0, 1, WorkerExit.SUCCESS);

        assertThat(stopped()).containsExactly(2);
        assertThat(ArrayEvolver.bestTask(t.state(), sweep)).hasValue(task(0));

        t.ask(new Command.ReopenJob(t.now, task(0), false, "ada", true, ResumeChoice.DEFAULT));
        assertThat(search().best()).isEqualTo(1);
    }

    @Test
    void aSweepWithoutABestTaskFailsOnlyIfThatIsNeeded() {
        start(sweep(1, false, true));
        t.exit(task(0), 0, WorkerExit.SUCCESS);
        assertThat(t.stateOf(sweep)).isEqualTo(JobState.COMPLETED);
        assertThat(t.refusal(afterBest(sweep)).message()).contains("no task has completed with");

        sweep = t.submit(sweep(1, false, true));
        t.submit(afterBest(sweep));
        t.startAll(task(0));
        t.exit(task(0), 0, WorkerExit.SUCCESS);

        assertThat(t.stateOf(sweep)).isEqualTo(JobState.FAILED);
    }

    @Test
    void onlyASearchHasABestTask() {
        long array = t.submit(job("array").withArray(ArrayRules.parse("0-1")));

        assertThat(t.refusal(afterBest(array)).message()).contains("search.metric", "afterok");
    }
}
