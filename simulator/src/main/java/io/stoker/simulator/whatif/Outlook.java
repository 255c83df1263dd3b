package io.stoker.simulator.whatif;

import io.stoker.control.forecast.RunTimeBasis;
import io.stoker.simulator.report.MeanOverRuns;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// How one course of a cluster went.
///
/// @param title what was changed, in a few words; empty for nothing
/// @param basis what was assumed about machines
/// @param each its runs; those of one place in their lists have the same draws in every course
/// @param bases what run times were drawn from in the first run, and how many of each
/// @param cutShort whether a run was ended early because it took too many steps
public record Outlook(
        String title,
        String basis,
        List<Run> each,
        Map<RunTimeBasis, Integer> bases,
        boolean cutShort) {

    /// What one run gave.
    ///
    /// @param measures those that mean something for it
    /// @param startSeconds when the jobs that were asked for got their place, from the begin on;
    ///   without those that never did
    public record Run(Map<Measure, Double> measures, Map<Long, Double> startSeconds) {

        public OptionalDouble measure(Measure measure) {
            return value(measures.get(measure));
        }

        public OptionalDouble start(long jobId) {
            return value(startSeconds.get(jobId));
        }

        private static OptionalDouble value(@Nullable Double found) {
            return found == null ? OptionalDouble.empty() : OptionalDouble.of(found);
        }
    }

    public Outlook {
        each = List.copyOf(each);
    }

    /// {@return how many runs there were}
    public int runs() {
        return each.size();
    }

    /// {@return the mean of what runs gave; absent when at least half of them gave nothing}
    public OptionalDouble mean(Function<Run, OptionalDouble> value) {
        double[] found =
                each.stream()
                        .map(value)
                        .filter(OptionalDouble::isPresent)
                        .mapToDouble(OptionalDouble::getAsDouble)
                        .toArray();
        return 2 * found.length > runs()
                ? OptionalDouble.of(MeanOverRuns.of(found).mean())
                : OptionalDouble.empty();
    }

    /// {@return the means of all measures that have one}
    public Map<Measure, Double> measures() {
        Map<Measure, Double> means = new EnumMap<>(Measure.class);
        for (Measure measure : Measure.values()) {
            mean(run -> run.measure(measure)).ifPresent(mean -> means.put(measure, mean));
        }
        return means;
    }

    /// {@return the mean starts of jobs that have one, seconds from the begin on}
    public Map<Long, Double> startSeconds() {
        Map<Long, Double> means = new TreeMap<>();
        each.stream()
                .flatMap(run -> run.startSeconds().keySet().stream())
                .distinct()
                .forEach(
                        job -> mean(run -> run.start(job)).ifPresent(mean -> means.put(job, mean)));
        return means;
    }

    /// {@return whether chance alone may be what makes two courses differ: 0 lies in the 95 %
    /// confidence interval of the difference, taken run by run. One run does not tell}
    public boolean mayDifferByChance(Outlook other, Function<Run, OptionalDouble> value) {
        MeanOverRuns more =
                MeanOverRuns.of(
                        IntStream.range(0, Math.min(runs(), other.runs()))
                                .filter(i -> value.apply(each.get(i)).isPresent())
                                .filter(i -> value.apply(other.each.get(i)).isPresent())
                                .mapToDouble(i ->
                                        value.apply(each.get(i)).orElseThrow()
                                                - value.apply(other.each.get(i)).orElseThrow())
                                .toArray());
        return Math.abs(more.mean()) < more.halfWidth();
    }
}
