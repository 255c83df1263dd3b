package io.stoker.chaos.feature;

import io.stoker.simulator.shell.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// What is still to be done to the simulated cluster, by time.
final class Agenda {

    private final TreeMap<Long, List<Runnable>> actions = new TreeMap<>();

    void add(long at, Runnable action) {
        actions.computeIfAbsent(at, _ -> new ArrayList<>()).add(action);
    }

    boolean isEmpty() {
        return actions.isEmpty();
    }

    void runUntil(long endAt, SimulatedCluster cluster) {
        while (true) {
            if (cluster.stepUntil(isEmpty() ? endAt : Math.min(endAt, actions.firstKey()))) {
                continue;
            }
            if (isEmpty() || actions.firstKey() > endAt) {
                return;
            }
            actions.pollFirstEntry().getValue().forEach(Runnable::run);
        }
    }
}
