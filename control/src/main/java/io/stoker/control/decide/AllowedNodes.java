package io.stoker.control.decide;

import io.stoker.control.kubernetes.ForeignUses;
import io.stoker.control.node.NodeSizing;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Rejection;
import io.stoker.model.feature.Capability;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.PodJob;
import io.stoker.model.gang.OnePerNode;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.scheduler.hardware.VirtualGpusNotNamed;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Whether the nodes that selectors and capabilities leave to a job could hold it when empty.
final class AllowedNodes {
    /// @param part the job, or one of its roles as a job
    /// @param selected its selector, with those of its queues
    /// @param missing for each selected node that lacks a capability, the mask of what it lacks
    private record Shortage(JobSpec part, String selected, long fitting, List<Integer> missing) {
        /// Only a missing image and taints were always refused; other jobs wait for a node.
        int awaited() {
            int refused = (hasImage() ? Capability.UNTAINTED : Capability.HOST_PROGRAMS).bit();
            return missing.stream()
                    .filter(mask -> (mask & refused) == 0)
                    .reduce(0, (a, b) -> a | b);
        }

        Rejection rejection() {
            String implied = "!" + (hasImage() ? NodeSelector.TAINTED : NodeSelector.KUBERNETES);
            String selector = both(selected, missing.isEmpty() ? "" : implied);
            if (selector.isEmpty()) {
                return new Rejection.GangTooLarge(
                        0,
                        least(part),
                        (int) fitting,
                        "each needs a node of its own",
                        Optional.empty());
            }
            return new Rejection.NoSuchNodes(selector, least(part), fitting);
        }

        private boolean hasImage() {
            return JobFeature.IMAGE.usedBy(part);
        }
    }

    private AllowedNodes() {}

    static Optional<Rejection> tooFew(ClusterState state, JobSpec job) {
        for (Shortage shortage : shortages(state, ForeignUses.confined(state, job))) {
            if (shortage.awaited() == 0) {
                // No other selector helps if the whole cluster lacks the GPUs.
                if (state.has(ClusterFeature.REASON_CODES)
                        && GangSizes.tooLarge(state, 0, job)
                                instanceof Rejection.NoSuchGpus absent) {
                    return Optional.of(absent);
                }
                return Optional.of(
                        selectsUnnamedVirtual(state, shortage.part())
                                ? new Rejection.NotAdmitted(
                                        shortage.rejection().message()
                                                + "; "
                                                + new VirtualGpusNotNamed().message())
                                : shortage.rejection());
            }
        }
        return Optional.empty();
    }

    private static boolean selectsUnnamedVirtual(ClusterState state, JobSpec job) {
        return state.free().hardware().withholdsVirtual(job.realm(), job.worker().gpus())
                && selected(state, job)
                        .flatMap(node -> node.gpus().stream())
                        .anyMatch(GpuSpec::isVirtualSlot);
    }

    /// {@return the warning for a job that waits for nodes with a capability}
    static Optional<String> unsupported(ClusterState state, JobSpec job) {
        int awaited = 0;
        for (Shortage shortage : shortages(state, job)) {
            awaited |= shortage.awaited();
        }
        return awaited == 0
                ? Optional.empty()
                : Optional.of(
                        "too few nodes support %s, so %s waits; add or upgrade agents"
                                .formatted(Capability.describe(awaited), job.name()));
    }

    /// {@return the warning for a job that may run as pods, which ignore some of its keys}
    static Optional<String> ignoredInPods(ClusterState state, JobSpec job) {
        if (state.foreign().isEmpty()
                || job.realm() != Realm.REAL
                || Capability.missingInPods(job) != 0) {
            return Optional.empty();
        }
        List<String> keys = JobFeature.ignoredInPods(job);
        int needed = Capability.neededBy(job) & ~Capability.UNTAINTED.bit();
        if (keys.isEmpty()
                || selected(state, job)
                        .filter(node -> (needed & Capability.lackedBy(node)) == 0)
                        .noneMatch(node -> node.labels().containsKey(NodeSelector.KUBERNETES))) {
            return Optional.empty();
        }
        return Optional.of(
                "%s: no effect on Kubernetes nodes; to avoid them, set nodeSelector: \"!%s\""
                        .formatted(String.join(", ", keys), NodeSelector.KUBERNETES));
    }

    private static List<Shortage> shortages(ClusterState state, JobSpec job) {
        // A pool may bring the nodes.
        if (!state.pools().isEmpty() || !state.free().hasNodes(job.realm()) || PodJob.waits(job)) {
            return List.of();
        }
        // Most jobs have no selector, and most clusters no node that lacks anything.
        if (job.labels().isEmpty()
                && state.free().lacking().isEmpty()
                && !state.scheduling().windows().selections().anyOfQueues()) {
            return List.of();
        }
        var found = new ArrayList<Shortage>();
        shortage(state, job).ifPresent(found::add);
        for (Role role : job.roles()) {
            String own = NodeSelector.of(job, role.name());
            if (!own.isEmpty() && state.has(ClusterFeature.ROLE_SELECTORS)) {
                JobSpec alone =
                        job.toBuilder()
                                .roles(List.of())
                                .programs(List.of())
                                .workers(role.workers())
                                .worker(role.worker())
                                .build();
                shortage(state, NodeSelector.with(alone, "", both(NodeSelector.of(job), own)))
                        .ifPresent(found::add);
            }
        }
        return found;
    }

    private static Optional<Shortage> shortage(ClusterState state, JobSpec part) {
        var selections = state.scheduling().windows().selections();
        String selector = state.selectorOf(part);
        boolean old = !state.has(ClusterFeature.SCHEDULING_RULES);
        BitSet excluded = state.rules().lastingExclusions(part);
        // Other jobs lose `onePerNode` where nodes are too few.
        boolean apart =
                OnePerNode.of(part)
                        && (JobFeature.standsForPods(part) || NodeSizing.inPartition(state, part));
        if (selector.isEmpty() && excluded.isEmpty() && !apart) {
            return Optional.empty();
        }
        // Older controllers cannot read a longer selector, so it matches no node.
        long fitting =
                old && selector.length() > NodeSelector.MAX_LENGTH
                        ? 0
                        : selections.capacity(part, excluded, apart);
        if (fitting >= least(part)) {
            return Optional.empty();
        }
        int needed = old ? 0 : Capability.neededBy(part);
        List<Integer> missing =
                selected(state, part)
                        .map(node -> needed & Capability.lackedBy(node, part.queue()))
                        .filter(mask -> mask != 0)
                        .toList();
        return selector.isEmpty() && missing.isEmpty() && !apart
                ? Optional.empty()
                : Optional.of(new Shortage(part, selector, fitting, missing));
    }

    private static Stream<NodeSpec> selected(ClusterState state, JobSpec job) {
        return state.nodesByName().values().stream()
                .map(Node::spec)
                .filter(NodeSelector.matcher(state.selectorOf(job)));
    }

    private static int least(JobSpec job) {
        return job.elastic().active() ? job.elastic().minWorkers() : job.places();
    }

    private static String both(String selector, String other) {
        return selector.isEmpty() || other.isEmpty() ? selector + other : selector + "," + other;
    }
}
