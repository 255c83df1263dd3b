package io.stoker.server.metrics;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.control.health.HealthStatus;
import io.stoker.control.health.NodeRisk;
import io.stoker.server.view.Views;
import java.util.function.Predicate;

/// Failure risk and how warnings turned out, read at each scrape.
final class HealthMetrics {
    private HealthMetrics() {}

    static void register(PrometheusRegistry registry, Views views) {
        nodes(
                registry,
                views,
                "stoker_health_at_risk_nodes",
                "Nodes whose risk of failing within 48 hours is 5 % or more",
                NodeRisk::atRisk);
        nodes(
                registry,
                views,
                "stoker_health_repeat_offender_nodes",
                "Nodes with three incidents in 28 days",
                NodeRisk::repeatOffender);
        nodes(
                registry,
                views,
                "stoker_health_finding_nodes",
                "Nodes that report a finding",
                risk -> !risk.findings().isEmpty());
        CounterWithCallback.builder()
                .name("stoker_health_outcomes_total")
                .help(
                        "Warnings that a failure followed, false alarms, and failures without a warning")
                .labelNames("outcome")
                .callback(counter -> {
                    HealthStatus.Score score = views.health().score();
                    counter.call(score.hits(), "hit");
                    counter.call(score.falseAlarms(), "false_alarm");
                    counter.call(score.failures() - score.hits(), "missed");
                })
                .register(registry);
    }

    private static void nodes(
            PrometheusRegistry registry,
            Views views,
            String name,
            String help,
            Predicate<NodeRisk> counted) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(gauge ->
                        gauge.call(
                                views.health().nodes().values().stream().filter(counted).count()))
                .register(registry);
    }
}
