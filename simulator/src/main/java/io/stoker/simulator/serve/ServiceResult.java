package io.stoker.simulator.serve;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/// What one service used and delivered after the warm-up.
///
/// @param lateWindows windows of 10 minutes in which demand exceeded the capacity of the ready
///   replicas for at least one minute in all
/// @param refused requests that got no answer: rate limit, full queue, timeout or a lost replica
/// @param firstTokenSeconds empty for a rate series
/// @param cacheHitRatio share of prompt tokens; empty when the trace has no blocks
/// @param busiestReplicaRatio requests of the busiest replica over the mean; empty for a rate
///   series
public record ServiceResult(
        String name,
        double gpuHours,
        int lateWindows,
        double lateMinutes,
        int reactiveScaleUps,
        int predictiveScaleUps,
        int scaleDowns,
        double requests,
        double refused,
        Optional<Latency> latencySeconds,
        Optional<Latency> firstTokenSeconds,
        OptionalDouble cacheHitRatio,
        OptionalDouble busiestReplicaRatio,
        List<Point> timeline) {
    /// Times of answered requests; quantiles are exact to 1 %.
    public record Latency(double mean, double p50, double p90, double p99) {}

    /// Means over a stretch of the run, in replicas.
    ///
    /// @param needed to carry the demand at full capacity
    public record Point(double seconds, double needed, double ready, double desired) {}

    public ServiceResult {
        timeline = List.copyOf(timeline);
    }

    /// {@return every number by its name in the result's JSON}
    public Map<String, OptionalDouble> numbers() {
        Map<String, OptionalDouble> all = new LinkedHashMap<>();
        all.put("gpuHours", OptionalDouble.of(gpuHours));
        all.put("lateWindows", OptionalDouble.of(lateWindows));
        all.put("lateMinutes", OptionalDouble.of(lateMinutes));
        all.put("reactiveScaleUps", OptionalDouble.of(reactiveScaleUps));
        all.put("predictiveScaleUps", OptionalDouble.of(predictiveScaleUps));
        all.put("scaleDowns", OptionalDouble.of(scaleDowns));
        all.put("requests", OptionalDouble.of(Math.round(requests)));
        all.put("refused", OptionalDouble.of(Math.round(refused)));
        put(all, "latencySeconds", latencySeconds);
        put(all, "firstTokenSeconds", firstTokenSeconds);
        all.put("cacheHitRatio", cacheHitRatio);
        all.put("busiestReplicaRatio", busiestReplicaRatio);
        return all;
    }

    private static void put(Map<String, OptionalDouble> all, String name, Optional<Latency> found) {
        all.put(name + ".mean", found.stream().mapToDouble(Latency::mean).findAny());
        all.put(name + ".p50", found.stream().mapToDouble(Latency::p50).findAny());
        all.put(name + ".p90", found.stream().mapToDouble(Latency::p90).findAny());
        all.put(name + ".p99", found.stream().mapToDouble(Latency::p99).findAny());
    }
}
