package io.stoker.agent.device;

import io.stoker.agent.core.WorkerKey;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.worker.Order;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// The orders of a gang's workers on this node. CUDA and NVML list the GPUs once, so no worker
/// starts before it is known which GPUs its peers get. Safe for any thread.
final class LocalPeers {
    private static final long TIMEOUT_SECONDS = 10;

    private record Ordered(
            Allocation holds, List<WorkerKey> members, CompletableFuture<Boolean> complete) {}

    private final Path workers;
    private final NavigableMap<WorkerKey, Ordered> orders = new ConcurrentSkipListMap<>();

    LocalPeers(Path workers) {
        this.workers = workers;
    }

    /// {@return done when all peers have their orders, or after a timeout}
    CompletableFuture<?> add(WorkerKey key, Order.StartWorker order) {
        var complete = new CompletableFuture<Boolean>();
        orders.put(key, new Ordered(order.allocation(), members(key, order.gang()), complete));
        for (Ordered one : DeviceAccess.ofAttempt(orders, key).values()) {
            if (!one.complete().isDone() && one.members().stream().allMatch(this::known)) {
                one.complete().complete(true);
            }
        }
        return complete.completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /// A peer may have ended, or have been started by an earlier agent.
    private boolean known(WorkerKey peer) {
        return orders.containsKey(peer) || Files.exists(workers.resolve(peer.directoryName()));
    }

    /// {@return the members of a gang on the worker's node, itself included}
    static List<WorkerKey> members(WorkerKey key, Order.Gang gang) {
        int place = gang.placeOf(key.rank());
        List<String> nodes = gang.nodes();
        return place >= nodes.size()
                ? List.of(key)
                : IntStream.range(0, nodes.size())
                        .filter(i -> nodes.get(i).equals(nodes.get(place)))
                        .mapToObj(i ->
                                new WorkerKey(
                                        key.jobId(),
                                        key.epoch(),
                                        gang.ranks().isEmpty() ? i : gang.ranks().get(i)))
                        .toList();
    }

    /// {@return the mask of the GPUs that the job may hold here while this worker runs}
    long reach(WorkerKey key, Order.StartWorker order) {
        // The gang of a role names only its own workers, but weights may go to another role's GPUs.
        if (order.spec().elastic().active()
                || order.gang().membership().hasRoles()
                || WorkerRetries.of(order.spec()).isPresent()) {
            return -1;
        }
        long mask = order.allocation().gpuMask();
        for (WorkerKey member : members(key, order.gang())) {
            if (!member.equals(key)) {
                mask |= orders.get(member) instanceof Ordered peer ? peer.holds().gpuMask() : -1;
            }
        }
        return mask;
    }

    void remove(WorkerKey key) {
        orders.remove(key);
    }
}
