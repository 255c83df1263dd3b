package io.stoker.server.view;

import io.stoker.control.repair.Repairs;
import io.stoker.model.health.Finding;
import io.stoker.model.health.NodeCheck;
import io.stoker.model.reason.DrainSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Why agents want their nodes drained, for display. From feature level 15 on, the state has the
/// faults that are reported only once. Any thread may call.
public final class WantedDrains {
    private record Reported(boolean needsOperator, String problem) {}

    private final Map<Integer, String> checked = new ConcurrentHashMap<>();
    private final Map<Integer, Reported> reported = new ConcurrentHashMap<>();

    /// Takes an agent's verdict, which replaces its last one.
    public void checked(int nodeId, NodeCheck check) {
        if (check.problem().isEmpty()) {
            checked.remove(nodeId);
        } else {
            checked.put(nodeId, check.problem());
        }
        if (check.hooksCleared()) {
            reported.computeIfPresent(nodeId, (_, why) -> why.needsOperator() ? why : null);
        }
    }

    /// Takes a fault of a whole node, such as a failed prolog, which an agent reports only once.
    public void reported(int nodeId, DrainSource source, String problem) {
        reported.merge(
                nodeId,
                new Reported(
                        Repairs.needsPerson(source),
                        Finding.line(problem, NodeCheck.MAX_PROBLEM_CHARS)),
                (old, next) -> old.needsOperator() ? old : next);
    }

    List<String> of(int nodeId) {
        return Stream.concat(
                        Stream.ofNullable(checked.get(nodeId)),
                        Stream.ofNullable(reported.get(nodeId)).map(Reported::problem))
                .toList();
    }

    void forget(int nodeId) {
        checked.remove(nodeId);
        reported.remove(nodeId);
    }

    void clear() {
        checked.clear();
        reported.clear();
    }
}
