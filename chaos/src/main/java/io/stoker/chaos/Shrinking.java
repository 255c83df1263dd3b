package io.stoker.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Finds out which happenings a violation needs: takes parts away for as long as the same invariant
/// still breaks. After Zeller and Hildebrandt, Simplifying and Isolating Failure-Inducing Input,
/// 2002.
public final class Shrinking {

    private static final int MOST_RUNS = 400;

    private Shrinking() {}

    /// {@return a trial with few happenings that breaks the same invariant as this one}
    ///
    /// @param verdict how the trial ended: with a violation
    public static Trial of(Trial trial, Verdict verdict) {
        Predicate<List<Happening>> breaks =
                some -> World.run(trial.with(some)).kind().equals(verdict.kind());
        List<Happening> needed = new ArrayList<>();
        for (Happening happening : trial.happenings()) {
            if (happening.at() <= verdict.at()) {
                needed.add(happening);
            }
        }
        return trial.with(breaks.test(needed) ? least(needed, breaks) : trial.happenings());
    }

    /// {@return few of the parts, which still break it}
    public static <T> List<T> least(List<T> all, Predicate<List<T>> breaks) {
        List<T> needed = all;
        int runs = 0;
        int pieces = 2;
        while (needed.size() > 1 && runs < MOST_RUNS) {
            int size = Math.ceilDiv(needed.size(), pieces);
            boolean smaller = false;
            for (int from = 0; from < needed.size() && runs < MOST_RUNS; from += size) {
                List<T> without = new ArrayList<>(needed);
                without.subList(from, Math.min(from + size, needed.size())).clear();
                runs++;
                if (breaks.test(without)) {
                    needed = without;
                    smaller = true;
                    from -= size;
                }
            }
            if (!smaller && size == 1) {
                break;
            }
            pieces = smaller ? Math.max(2, pieces - 1) : Math.min(needed.size(), 2 * pieces);
        }
        return needed;
    }
}
