package io.stoker.model.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/// What an array with `search` knows of its trials.
///
/// The rule for stopping is asynchronous successive halving (Li et al.: A System for Massively
/// Parallel Hyperparameter Tuning, 2020), in the variant that stops trials and never pauses them.
///
/// @param trials by place: those that have reported, and have not failed or been cancelled
/// @param best the place of the completed trial with the best finite value; -1 for none
public record SearchProgress(List<Trial> trials, int best) {
    public static final SearchProgress NONE = new SearchProgress(List.of(), -1);

    /// One in so many goes on at each rung.
    private static final int REDUCTION = 3;

    /// With fewer, one trial that fails later would leave the sweep without a result.
    private static final int MIN_KEPT = 2;

    /// @param place of its task in the array
    public record Trial(int place, TrialReport report, boolean stopped) {}

    public SearchProgress {
        trials = List.copyOf(trials);
    }

    private int indexOf(int place) {
        return Collections.binarySearch(
                trials,
                new Trial(place, TrialReport.NONE, false),
                Comparator.comparingInt(Trial::place));
    }

    public Optional<Trial> trial(int place) {
        int index = indexOf(place);
        return index < 0 ? Optional.empty() : Optional.of(trials.get(index));
    }

    public TrialReport reportOf(int place) {
        return trial(place).map(Trial::report).orElse(TrialReport.NONE);
    }

    public boolean isStopped(int place) {
        return trial(place).filter(Trial::stopped).isPresent();
    }

    public int stoppedCount() {
        return (int) trials.stream().filter(Trial::stopped).count();
    }

    public SearchProgress withReport(int place, TrialReport later) {
        return with(new Trial(place, reportOf(place).plus(later), false));
    }

    public SearchProgress withStopped(int place) {
        return with(new Trial(place, reportOf(place), true));
    }

    private SearchProgress with(Trial trial) {
        var all = new ArrayList<>(trials);
        int index = indexOf(trial.place());
        if (index < 0) {
            all.add(-index - 1, trial);
        } else {
            all.set(index, trial);
        }
        return new SearchProgress(all, best);
    }

    /// {@return the same after a trial has completed} Of equal trials, the first is the best.
    public SearchProgress withCompleted(SearchRules rules, int place) {
        double score = rules.score(reportOf(place).value());
        double least = rules.score(reportOf(best).value());
        return score < least || score == least && place < best
                ? new SearchProgress(trials, place)
                : this;
    }

    /// {@return the same without a trial that has failed, or that runs again}
    ///
    /// @param completed tests a place
    public SearchProgress without(SearchRules rules, int place, IntPredicate completed) {
        List<Trial> rest = trials.stream().filter(one -> one.place() != place).toList();
        if (place != best) {
            return new SearchProgress(rest, best);
        }
        var next = new SearchProgress(rest, -1);
        for (Trial one : rest) {
            next = completed.test(one.place()) ? next.withCompleted(rules, one.place()) : next;
        }
        return next;
    }

    /// {@return the places of the unfinished trials whose newest rung is this one, and that are not
    /// in the best third of all that have reached it}
    public List<Integer> weakAt(SearchRules rules, int number) {
        double[] scores =
                trials.stream()
                        .flatMap(one -> one.report().at(number).stream())
                        .mapToDouble(rung -> rules.score(rung.value()))
                        .sorted()
                        .toArray();
        int kept = Math.max(MIN_KEPT, Math.ceilDiv(scores.length, REDUCTION));
        // A value that is not finite is beyond every limit.
        double limit =
                kept > scores.length
                        ? Double.MAX_VALUE
                        : Math.min(Double.MAX_VALUE, scores[kept - 1]);
        return trials.stream()
                .filter(one -> !one.stopped() && one.report().last().isEmpty())
                .filter(one -> !one.report().rungs().isEmpty())
                .filter(one -> one.report().rungs().getLast().number() == number)
                .filter(one -> rules.score(one.report().value()) > limit)
                .map(Trial::place)
                .toList();
    }

    /// {@return which trials are stopped and which is the best, as other users see it}
    public SearchProgress withoutValues() {
        return new SearchProgress(
                trials.stream()
                        .filter(Trial::stopped)
                        .map(one -> new Trial(one.place(), TrialReport.NONE, true))
                        .toList(),
                best);
    }
}
