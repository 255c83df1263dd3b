package io.stoker.server.shell;

import io.stoker.control.state.ClusterState;
import io.stoker.model.ArrayRules;
import io.stoker.model.GpuRequest;
import io.stoker.model.JobSpec;
import io.stoker.model.NodeSpec;
import io.stoker.model.Role;
import io.stoker.model.User;
import io.stoker.model.WorkerRequest;
import io.stoker.server.port.Controller.OverloadedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Bounds the gangs whose workers are so small that the fleet has room for more of them than the
/// heap. Such a gang takes little memory while it waits, so the heap's use does not show it in
/// time. The fleet itself bounds all other workers.
final class SmallWorkers {
    /// Half of the heap, for workers that each keep eight attempts with their exit messages.
    private static final int HEAP_BYTES_PER_WORKER = 8 << 10;

    private static final long COUNT_MILLIS = 1_000;

    private final long maxWorkers;
    private final Map<String, Long> held = new HashMap<>();
    private long total;
    private long countAt;
    private long measureAt;
    private long cpuMilli;
    private long gpuMilli;
    private long memoryMib;

    SmallWorkers(long heapBytes) {
        maxWorkers = heapBytes / HEAP_BYTES_PER_WORKER;
    }

    /// @throws OverloadedException if the heap could not hold these jobs' workers beside the others
    void require(long now, List<JobSpec> jobs, ClusterState state, boolean dryRun) {
        if (jobs.stream().allMatch(job -> size(job) == 1)) {
            return;
        }
        measureFleet(now, state);
        long added = jobs.stream().mapToLong(this::workers).sum();
        if (added == 0) {
            return;
        }
        count(now, state);
        String user = User.hostOf(jobs.getFirst().user());
        boolean holdsLittle = held.getOrDefault(user, 0L) + added <= maxWorkers / 256;
        if (total + added > maxWorkers + (holdsLittle ? maxWorkers / 16 : 0)) {
            throw new OverloadedException(
                    "workers: the controller's memory holds %d workers of so few resources, and unfinished gangs would have %d; ask for fewer and larger workers, throttle an array, wait until some have ended, or start it with a larger STOKER_HEAP"
                            .formatted(maxWorkers, total + added));
        }
        if (!dryRun) {
            add(user, added);
        }
    }

    private static int size(JobSpec job) {
        return Math.max(job.places(), job.elastic().maxWorkers());
    }

    private long workers(JobSpec job) {
        if (size(job) == 1 || job.task().isPresent()) {
            return 0;
        }
        long each =
                job.roles().stream()
                        .filter(role -> isSmall(role.worker()))
                        .mapToLong(Role::workers)
                        .sum();
        if (job.roles().isEmpty() && isSmall(job.worker())) {
            each = size(job);
        }
        return each * job.array().map(SmallWorkers::concurrentTasks).orElse(1);
    }

    private static int concurrentTasks(ArrayRules array) {
        return array.throttle() > 0 ? Math.min(array.throttle(), array.count()) : array.count();
    }

    private boolean isSmall(WorkerRequest worker) {
        return worker.cpuMilli() <= cpuMilli / maxWorkers
                && worker.gpus().totalMilli() <= gpuMilli / maxWorkers
                && worker.memoryMib() <= memoryMib / maxWorkers;
    }

    private void measureFleet(long now, ClusterState state) {
        if (now >= measureAt) {
            measureAt = now + COUNT_MILLIS;
            List<NodeSpec> nodes = state.nodes().stream().map(node -> node.spec()).toList();
            cpuMilli = nodes.stream().mapToLong(NodeSpec::cpuMilli).sum();
            gpuMilli =
                    nodes.stream().mapToLong(node -> node.gpus().size()).sum()
                            * GpuRequest.WHOLE_MILLI;
            memoryMib = nodes.stream().mapToLong(NodeSpec::memoryMib).sum();
        }
    }

    private void count(long now, ClusterState state) {
        if (now >= countAt) {
            countAt = now + COUNT_MILLIS + state.jobCount() / HeapRoom.JOBS_COUNTED_PER_MILLI;
            held.clear();
            total = 0;
            state.jobs()
                    .forEach(job -> {
                        if (!job.state().terminal()) {
                            add(User.hostOf(job.spec().user()), workers(job.spec()));
                        }
                    });
        }
    }

    private void add(String user, long workers) {
        held.merge(user, workers, Long::sum);
        total += workers;
    }
}
