package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.control.Effect;
import io.stoker.control.state.ClusterState;
import io.stoker.model.ClusterFeature;
import io.stoker.model.Command;
import io.stoker.model.FeatureLevel;
import java.util.List;

/// Before an upgrade, no command is proposed that a controller of the older release cannot read.
public final class LevelCheck implements Check {

    @Override
    public void effect(long now, Effect effect, ClusterState state) {
        if (effect instanceof Effect.Propose propose && awaitsUpgrade(state)) {
            requireReadable(propose.command(), state.featureLevel());
        }
    }

    public static boolean awaitsUpgrade(ClusterState state) {
        return ClusterFeature.RELEASED_LEVELS.contains(state.featureLevel());
    }

    public static void requireReadable(Command command, int level) {
        if (FeatureLevel.of(List.of(command)) > level) {
            throw new Violation(
                    "command-too-new: at feature level %d, %.300s".formatted(level, command));
        }
    }
}
