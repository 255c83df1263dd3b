package io.stoker.chaos;

import io.stoker.agent.core.AgentAction;
import io.stoker.agent.core.WorkerKey;
import io.stoker.chaos.world.Program;
import io.stoker.model.RunningWorker;
import java.util.Set;
import java.util.TreeSet;

/// Checks that one life of an agent reports each process that has survived its KILL for too long.
final class StuckCheck {
    private static final long TICK_MILLIS = 1_000;

    private final Program agent;
    private final Machine machine;
    private final Set<WorkerKey> overdue = new TreeSet<>();

    StuckCheck(Program agent, Machine machine) {
        this.agent = agent;
        this.machine = machine;
    }

    /// Sees an action before it is carried out.
    void see(AgentAction action) {
        if (action instanceof AgentAction.Tell tell && tell.stage() == AgentAction.Stage.KILL) {
            countDown(tell.key(), SlowStarts.DEADLINE_MILLIS);
        } else if (action instanceof AgentAction.Say(AgentAction.Message.Heartbeat beat)) {
            overdue.removeIf(key -> !machine.runs(key));
            for (WorkerKey key : overdue) {
                var worker = new RunningWorker(key.jobId(), key.epoch(), key.rank());
                Violation.require(
                        beat.waits().stream()
                                .anyMatch(one -> one.stuck() && one.worker().equals(worker)),
                        "stops: rank %d of job %d survives KILL, and is not reported",
                        key.rank(),
                        key.jobId());
            }
        }
    }

    private void countDown(WorkerKey key, long leftMillis) {
        if (leftMillis <= 0) {
            overdue.add(key);
        } else if (machine.runs(key)) {
            agent.after(TICK_MILLIS, () -> countDown(key, leftMillis - TICK_MILLIS));
        }
    }
}
