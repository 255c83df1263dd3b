package io.stoker.simulator.recorded;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// What the times of recorded jobs show of their cluster and its rules. Values come from the first
/// half of the jobs, so that the second can test them. The second half can only refute one.
public final class History {
    private static final long DAY = 86_400_000;

    /// A real scheduler may need this long to use what has become free.
    private static final long REACTION_MILLIS = 120_000;

    /// Fewer jobs than this are no evidence of a rule.
    private static final int MIN_JOBS = 20;

    /// Nodes that are down or fragmented explain a size down to this share of the peak.
    private static final double MIN_USABLE = 0.8;

    private final List<Job> jobs;
    private final List<Job> firstHalf;
    private final Stall.Load load;

    public record Job(String user, long submittedAt, Stall.Run run) {
        /// {@return a moment at which whatever delayed the job still held}
        long blockedAt() {
            return run.startedAt() - REACTION_MILLIS;
        }

        boolean waited() {
            return blockedAt() > run.eligibleAt();
        }
    }

    /// What one user could hold at once; 0 where the record shows no limit.
    public record UserLimits(long jobs, long gpus) {}

    public History(List<Job> all) {
        jobs = all.stream().sorted(Comparator.comparingLong(Job::submittedAt)).toList();
        firstHalf = jobs.subList(0, jobs.size() / 2);
        load = Stall.Load.of(runs(jobs));
    }

    private static List<Stall.Run> runs(List<Job> jobs) {
        return jobs.stream().map(Job::run).toList();
    }

    /// {@return when the recorded period begins, if a few jobs are much older; else 0} A dump has
    /// every job that ended in its period, so no job ends before it.
    public long beginsAt() {
        long firstEnd = jobs.stream().mapToLong(job -> job.run().endedAt()).min().orElse(0);
        long begin =
                jobs.stream()
                        .mapToLong(job -> job.run().startedAt())
                        .filter(at -> at < firstEnd)
                        .max()
                        .orElse(0);
        long older = jobs.stream().filter(job -> job.submittedAt() < begin).count();
        return begin > DAY && older <= jobs.size() / 4 && begin < jobs.getLast().submittedAt()
                ? begin
                : 0;
    }

    /// {@return the GPUs that ran at once in the whole record, in thousandths}
    public long peakMilli() {
        return Stall.capacityMilli(runs(jobs));
    }

    /// {@return the GPUs in use when the cluster was full; empty if the record does not show that}
    /// It is the median just after the starts of jobs that had waited for other users.
    public OptionalLong usableMilli() {
        Map<String, NavigableSet<Long>> ends = new TreeMap<>();
        jobs.forEach(job ->
                ends.computeIfAbsent(job.user(), _ -> new TreeSet<>()).add(job.run().endedAt()));
        long[] levels =
                firstHalf.stream()
                        .filter(Job::waited)
                        .filter(job ->
                                Objects.requireNonNull(ends.get(job.user()))
                                        .subSet(job.blockedAt(), job.run().startedAt() + 1)
                                        .isEmpty())
                        .mapToLong(job -> load.at(job.run().startedAt()))
                        .sorted()
                        .toArray();
        if (levels.length < MIN_JOBS) {
            return OptionalLong.empty();
        }
        long median = levels[levels.length / 2];
        return median < MIN_USABLE * peakMilli()
                        || jobs.stream().anyMatch(job -> job.run().gpuMilli() > median)
                ? OptionalLong.empty()
                : OptionalLong.of(median);
    }

    /// {@return the ceilings at which users' jobs waited although a cluster of this size had room}
    public UserLimits userLimits(long capacityMilli) {
        long room = capacityMilli - capacityMilli / 10;
        List<Job> unexplained =
                firstHalf.stream()
                        .filter(job ->
                                job.waited()
                                        && !job.user().equals("unknown")
                                        && load.at(job.blockedAt()) + job.run().gpuMilli() <= room)
                        .collect(Collectors.toCollection(ArrayList::new));
        long maxJobs = ceiling(_ -> 1, unexplained);
        return new UserLimits(
                maxJobs, Math.ceilDiv(ceiling(Stall.Run::gpuMilli, unexplained), 1_000));
    }

    /// @param unexplained loses the jobs that this ceiling held back
    private long ceiling(ToLongFunction<Stall.Run> weight, List<Job> unexplained) {
        if (unexplained.size() < MIN_JOBS) {
            return 0;
        }
        Map<String, Stall.Load> byUser =
                jobs.stream()
                        .collect(
                                Collectors.groupingBy(
                                        Job::user,
                                        TreeMap::new,
                                        Collectors.collectingAndThen(
                                                Collectors.toList(),
                                                own -> weighted(own, weight))));
        Function<Job, Stall.Load> own = job -> Objects.requireNonNull(byUser.get(job.user()));
        long[] reached =
                jobs.stream().mapToLong(job -> own.apply(job).at(job.run().startedAt())).toArray();
        // Administrators make exceptions, so one start in 200 may exceed it.
        long ceiling =
                Arrays.stream(reached, 0, firstHalf.size())
                        .sorted()
                        .toArray()[firstHalf.size() - 1 - firstHalf.size() / 200];
        Predicate<Job> held =
                job -> {
                    long before = own.apply(job).at(job.blockedAt());
                    return before <= ceiling && before + weight.applyAsLong(job.run()) > ceiling;
                };
        long above = Arrays.stream(reached).filter(level -> level > ceiling).count();
        if (unexplained.stream().filter(held).count() < Math.max(MIN_JOBS, above)) {
            return 0;
        }
        unexplained.removeIf(held);
        return ceiling;
    }

    private static Stall.Load weighted(List<Job> jobs, ToLongFunction<Stall.Run> weight) {
        return Stall.Load.of(
                jobs.stream()
                        .map(Job::run)
                        .map(run ->
                                new Stall.Run(
                                        run.eligibleAt(),
                                        run.startedAt(),
                                        run.endedAt(),
                                        weight.applyAsLong(run)))
                        .toList());
    }
}
