package io.stoker.control.node;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Event;
import io.stoker.model.FeatureLevel;
import io.stoker.model.JobSpec;
import io.stoker.model.PendingReason;
import io.stoker.model.feature.RefusedNodes;
import io.stoker.scheduler.placement.EmptyCluster;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Rules;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Decides how a job's [RefusedNodes] change.
public final class AccountRefusals {

    private static final long MIN_RETRY_MILLIS = 5 * 60_000;

    private AccountRefusals() {}

    /// Adds the events that keep a job, and the further tasks of its array, off one more node.
    ///
    /// @return why the job fails instead
    public static Optional<String> add(
            ClusterState state, long at, Job job, int nodeId, List<Event> events) {
        Job array = job.array();
        var nodes = new TreeSet<>(RefusedNodes.of(job.spec()).nodeIds());
        nodes.add(nodeId);
        if (array != null) {
            nodes.addAll(RefusedNodes.of(array.spec()).nodeIds());
        }
        List<Integer> ids = List.copyOf(nodes);
        if (ids.size() >= RefusedNodes.MAX_NODES) {
            return Optional.of(
                    "%d nodes have refused it; set nodeSelector to those with the account"
                            .formatted(ids.size()));
        }
        if (!fitsWithout(state, job.spec(), ids)) {
            return Optional.of("too few other nodes could run it");
        }
        // The time doubles, so that it outlasts any wait for the next node's answer in the end.
        long retryAt = at + Math.max(MIN_RETRY_MILLIS, at - job.submittedAt());
        events.add(new Event.RefusedNodesChanged(job.id(), ids, retryAt));
        if (array != null
                && !array.state().terminal()
                && !RefusedNodes.of(array.spec()).nodeIds().equals(ids)) {
            events.add(new Event.RefusedNodesChanged(array.id(), ids, retryAt));
        }
        return Optional.empty();
    }

    /// {@return whether a waiting job should try its refused nodes again: the account may exist by
    /// now, or the nodes that it waited for are gone}
    public static boolean isRetryDue(ClusterState state, long at, Job job) {
        RefusedNodes refused = RefusedNodes.of(job.spec());
        return state.featureLevel() >= FeatureLevel.ACCOUNTS
                && !refused.isEmpty()
                && job.listed()
                && (at >= refused.retryAt() || !fitsWithout(state, job.spec(), refused.nodeIds()));
    }

    private static boolean fitsWithout(ClusterState state, JobSpec job, List<Integer> refused) {
        EmptyCluster empty = state.empty();
        int limit = empty.free().nodeLimit();
        var nodes = new BitSet();
        job.reservation()
                .flatMap(state.scheduling().windows()::find)
                .ifPresent(own -> {
                    nodes.set(0, limit);
                    own.nodes().forEach(nodes::clear);
                });
        refused.stream().filter(node -> node < limit).forEach(nodes::set);
        Rules rules = state.rules();
        Exclusions excluded = rules.lasting(job);
        excluded.nodes(nodes, new PendingReason.NotEvaluated());
        Shape.Key whole = Shape.Key.of(job, List.of(), false);
        Shape.Key least =
                job.elastic().active() ? whole.withoutSpares(job.elastic().minWorkers()) : whole;
        return new RuleView(rules, empty.free()).search(excluded, () -> empty.hasRoomFor(least));
    }
}
