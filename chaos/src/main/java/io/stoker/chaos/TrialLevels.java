package io.stoker.chaos;

import io.stoker.model.ClusterFeature;
import io.stoker.model.Command;
import io.stoker.model.FeatureLevel;
import java.util.List;

/// Some trials start at the feature level of a release, and raise it midway.
public final class TrialLevels {
    private static final int EVERY = 13;

    private TrialLevels() {}

    /// {@return the level at which the trials of a seed start}
    public static int firstLevel(long seed) {
        List<Integer> released = ClusterFeature.RELEASED_LEVELS;
        return seed % EVERY == 11
                ? released.get((int) (seed / EVERY % released.size()))
                : FeatureLevel.NEWEST;
    }

    public static void requireReadable(Command command, int level) {
        if (FeatureLevel.of(List.of(command)) > level) {
            throw new Violation(
                    "command-too-new: at feature level %d, %.300s".formatted(level, command));
        }
    }
}
