package io.stoker.server.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// The counters and histograms that events feed.
final class JobMeters {

    private static final double[] WAITS = {
        .01, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3600, 14_400, 86_400
    };
    private static final double[] SHORT = {
        .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60
    };
    private static final double[] SIZES = {1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12};
    private static final double[] RATIOS = {1, 1.1, 1.25, 1.5, 2, 3, 5, 10, 30, 100};

    final Counter events;
    final Counter submitted;
    final Counter started;
    final Counter finished;
    final Counter failures;
    final Counter deadlineMisses;
    final Counter decisions;
    final Counter locality;
    final Counter interruptions;
    final Counter restarts;
    final Counter resizes;
    final Counter replacements;
    final Counter allocatedSeconds;
    final Counter goodput;
    final Counter badput;
    final Counter lostWork;
    final Counter transitions;
    final Counter faults;
    final Counter refusedStarts;
    final Counter failingNodes;
    final Histogram queueWait;
    final Histogram startup;
    final Histogram run;
    final Histogram slack;
    final Histogram slowdown;
    final Histogram bind;
    final Histogram recovery;

    final Counter checkpoints;
    final Histogram checkpointSaving;
    final Histogram checkpointBytes;
    final Counter deadlinesAtRisk;
    final Histogram startError;
    final Counter startCovered;

    private final List<Consumer<String>> queueRemovers = new ArrayList<>();

    JobMeters(PrometheusRegistry registry) {
        checkpoints =
                counter(
                        registry,
                        "stoker_checkpoints_total",
                        "Reports about checkpoints, by what became of them and what they were for",
                        "result",
                        "trigger");
        checkpointSaving =
                histogram(
                        registry,
                        "stoker_checkpoint_duration_seconds",
                        "Time that saving a checkpoint took, where it is known",
                        SHORT);
        checkpointBytes =
                Histogram.builder()
                        .name("stoker_checkpoint_size_bytes")
                        .unit(Unit.BYTES)
                        .help("Size of checkpoints, or of their parts")
                        .classicUpperBounds(SIZES)
                        .register(registry);
        deadlinesAtRisk =
                counter(
                        registry,
                        "stoker_job_deadlines_at_risk_total",
                        "Promises of deadlines that could not be kept any more",
                        "queue");
        startError =
                histogram(
                        registry,
                        "stoker_job_start_estimate_error_seconds",
                        "How far the first estimate of a start (its median) was off",
                        WAITS,
                        "queue");
        startCovered =
                counter(
                        registry,
                        "stoker_job_start_estimate_covered_total",
                        "Starts by whether they came from P10 to P90 of the first estimate",
                        "queue",
                        "covered");
        events = counter(registry, "stoker_events_total", "Committed events", "type");
        submitted =
                counter(registry, "stoker_jobs_submitted_total", "Jobs accepted", "queue", "kind");
        started =
                counter(
                        registry,
                        "stoker_jobs_started_total",
                        "Attempts whose whole gang ran",
                        "queue",
                        "kind");
        finished =
                counter(
                        registry,
                        "stoker_jobs_finished_total",
                        "Jobs that reached a final state",
                        "queue",
                        "kind",
                        "outcome");
        failures =
                counter(
                        registry,
                        "stoker_job_failures_total",
                        "Attempts that ended badly, by whose fault",
                        "queue",
                        "category");
        deadlineMisses =
                counter(
                        registry,
                        "stoker_job_deadline_misses_total",
                        "Jobs that missed their deadline",
                        "queue");
        decisions =
                counter(
                        registry,
                        "stoker_scheduler_decisions_total",
                        "Decisions of the scheduler that were committed",
                        "action");
        locality =
                counter(
                        registry,
                        "stoker_placements_by_locality_total",
                        "Gangs placed, by the smallest domain that holds them",
                        "level");
        interruptions =
                counter(
                        registry,
                        "stoker_job_interruptions_total",
                        "Attempts ended through no fault of the job",
                        "queue",
                        "cause");
        resizes =
                counter(
                        registry,
                        "stoker_elastic_resizes_total",
                        "Running gangs that grew or shrank",
                        "direction");
        replacements =
                counter(
                        registry,
                        "stoker_worker_replacements_total",
                        "Replacements of single workers that have ended",
                        "queue",
                        "cause",
                        "outcome");
        restarts =
                counter(
                        registry,
                        "stoker_job_restarts_total",
                        "Returns to the queue",
                        "queue",
                        "cause");
        allocatedSeconds =
                seconds(
                        registry,
                        "stoker_gpu_allocated_seconds_total",
                        "GPU time held, counted when it is given back",
                        "gpu_type",
                        "queue",
                        "kind");
        goodput =
                seconds(
                        registry,
                        "stoker_gpu_goodput_seconds_total",
                        "GPU time of attempts that succeeded or were interactive",
                        "queue",
                        "kind");
        badput =
                seconds(
                        registry,
                        "stoker_gpu_badput_seconds_total",
                        "GPU time held without lasting work",
                        "queue",
                        "cause");
        lostWork =
                seconds(
                        registry,
                        "stoker_job_lost_work_gpu_seconds_total",
                        "GPU time of attempts whose work was thrown away",
                        "queue",
                        "cause");
        transitions =
                counter(
                        registry,
                        "stoker_node_state_transitions_total",
                        "Changes of nodes' states",
                        "from",
                        "to",
                        "reason");
        failingNodes =
                counter(
                        registry,
                        "stoker_failing_nodes_total",
                        "Times that a node was avoided or drained for failing work that runs elsewhere");
        refusedStarts =
                counter(
                        registry,
                        "stoker_refused_starts_total",
                        "Workers that a node could not start, and that another might",
                        "node");
        faults =
                counter(
                        registry,
                        "stoker_faults_total",
                        "Faults that were reported",
                        "component",
                        "class",
                        "source");
        queueWait =
                histogram(
                        registry,
                        "stoker_job_queue_wait_seconds",
                        "Time from being ready to placement",
                        WAITS,
                        "queue",
                        "priority_class");
        startup =
                histogram(
                        registry,
                        "stoker_job_startup_seconds",
                        "Time from placement until the whole gang runs",
                        SHORT,
                        "queue",
                        "phase");
        run =
                histogram(
                        registry,
                        "stoker_job_run_seconds",
                        "Time an attempt's gang ran",
                        WAITS,
                        "queue",
                        "kind");
        slack =
                histogram(
                        registry,
                        "stoker_job_deadline_slack_seconds",
                        "Time left to the deadline when a job ended",
                        WAITS,
                        "queue");
        slowdown =
                Histogram.builder()
                        .name("stoker_job_slowdown_ratio")
                        .help("Time from submission to the end over time run, of successful jobs")
                        .labelNames("queue")
                        .classicUpperBounds(RATIOS)
                        .register(registry);
        bind =
                histogram(
                        registry,
                        "stoker_bind_duration_seconds",
                        "Time from a placement until the first worker was reported running",
                        SHORT);
        recovery =
                histogram(
                        registry,
                        "stoker_recovery_seconds",
                        "Time from an interruption until the job runs again",
                        WAITS,
                        "strategy");
        removeWithQueue(slowdown::removeIf, "queue");
        decisions.initLabelValues("place");
        decisions.initLabelValues("claim");
        decisions.initLabelValues("reject");
        // A series that appears with its first event hides that event from `rate`.
        recovery.initLabelValues("restart");
        recovery.initLabelValues("replace");
    }

