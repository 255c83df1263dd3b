package io.stoker.api.policy;

import io.stoker.api.NamedMetadata;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A queue with its quota, limits and load.")
public record Queue(
        String apiVersion, String kind, NamedMetadata metadata, Spec spec, Status status) {

    public record Spec(
            boolean paused,
            int weight,
            long quotaGpuMilli,
            @Doc("-1 for no limit") long borrowGpuMilli,
            @Doc("-1 for no limit") long lendGpuMilli,
            @Doc("0 for no limit, as for each `max` field") long maxGpuMilli,
            int maxJobsRunning,
            long maxGpuMilliPerUser,
            int maxJobsPerUser,
            double budgetGpuSeconds,
            @Doc("-1 for the calendar month in UTC, as for each window") double budgetWindowSeconds,
            String order,
            String place,
            @Doc("for each window; 0 for no budget") double budgetDollars,
            double dollarWindowSeconds,
            @Doc("0 for no limit") long maxMemoryMib,
            long maxNetworkMbps,
            long maxStorageMib,
            @Doc("set on this queue, if any") @Omitted @Nullable AdmissionRules admission,
            @Doc("true if a spent budget stops jobs that declare no run time") @Omitted
                    @Nullable Boolean hardBudget,
            @Doc("a higher tier goes first; 0 for that of the queue above") int tier,
            @Doc("whether its jobs are never preempted") boolean protected_,
            @Doc(
                            "how long all GPUs of a job are idle before it is warned; 0 for the rule of the queue above")
                    double idleGpusSeconds,
            @Values({"warn", "requeue", "cancel"}) String idleAction,
            @Doc("of each GPU, for jobs that set no power") int powerWatts,
            @Doc("settings that it does not take from the queues above, or `none`")
                    String noInherit,
            @Doc("nodes that it gets back from other queues at once, such as `n[03-04]`; or `none`")
                    String owns,
            @Doc("of each user for each window; 0 for no budget") double budgetPerUserGpuSeconds,
            double budgetPerUserWindowSeconds) {}

    public record Status(
            int pending,
            int scheduled,
            int running,
            int finished,
            int held,
            long heldGpuMilli,
            long borrowedGpuMilli,
            long pendingGpuMilli,
            long recentGpuMilli,
            @Doc("with the queues below, as are dollars, memory, network and storage")
                    double spentGpuSeconds,
            @Timestamp @Nullable String budgetRefillsAt,
            @Nullable Double oldestPendingSeconds,
            @Doc("in the window of `budgetDollars`; null without that budget")
                    @Nullable Double spentDollars,
            @Timestamp @Nullable String dollarsRefillAt,
            long heldMemoryMib,
            long heldNetworkMbps,
            @Doc("scratch space that is held, and the newest checkpoints of unfinished jobs")
                    long storageMib,
            @Doc("in effect, with those of the queues above") @Nullable AdmissionRules admission,
            List<InheritedValue> inherited,
            @Doc("the nearest paused queue among this one and those above") @Omitted
                    @Nullable String pausedBy,
            @Doc("its own and those of the queues above, if any") @Omitted
                    @Nullable List<LimitUse> limits,
            @Doc("GPU-seconds by user, with a budget per user") @Omitted
                    @Nullable Map<String, Double> spentPerUser,
            @Doc("sums with the queues below, if there are any") @Omitted @Nullable Subtree subtree,
            @Doc("the nodes in `owns` that the cluster does not have, if any") @Omitted
                    @Nullable String unknownOwnNodes) {}

    public record Subtree(int pending, int scheduled, int running, long heldGpuMilli) {}
}
