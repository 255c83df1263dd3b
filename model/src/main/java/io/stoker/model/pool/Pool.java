package io.stoker.model.pool;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.pending.PendingReason;
import java.util.List;
import java.util.Optional;

/// Nodes that the leader starts when jobs wait for them and stops when they are idle. A stopped
/// node is a [SuspendedNode].
///
/// @param version grows with each change
@RecordBuilder
public record Pool(PoolSpec spec, long version, PoolStatus status) implements Resource {
    public static final String KIND = "pool";
    public static final int MAX_POOLS = 32;

    /// One call of the resume or suspend command that has no result yet.
    ///
    /// @param orderedAt with `pool` and `resume`, identifies the call
    public record Call(String pool, boolean resume, long orderedAt, List<String> nodes) {
        public Call {
            nodes = List.copyOf(nodes);
        }

        /// {@return `resume` or `suspend`}
        public String action() {
            return resume ? "resume" : "suspend";
        }

        /// {@return whether the node waits for this call}
        public boolean concerns(PoolStatus.Member member) {
            return member.call() == PoolStatus.Call.PENDING
                    && member.since() == orderedAt
                    && resume == (member.phase() == PoolStatus.Phase.RESUMING);
        }
    }

    @Override
    public Subject subject() {
        return Subject.of(KIND, name());
    }

    public String name() {
        return spec.name();
    }

    /// {@return the next version}
    public Pool with(PoolStatus next) {
        return PoolBuilder.builder(this).version(version + 1).status(next).build();
    }

    /// {@return what a sleeping node is assumed to offer; empty until one has joined, unless the
    /// spec says}
    ///
    /// @param wantedTypes GPU types of which the first is assumed where the type is unknown
    public Optional<NodeSpec> shape(List<String> wantedTypes) {
        String type = wantedTypes.isEmpty() ? "unknown" : wantedTypes.getFirst();
        return status.learned().or(() -> spec.shape().map(shape -> shape.node(spec.realm(), type)));
    }

    /// {@return until when no idle node is suspended, because the pool grew}
    public long cooldownUntil() {
        return status.decisions().stream()
                .filter(one -> one.to() > one.from())
                .mapToLong(one -> one.at() + spec.times().cooldownMillis())
                .max()
                .orElse(0);
    }

    /// {@return what an administrator can type to bring up one of its nodes} The minimum is filled
    /// in the order of the names.
    public String commandToResume(String node) {
        int place = placeOf(node);
        long later = status.members().stream().filter(one -> placeOf(one.node()) > place).count();
        return place > spec.max()
                ? "stoker pool update %s --min %d --max %2$d".formatted(name(), place)
                : "stoker pool update %s --min %d"
                        .formatted(name(), Math.min(spec.max(), place + later));
    }

    /// {@return whether a node is within its maximum}
    public boolean allows(String node) {
        int place = placeOf(node);
        return place > 0 && place <= spec.max();
    }

    /// {@return the smallest maximum that allows a node; 0 if none does}
    private int placeOf(String node) {
        if (!spec.names().isEmpty()) {
            return spec.names().indexOf(node) + 1;
        }
        return node.matches(name() + "-\\d{1,4}")
                ? Integer.parseInt(node.substring(name().length() + 1))
                : 0;
    }

    /// {@return the commands that the leader has to run}
    public List<Call> pendingCalls() {
        return status.members().stream()
                .filter(one -> one.call() == PoolStatus.Call.PENDING)
                .map(one ->
                        new Call(
                                name(),
                                one.phase() == PoolStatus.Phase.RESUMING,
                                one.since(),
                                List.of()))
                .distinct()
                .map(call ->
                        new Call(
                                name(),
                                call.resume(),
                                call.orderedAt(),
                                status.members().stream()
                                        .filter(call::concerns)
                                        .map(PoolStatus.Member::node)
                                        .toList()))
                .toList();
    }

    /// {@return why a job waits, if it waits for this pool}
    public Optional<PendingReason> reasonFor(long jobId) {
        List<String> nodes = status.nodes(PoolStatus.Phase.RESUMING);
        boolean waits =
                status.jobs().contains(jobId)
                        && (!nodes.isEmpty() || status.resume().failures() > 0);
        return waits
                ? Optional.of(
                        new PendingReason.NodesResuming(
                                name(), nodes, status.resume().error(), status.resume().retryAt()))
                : Optional.empty();
    }
}
