package io.stoker.control.state;

import io.stoker.control.bounds.Invariant;
import io.stoker.model.Admission;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.StopRules;
import io.stoker.model.TimeRulesBuilder;
import io.stoker.model.WaitFor;
import io.stoker.model.command.JobChanges;
import io.stoker.model.event.CheckpointsDiscarded;
import io.stoker.model.event.Event;
import io.stoker.model.event.FailingNodesChanged;
import io.stoker.model.event.InputAwaited;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.event.TrialReported;
import io.stoker.model.event.UseEvent;
import io.stoker.model.feature.IdleRule;
import io.stoker.model.feature.OperatorSetting;
import io.stoker.model.feature.RefusedNodes;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.reason.CancelSource;
import io.stoker.scheduler.reservation.Claims;
import java.util.List;
import java.util.Optional;

/// Applies the events of jobs, and keeps the queue in line with them.
final class JobEvolver {

    private JobEvolver() {}

    static void evolve(ClusterState state, long at, Event.JobEvent event) {
        if (event instanceof Event.JobSubmitted e) {
            submitted(state, at, e);
        } else if (event instanceof Event.TaskDiverged e) {
            ArrayEvolver.diverged(state, e);
        } else {
            Job job = job(state, event.jobId());
            evolve(state, at, job, event);
            state.largeJobs.changed(state, job);
        }
    }

    private static void evolve(ClusterState state, long at, Job job, Event.JobEvent event) {
        switch (event) {
            // The cases are tried in turn, so what happens to every job comes first.
            case Event.GangPlaced e -> AttemptEvolver.placed(state, at, job, e);
            case Event.WorkerStarted e ->
                    AttemptEvolver.workerStarted(at, worker(job, e.epoch(), e.rank()));
            case Event.JobStarted _ -> AttemptEvolver.started(state, at, job);
            case Event.WorkerExited e ->
                    AttemptEvolver.workerExited(state, at, worker(job, e.epoch(), e.rank()), e);
            case Event.AttemptEnded e -> AttemptEvolver.ended(state, at, job, e);
            case Event.AllocationReleased e ->
                    AttemptEvolver.released(state, at, worker(job, e.epoch(), e.rank()), e);
            case Event.JobFinished e -> finished(state, at, job, e);
            case Event.JobForgotten _ -> forgotten(state, job);
            case Event.JobRequeued e -> requeued(state, at, job, e);
            case Event.JobHeld e -> hold(state, job, e.by());
            case Event.JobReleased _ -> {
                job.released(state);
                hold(state, job, "");
            }
            case Event.JobResumed _ -> resumed(state, job);
            case Event.PriorityChanged e -> priorityChanged(state, job, e);
            case Event.JobReopened _ -> reopened(state, at, job);
            case Event.JobAmended e -> amended(state, at, job, e);
            case Event.GraceSkipped _ -> graceSkipped(state, job);
            case Event.NodeSelectorChanged e -> selectorChanged(state, job, e);
            case Event.RefusedNodesChanged e -> refuse(state, job, e.nodeIds(), e.retryAt(), false);
            case FailingNodesChanged e -> refuse(state, job, e.nodeIds(), e.retryAt(), true);
            case Event.TimeLimitChanged e -> timeLimitChanged(state, job, e.limitMillis());
            case Event.QueueOfJobChanged e -> queueChanged(state, job, e);
            case Event.JobRightSized e -> respecify(state, job, e.size().applyTo(job.spec));
            case Event.JobScaled e -> scaled(state, job, e);
            case Event.DependenciesChanged e -> dependenciesChanged(state, job, e);
            case Event.GangClaimed e -> claimed(state, job, e);
            case Event.ClaimDropped _ -> claimDropped(state, job);
            case Event.DeadlinePromised e -> PromisesEvolver.set(state, job, e.promise());
            case Event.DeadlineAtRisk e -> PromisesEvolver.set(state, job, e.promise());
            case Event.GangGrown e -> ResizeEvolver.grown(state, at, live(job), e);
            case Event.GangShrunk e -> ResizeEvolver.shrunk(state, at, live(job), e);
            case ReplacementEvent e -> ResizeEvolver.changed(state, at, attempt(job, e.epoch()), e);
            case UseEvent e -> used(state, at, job, e);
            case PodEvent e -> PodEvolver.evolve(state, at, job, e);
            case Event.CheckpointReported e ->
                    CheckpointEvolver.reported(state, job, attempt(job, e.epoch()), at, e);
            case Event.CheckpointAsked e ->
                    job.checkpoints = job.checkpoints.withAsked(Optional.of(e.asked()));
            case CheckpointsDiscarded _ -> {
                CheckpointEvolver.discarded(state, job);
                ResultEvolver.restarted(state, job);
            }
            case TrialReported e -> ArrayEvolver.reported(job, e.report());
            case InputAwaited e -> ResultEvolver.awaited(state, job, e.input());
            case Event.CheckpointMissed e -> CheckpointEvolver.missed(job, at, e);
            case Event.StragglerFound _, Event.RecoveryChosen _ -> {} // The job's history shows it.
            case Event.JobSubmitted _, Event.TaskDiverged _ ->
                    throw new IllegalStateException("job %d exists already".formatted(job.id));
        }
    }

