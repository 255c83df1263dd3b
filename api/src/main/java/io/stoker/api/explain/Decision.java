package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("One decision of the scheduler. In lists and plans it has no optional fields.")
public record Decision(
        String apiVersion,
        String kind,
        String id,
        @Timestamp @Nullable String time,
        @Doc("`placement`, `claim`, `eviction` or `resize`") String action,
        long job,
        String message,
        @Nullable String refused,
        @Omitted @Nullable Integer workers,
        @Omitted @Nullable Double gpus,
        @Omitted @Nullable Integer nodeCount,
        @Doc("at most 64") @Omitted @Nullable List<NodeWorkers> nodes,
        @Omitted(with = "nodes") @Nullable NodeChoice choice,
        @Omitted @Nullable List<Victim> victims,
        @Omitted(with = "nodes") @Nullable EvictionCause eviction,
        @Omitted @Nullable PlanPolicy policy,
        @Omitted(with = "nodes") @Nullable PlanInput seen,
        @Omitted @Nullable List<PassedOverJobs> passedOver,
        @Omitted @Nullable Integer morePassedOver) {

    public record NodeWorkers(String node, int workers) {}

    public record NodeChoice(
            String by,
            @Nullable String placement,
            @Nullable Long roomFor,
            @Nullable Integer score,
            @Nullable RunnerUp next,
            String message) {}

    public record RunnerUp(String node, int score) {}

    public record Victim(long job, String decision, @Nullable Double lostGpuSeconds) {}

    public record EvictionCause(
            String why, long forJob, String forDecision, @Nullable Double lostGpuSeconds) {}
}
