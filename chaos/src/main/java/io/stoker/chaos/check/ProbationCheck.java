package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.chaos.oracle.ProgressOracle;
import io.stoker.control.state.ClusterState;
import io.stoker.model.health.NodeFaults;
import java.util.List;
import java.util.TreeSet;

/// Every leader avoids the nodes that were repaired in the last two days, and no others unless
/// `health=act`. [ProgressCheck] shows that this keeps no job waiting.
final class ProbationCheck implements Check {
    private static final long TWO_DAYS = 48 * 60 * MINUTE;

    @Override
    public void inspect(long now, ClusterState state, ProgressOracle oracle) {
        var repaired = new TreeSet<Integer>();
        if (state.policy().probation() && state.policy().recordsHealth()) {
            for (NodeFaults history : state.faultHistories().values()) {
                if (history.recent().stream().anyMatch(one -> one.repairedAt() > now - TWO_DAYS)) {
                    repaired.add(history.nodeId());
                }
            }
        }
        List<Integer> avoided = state.free().risky();
        if (!avoided.containsAll(repaired)
                || !state.policy().actsOnHealth() && !repaired.containsAll(avoided)) {
            throw new Violation(
                    "probation-wrong: nodes %s were repaired, and %s are avoided"
                            .formatted(repaired, avoided));
        }
    }
}