    private static void selectorChanged(ClusterState state, Job job, Event.NodeSelectorChanged e) {
        JobSpec spec = marked(state, job, OperatorSetting.NODES, e.by());
        nodesChanged(state, job, NodeSelector.with(spec, e.role(), e.selector()));
    }

    private static void hold(ClusterState state, Job job, String by) {
        job.heldBy = by;
        reindex(state, job);
    }

    private static JobSpec marked(ClusterState state, Job job, OperatorSetting setting, String by) {
        return OperatorSetting.isOperator(by, job.spec.user(), state.featureLevel)
                        && !job.spec.workload().standsForPods()
                ? setting.addTo(job.spec)
                : job.spec;
    }

    private static void priorityChanged(ClusterState state, Job job, Event.PriorityChanged e) {
        JobSpec spec =
                e.priority() > job.spec.priority()
                        ? job.spec
                        : marked(state, job, OperatorSetting.PRIORITY, e.by());
        job.age = job.age.withRaisedBy(0);
        respecify(state, job, spec.withPriority(e.priority()));
    }

    private static void scaled(ClusterState state, Job job, Event.JobScaled e) {
        JobSpec spec =
                e.workers() == 0 ? job.spec : marked(state, job, OperatorSetting.WORKERS, e.by());
        respecify(state, job, spec.withElastic(spec.elastic().withWanted(e.workers())));
    }

    private static void graceSkipped(ClusterState state, Job job) {
        job.spec = StopRules.cut(job.spec, 0);
        for (Attempt attempt : job.attempts) {
            state.scheduling.running().changed(attempt.epoch, job.pending());
        }
    }

    private static void amended(ClusterState state, long at, Job job, Event.JobAmended e) {
        JobSpec spec = JobChanges.apply(job.spec, e.changes());
        if (e.changes().containsKey(JobChanges.BEGIN_AT)) {
            job.pausedUntil = spec.time().beginAt() > at ? spec.time().beginAt() : 0;
        }
        PodEvolver.reshaped(state, job, spec);
    }

    /// The job begins anew: its agents have deleted its checkpoints.
    private static void reopened(ClusterState state, long at, Job job) {
        Invariant.require(
                state.finished.removeLastOccurrence(job), "job %d is not finished", job.id, 0);
        ArrayEvolver.reopened(job);
        state.largeJobs.reopened(job);
        state.waiting.count(job, -1);
        job.state =
                job.tasks != null && job.firstStartedAt != 0 ? JobState.RUNNING : JobState.PENDING;
        state.waiting.count(job, 1);
        JobAges.reopened(at, job);
        job.finishedAt = 0;
        job.pausedUntil = job.spec.time().beginAt() > at ? job.spec.time().beginAt() : 0;
        job.retries = 0;
        job.requeues++;
        job.cause = null;
        job.exitCode = 0;
        job.message = "";
        job.cancelSource = CancelSource.OTHER;
        CheckpointEvolver.reopened(state, job);
        ResultEvolver.reopened(state, job);
        if (job.spec.time().deadlineAt() != 0) {
            job.spec =
                    job.spec.withTime(
                            TimeRulesBuilder.builder(job.spec.time())
                                    .deadlineAt(0)
                                    .admission(Admission.NONE)
                                    .waitFor(WaitFor.NONE)
                                    .build());
        }
        state.scheduling.windows().selections().count(job.spec, 1);
        state.waits.refresh(job);
        reindex(state, job);
    }

