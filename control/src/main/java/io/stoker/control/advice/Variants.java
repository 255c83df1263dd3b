package io.stoker.control.advice;

import io.stoker.control.decide.JobAdmission;
import io.stoker.control.state.ClusterState;
import io.stoker.model.ArrayTask;
import io.stoker.model.ArrayTaskBuilder;
import io.stoker.model.ElasticRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.TimeRulesBuilder;
import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.policy.PriorityClass;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.reservation.ReservationImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Small changes of a job that might let it start, one thing at a time. Within one kind the
/// smallest change comes first.
final class Variants {

    private static final int HIGHEST_CLASS = 1_000;

    private Variants() {}

    /// A job with one thing changed.
    ///
    /// @param kind what was changed, as the job file calls it
    /// @param value what it was changed to
    record Change(String kind, String value, JobSpec spec) {

        /// {@return what to write in the job file}
        String words() {
            return kind + ": " + value;
        }
    }

    static List<Change> of(JobSpec spec, ClusterState state) {
        List<Change> changes = new ArrayList<>();
        reservation(spec, state, changes);
        throttle(spec, changes);
        topology(spec, changes);
        gpus(spec, changes);
        workers(spec, changes);
        fewerGpus(spec, changes);
        host(spec, changes);
        boolean budget = state.scheduling().running().tenants().hasBudget(spec.queue());
        if (!state.policy().backfill().equals("none")
                || !state.reservations().isEmpty()
                || budget) {
            limit(spec, changes);
        }
        int highest = QueueAdmission.of(spec.queue(), state.queues()::get).capped(HIGHEST_CLASS);
        if (spec.priority() < highest) {
            changes.add(
                    new Change(
                            "priority", PriorityClass.text(highest), spec.withPriority(highest)));
        }
        for (String queue : state.queues().keySet()) {
            JobSpec moved = JobAdmission.withDefaults(state, spec.withQueue(queue));
            if (!queue.equals(spec.queue()) && JobAdmission.queueRefuses(state, moved).isEmpty()) {
                changes.add(new Change("queue", queue, moved));
            }
        }
        // A job file with such a change would be refused.
        WorkerRetries.of(spec)
                .ifPresent(rules -> changes.removeIf(one -> rules.problem(one.spec()).isPresent()));
        return changes;
    }

    /// Out of the reservation that it names, or into one that it may use.
    private static void reservation(JobSpec spec, ClusterState state, List<Change> changes) {
        if (spec.reservation().isPresent()) {
            changes.add(
                    new Change(
                            "reservation",
                            "none",
                            spec.toBuilder().reservation(Optional.empty()).build()));
        }
        for (ReservationImage one : state.reservations().values()) {
            Optional<String> name = Optional.of(one.spec().name());
            if (one.spec().admits(spec.queue(), spec.user()) && !name.equals(spec.reservation())) {
                changes.add(
                        new Change(
                                "reservation",
                                one.spec().name(),
                                spec.toBuilder().reservation(name).build()));
            }
        }
    }

    private static void throttle(JobSpec spec, List<Change> changes) {
        if (spec.task().isPresent() && spec.task().get().throttle() > 0) {
            ArrayTask task = spec.task().get();
            ArrayTask free = ArrayTaskBuilder.builder(task).throttle(0).build();
            changes.add(
                    new Change(
                            "array",
                            "without %" + task.throttle(),
                            spec.toBuilder().task(Optional.of(free)).build()));
        }
    }

    private static void topology(JobSpec spec, List<Change> changes) {
        TopologyRules rules = spec.topology();
        if (rules.required().isPresent()) {
            TopologyRules softer =
                    rules.toBuilder()
                            .required(Optional.empty())
                            .preferred(rules.required())
                            .preferredForMillis(0)
                            .spares(0)
                            .build();
            changes.add(
                    new Change(
                            "topology.preferred",
                            rules.required().get().word() + " instead of required",
                            spec.withTopology(softer)));
        }
        if (!rules.isNone()) {
            changes.add(new Change("topology", "none", spec.withTopology(TopologyRules.NONE)));
        }
    }

