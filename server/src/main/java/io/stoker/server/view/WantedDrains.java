package io.stoker.server.view;

import io.stoker.control.repair.Repairs;
import io.stoker.control.replica.AgentProtocol;
import io.stoker.model.health.Finding;
import io.stoker.model.health.NodeCheck;
import io.stoker.model.reason.DrainSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Why agents want their nodes drained. The journal has no trace of a drain that the limit refused,
/// so the leader keeps the reason here. Any thread may call.
public final class WantedDrains {
    private record Reported(DrainSource source, String problem) {
        boolean needsOperator() {
            return Repairs.needsPerson(source);
        }
    }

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
                new Reported(source, Finding.line(problem, NodeCheck.MAX_PROBLEM_CHARS)),
                (old, next) -> old.needsOperator() ? old : next);
    }

    /// Proposes a reported drain again, if the limit allows it by now.
    public void retry(int nodeId, AgentProtocol.Controller controller) {
        if (!reported.containsKey(nodeId)) {
            return;
        }
        controller.read(state -> {
            // Looked up again, because an operator may have undrained the node meanwhile.
            if (reported.get(nodeId) instanceof Reported why && Repairs.mayDrain(state, nodeId)) {
                controller.propose(
                        at -> Repairs.drain(at, nodeId, why.source(), why.problem()), (_, _) -> {});
            }
        });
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
