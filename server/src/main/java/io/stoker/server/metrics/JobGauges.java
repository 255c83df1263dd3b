package io.stoker.server.metrics;

import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import io.stoker.model.JobState;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSpec;
import io.stoker.server.view.Views;
import java.lang.ref.SoftReference;
import java.util.Locale;
import java.util.Map;

/// Jobs and queues as they stand at a scrape.
final class JobGauges {

    /// Most jobs whose reason is looked up in one scrape; the others of a queue count as `other`.
    private static final int MOST_REASONS = 20_000;

    /// Most series of the join between nodes and jobs.
    private static final int MOST_JOINS = 5_000;

    private final Gauge jobs;
    private final Gauge pending;
    private final Gauge pendingGpus;
    private final Gauge largestGang;
    private final Gauge oldest;
    private final Gauge held;
    private final Gauge depth;
    private final InfoSeries queueInfo;
    private final Gauge allocated;
    private final InfoSeries nodeJob;

    /// Soft, because it keeps old images alive once nobody scrapes.
    private SoftReference<JobCounts> kept = new SoftReference<>(null);

    JobGauges(PrometheusRegistry registry) {
        jobs =
                ClusterGauges.gauge(
                        registry, "stoker_jobs", "Jobs that are known", "queue", "state");
        pending =
                ClusterGauges.gauge(
                        registry,
                        "stoker_pending_jobs",
                        "Waiting jobs, by why they wait",
                        "queue",
                        "reason");
        pendingGpus =
                ClusterGauges.gauge(
                        registry,
                        "stoker_pending_gpus",
                        "GPUs that waiting jobs want",
                        "queue",
                        "gpu_type");
        largestGang =
                ClusterGauges.gauge(
                        registry,
                        "stoker_pending_largest_gang_gpus",
                        "GPUs that the largest waiting job wants",
                        "queue");
        oldest =
                Gauge.builder()
                        .name("stoker_oldest_pending_job_age_seconds")
                        .unit(Unit.SECONDS)
                        .help("How long the job has waited that waits longest")
                        .labelNames("queue")
                        .register(registry);
        held =
                ClusterGauges.gauge(
                        registry, "stoker_jobs_held", "Pending jobs that are held", "queue", "by");
        depth =
                ClusterGauges.gauge(
                        registry,
                        "stoker_scheduler_queue_depth",
                        "Waiting jobs that may start",
                        "queue");
        queueInfo =
                new InfoSeries(
                        registry,
                        "stoker_queue_info",
                        "Queues and their place",
                        "queue",
                        "parent",
                        "root",
                        "paused");
        allocated =
                ClusterGauges.gauge(
                        registry,
                        "stoker_queue_allocated_gpus",
                        "GPUs that a queue's jobs hold",
                        "queue",
                        "gpu_type");
        nodeJob =
                new InfoSeries(
                        registry,
                        "stoker_node_job_info",
                        "Which job is on which node, for joins",
                        "node",
                        "job",
                        // Prometheus keeps `job` for the name of the scrape.
                        "job_id",
                        "queue");
    }

    void look(Views views, long now) {
        JobCounts counts = kept.get() instanceof JobCounts known ? known : new JobCounts();
        // Sums that a failed update has left are never used.
        kept.clear();
        counts.update(views);
        kept = new SoftReference<>(counts);
        clear();
        for (QueueSpec queue : views.queues()) {
            info(queue, views);
            if (!counts.byQueue.containsKey(queue.name())) {
                show(queue.name(), new JobCounts.Sums(), now);
            }
        }
        counts.byQueue.forEach((queue, sums) -> show(queue, sums, now));
        showReasons(views, counts);
        showJoins(counts);
        queueInfo.show();
    }

    private void showReasons(Views views, JobCounts counts) {
        Map<String, Map<String, Integer>> byQueue = counts.reasons.count(views, MOST_REASONS);
        counts.byQueue.forEach((queue, sums) -> {
            int others = sums.states[JobState.PENDING.ordinal()];
            for (var reason : byQueue.getOrDefault(queue, Map.of()).entrySet()) {
                pending.labelValues(queue, reason.getKey()).set(reason.getValue());
                others -= reason.getValue();
            }
            if (others > 0) {
                pending.labelValues(queue, "other").set(others);
            }
        });
    }

    private void showJoins(JobCounts counts) {
        int joins = 0;
        for (JobCounts.Holder holder : counts.holders.values()) {
            String id = Long.toString(holder.jobId());
            for (JobCounts.Place place : holder.places()) {
                if (place.node().isPresent() && joins++ < MOST_JOINS) {
                    nodeJob.add(place.node().get(), id, id, holder.queue());
                }
            }
            if (joins >= MOST_JOINS) {
                break;
            }
        }
        nodeJob.show();
    }

    private void clear() {
        for (Gauge gauge :
                new Gauge[] {
                    jobs, pending, pendingGpus, largestGang, oldest, held, depth, allocated
                }) {
            gauge.clear();
        }
    }

    private void info(QueueSpec queue, Views views) {
        String parent = QueuePath.parent(queue.name());
        String root = QueuePath.upward(queue.name()).getLast();
        queueInfo.add(
                queue.name(),
                parent,
                root,
                Boolean.toString(views.pausedBy(queue.name()).isPresent()));
    }

    private void show(String queue, JobCounts.Sums sums, long now) {
        for (JobState state : JobState.values()) {
            jobs.labelValues(queue, state.name().toLowerCase(Locale.ROOT))
                    .set(sums.states[state.ordinal()]);
        }
        sums.wanted.forEach(
                (type, all) -> pendingGpus.labelValues(queue, type).set(all.gpuMilli() / 1000.0));
        sums.allocated.forEach(
                (type, all) -> allocated.labelValues(queue, type).set(all.gpuMilli() / 1000.0));
        boolean none = sums.sizes.isEmpty();
        largestGang.labelValues(queue).set(none ? 0 : sums.sizes.lastKey() / 1000.0);
        oldest.labelValues(queue)
                .set(
                        sums.queuedAt.isEmpty()
                                ? 0
                                : Math.max(0, now - sums.queuedAt.firstKey()) / 1000.0);
        held.labelValues(queue, "user").set(sums.held);
        depth.labelValues(queue).set(sums.ready);
    }
}