    private static void gpus(JobSpec spec, List<Change> changes) {
        GpuRequest gpus = spec.worker().gpus();
        if (!spec.roles().isEmpty()) {
            return;
        }
        if (!gpus.types().isEmpty()) {
            changes.add(new Change("gpus.types", "any", with(spec, gpus.withTypes(List.of()))));
        }
        if (gpus.memoryMib() > 0) {
            changes.add(new Change("gpus.memory", "any", with(spec, gpus.withMemoryMib(0))));
        }
        for (int count = gpus.count() / 2; count >= 1; count /= 2) {
            int workers = spec.workers() * (gpus.count() / count);
            if (gpus.count() % count == 0 && workers <= JobSpec.MAX_WORKERS && plain(spec)) {
                JobSpec narrower = with(spec.withWorkers(workers), gpus.withCount(count));
                changes.add(
                        new Change(
                                "gpus per worker",
                                "%d, and workers: %d".formatted(count, workers),
                                narrower));
            }
        }
    }

    /// Fewer GPUs for each worker, in eighths.
    private static void fewerGpus(JobSpec spec, List<Change> changes) {
        GpuRequest gpus = spec.worker().gpus();
        for (int eighths = 7; eighths >= 1 && spec.roles().isEmpty(); eighths--) {
            int count = gpus.count() * eighths / 8;
            if (count >= 1 && count < gpus.count()) {
                changes.add(
                        new Change(
                                "gpus",
                                Integer.toString(count),
                                with(spec, gpus.withCount(count))));
            }
        }
    }

    private static boolean plain(JobSpec spec) {
        return !spec.elastic().active() && spec.topology().segmentWorkers() == 0;
    }

    private static void workers(JobSpec spec, List<Change> changes) {
        if (!spec.roles().isEmpty() || spec.topology().segmentWorkers() > 0) {
            return;
        }
        for (int eighths = 7; eighths >= 1; eighths--) {
            int workers = spec.workers() * eighths / 8;
            if (workers >= 1 && workers < spec.workers() && !spec.elastic().active()) {
                changes.add(
                        new Change(
                                "workers", Integer.toString(workers), spec.withWorkers(workers)));
            }
        }
        if (spec.elastic().active() && spec.elastic().minWorkers() > 1) {
            changes.add(
                    new Change(
                            "elastic.min",
                            "1",
                            spec.withElastic(
                                    ElasticRulesBuilder.builder(spec.elastic())
                                            .minWorkers(1)
                                            .step(1)
                                            .build())));
        }
    }

    private static void host(JobSpec spec, List<Change> changes) {
        WorkerRequest worker = spec.worker();
        for (int eighths = 7; eighths >= 1; eighths--) {
            int cpu = (int) (worker.cpuMilli() * (long) eighths / 8);
            long memory = worker.memoryMib() * eighths / 8;
            if (worker.cpuMilli() > 0) {
                changes.add(
                        new Change(
                                "cpus",
                                String.format(java.util.Locale.ROOT, "%.3f", cpu / 1_000.0),
                                spec.withWorker(worker.withHost(cpu, worker.memoryMib()))));
            }
            if (worker.memoryMib() > 0) {
                changes.add(
                        new Change(
                                "memory",
                                "%dMi".formatted(memory),
                                spec.withWorker(worker.withHost(worker.cpuMilli(), memory))));
            }
        }
    }

    private static void limit(JobSpec spec, List<Change> changes) {
        TimeRules time = spec.time();
        long now = time.estimateMillis() == 0 ? 86_400_000 : time.estimateMillis();
        for (long limit = now / 2; limit >= 60_000; limit /= 2) {
            changes.add(
                    new Change(
                            "time.limit",
                            "%ds".formatted(limit / 1_000),
                            spec.withTime(
                                    TimeRulesBuilder.builder(time)
                                            .limitMillis(limit)
                                            .expectedMillis(limit)
                                            .build())));
        }
    }

    private static JobSpec with(JobSpec spec, GpuRequest gpus) {
        return spec.withWorker(spec.worker().withGpus(gpus));
    }
}
