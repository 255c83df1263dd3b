package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.chaos.oracle.NodeRules;
import io.stoker.chaos.oracle.ProgressOracle;
import io.stoker.control.Effect;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.model.event.Event;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.plan.Eviction;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// An owner does not wait for its own nodes, only guests are stopped for it, and no job that cannot
/// be preempted becomes a guest.
final class OwnerCheck implements Check {

    private Set<Long> due = Collections.emptySet();

    @Override
    public void inspect(long now, ClusterState state, ProgressOracle oracle) {
        Set<Long> still = new TreeSet<>();
        for (Job job : oracle.contenders()) {
            if (oracle.mustGetOwnNodes(job) && still.add(job.id()) && due.contains(job.id())) {
                throw new Violation("owner-kept-waiting: " + Check.describe(job, state));
            }
        }
        due = still;
    }

    @Override
    public void event(long now, Event event, ClusterState state) {
        if (Check.changesRules(event)) {
            due = Collections.emptySet();
        }
        if (!state.scheduling().owners().isEmpty()
                && event instanceof Event.GangPlaced placed
                && state.jobs().get(placed.jobId()) instanceof Job job) {
            due = due.contains(job.id()) || job.array() != null ? Collections.emptySet() : due;
            List<String> foreign =
                    state.has(ClusterFeature.EXCLUSIVE_GUESTS)
                            ? NodeRules.asGuest(state, job.spec())
                            : NodeRules.owned(state, job.spec(), false);
            boolean guest =
                    placed.workers().stream()
                            .anyMatch(one ->
                                    state.node(one.nodeId()) instanceof Node node
                                            && foreign.contains(node.spec().name()));
            PlacementCheck.require(
                    !guest
                            || job.spec().reservation().isPresent()
                            || job.spec().preemption().preemptible(),
                    "guest-for-good",
                    job);
        }
    }

    @Override
    public void effect(long now, Effect effect, ClusterState state) {
        if (effect instanceof Effect.Recorded result && result.refused().isEmpty()) {
            for (Eviction eviction : result.plan().evictions()) {
                if (eviction.why() == Eviction.Why.OWNER
                        && state.jobs().get(eviction.jobId()) instanceof Job victim
                        && state.jobs().get(eviction.forJobId()) instanceof Job job) {
                    PlacementCheck.require(
                            !Collections.disjoint(
                                    NodeRules.owned(state, job.spec(), true),
                                    NodeRules.owned(state, victim.spec(), false)),
                            "owner-stopped-as-guest",
                            victim);
                }
            }
        }
    }
}
