package io.stoker.scheduler.job;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/// The queues in which jobs wait, and whether each was paused in the last cycle.
public final class WaitingQueues {

    private static final class State {
        private int shapes;
        private boolean paused;
    }

    private final Map<String, State> queues = new LinkedHashMap<>();
    private boolean anyPaused;

    public void addShape(String queue) {
        queues.computeIfAbsent(queue, _ -> new State()).shapes++;
    }

    public void removeShape(String queue) {
        if (queues.get(queue) instanceof State state && --state.shapes == 0) {
            queues.remove(queue);
        }
    }

    public boolean contains(String queue) {
        return queues.containsKey(queue);
    }

    public boolean isPaused(String queue) {
        return anyPaused && queues.get(queue) instanceof State state && state.paused;
    }

    /// {@return how many queues were paused or resumed since the last call}
    public int readPauses(Predicate<String> isPaused) {
        int switched = 0;
        anyPaused = false;
        for (var queue : queues.entrySet()) {
            boolean paused = isPaused.test(queue.getKey());
            switched += paused != queue.getValue().paused ? 1 : 0;
            queue.getValue().paused = paused;
            anyPaused |= paused;
        }
        return switched;
    }
}
