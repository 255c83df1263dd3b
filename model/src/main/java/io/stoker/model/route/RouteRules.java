package io.stoker.model.route;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.JobSpec;
import java.util.List;

/// How a gateway passes requests to the replicas of a service.
///
/// @param retries further tries of a request that got no byte of an answer
/// @param rateLimit requests a second of all callers, in each gateway; 0 for no limit
/// @param tokenRateLimit the same for each token
/// @param maxConcurrency open requests at one replica, from each gateway; 0 for no limit
/// @param queueSize requests that may wait in a gateway for a replica
/// @param queueTimeoutMillis how long each may wait
/// @param firstByteTimeoutMillis how long a replica may take to begin its answer
/// @param idleTimeoutMillis how long a replica may be silent within an answer
/// @param maxBodyBytes maximum size of a request's body
/// @param models further values of a request's `model` that reach the service, beside its name
@RecordBuilder
public record RouteRules(
        Balance balance,
        int retries,
        double rateLimit,
        double tokenRateLimit,
        int maxConcurrency,
        int queueSize,
        long queueTimeoutMillis,
        long firstByteTimeoutMillis,
        long idleTimeoutMillis,
        long maxBodyBytes,
        List<String> models,
        RouteOptions options) {
    public static final RouteRules DEFAULT =
            new RouteRules(
                    Balance.LEAST_LOAD,
                    2,
                    0,
                    0,
                    0,
                    1_000,
                    600_000,
                    600_000,
                    120_000,
                    32L << 20,
                    List.of(),
                    RouteOptions.DEFAULT);

    private static final int MAX_MODELS = 64;

    /// How a replica is chosen.
    public enum Balance {
        ROUND_ROBIN,
        LEAST_LOAD,
        /// The replica that saw the longest prefix of the prompt, among those with moderate load.
        PREFIX
    }

    public RouteRules {
        models = List.copyOf(models);
        models.forEach(model -> JobSpec.requireText("models", model, 256));
        if (models.size() > MAX_MODELS) {
            throw new IllegalArgumentException(
                    "route: expected at most %d models, found %d"
                            .formatted(MAX_MODELS, models.size()));
        }
        if (queueTimeoutMillis < 1 || firstByteTimeoutMillis < 1 || idleTimeoutMillis < 1) {
            throw new IllegalArgumentException("route: expected timeouts above 0, found 0");
        }
    }

    /// {@return whether requests of any method and path may run twice} A service says so by naming
    /// `retries`.
    public boolean repeatsAll() {
        return retries != DEFAULT.retries || options.repeatsAll();
    }

    public RouteRules withModels(List<String> value) {
        return RouteRulesBuilder.builder(this).models(value).build();
    }
}