    private static void resumed(ClusterState state, Job job) {
        job.pausedUntil = 0;
        reindex(state, job);
    }

    private static void timeLimitChanged(ClusterState state, Job job, long limitMillis) {
        respecify(state, job, job.spec.withTime(job.spec.time().withLimitMillis(limitMillis)));
        state.free.stir(); // Backfilling has planned around the old end.
    }

    private static void dependenciesChanged(
            ClusterState state, Job job, Event.DependenciesChanged e) {
        state.waits.remove(job);
        job.spec =
                ResultEvolver.withDependencies(
                        state, marked(state, job, OperatorSetting.DEPENDENCIES, e.by()), e);
        state.results.refreshReader(job);
        PromisesEvolver.keepPlace(state, job);
        state.waits.add(state, job);
        job.released(state);
        ArrayEvolver.dependenciesChanged(state, job, e);
        reindex(state, job);
    }

    private static void claimed(ClusterState state, Job job, Event.GangClaimed e) {
        job.claimed = true;
        state.scheduling
                .claims()
                .keep(new Claims.Claim(job.pending(), e.workers(), job.eligible()));
        reindex(state, job);
    }

    private static void claimDropped(ClusterState state, Job job) {
        unclaim(state, job);
        state.free.stir(); // Jobs that were refused may have the place now.
        reindex(state, job);
    }

    private static void submitted(ClusterState state, long at, Event.JobSubmitted e) {
        var job =
                new Job(e.jobId(), state.parts.share(ResultEvolver.submitted(state, e.spec())), at);
        job.pausedUntil = e.pausedUntil();
        job.heldBy = e.spec().held() ? e.spec().user() : "";
        state.nextJobId = e.jobId() + 1;
        state.jobs.put(job);
        state.results.refreshReader(job);
        if (e.spec().array().isPresent()) {
            ArrayEvolver.submitted(state, job);
        }
        state.scheduling.windows().selections().count(job.spec, 1);
        state.waiting.count(job, 1);
        e.spec().externalId().ifPresent(id -> state.externalIds.put(id, job.id));
        state.waits.refresh(job);
        state.waits.add(state, job);
        reindex(state, job);
    }

    /// Puts a job that may start into the queue.
    static void enqueue(ClusterState state, Job job) {
        if (job.tasks == null) {
            state.pending.add(job.pending());
            return;
        }
        Job first = ArrayEvolver.waitingTask(state, job.tasks.first(0));
        if (first != null) {
            state.pending.addArray(job.id, first.pending(), job.tasks);
        }
    }

    private static void requeued(ClusterState state, long at, Job job, Event.JobRequeued e) {
        Invariant.require(!job.state.terminal(), "I3: job %d is terminal", job.id, 0);
        JobAges.requeued(state, at, job);
        state.waiting.count(job, -1);
        job.state = JobState.PENDING;
        state.waiting.count(job, 1);
        if (job.beginsWindow(e)) {
            job.retriesSince = at;
        }
        job.retries = e.retries();
        job.requeues++;
        job.pausedUntil = e.pausedUntil();
        job.cause = e.cause();
        if (e.avoidNodeId() >= 0) {
            job.avoid(e.avoidNodeId());
        }
        PromisesEvolver.waitsAgain(state, job);
        reindex(state, job);
    }

    private static void finished(ClusterState state, long at, Job job, Event.JobFinished e) {
        Invariant.require(!job.state.terminal(), "I3: job %d is terminal already", job.id, 0);
        Invariant.require(
                e.state().terminal(), "I3: job %d finished in no terminal state", job.id, 0);
        CheckpointEvolver.countStored(state, job, -1);
        state.waiting.count(job, -1);
        job.state = e.state();
        job.finishedAt = at - e.agoMillis();
        job.cause = e.cause();
        job.exitCode = e.exitCode();
        job.message = e.message();
        job.cancelSource = e.cancelSource();
        ArrayEvolver.finished(state, job, at);
        ResultEvolver.finished(state, job);
        state.finished.addLast(job);
        state.scheduling.windows().selections().count(job.spec, -1);
        unpromise(state, job);
        state.pending.remove(job.id);
        unclaim(state, job);
        state.waits.remove(job);
        state.waits.refresh(job);
        Ledger.reportIfOver(state, job);
        if (job.state == JobState.COMPLETED
                && job.tasks == null
                && !ReplicaTemplate.isRollout(job.spec)) {
            state.pending.learn(job.progress().attainedGpuMillis());
        }
    }

