package io.stoker.agent.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongPredicate;

/// Which checkpoints a node keeps.
///
/// @param newest how many of each [Origin.Series], while its job is not over
/// @param endedMillis how long those of a job that is over stay
/// @param mostBytes how much of the disk the store may take
public record Retention(int newest, long endedMillis, long mostBytes) {

    /// The newest two, an hour after the end, and no limit but the disk's.
    public static final Retention DEFAULT =
            new Retention(2, Duration.ofHours(1).toMillis(), Long.MAX_VALUE);

    /// How long those of a job stay that failed or reached its time limit: over a weekend.
    static final long UNFINISHED_MILLIS = Duration.ofDays(3).toMillis();

    /// A later attempt's come after all of an earlier one's, whatever their steps: the attempt may
    /// have gone on from an older checkpoint.
    static final Comparator<Kept> OLDEST_FIRST =
            Comparator.comparingLong((Kept one) -> one.origin().epoch())
                    .thenComparingLong(Kept::savedAtMillis)
                    .thenComparingLong(one -> one.origin().step())
                    .thenComparing(one -> one.id().toString());

    /// What the controller has made of a checkpoint.
    enum Status {
        /// It has signed it.
        SIGNED,
        /// Not yet.
        UNSIGNED,
        /// Not yet, and it will not if it has removed the worker from its gang.
        REFUSABLE
    }

    public Retention {
        if (newest < 1 || endedMillis < 0 || mostBytes < 0) {
            throw new IllegalArgumentException(
                    "expected to keep a checkpoint or more, a time and a size, found %d, %d ms and %d bytes"
                            .formatted(newest, endedMillis, mostBytes));
        }
    }

    /// {@return the checkpoints of one job that go now}
    ///
    /// @param endedAt when the job was over, if it is
    List<Kept> outdated(
            Collection<Kept> ofJob,
            OptionalLong endedAt,
            long nowMillis,
            Function<Kept, Status> status) {
        if (endedAt.isPresent() && nowMillis >= endedAt.getAsLong() + endedMillis) {
            return List.copyOf(ofJob);
        }
        return allButNewest(ofJob, newest, status);
    }

    /// {@return the checkpoints that may go when there is no room for another, in the order in
    /// which they do: those of jobs that are over, then those that a newer one replaces}
    ///
    /// @param over whether a job is over
    List<Kept> expendable(Collection<Kept> all, LongPredicate over, Function<Kept, Status> status) {
        List<Kept> ended = new ArrayList<>();
        Map<Long, List<Kept>> live = new TreeMap<>();
        for (Kept one : all) {
            long job = one.origin().jobId();
            if (over.test(job)) {
                ended.add(one);
            } else {
                live.computeIfAbsent(job, _ -> new ArrayList<>()).add(one);
            }
        }
        List<Kept> replaced = new ArrayList<>();
        live.values().forEach(ofJob -> replaced.addAll(allButNewest(ofJob, 1, status)));
        Comparator<Kept> byTime = Comparator.comparingLong(Kept::savedAtMillis);
        ended.sort(byTime.thenComparing(OLDEST_FIRST));
        replaced.sort(byTime.thenComparing(OLDEST_FIRST));
        ended.addAll(replaced);
        return ended;
    }

    private static List<Kept> allButNewest(
            Collection<Kept> ofJob, int newest, Function<Kept, Status> status) {
        // One that may be refused never takes the place of a signed one.
        Map<Map.Entry<Origin.Series, Boolean>, Integer> newerOfSeries = new HashMap<>();
        // The series of a replaced worker gets no newer ones: other workers' signed ones end it.
        Map<List<Integer>, Set<List<Long>>> newerOfPart = new HashMap<>();
        List<Kept> others = new ArrayList<>();
        for (Kept one : ofJob.stream().sorted(OLDEST_FIRST.reversed()).toList()) {
            Origin origin = one.origin();
            Status own = status.apply(one);
            Set<List<Long>> signed =
                    newerOfPart.computeIfAbsent(
                            List.of(origin.part(), origin.parts()), _ -> new HashSet<>());
            List<Long> point =
                    List.of(
                            origin.epoch(),
                            origin.step() < 0 ? one.savedAtMillis() : origin.step());
            int place =
                    newerOfSeries.merge(
                            Map.entry(origin.series(), own == Status.REFUSABLE), 1, Integer::sum);
            if (place > newest || signed.size() >= newest && !signed.contains(point)) {
                others.add(one);
            } else if (own == Status.SIGNED) {
                signed.add(point);
            }
        }
        return others.reversed();
    }
}
