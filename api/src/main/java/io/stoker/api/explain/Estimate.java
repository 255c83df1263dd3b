package io.stoker.api.explain;

import io.stoker.api.cost.CostEstimate;
import io.stoker.api.job.EstimatedStart;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("What would happen to a job if it were submitted now.")
public record Estimate(
        String apiVersion,
        String kind,
        String name,
        boolean startsNow,
        List<BlockingJob> blockers,
        List<Remedy> whatWouldHelp,
        EvaluatedNodes evaluated,
        @Omitted @Nullable WaitReason primary,
        List<WaitReason> all,
        @Nullable EstimatedStart estimate,
        @Doc("where it would start now") List<WorkerPlace> place,
        @Nullable CostEstimate cost) {

    public record WorkerPlace(int rank, String node, double gpus) {}
}
