package io.stoker.chaos.oracle;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.TopologyRules;
import io.stoker.model.access.JobAccounts;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Level;
import io.stoker.model.feature.Capability;
import io.stoker.model.feature.KubeNodes;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.feature.NvlinkGang;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.text.HostList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Which nodes and GPUs a job may use.
public final class NodeRules {

    public static final long WHOLE_NODE = -1;

    private NodeRules() {}

    public static boolean selects(ClusterState state, JobSpec job, int rank, NodeSpec node) {
        int first = 0;
        for (Role role : job.roles()) {
            if (rank >= first
                    && rank < first + role.workers()
                    && !matches(NodeSelector.of(job, role.name()), node)) {
                return false;
            }
            first += role.workers();
        }
        return job.realm() == node.realm()
                && takesUser(state, job, node)
                && (Capability.neededBy(job) & Capability.lackedBy(node, job.queue())) == 0
                && matches(NodeSelector.of(job), node)
                && JobQueues.of(job).stream()
                        .allMatch(queue ->
                                matches(
                                        QueueAdmission.of(queue, state.queues()::get).nodes(),
                                        node));
    }

    private static boolean takesUser(ClusterState state, JobSpec job, NodeSpec node) {
        List<String> users = JobAccounts.onlyUsers(node);
        return users.isEmpty()
                || users.contains(job.user())
                || !JobAccounts.needsAccount(job)
                || !state.has(ClusterFeature.JOB_ACCOUNTS);
    }

    /// {@return the GPUs of a node that are not ready, or virtual beside real ones and not named}
    public static long unusableGpus(ClusterState state, JobSpec job, NodeSpec node) {
        boolean withheld =
                node.gpus().stream().anyMatch(GpuSpec::isVirtualSlot)
                        && job.worker().gpus().types().isEmpty()
                        && state.nodes().stream()
                                .filter(one -> !KubeNodes.is(one.spec()))
                                .flatMap(one -> one.spec().gpus().stream())
                                .anyMatch(gpu -> !gpu.virtual());
        return withheld ? WHOLE_NODE : NodeHardware.notReady(node);
    }

    /// {@return the names of the nodes that a job's queue owns, or else those that others own}
    public static List<String> owned(ClusterState state, JobSpec job, boolean own) {
        return state.queues().values().stream()
                .filter(queue -> own == (job.queue() + "/").startsWith(queue.name() + "/"))
                .flatMap(queue -> HostList.names(queue.owns()).stream())
                .toList();
    }

    /// {@return the nodes on which the job would be a guest: other queues' own, and those that
    /// share an exclusive domain with them}
    public static List<String> asGuest(ClusterState state, JobSpec job) {
        List<String> foreign = owned(state, job, false);
        if (foreign.isEmpty() || job.topology().exclusive().isEmpty()) {
            return foreign;
        }
        List<NodeSpec> all = state.nodes().stream().map(Node::spec).toList();
        Stream<String> beside =
                all.stream()
                        .filter(here ->
                                all.stream()
                                        .anyMatch(there ->
                                                foreign.contains(there.name())
                                                        && closes(job, here, there)))
                        .map(NodeSpec::name);
        return Stream.concat(foreign.stream(), beside).toList();
    }

    /// {@return whether the job keeps all others off one node by running on another}
    public static boolean closes(JobSpec job, NodeSpec here, NodeSpec there) {
        return job.topology()
                .exclusive()
                .filter(level ->
                        PowerBudget.domainOf(level, here)
                                .equals(PowerBudget.domainOf(level, there)))
                .isPresent();
    }

    public static boolean hasPortsDown(NodeSpec node) {
        return node.labels().containsKey(NodeHardware.PORTS_DOWN);
    }

    /// {@return a name that is equal for nodes which one gang may span; empty for a node that it
    /// cannot use}
    public static Optional<String> network(JobSpec job, NodeSpec node) {
        return Optional.ofNullable(
                        NvlinkGang.is(job) ? node.labels().get(NodeHardware.NVLINK_DOMAIN) : "")
                .map(domain -> hasPortsDown(node) ? "only " + node.name() : domain);
    }

    private static boolean matches(String selector, NodeSpec node) {
        return selector.isEmpty() || NodeSelector.parse(selector).matches(node);
    }

    /// {@return the mask of a node's GPUs that reservations and maintenance deny to this run}
    public static long reservedGpus(
            ClusterState state, JobSpec job, NodeSpec node, long fromAt, long untilAt) {
        int id = state.knownNode(node.name()) instanceof Node known ? known.id() : -1;
        long allowed = job.reservation().isEmpty() ? WHOLE_NODE : 0;
        long denied = 0;
        for (ReservationImage window : state.reservations().values()) {
            if (!window.nodes().contains(id) || window.endAt() <= fromAt) {
                continue;
            }
            long gpus = window.spec().place().singleGpus().getOrDefault(node.name(), WHOLE_NODE);
            if (job.reservation().equals(Optional.of(window.spec().name()))) {
                allowed = window.startAt() <= fromAt ? gpus : 0;
            } else if (window.startAt() < untilAt) {
                denied |= gpus;
            }
        }
        return denied | ~allowed;
    }

    /// {@return whether `exclusive` or `apart` forbids these two jobs on these two nodes}
    public static boolean conflict(JobSpec job, NodeSpec here, JobSpec other, NodeSpec there) {
        TopologyRules first = job.topology();
        TopologyRules second = other.topology();
        Predicate<Level> shared =
                level ->
                        PowerBudget.domainOf(level, here)
                                .equals(PowerBudget.domainOf(level, there));
        return first.exclusive().filter(shared).isPresent()
                || second.exclusive().filter(shared).isPresent()
                || !first.apartKey().isEmpty()
                        && first.apartKey().equals(second.apartKey())
                        && (shared.test(first.apartLevel()) || shared.test(second.apartLevel()));
    }
}
