package io.stoker.chaos.script;

import io.stoker.model.ClusterFeature;
import io.stoker.model.FeatureLevel;
import java.util.List;
import java.util.Map;

/// Which trials start at the feature level of a release, and raise it midway.
public final class UpgradeDraw {

    private static final int EVERY = 13;

    /// These steps are checked against a promise that only the feature makes, so they wait for it.
    private static final Map<String, ClusterFeature> PROMISED_BY =
            Map.of(
                    "deferred-drain",
                    ClusterFeature.DEFERRED_DRAINS,
                    "notification",
                    ClusterFeature.STORED_NOTIFICATIONS,
                    "bulky",
                    ClusterFeature.MEMORY_RELEASES,
                    "resize",
                    ClusterFeature.LIVE_HARDWARE_CHANGES,
                    "label",
                    ClusterFeature.LIVE_HARDWARE_CHANGES,
                    "test-boot",
                    ClusterFeature.LIVE_LABEL_CHANGES,
                    "topology",
                    ClusterFeature.LIVE_TOPOLOGY_CHANGES,
                    "pod-moves",
                    ClusterFeature.POD_CHANGES,
                    "upgrade",
                    ClusterFeature.REVISION_ROUTES,
                    "claim-names",
                    ClusterFeature.HELD_MODEL_NAMES);

    private UpgradeDraw() {}

    /// {@return the level at which the trials of a seed start}
    public static int firstLevel(long seed) {
        List<Integer> released = ClusterFeature.RELEASED_LEVELS;
        return seed % EVERY == 11
                ? released.get((int) (seed / EVERY % released.size()))
                : FeatureLevel.NEWEST;
    }

    static void addTo(List<Step> steps, Choices draw) {
        if (draw.firstLevel == FeatureLevel.NEWEST) {
            return;
        }
        int at = 300 + draw.below(1_800);
        steps.replaceAll(step -> {
            ClusterFeature needed = PROMISED_BY.getOrDefault(step.word(0), ClusterFeature.BASE);
            return draw.startsWith(needed) || step.seconds() > at
                    ? step
                    : new Step(at + 1, step.text());
        });
        steps.add(new Step(at, "upgrade-from " + draw.firstLevel));
    }
}
