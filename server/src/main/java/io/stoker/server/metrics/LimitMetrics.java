package io.stoker.server.metrics;

import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.api.policy.LimitUse;
import io.stoker.model.queue.QueueSpec;
import io.stoker.server.api.policy.LimitUses;
import io.stoker.server.view.Views;

/// The limits and budgets that queues set, read at a scrape.
final class LimitMetrics {

    private final Gauge limits;
    private final Gauge used;

    LimitMetrics(PrometheusRegistry registry) {
        limits =
                ClusterGauges.gauge(
                        registry,
                        "stoker_queue_limit",
                        "A limit or budget, in GPUs, jobs, MiB, Mbit/s, GPU-hours or dollars",
                        "queue",
                        "setting");
        used =
                ClusterGauges.gauge(
                        registry,
                        "stoker_queue_limit_used",
                        "What a queue and those below it use of it; absent for limits per user",
                        "queue",
                        "setting");
    }

    void look(Views views, long now) {
        limits.clear();
        used.clear();
        for (QueueSpec queue : views.queues()) {
            views.queueUse(queue.name())
                    .ifPresent(use -> LimitUses.of(use, now).forEach(this::show));
        }
    }

    private void show(LimitUse one) {
        limits.labelValues(one.queue(), one.setting()).set(one.limit());
        if (one.used() instanceof Double amount) {
            used.labelValues(one.queue(), one.setting()).set(amount);
        }
    }
}
