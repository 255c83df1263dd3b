package io.stoker.api.health;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Health of the cluster, and how good its failure forecasts were.")
public record ClusterHealth(
        String apiVersion,
        String kind,
        @Values({"off", "record", "act"}) String mode,
        HealthSummary summary,
        @Doc("a node with this risk or more is `at-risk`") double riskThreshold,
        @Doc(
                        "up to 50 nodes that are not healthy, fail repeatedly or are on probation, worst first")
                List<NodeHealth> nodes,
        @Doc("names of up to 50 nodes with three incidents in 28 days")
                List<String> repeatOffenders,
        Predictor predictor) {
    public record Predictor(
            @Doc("counts restart with each new leader") @Timestamp @Nullable String since,
            @Doc("warnings whose 48 hours are not over") int openWarnings,
            @Doc("warnings that a failure followed within 48 hours") long hits,
            long falseAlarms,
            @Doc("incidents with or without a warning") long failures,
            @Doc("hits among the warnings that ended; null before the first")
                    @Nullable Double precision,
            @Doc("hits among the failures; null before the first") @Nullable Double recall,
            @Nullable Double meanLeadSeconds,
            List<RiskOutcomes> calibration) {}

    @Doc("Forecasts with one kind of evidence, sampled every 6 hours, and what followed them.")
    public record RiskOutcomes(
            String basis, long forecasts, double meanRisk, double failureRatio) {}
}
