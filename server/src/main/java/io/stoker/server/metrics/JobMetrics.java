package io.stoker.server.metrics;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.control.forecast.Calibration;
import io.stoker.control.forecast.StartEstimate;
import io.stoker.model.ArrayRules;
import io.stoker.model.Cause;
import io.stoker.model.JobState;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.event.Event;
import io.stoker.model.event.NodeFaultEvent;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.health.FaultReport;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.Roster;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.worker.Replacement;
import io.stoker.model.worker.WorkerState;
import io.stoker.server.view.Ranks;
import io.stoker.server.view.Views;
import io.stoker.server.view.Views.Recorded;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// Counts what happens to jobs, nodes and GPUs. Soft state: counters start at 0 with the process,
/// as Prometheus expects. Fed by the brain's thread.
final class JobMetrics implements Views.EventListener {

    private final JobMeters meters;
    private final Views views;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Long, JobTrack> jobs = new HashMap<>();
    private final Map<Long, AttemptTrack> attempts = new HashMap<>();

    JobMetrics(PrometheusRegistry registry, Views views) {
        this.meters = new JobMeters(registry);
        this.views = views;
    }

    /// Takes over the jobs that were there before the first event.
    void catchUp(Views now) {
        lock.lock();
        try {
            for (JobImage job : now.jobs()) {
                if (!job.state().terminal() && !jobs.containsKey(job.id())) {
                    catchUp(job);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void catchUp(JobImage job) {
        JobTrack track = new JobTrack(job.spec(), job.submittedAt());
        job.tasks()
                .ifPresent(tasks ->
                        track.waitingTasks =
                                job.spec().array().orElseThrow().count() - tasks.left().size());
        jobs.put(job.id(), track);
        if (job.attempts().isEmpty()) {
            return;
        }
        AttemptImage image = job.attempts().getLast();
        AttemptTrack attempt = new AttemptTrack(track, image.placedAt());
        attempt.startedAt = image.startedAt();
        attempt.firstWorkerAt = image.startedAt();
        attempt.endedAt = image.endedAt();
        attempt.cause = image.cause().orElse(Cause.SUCCESS);
        for (WorkerImage worker : image.workers()) {
            if (worker.holding()) {
                AttemptTrack.Hold hold = hold(worker.allocation());
                hold.joinedAt = worker.joinedAt();
                hold.startedAt = worker.startedAt();
                hold.leftAt = worker.leftAt();
                hold.bookedAt = worker.bookedAt();
                attempt.holds.put(worker.allocation().rank(), hold);
            }
        }
        if (!attempt.holds.isEmpty()) {
            attempts.put(image.epoch(), attempt);
            track.liveEpoch = image.epoch();
        }
    }

    @Override
    public void onEvent(Recorded recorded) {
        lock.lock();
        try {
            meters.events.labelValues(recorded.event().getClass().getSimpleName()).inc();
            take(recorded.at(), recorded.event());
        } finally {
            lock.unlock();
        }
    }

    private void take(long at, Event event) {
        switch (event) {
            case Event.JobSubmitted e -> submitted(at, e);
            case Event.JobReopened e -> views.job(e.jobId()).ifPresent(job -> reopened(at, job));
            case Event.TaskDiverged e -> diverged(e);
            case Event.QueueOfJobChanged e when jobs.get(e.jobId()) instanceof JobTrack job ->
                    job.queue = e.queue();
            case PodEvent e -> podsChanged(at, e);
            case Event.WorkerExited e -> exited(e);
            case Event.DeadlineAtRisk e -> {
                JobTrack job = jobs.get(e.jobId());
                if (job != null) {
                    meters.deadlinesAtRisk.labelValues(job.queue).inc();
                }
            }
            case Event.GangPlaced e -> placed(at, e);
            case Event.GangGrown e -> grown(at, e);
            case Event.GangShrunk e -> shrunk(at, e);
            case ReplacementEvent.WorkerReplaced e -> replaced(e.jobId(), e.replacement(), true);
            case ReplacementEvent.ReplacementCancelled e ->
                    replaced(e.jobId(), e.replacement(), false);
            case Event.WorkerStarted e -> workerStarted(at, e);
            case Event.JobStarted e -> started(at, e.jobId());
            case Event.AttemptEnded e -> attemptEnded(at - e.agoMillis(), e);
            case Event.AllocationReleased e -> released(at - e.agoMillis(), e);
            case Event.JobRequeued e -> requeued(e);
            case Event.JobFinished e -> finished(at - e.agoMillis(), e);
            case Event.QueueDeleted e -> meters.removeQueue(e.name());
            case Event.NodeJoined _ -> moved("none", "up", "joined");
            case Event.NodeReturned _ -> moved("lost", "up", "returned");
            case Event.NodeSuspected _ -> moved("up", "suspect", "silence");
            case Event.NodeCleared _ -> moved("suspect", "up", "heartbeat");
            case Event.NodeLost _ -> moved("suspect", "lost", "lease");
            case Event.NodeDrained e -> drained(e);
            case NodeFaultEvent.NodeAvoided _ -> meters.failingNodes.inc();
            case Event.NodeUndrained _ -> moved("drained", "up", "request");
            case Event.NodeRemoved _ -> moved("lost", "none", "request");
            case Event.FaultOpened e -> fault(e.fault());
            case Event.CheckpointReported e -> CheckpointCounts.take(meters, e);
            case Event.CheckpointMissed e ->
                    meters.checkpoints
                            .labelValues("unanswered", CheckpointCounts.word(e.asked().why()))
                            .inc();
            case Event.GangClaimed _ -> meters.decisions.labelValues("claim").inc();
            default -> {
                // Counted by type only.
            }
        }
    }

    private void drained(Event.NodeDrained e) {
        moved("up", "drained", "request");
        if (e.source().equals(DrainSource.FAILING_JOBS)) {
            meters.failingNodes.inc();
        }
    }

    private void exited(Event.WorkerExited e) {
        held(e.epoch(), e.rank()).ifPresent(hold -> hold.exit = e.exit().cause());
        if (e.exit().refused()) {
            Ranks.of(views, e.jobId(), e.epoch()).workers().stream()
                    .skip(e.rank())
                    .findFirst()
                    .flatMap(worker -> views.node(worker.allocation().nodeId()))
                    .ifPresent(node -> meters.refusedStarts.labelValues(node.spec().name()).inc());
        }
    }

    private void podsChanged(long at, PodEvent event) {
        switch (event) {
            case PodEvent.JobReshaped e when jobs.get(e.jobId()) instanceof JobTrack job -> {
                job.queue = e.spec().queue();
                job.priorityClass = JobTrack.priorityClass(e.spec().priority());
            }
            case PodEvent.WorkerMoved e
                    when attempts.get(e.epoch()) instanceof AttemptTrack attempt ->
                    exchange(at, attempt, e.to());
            case PodEvent.WorkerLeft e ->
                    held(e.epoch(), e.rank()).ifPresent(hold -> hold.leftAlone = true);
            default -> {}
        }
    }

    private void exchange(long at, AttemptTrack attempt, Allocation to) {
        AttemptTrack.Hold hold = hold(to);
        AttemptTrack.Hold old = attempt.holds.put(to.rank(), hold);
        if (old == null) {
            return;
        }
        hold.bookedAt = old.bookedAt;
        if (old.gpuMilli != hold.gpuMilli) {
            long ran = old.ranFrom(attempt, at);
            countHeld(attempt, old, ran, at);
            worked(attempt.job, Cause.SUCCESS, gpuSeconds(old, at - ran));
            hold.bookedAt = at;
        }
    }

    private Optional<AttemptTrack.Hold> held(long epoch, int rank) {
        return Optional.ofNullable(attempts.get(epoch)).map(attempt -> attempt.holds.get(rank));
    }

    private void submitted(long at, Event.JobSubmitted e) {
        JobTrack job = new JobTrack(e.spec(), at);
        job.waitingTasks = e.spec().array().map(ArrayRules::count).orElse(0);
        jobs.put(e.jobId(), job);
        meters.submitted.labelValues(job.queue, job.kind).inc(Math.max(1, job.waitingTasks));
    }

    private void reopened(long at, JobImage job) {
        JobTrack track = new JobTrack(job.spec(), at);
        track.waitingTasks = job.waitingCount();
        jobs.put(job.id(), track);
    }

    private void diverged(Event.TaskDiverged e) {
        JobTrack array = jobs.get(e.arrayId());
        if (array != null) {
            // The count of a reopened array is that of the views, which may be ahead.
            array.waitingTasks = Math.max(0, array.waitingTasks - 1);
            jobs.put(e.jobId(), array.ofTask());
        }
    }

    private void placed(long at, Event.GangPlaced e) {
        meters.decisions.labelValues("place").inc();
        meters.locality.labelValues(level(e.workers())).inc();
        JobTrack job = jobs.get(e.jobId());
        if (job == null) {
            return;
        }
        meters.queueWait
                .labelValues(job.queue, job.priorityClass)
                .observe(seconds(at - e.queuedAt()));
        views.firstEstimate(e.jobId()).ifPresent(estimate -> compare(job, estimate, at));
        AttemptTrack attempt = new AttemptTrack(job, at);
        e.workers().forEach(worker -> attempt.holds.put(worker.rank(), hold(worker)));
        attempts.put(e.epoch(), attempt);
        job.liveEpoch = e.epoch();
    }

    private void compare(JobTrack job, StartEstimate estimate, long at) {
        Calibration one = Calibration.NONE.and(estimate, at);
        String covered = one.starts() == 0 ? "open" : one.insideRatio() == 1 ? "true" : "false";
        meters.startCovered.labelValues(job.queue, covered).inc();
        estimate.p50At()
                .ifPresent(median ->
                        meters.startError
                                .labelValues(job.queue)
                                .observe(seconds(Math.abs(at - median))));
    }

    private void grown(long at, Event.GangGrown e) {
        Roster roster = Ranks.of(views, e.jobId(), e.epoch()).roster();
        if (e.joining().stream().allMatch(one -> roster.entry(one.rank()).replaces() < 0)) {
            meters.resizes.labelValues("grow").inc();
        }
        AttemptTrack attempt = attempts.get(e.epoch());
        if (attempt != null) {
            for (Allocation worker : e.joining()) {
                AttemptTrack.Hold hold = hold(worker);
                hold.joinedAt = at;
                attempt.holds.put(worker.rank(), hold);
            }
        }
    }

    private void shrunk(long at, Event.GangShrunk e) {
        Roster roster = Ranks.of(views, e.jobId(), e.epoch()).roster();
        boolean replaced =
                !e.leaving().stream().allMatch(roster::hasJoined)
                        || Stream.concat(
                                        roster.open().stream(),
                                        roster.closed().stream()
                                                .filter(one -> one.closedAt() >= at))
                                .anyMatch(one -> e.leaving().contains(one.member()));
        if (!replaced) {
            meters.resizes.labelValues("shrink").inc();
        }
        AttemptTrack attempt = attempts.get(e.epoch());
        if (attempt != null) {
            for (int rank : e.leaving()) {
                AttemptTrack.Hold hold = attempt.holds.get(rank);
                if (hold != null) {
                    hold.leftAt = at;
                }
            }
        }
    }

    private void replaced(long jobId, Replacement one, boolean joined) {
        Cause cause = one.exit().cause();
        if (jobs.get(jobId) instanceof JobTrack job) {
            meters.replacements
                    .labelValues(
                            job.queue,
                            cause == Cause.RESIZED ? "group" : word(cause),
                            joined ? "replaced" : "cancelled")
                    .inc();
        }
        if (joined && cause.blame() == Cause.Blame.INFRASTRUCTURE) {
            meters.recovery
                    .labelValues("replace")
                    .observe(seconds(one.closedAt() - one.requestedAt()));
        }
    }

    private AttemptTrack.Hold hold(Allocation worker) {
        List<GpuSpec> gpus =
                views.node(worker.nodeId()).map(node -> node.spec().gpus()).orElse(List.of());
        int first = worker.chargedGpu();
        return new AttemptTrack.Hold(
                worker.gpuMilli(), first < gpus.size() ? gpus.get(first).type() : "none");
    }

    private String level(List<Allocation> workers) {
        Set<Integer> nodes = new HashSet<>();
        Set<String> racks = new HashSet<>();
        Set<String> blocks = new HashSet<>();
        for (Allocation worker : workers) {
            if (blocks.size() > 1) {
                break;
            }
            nodes.add(worker.nodeId());
            Optional<NodeImage> node = views.node(worker.nodeId());
            blocks.add(node.map(one -> one.spec().block()).orElse(""));
            racks.add(node.map(one -> one.spec().block() + "/" + one.spec().rack()).orElse(""));
        }
        if (nodes.size() <= 1) {
            return "node";
        }
        if (racks.size() <= 1) {
            return "rack";
        }
        return blocks.size() <= 1 ? "block" : "cluster";
    }

    private void workerStarted(long at, Event.WorkerStarted e) {
        AttemptTrack attempt = attempts.get(e.epoch());
        AttemptTrack.Hold hold = attempt == null ? null : attempt.holds.get(e.rank());
        if (hold != null) {
            hold.startedAt = at;
        }
        if (attempt != null && attempt.firstWorkerAt == 0) {
            attempt.firstWorkerAt = at;
            meters.bind.observe(seconds(at - attempt.placedAt));
        }
    }

    private void started(long at, long jobId) {
        JobTrack job = jobs.get(jobId);
        if (job == null) {
            return;
        }
        meters.started.labelValues(job.queue, job.kind).inc();
        AttemptTrack attempt = attempts.get(job.liveEpoch);
        if (attempt != null) {
            attempt.startedAt = at;
            meters.startup.labelValues(job.queue, "launch").observe(seconds(at - attempt.placedAt));
        }
        if (job.interruptedAt != 0) {
            meters.recovery.labelValues("restart").observe(seconds(at - job.interruptedAt));
            job.interruptedAt = 0;
        }
    }

    private void attemptEnded(long at, Event.AttemptEnded e) {
        AttemptTrack attempt = attempts.get(e.epoch());
        if (attempt == null) {
            return;
        }
        attempt.endedAt = at;
        attempt.cause = e.cause();
        JobTrack job = attempt.job;
        if (attempt.workOfLeavers > 0) {
            worked(job, attempt.cause, attempt.workOfLeavers);
        }
        if (attempt.startedAt != 0) {
            job.ranMillis = at - attempt.startedAt;
            meters.run.labelValues(job.queue, job.kind).observe(seconds(at - attempt.startedAt));
        }
        switch (e.cause().blame()) {
            case INFRASTRUCTURE -> {
                meters.interruptions.labelValues(job.queue, word(e.cause())).inc();
                meters.failures.labelValues(job.queue, word(e.cause())).inc();
                job.interruptedAt = at;
            }
            case JOB -> meters.failures.labelValues(job.queue, word(e.cause())).inc();
            case NOBODY -> {}
        }
        if (attempt.holds.isEmpty()) {
            attempts.remove(e.epoch());
        }
    }

    private void countHeld(AttemptTrack attempt, AttemptTrack.Hold hold, long ran, long until) {
        JobTrack job = attempt.job;
        long began = hold.heldFrom(attempt);
        meters.allocatedSeconds
                .labelValues(hold.gpuType, job.queue, job.kind)
                .inc(gpuSeconds(hold, until - began));
        meters.badput.labelValues(job.queue, "startup").inc(gpuSeconds(hold, ran - began));
    }

    private void released(long at, Event.AllocationReleased e) {
        AttemptTrack attempt = attempts.get(e.epoch());
        AttemptTrack.Hold hold = attempt == null ? null : attempt.holds.remove(e.rank());
        if (attempt == null || hold == null) {
            return;
        }
        JobTrack job = attempt.job;
        long began = hold.heldFrom(attempt);
        long ended = Math.min(at, Math.max(began, hold.endedAt(attempt, at)));
        long ran = hold.ranFrom(attempt, ended);
        countHeld(attempt, hold, ran, at);
        meters.badput.labelValues(job.queue, "draining").inc(gpuSeconds(hold, at - ended));
        Ranks ranks = Ranks.of(views, e.jobId(), e.epoch());
        boolean spare =
                e.rank() < ranks.workers().size()
                        && ranks.workers().get(e.rank()).state() == WorkerState.SPARE;
        long idle = spare ? ended - ran : ranks.roster().idleMillis(e.rank(), ran, ended);
        if (idle > 0) {
            meters.badput
                    .labelValues(job.queue, spare ? "spare" : "replacement")
                    .inc(gpuSeconds(hold, idle));
        }
        double work = gpuSeconds(hold, ended - ran - idle);
        if (hold.leftAlone) {
            worked(job, hold.exit, work);
        } else if (attempt.endedAt == 0) {
            attempt.workOfLeavers += work; // Only the attempt's end says what it was worth.
        } else {
            worked(job, attempt.cause, work);
        }
        if (attempt.holds.isEmpty() && attempt.endedAt != 0) {
            attempts.remove(e.epoch());
        }
    }

    private void worked(JobTrack job, Cause cause, double work) {
        if (cause == Cause.SUCCESS || job.interactive) {
            meters.goodput.labelValues(job.queue, job.kind).inc(work);
        } else {
            meters.badput.labelValues(job.queue, "recompute").inc(work);
            meters.lostWork.labelValues(job.queue, word(cause)).inc(work);
        }
    }

    private void requeued(Event.JobRequeued e) {
        JobTrack job = jobs.get(e.jobId());
        if (job != null) {
            meters.restarts.labelValues(job.queue, word(e.cause())).inc();
        }
    }

    private void finished(long at, Event.JobFinished e) {
        JobTrack job = jobs.remove(e.jobId());
        if (job == null) {
            return;
        }
        meters.finished
                .labelValues(job.queue, job.kind, e.state().name().toLowerCase(Locale.ROOT))
                .inc(job.jobs());
        if (e.state() == JobState.REJECTED) {
            meters.decisions.labelValues("reject").inc();
        }
        if (e.state() == JobState.DEADLINE_MISSED) {
            meters.deadlineMisses.labelValues(job.queue).inc();
        }
        if (e.state() == JobState.COMPLETED && job.deadlineAt != 0) {
            meters.slack.labelValues(job.queue).observe(Math.max(0, seconds(job.deadlineAt - at)));
        }
        if (e.state() == JobState.COMPLETED && job.ranMillis > 0) {
            meters.slowdown
                    .labelValues(job.queue)
                    .observe((double) (at - job.submittedAt) / job.ranMillis);
        }
    }

    private void moved(String from, String to, String reason) {
        meters.transitions.labelValues(from, to, reason).inc();
    }

    private void fault(FaultReport fault) {
        meters.faults
                .labelValues(
                        fault.gpu() < 0 ? "node" : "gpu",
                        fault.kind().name().toLowerCase(Locale.ROOT),
                        fault.injected() ? "injected" : "real")
                .inc();
    }

    private static String word(Cause cause) {
        return cause == Cause.OUT_OF_MEMORY ? "oom" : cause.name().toLowerCase(Locale.ROOT);
    }

    private static double gpuSeconds(AttemptTrack.Hold hold, long millis) {
        return Math.max(0, millis) * hold.gpuMilli / 1e6;
    }

    private static double seconds(long millis) {
        return Math.max(0, millis) / 1000.0;
    }
}
