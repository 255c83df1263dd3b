package io.stoker.simulator.plan;

import io.stoker.simulator.report.Distribution;
import io.stoker.simulator.report.JobRow;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/// Recorded waits beside the simulated first waits of the same jobs.
///
/// @param verdict one sentence on how far they agree
/// @param byHalf the earlier and the later half of the jobs, then the later half with each
///   statistic multiplied by the factor that makes it right for the earlier half
public record BackTest(
        String verdict,
        Range meanRange,
        Range p90Range,
        Line overall,
        List<Line> byHalf,
        List<Line> bySize,
        List<Line> byQueue,
        List<Line> byWeek) {
    private static final double WEEK_SECONDS = 7 * 86_400;
    private static final double TOLERANCE = 0.3;

    /// A real scheduler needs about this long to start a job on an idle node.
    private static final double NEGLIGIBLE_SECONDS = 5;

    private static final int MIN_JOBS_TO_SPLIT = 20;

    /// Spans a simulated wait, the recorded one, and the simulated one corrected by its error on
    /// each half of the jobs.
    public record Range(double lowSeconds, double highSeconds) {
        private static Range of(
                Line all, List<Line> halves, ToDoubleFunction<Distribution> statistic) {
            double simulated = statistic.applyAsDouble(all.simulated());
            var values = new DoubleSummaryStatistics();
            values.accept(simulated);
            values.accept(statistic.applyAsDouble(all.recorded()));
            for (Line half : halves.stream().limit(2).toList()) {
                double factor =
                        (statistic.applyAsDouble(half.recorded()) + NEGLIGIBLE_SECONDS)
                                / (statistic.applyAsDouble(half.simulated()) + NEGLIGIBLE_SECONDS);
                values.accept(
                        Math.max(
                                0, (simulated + NEGLIGIBLE_SECONDS) * factor - NEGLIGIBLE_SECONDS));
            }
            return new Range(values.getMin(), values.getMax());
        }

        private String text() {
            String low = Plain.span(lowSeconds);
            String high = Plain.span(highSeconds);
            return low.equals(high) ? low : low + " to " + high;
        }
    }

    /// One group of jobs; waits are seconds.
    public record Line(String name, Distribution recorded, Distribution simulated) {
        /// {@return how far mean and p90 are off together; a factor counts the same in both
        /// directions}
        public double distance() {
            return distance(recorded.mean(), simulated.mean())
                    + distance(recorded.p90(), simulated.p90());
        }

        private static double distance(double recorded, double simulated) {
            return Math.abs(
                    StrictMath.log(
                            (simulated + NEGLIGIBLE_SECONDS) / (recorded + NEGLIGIBLE_SECONDS)));
        }

        /// {@return the cells under [BackTest#HEADINGS]}
        public List<String> cells() {
            return List.of(
                    name,
                    Integer.toString(recorded.count()),
                    Plain.span(recorded.mean()),
                    Plain.span(simulated.mean()),
                    error(recorded.mean(), simulated.mean()),
                    Plain.span(recorded.p90()),
                    Plain.span(simulated.p90()),
                    error(recorded.p90(), simulated.p90()));
        }

        private static String error(double recorded, double simulated) {
            return recorded == 0
                    ? "-"
                    : "%+d %%".formatted(Math.round(100 * (simulated / recorded - 1)));
        }
    }

    public static final List<String> HEADINGS =
            List.of(
                    "waits",
                    "jobs",
                    "recorded mean",
                    "simulated",
                    "error",
                    "recorded p90",
                    "simulated",
                    "error");

    /// @param all in the order of submission; at least one has both waits
    public static BackTest of(List<JobRow> all) {
        List<JobRow> jobs =
                all.stream()
                        .filter(job ->
                                job.recordedWaitSeconds() >= 0 && job.firstWaitSeconds() >= 0)
                        .toList();
        Line overall = line("all", jobs);
        List<Line> halves = halves(jobs);
        return new BackTest(
                verdict(overall),
                Range.of(overall, halves, Distribution::mean),
                Range.of(overall, halves, Distribution::p90),
                overall,
                halves,
                grouped(
                        jobs,
                        job ->
                                job.gpus() == 0
                                        ? 0
                                        : Long.highestOneBit(2 * (long) Math.ceil(job.gpus()) - 1),
                        BackTest::sizeName),
                grouped(jobs, JobRow::queue, queue -> "queue " + queue),
                grouped(
                        jobs,
                        job -> 1 + (long) (job.submittedSeconds() / WEEK_SECONDS),
                        week -> "week " + week));
    }

    private static String sizeName(long max) {
        return max == 0
                ? "no GPU"
                : max == 1
                        ? "up to 1 GPU"
                        : max == 2 ? "2 GPUs" : "%d to %d GPUs".formatted(max / 2 + 1, max);
    }

    private static <K extends Comparable<K>> List<Line> grouped(
            List<JobRow> jobs, Function<JobRow, K> key, Function<K, String> name) {
        Map<K, List<JobRow>> groups = new TreeMap<>();
        jobs.forEach(
                job -> groups.computeIfAbsent(key.apply(job), _ -> new ArrayList<>()).add(job));
        return groups.entrySet().stream()
                .map(group -> line(name.apply(group.getKey()), group.getValue()))
                .toList();
    }

    private static Line line(String name, List<JobRow> jobs) {
        return new Line(
                name,
                Distribution.of(jobs.stream().mapToDouble(JobRow::recordedWaitSeconds).toArray()),
                Distribution.of(jobs.stream().mapToDouble(JobRow::firstWaitSeconds).toArray()));
    }

    private static List<Line> halves(List<JobRow> jobs) {
        if (jobs.size() < MIN_JOBS_TO_SPLIT) {
            return List.of();
        }
        Line first = line("first half", jobs.subList(0, jobs.size() / 2));
        Line second = line("second half", jobs.subList(jobs.size() / 2, jobs.size()));
        ToDoubleFunction<ToDoubleFunction<Distribution>> scaled =
                of -> {
                    double simulated = of.applyAsDouble(first.simulated());
                    return of.applyAsDouble(second.simulated())
                            * (simulated == 0 ? 1 : of.applyAsDouble(first.recorded()) / simulated);
                };
        var fitted =
                new Distribution(
                        second.simulated().count(),
                        scaled.applyAsDouble(Distribution::mean),
                        scaled.applyAsDouble(Distribution::p50),
                        scaled.applyAsDouble(Distribution::p90),
                        scaled.applyAsDouble(Distribution::p99),
                        scaled.applyAsDouble(Distribution::p95));
        return List.of(
                first,
                second,
                new Line("second half, scaled as the first needs", second.recorded(), fitted));
    }

    private static String verdict(Line all) {
        Distribution recorded = all.recorded();
        Distribution simulated = all.simulated();
        int mean = direction(recorded.mean(), simulated.mean());
        int tail = direction(recorded.p90(), simulated.p90());
        String judgement =
                mean == 0 && tail == 0
                        ? "agree with the recorded ones within 30 % or 5 s"
                        : mean + tail < 0
                                ? "are shorter than the recorded ones"
                                : mean + tail > 0
                                        ? "are longer than the recorded ones"
                                        : "do not agree with the recorded ones";
        return "simulated waits %s: the mean is %s against %s, and the 90th percentile %s against %s"
                .formatted(
                        judgement,
                        Plain.span(simulated.mean()),
                        Plain.span(recorded.mean()),
                        Plain.span(simulated.p90()),
                        Plain.span(recorded.p90()));
    }

    private static int direction(double recorded, double simulated) {
        return Math.abs(simulated - recorded) <= Math.max(NEGLIGIBLE_SECONDS, TOLERANCE * recorded)
                ? 0
                : Double.compare(simulated, recorded);
    }

    /// {@return the sentence with which a replay's result begins}
    public String ranges() {
        return "With the back-test's error, the mean wait is %s, and the 90th percentile %s."
                .formatted(meanRange.text(), p90Range.text());
    }

    /// {@return whether the simulated waits are too short to agree}
    public boolean understates() {
        return direction(overall.recorded().mean(), overall.simulated().mean()) < 0
                || direction(overall.recorded().p90(), overall.simulated().p90()) < 0;
    }

    /// {@return a sentence, with a space before it, on the half that nothing is fitted to}
    String secondHalf() {
        if (byHalf.isEmpty() || byHalf.get(1).recorded().p90() == 0) {
            return "";
        }
        Line half = byHalf.get(1);
        return " On the second half, the mean is off by %s and the 90th percentile by %s."
                .formatted(
                        Line.error(half.recorded().mean(), half.simulated().mean()),
                        Line.error(half.recorded().p90(), half.simulated().p90()));
    }
}
