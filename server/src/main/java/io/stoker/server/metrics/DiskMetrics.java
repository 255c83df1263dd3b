package io.stoker.server.metrics;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.model.NodeState;
import io.stoker.server.view.Views;
import java.io.File;
import java.nio.file.Path;
import java.util.Optional;

/// How full the disks of the nodes and of this controller are.
final class DiskMetrics {
    private volatile Optional<File> data = Optional.empty();

    DiskMetrics(PrometheusRegistry registry, Views views) {
        GaugeWithCallback.builder()
                .name("stoker_disk_free_ratio")
                .help("Free share of this controller's data disk, and of the fullest node's disk")
                .labelNames("kind")
                .callback(gauge -> {
                    gauge.call(
                            views.nodes().stream()
                                    .filter(node -> node.state() != NodeState.LOST)
                                    .flatMap(node -> views.disk(node.id()).stream())
                                    .mapToDouble(one -> (double) one.freeBytes() / one.totalBytes())
                                    .min()
                                    .orElse(1),
                            "node");
                    data.ifPresent(own ->
                            gauge.call(
                                    (double) own.getUsableSpace() / own.getTotalSpace(),
                                    "controller"));
                })
                .register(registry);
        GaugeWithCallback.builder()
                .name("stoker_early_deletion_timestamp_seconds")
                .help(
                        "When a node last deleted logs, outputs or checkpoints before their time; only for nodes that did")
                .labelNames("node")
                .callback(gauge ->
                        views.nodes()
                                .forEach(node ->
                                        views.disk(node.id())
                                                .filter(disk -> disk.deletedEarlyAt() > 0)
                                                .ifPresent(disk ->
                                                        gauge.call(
                                                                disk.deletedEarlyAt() / 1e3,
                                                                node.spec().name()))))
                .register(registry);
    }

    void watch(Path directory) {
        data = Optional.of(directory.toFile());
    }
}
