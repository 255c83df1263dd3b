package io.stoker.server.shell;

import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;

/// Where the time of a change goes.
public final class BrainTimes {
    private final Histogram requests =
            histogram(
                    "stoker_change_phase_seconds",
                    "Time of a change over HTTP: waiting for the controller's thread (queue), and from there until it is journalled and applied (commit)");
    private final Histogram work =
            histogram(
                    "stoker_controller_work_seconds",
                    "Uninterrupted work of the controller's thread of over 1 ms (apply, plan, publish), and the time of a journal entry (journal)");

    final DistributionDataPoint queue = requests.labelValues("queue");
    final DistributionDataPoint commit = requests.labelValues("commit");
    final DistributionDataPoint apply = work.labelValues("apply");
    final DistributionDataPoint plan = work.labelValues("plan");
    final DistributionDataPoint publish = work.labelValues("publish");
    final DistributionDataPoint journal = work.labelValues("journal");

    private static Histogram histogram(String name, String help) {
        return Histogram.builder()
                .name(name)
                .help(help)
                .unit(Unit.SECONDS)
                .labelNames("phase")
                .classicOnly()
                .withoutExemplars()
                .classicUpperBounds(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5)
                .build();
    }

    /// {@return the time now}
    static long since(long nanos, DistributionDataPoint phase) {
        long now = System.nanoTime();
        phase.observe((now - nanos) / 1e9);
        return now;
    }

    /// The same for work of which most takes microseconds.
    static void sinceIfLong(long nanos, DistributionDataPoint phase) {
        if (System.nanoTime() - nanos > 1_000_000) {
            since(nanos, phase);
        }
    }

    public void register(PrometheusRegistry registry) {
        registry.register(requests);
        registry.register(work);
    }
}
