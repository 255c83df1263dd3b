package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("All decisions of one scheduling cycle.")
@SchemaName("Plan")
public record SchedulingPlan(
        String apiVersion,
        String kind,
        String id,
        @Timestamp @Nullable String time,
        List<Decision> decisions,
        PlanPolicy policy,
        @Nullable PlanInput seen,
        List<PassedOverJobs> passedOver,
        int morePassedOver) {}
