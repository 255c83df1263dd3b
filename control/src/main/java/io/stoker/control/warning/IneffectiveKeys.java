package io.stoker.control.warning;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.JobSpec;
import io.stoker.model.TopologyRules;
import io.stoker.model.WaitFor;
import io.stoker.model.capacity.Level;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.result.InputResults;
import io.stoker.scheduler.cost.JobPricing;
import io.stoker.scheduler.state.Policies;
import java.util.ArrayList;
import java.util.List;

/// Warnings for keys that are accepted but do nothing, as the cluster is set up now. No check reads
/// the list of nodes.
public final class IneffectiveKeys {
    private final ClusterState state;
    private final JobSpec job;
    private final List<String> warnings = new ArrayList<>();

    private IneffectiveKeys(ClusterState state, JobSpec job) {
        this.state = state;
        this.job = job;
    }

    /// @param job with its queue's defaults
    /// @param defaultPriority what it would get without `priority`
    public static List<String> of(ClusterState state, JobSpec job, int defaultPriority, long now) {
        var keys = new IneffectiveKeys(state, job);
        keys.priority(defaultPriority);
        keys.elastic();
        keys.topology();
        keys.waitFor(now);
        keys.rightSize();
        keys.power();
        keys.inputs();
        BuiltinKeys.warning(job).ifPresent(keys.warnings::add);
        return keys.warnings;
    }

    private void priority(int defaultPriority) {
        String order = state.policy().order();
        if (job.priority() == defaultPriority
                || readsPriority(order)
                || state.queues().get(job.queue()) instanceof QueueSpec queue
                        && readsPriority(queue.order())) {
            return;
        }
        warnings.add(
                "priority: the order %s ignores it when choosing the next job; ask an operator for `stoker policy order=priority`"
                        .formatted(order));
    }

    /// `edf` breaks ties by priority.
    private static boolean readsPriority(String order) {
        return Policies.knowsPriorities(order) || order.equals("edf");
    }

    private void inputs() {
        job.inputs().stream()
                .filter(id ->
                        state.jobs().get(id) instanceof Job input
                                && !InputResults.mayRead(job.user(), input.spec().user()))
                .findFirst()
                .ifPresent(id ->
                        warnings.add(
                                "inputs: job %d is another user's, so this job gets none of its files, and no input folder for it; ask for a named result, or add `inputs: none` if you need only the order"
                                        .formatted(id)));
    }

    private void elastic() {
        if (job.elastic().minWorkers() < job.elastic().maxWorkers() && !state.policy().elastic()) {
            warnings.add(
                    "elastic: the scheduler resizes no job while the policy elastic is off; ask an operator for `stoker policy elastic=on`");
        }
    }

    /// `required` and `segment` are refused without such domains.
    private void topology() {
        TopologyRules rules = job.topology();
        rules.preferred()
                .ifPresent(
                        level -> needsDomains("preferred", level, "workers are placed anywhere"));
        rules.exclusive().ifPresent(level -> needsDomains("exclusive", level, "the job waits"));
        if (!rules.apartKey().isEmpty()) {
            needsDomains("apart", rules.apartLevel(), "jobs are only kept on different nodes");
        }
    }

    private void needsDomains(String key, Level level, String consequence) {
        // A pool may bring nodes that have one.
        if (List.of(Level.RACK, Level.BLOCK, Level.ROW).contains(level)
                && state.pools().isEmpty()
                && state.free().hasNodes(job.realm())
                && state.free().domains().count(level) == 0) {
            warnings.add(
                    "topology.%s: no node names its %s, so %s; ask an operator to set --node-%2$s"
                            .formatted(key, level.word(), consequence));
        }
    }

    private void waitFor(long now) {
        WaitFor hours = job.time().waitFor();
        if (hours == WaitFor.NONE) {
            return;
        }
        if (job.totalGpuMilli() == 0) {
            warnings.add("time.waitFor: no effect, because only GPUs have a cost; use time.begin");
        } else if (!new JobPricing(job, state.prices(), state.free().baseGpuTypes(job.realm()))
                .ratesChangeAfter(now)) {
            warnings.add(
                    "time.waitFor: no effect without a %s that changes over time; ask an operator to add one with `stoker price set`"
                            .formatted(hours == WaitFor.CLEAN ? "carbon intensity" : "price"));
        }
    }

    private void rightSize() {
        List<String> resources = WorkerSize.optedIn(job);
        if (!resources.isEmpty() && resources.stream().noneMatch(this::requests)) {
            warnings.add(
                    "rightSize: no effect, because it changes only what the job requests; set "
                            + String.join(" or ", resources));
        }
    }

    private boolean requests(String resource) {
        return switch (resource) {
            case WorkerSize.CPUS -> job.worker().cpuMilli() > 0;
            case WorkerSize.MEMORY -> job.worker().memoryMib() > 0;
            default -> job.worker().gpuMilli() > 0;
        };
    }

    /// Without a power budget it still counts for energy and cost.
    private void power() {
        if (job.worker().powerWatts() > 0 && job.totalGpuMilli() == 0) {
            warnings.add("power: no effect, because it is the draw of each GPU; set gpus");
        }
    }
}
