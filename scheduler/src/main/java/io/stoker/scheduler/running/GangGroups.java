package io.stoker.scheduler.running;

import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.scheduler.job.GangOrder;
import io.stoker.scheduler.job.RunningGang;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Running gangs by queue, by user and by grace period, with a replica's drain time.
final class GangGroups {
    private static final int MAX_ADDED = 256;

    /// The gangs of one queue.
    static final class Group {
        final TreeSet<RunningGang> gangs = new TreeSet<>(GangOrder.FIRST_TO_GIVE);
        final Map<String, Set<RunningGang>> byUser = new LinkedHashMap<>();

        /// The latest additions. Replaced when full, so that a reader notices the gap.
        List<RunningGang> added = new ArrayList<>();

        int withMinRun;
    }

    private final Group empty = new Group();
    private final Map<String, Group> byQueue = new LinkedHashMap<>();
    private final TreeMap<Long, Integer> byGrace = new TreeMap<>();

    GangGroups(RunningGang[] gangs) {
        for (RunningGang gang : gangs) {
            count(gang, 1);
        }
    }

    /// Adds a gang (`change` 1) or removes it (-1). Its job must not change in between.
    void count(RunningGang gang, int change) {
        JobSpec job = gang.job().spec();
        byGrace.merge(StopRules.stopMillis(job), change, (a, b) -> a + b == 0 ? null : a + b);
        Group group = byQueue.computeIfAbsent(job.queue(), _ -> new Group());
        Set<RunningGang> ofUser =
                group.byUser.computeIfAbsent(job.user(), _ -> new LinkedHashSet<>());
        group.withMinRun += job.preemption().minRunMillis() > 0 ? change : 0;
        if (change > 0) {
            group.gangs.add(gang);
            ofUser.add(gang);
            group.added = group.added.size() < MAX_ADDED ? group.added : new ArrayList<>();
            group.added.add(gang);
            return;
        }
        if (ofUser.remove(gang) && ofUser.isEmpty()) {
            group.byUser.remove(job.user());
        }
        if (group.gangs.remove(gang) && group.gangs.isEmpty()) {
            byQueue.remove(job.queue());
        }
    }

    Group ofQueue(String queue) {
        return byQueue.getOrDefault(queue, empty);
    }

    long longestGraceMillis() {
        return byGrace.isEmpty() ? 0 : byGrace.lastKey();
    }
}
