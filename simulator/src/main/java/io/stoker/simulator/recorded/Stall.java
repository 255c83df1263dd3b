package io.stoker.simulator.recorded;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// A stretch in which a recorded cluster started nothing although its oldest waiting job fitted:
/// down time, or a rule that the trace does not show. Times count from the start of the run.

public record Stall(long fromMillis, long untilMillis) {
    /// Rounded times make jobs overlap, so the highest load of a trace is above its capacity.
    private static final double CAPACITY_QUANTILE = 0.995;

    /// One job as it really ran.
    public record Run(long eligibleAt, long startedAt, long endedAt, long gpuMilli) {}

    public long millis() {
        return untilMillis - fromMillis;
    }

    /// {@return the stalls of at least this length, in order} The cluster's size comes from the
    /// trace, so they are the same for every simulated size.
    public static List<Stall> find(List<Run> runs, long minMillis) {
        long capacity = capacityMilli(runs);
        List<Run> byAge = runs.stream().sorted(Comparator.comparingLong(Run::eligibleAt)).toList();
        long[] starts = runs.stream().mapToLong(Run::startedAt).sorted().toArray();
        Load load = Load.of(runs);
        List<Stall> stalls = new ArrayList<>();
        int oldest = 0;
        long since = -1;
        for (int i = 0; i < load.times().length; i++) {
            long now = load.times()[i];
            if (since >= 0 && Arrays.binarySearch(starts, now) >= 0) {
                if (now - since >= minMillis) {
                    stalls.add(new Stall(since, now));
                }
                since = -1;
            }
            while (oldest < byAge.size() && byAge.get(oldest).startedAt() <= now) {
                oldest++;
            }
            if (since < 0
                    && oldest < byAge.size()
                    && byAge.get(oldest).eligibleAt() <= now
                    && load.held()[i] + byAge.get(oldest).gpuMilli() <= capacity) {
                // Jobs that started at this moment must start in a replay too.
                since = Arrays.binarySearch(starts, now) >= 0 ? now + 1 : now;
            }
        }
        return stalls;
    }

    /// {@return the GPUs that the recorded cluster had at least, in thousandths}
    public static long capacityMilli(List<Run> runs) {
        Load load = Load.of(runs);
        var millisByLoad = new TreeMap<Long, Long>();
        for (int i = 1; i < load.times().length; i++) {
            millisByLoad.merge(
                    load.held()[i - 1], load.times()[i] - load.times()[i - 1], Long::sum);
        }
        millisByLoad.remove(0L);
        double left =
                CAPACITY_QUANTILE * millisByLoad.values().stream().mapToLong(Long::longValue).sum();
        long capacity = runs.stream().mapToLong(Run::gpuMilli).max().orElse(0);
        for (var level : millisByLoad.entrySet()) {
            capacity = left > 0 ? Math.max(capacity, level.getKey()) : capacity;
            left -= level.getValue();
        }
        return capacity;
    }

    /// {@return whether most of the time of these stalls ended with the cluster half empty} Gaps in
    /// a busy cluster come from limits and reservations, which a replay has itself.
    public static boolean mostlyIdle(List<Stall> stalls, List<Run> runs) {
        long capacity = capacityMilli(runs);
        Load load = Load.of(runs);
        return stalls.stream()
                        .mapToLong(one ->
                                2 * load.at(one.untilMillis() - 1) < capacity
                                        ? one.millis()
                                        : -one.millis())
                        .sum()
                > 0;
    }

    /// The GPUs that are held from each time on.
    record Load(long[] times, long[] held) {
        long at(long time) {
            int found = Arrays.binarySearch(times, time);
            return found == -1 ? 0 : held[found < 0 ? -found - 2 : found];
        }

        static Load of(List<Run> runs) {
            long[] times =
                    runs.stream()
                            .flatMapToLong(run ->
                                    LongStream.of(run.eligibleAt(), run.startedAt(), run.endedAt()))
                            .sorted()
                            .distinct()
                            .toArray();
            long[] held = new long[times.length];
            for (Run run : runs) {
                held[Arrays.binarySearch(times, run.startedAt())] += run.gpuMilli();
                held[Arrays.binarySearch(times, run.endedAt())] -= run.gpuMilli();
            }
            for (int i = 1; i < held.length; i++) {
                held[i] += held[i - 1];
            }
            return new Load(times, held);
        }
    }
}
