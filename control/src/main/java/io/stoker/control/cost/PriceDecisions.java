package io.stoker.control.cost;

import io.stoker.control.state.ClusterState;
import io.stoker.model.Event;
import io.stoker.model.JobSpec;
import io.stoker.model.PriceCommand;
import io.stoker.model.PriceEvent;
import io.stoker.model.cost.Rate;
import io.stoker.model.cost.WaitFor;
import io.stoker.scheduler.cost.JobPricing;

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

    /// {@return the job with the begin time that its `time.waitFor` leads to}
    public static JobSpec withBestStart(ClusterState state, JobSpec spec, long now) {
        return spec.time().waitFor() == WaitFor.NONE
                ? spec
                : new JobPricing(spec, state.prices(), state.free().baseGpuTypes(spec.realm()))
                        .withBestStart(now);
    }
}
