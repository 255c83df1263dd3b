package io.stoker.scheduler.running;

import io.stoker.model.JobSpec;
import io.stoker.scheduler.job.GangOrder;
import io.stoker.scheduler.job.RunningGang;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Running gangs by queue and by grace period.
final class GangGroups {
    private final Map<String, TreeSet<RunningGang>> byQueue = new TreeMap<>();
    private final TreeMap<Long, Integer> byGrace = new TreeMap<>();

    GangGroups(RunningGang[] gangs) {
        for (RunningGang gang : gangs) {
            count(gang, 1);
        }
    }

    /// Adds a gang (`change` 1) or removes it (-1). Its job must not change in between.
    void count(RunningGang gang, int change) {
        JobSpec job = gang.job().spec();
        byGrace.merge(job.stop().graceMillis(), change, (a, b) -> a + b == 0 ? null : a + b);
        TreeSet<RunningGang> gangs =
                byQueue.computeIfAbsent(job.queue(), _ -> new TreeSet<>(GangOrder.FIRST_TO_GIVE));
        if (change > 0) {
            gangs.add(gang);
        } else if (gangs.remove(gang) && gangs.isEmpty()) {
            byQueue.remove(job.queue());
        }
    }

    Collection<RunningGang> ofQueue(String queue) {
        TreeSet<RunningGang> gangs = byQueue.get(queue);
        return gangs == null ? List.of() : gangs;
    }

    long longestGraceMillis() {
        return byGrace.isEmpty() ? 0 : byGrace.lastKey();
    }
}
