package io.stoker.control.cost;

import io.stoker.control.state.ClusterState;
import io.stoker.model.Event;
import io.stoker.model.PriceCommand;
import io.stoker.model.PriceEvent;
import io.stoker.model.cost.Rate;

/// Decides changes of prices and carbon intensity.
public final class PriceDecisions {

    private PriceDecisions() {}

    /// {@return the change, which never reaches back before the command}
    public static Event set(ClusterState state, PriceCommand.SetRate c) {
        Rate.Period period =
                new Rate.Period(
                        Math.max(c.period().fromAt(), Math.max(c.at(), state.lastAt())),
                        c.period().curve());
        return new PriceEvent.RateSet(c.name(), period, c.by());
    }
}
