package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.chaos.oracle.RoleRules;
import io.stoker.control.Effect;
import io.stoker.control.state.ClusterState;
import io.stoker.model.event.Event;

/// Feature trials keep the [RoleRules].
final class RoleCheck implements Check {

    @Override
    public void event(long now, Event event, ClusterState state) {
        RoleRules.brokenBy(event, state)
                .ifPresent(rule -> {
                    throw new Violation(rule);
                });
    }

    @Override
    public void effect(long now, Effect effect, ClusterState state) {
        RoleRules.brokenBy(effect)
                .ifPresent(rule -> {
                    throw new Violation(rule);
                });
    }
}
