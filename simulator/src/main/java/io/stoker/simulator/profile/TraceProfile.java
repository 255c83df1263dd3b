package io.stoker.simulator.profile;

import io.stoker.simulator.report.Distribution;
import io.stoker.simulator.workload.PlainRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.DoubleStream;

/// A trace in numbers.
///
/// @param jobs how many
/// @param originAt what time 0 was, epoch milliseconds; 0 when nobody knows
/// @param spanSeconds from the first submission to the last
/// @param gpuHours what all jobs took
/// @param gpus GPUs of a job
/// @param runSeconds run times
/// @param gapSeconds time from one submission to the next; that of one job is 0
/// @param sizes jobs by size, the smallest first
/// @param users jobs by user, who took most first
public record TraceProfile(
        int jobs,
        long originAt,
        double spanSeconds,
        double gpuHours,
        Distribution gpus,
        Distribution runSeconds,
        Distribution gapSeconds,
        ArrivalPattern pattern,
        Demand demand,
        List<Group> sizes,
        List<Group> users) {

    private static final double HOUR = 3_600;

    /// Jobs that have something in common.
    ///
    /// @param name a user, or a size such as `4x8`, 4 workers with 8 GPUs each
    public record Group(String name, int jobs, double gpuHours, Distribution runSeconds) {}

    public TraceProfile {
        sizes = List.copyOf(sizes);
        users = List.copyOf(users);
    }

    /// {@return the profile of at least one job}
    public static TraceProfile of(List<PlainRow> jobs, long originAt) {
        long[] submits = jobs.stream().mapToLong(PlainRow::submitMillis).sorted().toArray();
        double[] gaps = gapSeconds(submits);
        List<Group> sizes =
                groups(jobs, Comparator.comparingLong(PlainRow::totalMilli), TraceProfile::size);
        List<Group> users =
                new ArrayList<>(groups(jobs, Comparator.comparing(PlainRow::user), PlainRow::user));
        users.sort(Comparator.comparingDouble(user -> -user.gpuHours()));
        return new TraceProfile(
                jobs.size(),
                originAt,
                (submits[submits.length - 1] - submits[0]) / 1_000.0,
                jobs.stream().mapToDouble(TraceProfile::gpuHours).sum(),
                Distribution.of(gpuCounts(jobs)),
                Distribution.of(runTimes(jobs)),
                Distribution.of(gaps.length == 0 ? new double[1] : gaps),
                ArrivalPattern.of(submits, originAt),
                Demand.of(jobs),
                sizes,
                users);
    }

    /// {@return GPUs that the jobs keep busy on average, from the first submission to the last; 0
    /// when all come at once}
    public double offeredGpus() {
        return spanSeconds == 0 ? 0 : gpuHours * HOUR / spanSeconds;
    }

    /// {@return a size as experiments write it: `0.25`, `1`, `8`, or `4x8` for 4 workers}
    static String size(PlainRow job) {
        long milli = (long) job.gpus() * job.gpuMilliEach();
        String each =
                milli % 1_000 == 0
                        ? Long.toString(milli / 1_000)
                        : Double.toString(milli / 1_000.0);
        return job.workers() == 1 ? each : job.workers() + "x" + each;
    }

    static double gpuHours(PlainRow job) {
        return job.totalMilli() / 1_000.0 * job.durationMillis() / 1_000 / HOUR;
    }

    static double[] gpuCounts(List<PlainRow> jobs) {
        return jobs.stream().mapToDouble(job -> job.totalMilli() / 1_000.0).toArray();
    }

    static double[] runTimes(List<PlainRow> jobs) {
        return jobs.stream().mapToDouble(job -> job.durationMillis() / 1_000.0).toArray();
    }

    /// {@return times between submissions}
    ///
    /// @param submits rising
    static double[] gapSeconds(long[] submits) {
        double[] gaps = new double[submits.length - 1];
        Arrays.setAll(gaps, i -> (submits[i + 1] - submits[i]) / 1_000.0);
        return gaps;
    }

    private static List<Group> groups(
            List<PlainRow> jobs, Comparator<PlainRow> order, Function<PlainRow, String> name) {
        Map<String, Members> members = new TreeMap<>();
        for (PlainRow job : jobs) {
            Members group =
                    members.computeIfAbsent(
                            name.apply(job),
                            _ ->
                                    new Members(
                                            job,
                                            new DoubleSummaryStatistics(),
                                            DoubleStream.builder()));
            group.gpuHours().accept(gpuHours(job));
            group.runSeconds().add(job.durationMillis() / 1_000.0);
        }
        List<Map.Entry<String, Members>> sorted = new ArrayList<>(members.entrySet());
        sorted.sort(Comparator.comparing(entry -> entry.getValue().first(), order));
        return sorted.stream().map(entry -> entry.getValue().group(entry.getKey())).toList();
    }

    /// Holds numbers and no rows, of which there may be millions.
    private record Members(
            PlainRow first, DoubleSummaryStatistics gpuHours, DoubleStream.Builder runSeconds) {
        Group group(String name) {
            return new Group(
                    name,
                    (int) gpuHours.getCount(),
                    gpuHours.getSum(),
                    Distribution.of(runSeconds.build().toArray()));
        }
    }
}
