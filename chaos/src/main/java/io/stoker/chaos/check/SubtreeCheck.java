package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.JobSpec;
import io.stoker.model.event.Event;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.running.QueueUse;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A queue's figures are the sums over it and the queues below, and no start passes a limit or a
/// pause above its queue. It adds up the workers on the nodes, and uses no rule of the scheduler.
final class SubtreeCheck implements Check {

    /// What the workers below a queue have held in a budget's window, in thousandths of
    /// GPU-milliseconds.
    private static final class Spending {
        private long window;
        private long at;
        private long heldGpuMilli;
        private long spent;
    }

    private final Map<String, Spending> spending = new TreeMap<>();

    /// A place that was kept for a job stays its own when a limit is lowered afterwards.
    private final Set<Long> claimedBeforeChange = new TreeSet<>();

    @Override
    public void event(long now, Event event, ClusterState state) {
        if (event instanceof Event.QueueEvent || event instanceof Event.FeatureLevelRaised) {
            state.scheduling()
                    .claims()
                    .all()
                    .forEach(claim -> claimedBeforeChange.add(claim.job().jobId()));
        }
        JobSpec started =
                event instanceof Event.GangPlaced placed
                                && !claimedBeforeChange.remove(placed.jobId())
                                && state.jobs().get(placed.jobId()) instanceof Job job
                        ? job.spec()
                        : null;
        boolean matters =
                event instanceof Event.GangPlaced
                        || event instanceof Event.AllocationReleased
                        || event instanceof Event.QueueEvent
                        || !spending.isEmpty();
        if (!matters || !state.has(ClusterFeature.NESTED_LIMITS) || state.nextNodeId() >= 100) {
            return;
        }
        checkQueues(started, state);
    }

    private void checkQueues(@Nullable JobSpec started, ClusterState state) {
        List<Worker> all = new ArrayList<>();
        state.nodes().forEach(node -> node.holders().forEach(all::add));
        spending.keySet()
                .removeIf(name ->
                        !(state.queues().get(name) instanceof QueueSpec queue
                                && queue.hasBudget()));
        for (QueueSpec queue : state.queues().values()) {
            List<Worker> below = only(all, job -> isAtOrBelow(job, queue));
            QueueUse use = state.scheduling().use(queue.name());
            require(
                    use.charged().gpuMilli() == gpuMilli(below)
                            && use.memoryMib() == memoryMib(below),
                    "sum of what is held",
                    queue);
            if (queue.hasBudget()) {
                checkSpending(queue, use, gpuMilli(below), state);
            }
            if (started != null && isAtOrBelow(started, queue)) {
                checkStart(queue, started, below);
            }
        }
    }

    private static void checkStart(QueueSpec queue, JobSpec job, List<Worker> below) {
        List<Worker> ofUser = only(below, other -> other.user().equals(job.user()));
        require(!queue.paused(), "pause", queue);
        require(within(jobs(below), queue.maxJobsRunning()), "max-jobs", queue);
        require(within(jobs(ofUser), queue.maxJobsPerUser()), "max-jobs-per-user", queue);
        if (job.totalGpuMilli() > 0) {
            require(within(gpuMilli(below), queue.maxGpuMilli()), "max-gpus", queue);
            require(
                    within(gpuMilli(ofUser), queue.maxGpuMilliPerUser()),
                    "max-gpus-per-user",
                    queue);
        }
        require(
                job.worker().memoryMib() == 0
                        || within(memoryMib(below), queue.limits().maxMemoryMib()),
                "max-memory",
                queue);
    }

    private void checkSpending(
            QueueSpec queue, QueueUse use, long heldGpuMilli, ClusterState state) {
        long at = state.lastAt();
        Spending sum = spending.get(queue.name());
        if (sum == null || sum.window != queue.budgetWindowMillis()) {
            sum = new Spending();
            sum.window = queue.budgetWindowMillis();
            sum.spent = 1_000 * use.spentGpuMillis(at);
            sum.at = at;
            spending.put(queue.name(), sum);
        }
        long began = windowStart(sum.window, at);
        if (sum.at < began) {
            sum.at = began;
            sum.spent = 0;
        }
        sum.spent += sum.heldGpuMilli * (at - sum.at);
        sum.at = at;
        long shown = 1_000 * use.spentGpuMillis(at);
        if (heldGpuMilli < sum.heldGpuMilli && shown < sum.spent) {
            // An exit may be dated back, and is then refunded.
            sum.spent =
                    Math.max(shown, sum.spent - (sum.heldGpuMilli - heldGpuMilli) * (at - began));
        }
        sum.heldGpuMilli = heldGpuMilli;
        require(Math.abs(shown - sum.spent) < 2_000, "sum of what is spent", queue);
    }

    private static long windowStart(long window, long at) {
        return window > 0
                ? at / window * window
                : YearMonth.from(Instant.ofEpochMilli(at).atZone(ZoneOffset.UTC))
                        .atDay(1)
                        .atStartOfDay(ZoneOffset.UTC)
                        .toInstant()
                        .toEpochMilli();
    }

    private static boolean isAtOrBelow(JobSpec job, QueueSpec queue) {
        return (job.queue() + "/").startsWith(queue.name() + "/");
    }

    private static List<Worker> only(List<Worker> workers, Predicate<JobSpec> test) {
        return workers.stream().filter(one -> test.test(one.job().spec())).toList();
    }

    private static long gpuMilli(List<Worker> workers) {
        return workers.stream().mapToLong(one -> one.allocation().gpuMilli()).sum();
    }

    private static long memoryMib(List<Worker> workers) {
        return workers.stream().mapToLong(one -> one.allocation().memoryMib()).sum();
    }

    private static long jobs(List<Worker> workers) {
        return workers.stream().map(one -> one.job().id()).distinct().count();
    }

    private static boolean within(long amount, long limit) {
        return limit == 0 || amount <= limit;
    }

    private static void require(boolean holds, String what, QueueSpec queue) {
        if (!holds) {
            throw new Violation("subtree-ignored: %s of queue %s".formatted(what, queue.name()));
        }
    }
}
