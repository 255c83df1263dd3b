package io.stoker.server.metrics;

import io.stoker.model.JobSpec;
import io.stoker.model.image.JobImage;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.pool.Pool;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.queue.Shape;
import io.stoker.server.view.Views;
import io.stoker.server.view.WaitReasons;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts waiting jobs by why they wait. Reasons change with each scheduling cycle, so none is
/// kept; but jobs that the scheduler cannot tell apart share one look-up. One thread at a time.
final class ReasonCounts {

    /// Beyond this, the groups that are known are forgotten, and new jobs form new ones.
    private static final int MAX_GROUPS = 50_000;

    private record Key(Shape.Key shape, int priority) {}

    private static final class Group {
        /// The [#round] in which `jobs` was counted.
        private long round;

        private int jobs;
    }

    private static final class Waiting {
        private final JobImage job;
        private final int jobs;
        private final boolean byShape;
        private @Nullable Group group;

        Waiting(JobImage job, int jobs) {
            this.job = job;
            this.jobs = jobs;
            this.byShape = WaitReasons.goesByShape(job);
        }
    }

    private final NavigableMap<Long, Waiting> waiting = new TreeMap<>();
    private final Map<Key, Group> groups = new HashMap<>();
    private long round;

    /// @param jobs how many waiting jobs it stands for
    void add(JobImage job, int jobs) {
        waiting.put(job.id(), new Waiting(job, jobs));
    }

    void remove(long jobId) {
        waiting.remove(jobId);
    }

    /// {@return how many of the `max` oldest jobs wait, by queue and by the reason's code}
    Map<String, Map<String, Integer>> count(Views views, int max) {
        round++;
        Optional<CycleReport> cycle = views.lastCycle();
        Set<Long> named = cycle.map(one -> one.reasons().namedJobs()).orElse(Set.of());
        List<Pool> pools = views.pools();
        Map<String, Map<String, Integer>> byQueue = new LinkedHashMap<>();
        List<Waiting> firstOfGroups = new ArrayList<>();
        var each = waiting.entrySet().iterator();
        for (int left = max; left > 0 && each.hasNext(); left--) {
            var next = each.next();
            Waiting one = next.getValue();
            if (!one.byShape || named.contains(next.getKey()) || resumes(pools, next.getKey())) {
                add(byQueue, one.job, one.jobs, () -> views.reason(one.job));
            } else if (groupOf(one).round == round) {
                groupOf(one).jobs += one.jobs;
            } else {
                groupOf(one).round = round;
                groupOf(one).jobs = one.jobs;
                firstOfGroups.add(one);
            }
        }
        Map<String, QueueSpec> queues = new HashMap<>();
        views.queues().forEach(queue -> queues.put(queue.name(), queue));
        for (Waiting one : firstOfGroups) {
            add(
                    byQueue,
                    one.job,
                    groupOf(one).jobs,
                    () -> WaitReasons.ofShape(one.job, queues, cycle, views.featureLevel()));
        }
        return byQueue;
    }

    private static boolean resumes(List<Pool> pools, long jobId) {
        return !pools.isEmpty()
                && pools.stream().anyMatch(pool -> pool.reasonFor(jobId).isPresent());
    }

    private Group groupOf(Waiting one) {
        if (one.group == null) {
            if (groups.size() >= MAX_GROUPS) {
                groups.clear();
            }
            JobSpec spec = one.job.spec();
            var key = new Key(Shape.Key.of(spec, one.job.avoidNodes(), true), spec.priority());
            one.group = groups.computeIfAbsent(key, _ -> new Group());
        }
        return one.group;
    }

    private static void add(
            Map<String, Map<String, Integer>> byQueue,
            JobImage job,
            int jobs,
            Supplier<PendingReason> reason) {
        String code;
        try {
            code = reason.get().code();
        } catch (RuntimeException moved) {
            // The scheduler's queue is soft state that may change under the look-up.
            code = "NotEvaluated";
        }
        byQueue.computeIfAbsent(job.spec().queue(), _ -> new LinkedHashMap<>())
                .merge(code, jobs, Integer::sum);
    }
}
