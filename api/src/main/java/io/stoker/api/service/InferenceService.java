package io.stoker.api.service;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.api.NamedMetadata;
import io.stoker.api.job.JobSpecification;
import io.stoker.api.job.SizeRecommendation;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Replicas of one job that answer requests.")
@SchemaName("Service")
@RecordBuilder
public record InferenceService(
        String apiVersion,
        String kind,
        NamedMetadata metadata,
        Spec spec,
        Status status,
        @Doc("in the reply to a submission: whether a service of this name existed") @Omitted
                @Nullable Boolean replaced,
        @Doc("in the reply to a submission: true if the service was already as submitted") @Omitted
                @Nullable Boolean unchanged,
        @Omitted @Nullable Boolean dryRun,
        @Doc("in the reply to a submission: what will not work as written") @Omitted
                @Nullable List<String> warnings) {

    public InferenceService withWarnings(List<String> all) {
        return InferenceServiceBuilder.builder(this).warnings(all.isEmpty() ? null : all).build();
    }

    public InferenceService withUnchanged(boolean value) {
        return InferenceServiceBuilder.builder(this).unchanged(value ? true : null).build();
    }

    public record Spec(
            Scaling replicas,
            Probe readiness,
            @Nullable Probe liveness,
            Routing route,
            Rollout rollout,
            double drainSeconds,
            boolean spread,
            JobSpecification job) {}

    public record Scaling(
            int min,
            int max,
            @Values({"concurrency", "queue", "rate", "engine"}) String metric,
            @Doc("for each replica") double target,
            double tolerance,
            double windowSeconds,
            double cooldownSeconds,
            double idleSeconds,
            boolean forecast,
            double seasonSeconds,
            @Nullable String engineMetric,
            @Nullable String engineMetricPath) {}

    public record Probe(
            @Doc("null when a connection is enough") @Nullable String http,
            double periodSeconds,
            double timeoutSeconds,
            int failures) {}

    public record Routing(
            @Values({"round-robin", "least-load", "prefix"}) String balance,
            int retries,
            @Doc("requests a second, 0 for no limit") double rateLimit,
            double tokenRateLimit,
            int maxConcurrency,
            int queueSize,
            double queueTimeoutSeconds,
            double firstByteTimeoutSeconds,
            double idleTimeoutSeconds,
            long maxBodyBytes,
            List<String> models,
            @Nullable RoutingOptions options,
            @Doc("a variable's name or `none`, never the key") @Omitted @Nullable String engineKey,
            @Omitted @Nullable List<String> adapters) {}

    public record Rollout(
            int surge,
            @Doc("null means one, and only when the cluster is full") @Nullable Integer unavailable,
            double minReadySeconds,
            double timeoutSeconds,
            @Doc("percent of requests for a new revision until it is promoted") @Omitted
                    @Nullable Integer canary) {}

    public record Status(
            @Values({"READY", "IDLE", "STARTING", "UPDATING", "DEGRADED", "FAILING", "CANARY"})
                    String state,
            @Doc("what keeps it from being ready; empty when nothing does") String message,
            int desired,
            int ready,
            @Doc("the revision that new replicas run") int revision,
            @Doc("why the newest rollout was stopped") @Nullable String rolloutError,
            @Doc("when the next replica is added after failures") @Timestamp
                    @Nullable String retryAt,
            @Doc("mean time from placement until ready") @Nullable Double startSeconds,
            List<Replica> replicas,
            @Doc("newest first") List<Revision> revisions,
            @Doc("changes of the desired number, newest first") List<ScaleDecision> decisions,
            @Nullable SizeRecommendation recommendation,
            @Doc("null while no gateway reports") @Nullable Autoscaling autoscaling,
            @Omitted @Nullable Canary canary,
            @Doc("who may change it, beside operators") @Nullable String owner,
            @Doc("the names that reach it now") @Nullable List<String> models) {}

    @Doc(
            "A new revision beside the stable one. The counts are of recent requests, and up to a minute old.")
    public record Canary(
            int revision,
            int percent,
            long requests,
            long errors,
            int stableRevision,
            long stableRequests,
            long stableErrors) {}

    public record Autoscaling(
            @Doc("over all gateways and the window, in the unit of the metric") double load,
            @Doc("how well desired replicas matched the load in the last hour, 0 to 1")
                    double efficiency,
            @Doc("whether a forecast sets a floor now") boolean forecast,
            @Doc("the replicas that the forecast asks for") int floor,
            @Doc("why the forecast is on or off") String forecastReason) {}

    public record Replica(
            long job,
            int revision,
            @Values({"PENDING", "STARTING", "READY", "UNREADY", "DRAINING"}) String phase,
            @Nullable String node,
            @Nullable String address,
            @Timestamp @Nullable String since,
            String message,
            @Doc("why a replica that has been ready gets no requests")
                    @Values({
                        "EJECTED",
                        "READINESS_FAILED",
                        "READINESS_TIMED_OUT",
                        "LIVENESS_FAILED",
                        "LIVENESS_TIMED_OUT"
                    })
                    @Omitted
                    @Nullable String problem) {}

    public record Revision(
            int number,
            @Timestamp @Nullable String createdAt,
            @Doc("whether its rollout was the last to complete") boolean stable) {}

    public record ScaleDecision(
            @Timestamp @Nullable String at,
            int from,
            int to,
            @Values({"manual", "reactive", "predictive"}) String trigger,
            String reason) {}
}
