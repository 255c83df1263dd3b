package io.stoker.scheduler.placement;

import io.stoker.model.Role;
import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.hardware.GpuLayout;
import io.stoker.scheduler.queue.Shape;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Chooses the whole GPUs of a gang's workers once their nodes are known, see [GpuLayout]. So every
/// placement makes the same choice, and it never changes what fits.
public final class GpuChoice {
    /// Workers that may exchange these GPUs of a node.
    private record Group(int node, long allowed, int count, GpuLayout layout) {}

    private GpuChoice() {}

    /// {@return the workers with the GPUs that they have taken now}
    ///
    /// @param workers taken in the index
    /// @param running workers that the gang has already
    public static List<Allocation> arrange(
            FreeIndex free, Shape.Key gang, List<Allocation> workers, List<Allocation> running) {
        if (free.hardware().isUniform()) {
            return workers;
        }
        Map<Group, List<Integer>> groups = new LinkedHashMap<>();
        for (int i = 0; i < workers.size(); i++) {
            Allocation worker = workers.get(i);
            int node = worker.nodeId();
            if (worker.milliEach() == GpuRequest.WHOLE_MILLI
                    && worker.migSlices() == 0
                    && worker.gpuMask() != free.gpusOf(node)
                    && free.hardware().layout(node) instanceof GpuLayout layout) {
                groups.computeIfAbsent(
                                new Group(
                                        node,
                                        allowed(free, gang, worker),
                                        worker.gpuCount(),
                                        layout),
                                _ -> new ArrayList<>())
                        .add(i);
            }
        }
        var arranged = new ArrayList<>(workers);
        var near = new TreeMap<Integer, Long>();
        if (!groups.isEmpty()) {
            running.forEach(one -> near.merge(one.nodeId(), one.gpuMask(), (a, b) -> a | b));
        }
        groups.forEach((group, members) -> {
            List<Allocation> before = members.stream().map(workers::get).toList();
            List<Allocation> after = choose(free, gang, group, before, near);
            if (!after.equals(before) && exchange(free, before, after)) {
                for (int i = 0; i < members.size(); i++) {
                    arranged.set(members.get(i), after.get(i));
                }
            }
        });
        return arranged;
    }

    private static List<Allocation> choose(
            FreeIndex free,
            Shape.Key gang,
            Group group,
            List<Allocation> workers,
            Map<Integer, Long> near) {
        int node = group.node();
        long left =
                free.table().usable(node)
                        & group.allowed()
                        & ~free.hardware().outsiders().getOrDefault(node, 0L);
        for (Allocation worker : workers) {
            left |= worker.gpuMask();
        }
        var chosen = new ArrayList<Allocation>();
        for (Allocation worker : workers) {
            int total = group.count() * (workers.size() - chosen.size());
            long mask =
                    group.layout().pick(left, group.count(), total, near.getOrDefault(node, 0L));
            left &= ~mask;
            near.merge(node, mask, (a, b) -> a | b);
            chosen.add(free.asTaken(worker.rank(), node, mask, requestOf(gang, worker.rank())));
        }
        return chosen;
    }

    /// Other cards may break a power budget.
    private static boolean exchange(
            FreeIndex free, List<Allocation> before, List<Allocation> after) {
        int mark = free.mark();
        before.forEach(free::vacate);
        for (Allocation worker : after) {
            if (!free.fits(worker)) {
                free.rollback(mark);
                return false;
            }
            free.occupy(worker);
        }
        free.commit(mark);
        return true;
    }

    private static long allowed(FreeIndex free, Shape.Key gang, Allocation worker) {
        long allowed =
                free.target(gang.realm(), requestOf(gang, worker.rank()).gpus())
                        .alternatives(worker.nodeId(), worker.gpuMask());
        if (namesIsland(gang.topology())) {
            for (long island : free.domains().islands(worker.nodeId())) {
                if ((worker.gpuMask() & ~island) == 0) {
                    return allowed & island;
                }
            }
        }
        return allowed;
    }

    private static boolean namesIsland(TopologyRules rules) {
        Optional<Level> island = Optional.of(Level.ISLAND);
        return rules.required().equals(island)
                || rules.preferred().equals(island)
                || rules.segmentWorkers() > 0 && rules.segmentLevel() == Level.ISLAND;
    }

    private static WorkerRequest requestOf(Shape.Key gang, int rank) {
        return roleOf(gang, rank).map(Role::worker).orElse(gang.worker());
    }

    static Optional<Role> roleOf(Shape.Key gang, int rank) {
        int end = 0;
        for (Role role : gang.roles()) {
            end += role.workers();
            if (rank < end) {
                return Optional.of(role);
            }
        }
        return Optional.empty();
    }
}
