package io.stoker.scheduler.running;

import io.stoker.scheduler.job.RunningGang;
import java.util.TreeMap;

/// How many live gangs have each priority.
final class LivePriorities {

    private final TreeMap<Integer, Integer> counts = new TreeMap<>();

    LivePriorities(RunningGang[] gangs, StoppingGangs stopping) {
        for (RunningGang gang : gangs) {
            if (!stopping.contains(gang)) {
                count(gang, 1);
            }
        }
    }

    void count(RunningGang gang, int change) {
        counts.merge(gang.job().priority(), change, (a, b) -> a + b == 0 ? null : a + b);
    }

    int lowest() {
        return counts.isEmpty() ? Integer.MAX_VALUE : counts.firstKey();
    }
}
