package io.stoker.server.shell;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.access.User;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.command.JobChanges;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSpec;
import io.stoker.server.port.Controller.OverloadedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Bounds the gangs and arrays whose workers are so small that the fleet has room for more of them
/// than the heap. They take little memory while they wait, so the heap's use does not show them in
/// time. The fleet itself bounds all other workers.
final class SmallWorkers {
    /// Half of the heap, for workers that each keep eight attempts with their exit messages.
    private static final int HEAP_BYTES_PER_WORKER = 8 << 10;

    /// Large arrays are common, so only those are refused whose first attempts would fill the heap.
    private static final int TASKS_PER_WORKER = 4;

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
        if (jobs.stream().allMatch(job -> size(job) == 1 && job.array().isEmpty())) {
            return;
        }
        measureFleet(now, state);
        admit(
                now,
                jobs.getFirst(),
                jobs.stream().mapToLong(job -> workers(job, state.queues()::get)).sum(),
                state,
                dryRun);
    }

    /// The same for the workers that an update adds.
    void require(long now, Command.AmendJob amend, ClusterState state, boolean dryRun) {
        if (!(state.jobs().get(amend.update().jobId()) instanceof Job job)
                || job.state().terminal()) {
            return;
        }
        JobSpec changed;
        try {
            changed = JobChanges.apply(job.spec(), amend);
        } catch (IllegalArgumentException unfit) {
            return; // The decider refuses it, with the reason.
        }
        measureFleet(now, state);
        admit(
                now,
                changed,
                workers(changed, state.queues()::get) - workers(job.spec(), state.queues()::get),
                state,
                dryRun);
    }

    /// The same for the tasks of arrays that a queue's new limits let run.
    void require(long now, QueueSpec queue, ClusterState state, boolean dryRun) {
        if (!(state.queues().get(queue.name()) instanceof QueueSpec old)
                || limits(old).equals(limits(queue))) {
            return;
        }
        measureFleet(now, state);
        Function<String, @Nullable QueueSpec> changed =
                name -> name.equals(queue.name()) ? queue : state.queues().get(name);
        var added = new HashMap<String, Long>();
        state.jobs()
                .forEach(job -> {
                    if (!job.state().terminal() && job.spec().array().isPresent()) {
                        added.merge(
                                User.hostOf(job.spec().user()),
                                workers(job.spec(), changed)
                                        - workers(job.spec(), state.queues()::get),
                                Long::sum);
                    }
                });
        long sum = added.values().stream().mapToLong(Long::longValue).sum();
        if (sum > 0) {
            count(now, state);
            requireRoom(sum, maxWorkers);
        }
        if (!dryRun) {
            added.forEach(this::add);
        }
    }

    /// {@return what [#concurrentTasks] reads}
    private static List<Number> limits(QueueSpec queue) {
        return List.of(
                queue.maxJobsRunning(),
                queue.maxJobsPerUser(),
                queue.maxGpuMilli(),
                queue.maxGpuMilliPerUser(),
                queue.limits().maxMemoryMib());
    }

    private void admit(long now, JobSpec job, long added, ClusterState state, boolean dryRun) {
        if (added <= 0) {
            return;
        }
        count(now, state);
        String user = User.hostOf(job.user());
        boolean holdsLittle = held.getOrDefault(user, 0L) + added <= maxWorkers / 256;
        requireRoom(added, maxWorkers + (holdsLittle ? maxWorkers / 16 : 0));
        if (!dryRun) {
            add(user, added);
        }
    }

    private void requireRoom(long added, long limit) {
        if (total + added > limit) {
            throw new OverloadedException(
                    "workers: the controller's memory holds %d workers of so few resources, and unfinished gangs and arrays would count as %d; ask for fewer and larger workers, throttle an array, wait until some have ended, or start it with a larger STOKER_HEAP"
                            .formatted(maxWorkers, total + added));
        }
    }

    private static int size(JobSpec job) {
        return Math.max(job.places(), job.elastic().maxWorkers());
    }

    private long workers(JobSpec job, Function<String, @Nullable QueueSpec> queues) {
        if (job.task().isPresent()) {
            return 0;
        }
        long tasks = job.array().map(array -> concurrentTasks(job, array, queues)).orElse(1L);
        if (size(job) == 1) {
            return fleetHolds(maxWorkers * TASKS_PER_WORKER, job.worker())
                    ? tasks / TASKS_PER_WORKER
                    : 0;
        }
        long each =
                job.roles().stream()
                        .filter(role -> fleetHolds(maxWorkers, role.worker()))
                        .mapToLong(Role::workers)
                        .sum();
        if (job.roles().isEmpty() && fleetHolds(maxWorkers, job.worker())) {
            each = size(job);
        }
        return each * tasks;
    }

    private static long concurrentTasks(
            JobSpec job, ArrayRules array, Function<String, @Nullable QueueSpec> queues) {
        long tasks = within(array.count(), array.throttle(), 1);
        for (String name :
                JobQueues.of(job).stream()
                        .flatMap(own -> QueuePath.upward(own).stream())
                        .toList()) {
            if (queues.apply(name) instanceof QueueSpec queue) {
                long gpuMilli = job.gpuMilliOf(job.leastWorkers());
                tasks = within(tasks, queue.maxJobsRunning(), 1);
                tasks = within(tasks, queue.maxJobsPerUser(), 1);
                tasks = within(tasks, queue.maxGpuMilli(), gpuMilli);
                tasks = within(tasks, queue.maxGpuMilliPerUser(), gpuMilli);
                if (QueuePath.isWithin(job.queue(), name)) {
                    tasks = within(tasks, queue.limits().maxMemoryMib(), job.worker().memoryMib());
                }
            }
        }
        return tasks;
    }

    /// @param limit 0 for none
    private static long within(long tasks, long limit, long perTask) {
        return limit > 0 && perTask > 0 ? Math.min(tasks, limit / perTask) : tasks;
    }

    private boolean fleetHolds(long count, WorkerRequest worker) {
        return worker.cpuMilli() <= cpuMilli / count
                && worker.gpus().totalMilli() <= gpuMilli / count
                && worker.memoryMib() <= memoryMib / count;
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
                            add(
                                    User.hostOf(job.spec().user()),
                                    workers(job.spec(), state.queues()::get));
                        }
                    });
        }
    }

    private void add(String user, long workers) {
        held.merge(user, workers, Long::sum);
        total += workers;
    }
}
