package io.stoker.api.job;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Where a job's time goes, what limits it, and what a failure would cost now.")
public record JobProfile(
        String apiVersion,
        String kind,
        long job,
        String name,
        String state,
        @Doc(
                        "of the time for which the job held its GPUs; `unreported` is running time for which no rank reported phases")
                List<Phase> phases,
        @Doc(
                        "the longest phase; null while ranks report none and neither start nor checkpoints dominate")
                @Nullable String bottleneck,
        @Doc("what one step waits for, in order; empty while ranks report no phases")
                List<PathPart> criticalPath,
        @Doc("null with fewer than two ranks that report") @Nullable SlowestRank slowestRank,
        @Doc("null unless the job runs") @Nullable FailureCost failureCost,
        List<String> warnings) {

    public record Phase(
            @Values({"start", "data", "compute", "communication", "checkpoint", "unreported"})
                    String name,
            double seconds,
            double share) {}

    public record PathPart(
            @Values({"data", "compute", "communication"}) String phase, int rank, double seconds) {}

    public record SlowestRank(
            int rank,
            String node,
            @Doc("its own part of a step") double seconds,
            double medianSeconds) {}

    public record FailureCost(
            @Doc("work since the newest checkpoint") double lostSeconds,
            @Doc("the mean start so far, plus `checkpoint.restart`") double restartSeconds,
            @Doc("both, times its GPUs") double gpuHours) {}
}
