package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.control.state.ArrayProgress;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobState;
import io.stoker.model.event.Event;
import io.stoker.model.feature.Matrix;
import io.stoker.model.reason.CancelSource;
import io.stoker.model.search.Rung;
import io.stoker.model.search.SearchProgress;
import io.stoker.model.search.SearchRules;
import java.util.List;

/// A search stops only trials that a third of the others beat, and its best task is the best of
/// those that completed. Counts for itself, from the values in the state.
final class SearchCheck implements Check {

    @Override
    public void event(long now, Event event, ClusterState state) {
        if (event instanceof Event.JobFinished e
                && state.jobs().get(e.jobId()) instanceof Job job
                && SearchRules.compares(job.spec().search())) {
            SearchRules rules = job.spec().search().orElseThrow();
            if (job.tasks() instanceof ArrayProgress tasks) {
                checkEnd(job, tasks, rules, e);
            } else if (e.cancelSource() == CancelSource.SEARCH
                    && job.array() instanceof Job sweep
                    && sweep.tasks() instanceof ArrayProgress tasks) {
                checkStop(job.id(), tasks.search(), ArrayTask.placeOf(sweep.id(), job.id()), rules);
            }
        } else if (event instanceof Event.GangPlaced e
                && state.jobs().get(e.jobId()) instanceof Job job
                && job.spec().environment().containsKey(Matrix.BEST + "LR")) {
            for (long input : job.spec().inputs()) {
                require(!state.arrays().containsKey(input), "best-not-bound", job.id());
            }
        }
    }

    private static void checkStop(long id, SearchProgress search, int place, SearchRules rules) {
        require(rules.stops() && search.isStopped(place), "stopped-without-rule", id);
        Rung own = search.reportOf(place).rungs().getLast();
        List<Rung> peers =
                search.trials().stream()
                        .flatMap(one -> one.report().at(own.number()).stream())
                        .toList();
        long better =
                peers.stream()
                        .filter(one -> rules.score(one.value()) < rules.score(own.value()))
                        .count();
        require(better >= 2 && 3 * better >= peers.size(), "strong-trial-stopped", id);
    }

    private static void checkEnd(
            Job sweep, ArrayProgress tasks, SearchRules rules, Event.JobFinished end) {
        SearchProgress search = tasks.search();
        int best = search.best();
        require(best < 0 || tasks.succeeded(best), "best-did-not-complete", sweep.id());
        double least = rules.score(search.reportOf(best).value());
        tasks.forEachSucceeded(place ->
                require(
                        rules.score(search.reportOf(place).value()) >= least,
                        "best-is-beaten",
                        sweep.id()));
        require(best < 0 || end.state() != JobState.FAILED, "search-failed-with-best", sweep.id());
    }

    private static void require(boolean holds, String rule, long jobId) {
        if (!holds) {
            throw new Violation("%s: job %d".formatted(rule, jobId));
        }
    }
}
