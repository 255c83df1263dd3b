package io.stoker.simulator.serve;

import io.soabase.recordbuilder.core.RecordBuilder;

/// What is assumed about a model server. Its speed does not depend on how many requests it runs.
///
/// @param coldStartMillis from the start of its process until it is ready
/// @param slots requests that it works on at once; further ones wait
/// @param requestMillis the time of one request of a rate series
/// @param tokenMillis the time of one generated token
/// @param cacheTokens size of its prefix cache, which drops the least recently used block
@RecordBuilder
public record ReplicaModel(
        long coldStartMillis,
        double slots,
        long requestMillis,
        double promptTokensPerSecond,
        long tokenMillis,
        long cacheTokens) {
    /// {@return the same with so many slots}
    public ReplicaModel withSlots(double value) {
        return ReplicaModelBuilder.builder(this).slots(value).build();
    }

    /// {@return the mean time of a request that does not wait and hits no cache}
    public double meanMillis(ServiceLoad load) {
        return load instanceof ServiceLoad.Requests requests
                ? requests.all().stream()
                        .mapToLong(one ->
                                prefillMillis(one.promptTokens())
                                        + one.outputTokens() * tokenMillis)
                        .average()
                        .orElse(1)
                : requestMillis;
    }

    long prefillMillis(int tokens) {
        return 1 + Math.round(1_000.0 * tokens / promptTokensPerSecond);
    }
}
