package io.stoker.chaos.script;

import io.stoker.chaos.Trial;
import io.stoker.model.generator.Draws;
import io.stoker.model.level.ClusterFeature;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The random choices of one seed, and those that all parts of its script share.
final class Choices {

    private final Draws draws;
    private final Set<Feature> features = EnumSet.noneOf(Feature.class);

    final int nodes;
    final int gpus;
    final int firstLevel;

    /// In half of the seeds that have results.
    final boolean disksSurvive;

    /// Short jobs with time limits keep coming, so that a large job can starve.
    final boolean busy;

    Choices(long seed) {
        draws = Draws.stream(seed, "features");
        busy = chance(0.2);
        nodes = busy ? oneOf(2, 3) : oneOf(2, 3, 4, 6);
        gpus = busy ? 4 : oneOf(4, 8);
        double share = busy ? 0.15 : oneOf(0.25, 0.45, 0.65);
        Stream.of(Feature.values()).filter(_ -> chance(share)).forEach(features::add);
        firstLevel = Trial.firstLevelOf(seed);
        disksSurvive = seed % 16 == 5 && ClusterFeature.SEALED_RESULTS.isOn(firstLevel);
        // Capabilities matter in the real realm only, and an experiment's pools and services are
        // simulated.
        if (has(Feature.POOLS) || has(Feature.SERVICES)) {
            features.remove(Feature.CAPABILITIES);
        }
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    boolean uses(Feature feature, double probability) {
        return has(feature) && chance(probability);
    }

    boolean chance(double probability) {
        return draws.happens(probability);
    }

    int below(int bound) {
        return draws.below(bound);
    }

    @SafeVarargs
    final <T> T oneOf(T... values) {
        return values[below(values.length)];
    }

    <T> T oneOf(List<T> values) {
        return values.get(below(values.size()));
    }

    List<String> queues() {
        return has(Feature.QUEUES) || has(Feature.QUOTAS) ? List.of("a", "b", "b/c") : List.of();
    }

    String fixedNode() {
        return "node-0000" + below(nodes);
    }

    String anyNode() {
        return uses(Feature.POOLS, 0.3) ? "cloud-" + oneOf(1, 2) : fixedNode();
    }

    String selector() {
        return oneOf("rack=" + rack(), "hostname=" + anyNode(), "!hostname=" + anyNode());
    }

    private String rack() {
        return uses(Feature.POOLS, 0.2) ? "cloud" : "rack-000" + below(2);
    }
}
