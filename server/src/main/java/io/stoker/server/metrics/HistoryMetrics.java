package io.stoker.server.metrics;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.server.view.Views;

/// Whether the history keeps up.
final class HistoryMetrics {

    private HistoryMetrics() {}

    static void register(PrometheusRegistry registry, Views views) {
        GaugeWithCallback.builder()
                .name("stoker_history_up")
                .help("1 while the history database takes writes and shows no damage")
                .callback(gauge ->
                        views.history().ifPresent(history -> gauge.call(history.up() ? 1 : 0)))
                .register(registry);
        GaugeWithCallback.builder()
                .name("stoker_history_backlog_entries")
                .help(
                        "Entries that wait to be written to the history; beyond 200,000 it gets a gap")
                .callback(gauge ->
                        views.history().ifPresent(history -> gauge.call(history.backlogSize())))
                .register(registry);
    }
}