    /// Removes the series of a deleted queue.
    void removeQueue(String queue) {
        queueRemovers.forEach(remover -> remover.accept(queue));
    }

    private void removeWithQueue(
            Consumer<Function<List<String>, Boolean>> removeIf, String... labels) {
        int position = List.of(labels).indexOf("queue");
        if (position >= 0) {
            queueRemovers.add(
                    queue -> removeIf.accept(values -> values.get(position).equals(queue)));
        }
    }

    private Counter counter(
            PrometheusRegistry registry, String name, String help, String... labels) {
        Counter metric =
                Counter.builder().name(name).help(help).labelNames(labels).register(registry);
        removeWithQueue(metric::removeIf, labels);
        return metric;
    }

    private Counter seconds(
            PrometheusRegistry registry, String name, String help, String... labels) {
        Counter metric =
                Counter.builder()
                        .name(name)
                        .unit(Unit.SECONDS)
                        .help(help)
                        .labelNames(labels)
                        .register(registry);
        removeWithQueue(metric::removeIf, labels);
        return metric;
    }

    private Histogram histogram(
            PrometheusRegistry registry,
            String name,
            String help,
            double[] bounds,
            String... labels) {
        Histogram metric =
                Histogram.builder()
                        .name(name)
                        .unit(Unit.SECONDS)
                        .help(help)
                        .labelNames(labels)
                        .classicUpperBounds(bounds)
                        .register(registry);
        removeWithQueue(metric::removeIf, labels);
        return metric;
    }
}
