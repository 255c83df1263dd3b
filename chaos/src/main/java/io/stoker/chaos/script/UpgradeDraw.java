package io.stoker.chaos.script;

import io.stoker.model.ClusterFeature;
import io.stoker.model.FeatureLevel;
import java.util.List;

/// Which trials start at the feature level of a release, and raise it midway.
public final class UpgradeDraw {

    private static final int EVERY = 13;

    /// These steps check promises that only newer levels make.
    private static final List<String> AFTER_UPGRADE =
            List.of("deferred-drain", "notification", "bulky", "resize", "pod-moves");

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
        steps.replaceAll(step ->
                AFTER_UPGRADE.contains(step.word(0))
                        ? new Step(Math.max(step.seconds(), at + 1), step.text())
                        : step);
        steps.add(new Step(at, "upgrade-from " + draw.firstLevel));
    }
}
