package io.stoker.server.metrics;

import io.stoker.model.InputRules;
import io.stoker.model.JobState;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.feature.PodJob;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.server.view.Views;
import io.stoker.server.wait.ChangedJobs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sums of each queue's jobs, kept from one scrape to the next. Images are immutable, so only a job
/// with another image is counted again. One scrape at a time.
final class JobCounts {

    /// @param gpuMilli of so many `parts`, which may be 0 GPUs each
    record Amount(long parts, long gpuMilli) {}

    /// What one worker holds.
    record Place(Optional<String> node, String gpuType, int gpuMilli) {}

    record Holder(long jobId, String queue, List<Place> places) {}

    static final class Sums {
        final int[] states = new int[JobState.values().length];
        final Map<String, Amount> wanted = new LinkedHashMap<>();
        final Map<String, Amount> allocated = new LinkedHashMap<>();

        /// How many waiting jobs have each size in thousandths of a GPU, and each time of queueing.
        final NavigableMap<Long, Integer> sizes = new TreeMap<>();

        final NavigableMap<Long, Integer> queuedAt = new TreeMap<>();
        int held;
        int ready;
        private int images;
    }

    final Map<String, Sums> byQueue = new LinkedHashMap<>();
    final ReasonCounts reasons = new ReasonCounts();
    final NavigableMap<Long, Holder> holders = new TreeMap<>();

    private Map<Long, JobImage> counted = new HashMap<>();
    private Optional<ChangedJobs.Mark> mark = Optional.empty();

    void update(Views views) {
        Optional<ChangedJobs> changes = views.changedJobs();
        Optional<ChangedJobs.Mark> before = mark;
        // Taken first, so that the next scrape sees what changes during this one.
        mark = changes.map(ChangedJobs::mark);
        changes.flatMap(all -> before.flatMap(all::since))
                .ifPresentOrElse(ids -> update(views, ids), () -> updateAll(views));
    }

    private void update(Views views, long[] ids) {
        for (long id : ids) {
            // Views.job would also find the tasks that have no record.
            JobImage job =
                    views.jobsAfter(id - 1, false)
                            .findFirst()
                            .filter(one -> one.id() == id)
                            .orElse(null);
            replace(views, job == null ? counted.remove(id) : counted.put(id, job), job);
        }
    }

    private void updateAll(Views views) {
        Map<Long, JobImage> left = counted;
        counted = HashMap.newHashMap(left.size());
        for (JobImage job : views.jobs()) {
            replace(views, left.remove(job.id()), job);
            counted.put(job.id(), job);
        }
        left.values().forEach(gone -> count(views, gone, -1));
    }

    @SuppressWarnings("ReferenceEquality") // Comparing the fields would cost more than counting.
    private void replace(Views views, @Nullable JobImage before, @Nullable JobImage after) {
        if (before == after) {
            return;
        }
        if (before != null) {
            count(views, before, -1);
        }
        if (after != null) {
            count(views, after, 1);
        }
    }

    /// {@return how many waiting jobs this stands for}: an array stands for its tasks that have no
    /// record of their own.
    private static int waiting(JobImage job) {
        return job.tasks()
                .map(tasks -> job.spec().array().orElseThrow().count() - tasks.left().size())
                .orElse(job.state() == JobState.PENDING ? 1 : 0);
    }

    /// @param sign 1 adds the job, and -1 takes it out
    private void count(Views views, JobImage job, int sign) {
        Sums sums = byQueue.computeIfAbsent(job.spec().queue(), _ -> new Sums());
        int tasks = waiting(job);
        if (job.tasks().isEmpty()) {
            sums.states[job.state().ordinal()] += sign;
        } else {
            sums.states[JobState.PENDING.ordinal()] += sign * tasks;
        }
        if (tasks > 0) {
            countWaiting(sums, job, sign * tasks);
            if (sign > 0) {
                reasons.add(job, tasks);
            } else {
                reasons.remove(job.id());
            }
        }
        // A node may have changed since, so what was added is remembered.
        Holder holder = sign > 0 ? holder(views, job) : holders.remove(job.id());
        if (holder != null && !holder.places().isEmpty()) {
            holder.places()
                    .forEach(one -> add(sums.allocated, one.gpuType(), sign, one.gpuMilli()));
            if (sign > 0) {
                holders.put(job.id(), holder);
            }
        }
        sums.images += sign;
        if (sums.images == 0) {
            byQueue.remove(job.spec().queue());
        }
    }

    private static void countWaiting(Sums sums, JobImage job, int jobs) {
        List<String> types = job.spec().worker().gpus().types();
        long milli = job.spec().totalGpuMilli();
        add(sums.wanted, types.isEmpty() ? "any" : types.getFirst(), jobs, milli);
        sums.sizes.merge(milli, jobs, (a, b) -> a + b == 0 ? null : a + b);
        if (!job.blocked()) {
            sums.queuedAt.merge(job.queuedAt(), jobs, (a, b) -> a + b == 0 ? null : a + b);
        }
        boolean isHeld = !job.heldBy().isEmpty();
        sums.held += isHeld ? jobs : 0;
        boolean waits =
                job.pausedUntil() != 0
                        || PodJob.waits(job.spec())
                        || ReplicaTemplate.isRollout(job.spec())
                        || InputRules.of(job.spec()).awaited() != 0;
        sums.ready += isHeld || waits ? 0 : jobs;
    }

    private static void add(Map<String, Amount> byType, String type, int parts, long milliEach) {
        byType.merge(
                type,
                new Amount(parts, parts * milliEach),
                (a, b) ->
                        a.parts() + b.parts() == 0
                                ? null
                                : new Amount(a.parts() + b.parts(), a.gpuMilli() + b.gpuMilli()));
    }

    private static Holder holder(Views views, JobImage job) {
        List<WorkerImage> workers =
                job.attempts().isEmpty() ? List.of() : job.attempts().getLast().workers();
        List<Place> places = new ArrayList<>();
        for (WorkerImage worker : workers) {
            if (worker.holding()) {
                Optional<NodeImage> node = views.node(worker.allocation().nodeId());
                int first = worker.allocation().chargedGpu();
                String type =
                        node.filter(one -> first < one.spec().gpus().size())
                                .map(one -> one.spec().gpus().get(first).type())
                                .orElse("none");
                places.add(
                        new Place(
                                node.map(one -> one.spec().name()),
                                type,
                                worker.allocation().gpuMilli()));
            }
        }
        return new Holder(job.id(), job.spec().queue(), places);
    }
}
