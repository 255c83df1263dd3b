package io.stoker.chaos.check;

import static io.stoker.chaos.check.PlacementCheck.require;

import io.stoker.chaos.oracle.NodeRules;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.event.Event;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.node.NodeSpec;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// No two workers of a new gang get one card while their node has an idle one like it.
final class CardCheck implements Check {
    /// Their places were chosen earlier, when less may have been free.
    private final Set<Long> claimed = new TreeSet<>();

    @Override
    public void event(long now, Event event, ClusterState state) {
        if (event instanceof Event.GangClaimed e) {
            claimed.add(e.jobId());
        }
        // Idle cards may be kept for a job that waits, or for a reservation.
        if (event instanceof Event.GangPlaced e
                && !claimed.remove(e.jobId())
                && state.pendingCount() == 0
                && state.reservations().isEmpty()
                && state.foreign().isEmpty()
                && state.jobs().get(e.jobId()) instanceof Job job
                // The spare of a lone worker never talks to it.
                && e.workers().size() - job.spec().topology().spares() > 1
                && job.attemptCount() == 1
                && job.spec().time().deadlineAt() == 0) {
            for (Allocation worker : e.workers()) {
                require(
                        !shares(worker, e.workers()) || !hasIdleTwin(worker, job, state),
                        "workers-share-a-card",
                        job);
            }
        }
    }

    private static boolean shares(Allocation worker, List<Allocation> gang) {
        return gang.stream()
                .anyMatch(one ->
                        one.rank() != worker.rank()
                                && one.nodeId() == worker.nodeId()
                                && (one.gpuMask() & worker.gpuMask()) != 0);
    }

    private static boolean hasIdleTwin(Allocation worker, Job job, ClusterState state) {
        Node node = Objects.requireNonNull(state.node(worker.nodeId()));
        NodeSpec spec = node.spec();
        long closed =
                node.holders().stream()
                                .mapToLong(one -> one.allocation().gpuMask())
                                .reduce(0, (a, b) -> a | b)
                        | node.faultyGpus()
                        | NodeRules.unusableGpus(state, job.spec(), spec)
                        | NodeHardware.outsiders(spec);
        GpuSpec card = spec.gpus().get(Long.numberOfTrailingZeros(worker.gpuMask()));
        return spec.islands().isEmpty()
                && IntStream.range(0, spec.gpus().size())
                        .anyMatch(gpu ->
                                (closed >>> gpu & 1) == 0 && alike(card, spec.gpus().get(gpu)));
    }

    private static boolean alike(GpuSpec one, GpuSpec other) {
        return one.equals(
                new GpuSpec(
                        one.uuid(),
                        other.type(),
                        other.memoryMib(),
                        other.virtual(),
                        other.sharing(),
                        other.slices(),
                        other.variant()));
    }
}
