package io.stoker.api.policy;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Range;
import io.stoker.api.schema.RequestBody;
import io.stoker.api.schema.Values;
import org.jspecify.annotations.Nullable;

@Doc("Settings of a queue. Those that are left out stay as they are.")
@RequestBody
public record QueueChange(
        @Nullable Boolean paused,
        @Range(min = 1, max = 1_000_000) @Nullable Integer weight,
        @Range(min = 0, max = 1_000_000_000_000L) @Nullable Long quotaGpuMilli,
        @Range(min = -1, max = 1_000_000_000_000L) @Nullable Long borrowGpuMilli,
        @Range(min = -1, max = 1_000_000_000_000L) @Nullable Long lendGpuMilli,
        @Range(min = 0, max = 1_000_000_000_000L) @Nullable Long maxGpuMilli,
        @Range(min = 0, max = 1_000_000_000) @Nullable Integer maxJobsRunning,
        @Range(min = 0, max = 1_000_000_000_000L) @Nullable Long maxGpuMilliPerUser,
        @Range(min = 0, max = 1_000_000_000) @Nullable Integer maxJobsPerUser,
        @Nullable Double budgetGpuSeconds,
        @Doc("-1 for the calendar month in UTC, as for each window")
                @Nullable Double budgetWindowSeconds,
        @Nullable String order,
        @Nullable String place,
        @Doc("lets a quota or limit fall below what the queue's jobs use now")
                @Nullable Boolean belowUse,
        @Doc("for each window; 0 with a window of 0 for no budget") @Nullable Double budgetDollars,
        @Nullable Double dollarWindowSeconds,
        @Range(min = 0, max = 1_000_000_000_000L) @Nullable Long maxMemoryMib,
        @Range(min = 0, max = 1_000_000_000_000L) @Nullable Long maxNetworkMbps,
        @Range(min = 0, max = 1_000_000_000_000L) @Nullable Long maxStorageMib,
        @Nullable AdmissionChange admission,
        @Doc(
                        "whether a spent budget stops jobs that declare no run time; a queue's first budget does by default")
                @Nullable Boolean hardBudget,
        @Range(min = 0, max = 65_533) @Nullable Integer tier,
        @Nullable Boolean protected_,
        @Nullable Double idleGpusSeconds,
        @Values({"warn", "requeue", "cancel"}) @Nullable String idleAction,
        @Range(min = 0, max = 10_000) @Nullable Integer powerWatts,
        @Doc("settings not to take from the queues above, such as `max-time,idle-gpus`; or `none`")
                @Nullable String noInherit,
        @Doc("nodes that it gets back from other queues at once, such as `n[03-04]`; or `none`")
                @Nullable String owns,
        @Doc("of each user for each window; 0 with a window of 0 for no budget")
                @Nullable Double budgetPerUserGpuSeconds,
        @Nullable Double budgetPerUserWindowSeconds) {}
