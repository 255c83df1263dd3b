package io.stoker.chaos.check;

import io.stoker.chaos.RoleTruth;
import io.stoker.control.Effect;
import io.stoker.control.state.ClusterState;
import io.stoker.model.event.Event;

/// The rules of [RoleTruth], in feature trials.
final class RoleCheck implements Check {

    @Override
    public void event(long now, Event event, ClusterState state) {
        RoleTruth.follow(event, state);
    }

    @Override
    public void effect(long now, Effect effect, ClusterState state) {
        RoleTruth.sent(effect);
    }
}