    private static void forgotten(ClusterState state, Job job) {
        Invariant.require(job.over(), "job %d forgotten too early", job.id, 0);
        state.forgotten = state.forgotten.plus(job.account);
        state.largeJobs.forgotten(state, job);
        state.jobs.remove(job.id);
        ResultEvolver.forgotten(state, job);
        if (job.tasks != null) {
            state.arrays.remove(job.id);
        }
        if (!state.externalIds.isEmpty()) {
            job.spec.externalId().ifPresent(state.externalIds::remove);
        }
        Invariant.require(
                state.finished.removeFirstOccurrence(job), "job %d is not finished", job.id, 0);
    }

    private static void refuse(
            ClusterState state, Job job, List<Integer> nodeIds, long retryAt, boolean failing) {
        nodesChanged(state, job, new RefusedNodes(nodeIds, retryAt).applyTo(job.spec, failing));
    }

    private static void nodesChanged(ClusterState state, Job job, JobSpec spec) {
        var selections = state.scheduling.windows().selections();
        state.pending.remove(job.id);
        selections.count(job.spec, -1);
        job.spec = spec;
        PromisesEvolver.keepPlace(state, job);
        selections.count(job.spec, 1);
        PromisesEvolver.waitsAgain(state, job);
        reindex(state, job);
    }

    private static void queueChanged(ClusterState state, Job job, Event.QueueOfJobChanged e) {
        state.waiting.count(job, -1);
        CheckpointEvolver.countStored(state, job, -1);
        JobSpec moved = marked(state, job, OperatorSetting.QUEUE, e.by()).withQueue(e.queue());
        respecify(state, job, e.defaults().withDefaults(moved));
        CheckpointEvolver.countStored(state, job, 1);
        state.waiting.count(job, 1);
    }

    /// The job wants something else from now on, whether it waits or runs.
    static void respecify(ClusterState state, Job job, JobSpec spec) {
        state.pending.remove(job.id);
        job.spec = spec;
        PromisesEvolver.keepPlace(state, job);
        Attempt attempt = job.liveAttempt();
        if (attempt != null) {
            state.scheduling.running().changed(attempt.epoch, job.pending());
        }
        reindex(state, job);
    }

    static void reindex(ClusterState state, Job job) {
        if (JobAges.refresh(state, job)) {
            state.pending.remove(job.id);
        }
        boolean listed = state.pending.contains(job.id);
        if (job.listed() && !listed) {
            enqueue(state, job);
        } else if (!job.listed() && listed) {
            state.pending.remove(job.id);
        }
        if (job.claimed) {
            state.scheduling.claims().changed(job.pending(), job.eligible());
        }
    }

    static void unclaim(ClusterState state, Job job) {
        if (job.claimed) {
            job.claimed = false;
            state.scheduling.claims().drop(job.id);
        }
    }

    /// Its place is not kept any more.
    static void unpromise(ClusterState state, Job job) {
        if (job.promise != null) {
            state.scheduling.promised().remove(job.id);
        }
    }

    private static Job job(ClusterState state, long id) {
        return Invariant.present(state.jobs.get(id), "job %d is not in the state", id, 0);
    }

    static Attempt live(Job job) {
        return Invariant.present(job.liveAttempt(), "I3: job %d has no live attempt", job.id, 0);
    }

    private static Attempt attempt(Job job, long epoch) {
        return Invariant.present(job.attemptOf(epoch), "job %d has no epoch %d", job.id, epoch);
    }

    private static Worker worker(Job job, long epoch, int rank) {
        return attempt(job, epoch).at(rank);
    }

    private static void used(ClusterState state, long at, Job job, UseEvent event) {
        switch (event) {
            case UseEvent.UseRecorded e ->
                    Ledger.measure(state, at, worker(job, e.epoch(), e.rank()), e.added());
            case UseEvent.WorkerGrown e ->
                    Ledger.grow(state, at, live(job).at(e.to().rank()), e.to());
            case UseEvent.JobIdle _ ->
                    respecify(
                            state,
                            job,
                            IdleRule.of(job.spec, state.queues()::get)
                                    .orElseThrow()
                                    .withWarning(job.spec, at));
            case UseEvent.IdleWarningCleared _ ->
                    respecify(state, job, IdleRule.withoutWarning(job.spec));
        }
    }
}
