package io.stoker.server.metrics;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A metric that only says which combinations of labels there are. One scrape at a time.
///
/// The library's `Info` would copy all its series for each one that comes or goes.
final class InfoSeries {

    private final MetricMetadata metadata;
    private final String[] names;
    private Map<List<String>, InfoSnapshot.InfoDataPointSnapshot> shown = new LinkedHashMap<>();
    private Map<List<String>, InfoSnapshot.InfoDataPointSnapshot> next = new LinkedHashMap<>();
    private volatile InfoSnapshot snapshot;

    InfoSeries(PrometheusRegistry registry, String name, String help, String... labels) {
        metadata = new MetricMetadata(name.substring(0, name.lastIndexOf("_info")), help);
        names = labels;
        snapshot = new InfoSnapshot(metadata, List.of());
        registry.register((Collector) () -> snapshot);
    }

    /// Adds a combination to what the next [#show] shows.
    void add(String... values) {
        next.computeIfAbsent(
                List.of(values),
                key ->
                        shown.containsKey(key)
                                ? shown.get(key)
                                : new InfoSnapshot.InfoDataPointSnapshot(Labels.of(names, values)));
    }

    /// Shows what was added since the last time, and nothing else.
    void show() {
        snapshot = new InfoSnapshot(metadata, next.values());
        shown = next;
        next = new LinkedHashMap<>();
    }
}
