package io.stoker.api.health;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Values;
import org.jspecify.annotations.Nullable;

@Doc("Health of a group of nodes. Each node counts under one state.")
public record HealthSummary(
        @Doc(
                        "`failed` when all nodes have failed, else `degraded` when some have; otherwise the worst node's")
                @Values({"healthy", "degraded", "at-risk", "failed"})
                String state,
        int nodes,
        int healthy,
        int degraded,
        int atRisk,
        int failed,
        int gpus,
        int failedGpus,
        @Doc("chance that a node of the group fails within 48 hours; null when the policy is off")
                @Nullable Double risk,
        @Doc("nodes expected to fail within 48 hours") @Nullable Double expectedFailures) {}
