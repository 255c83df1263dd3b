package io.stoker.control.state;

import io.stoker.control.bounds.Invariant;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Realm;
import io.stoker.model.event.Event;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.service.Service;
import io.stoker.model.worker.WorkerState;

/// Applies the start and the end of attempts and their workers.
final class AttemptEvolver {

    private AttemptEvolver() {}

    static void placed(ClusterState state, long at, Job job, Event.GangPlaced e) {
        Invariant.require(job.eligible(), "I3: job %d placed while not eligible", job.id, 0);
        Invariant.require(
                e.attempt() == job.attemptCount + 1, "I3: job %d attempt %d", job.id, e.attempt());
        Invariant.require(
                job.spec.mayStartWith(e.workers().size()),
                "I2: job %d got %d",
                job.id,
                e.workers().size());
        var attempt = new Attempt(job, e.attempt(), e.epoch(), at, e.workers());
        attempt.inheritedLostAfterMillis = inheritedLostAfterMillis(state, job);
        if (state.has(ClusterFeature.JOB_ACCOUNTS)) {
            state.userIds.placed(job.spec);
        }
        for (Worker worker : attempt.all()) {
            Ledger.hold(state, worker);
        }
        state.free.settle(job.spec.topology(), e.workers());
        job.addAttempt(attempt);
        state.waiting.count(job, -1);
        job.state = JobState.SCHEDULED;
        ArrayEvolver.placed(state, job);
        state.nextEpoch = e.epoch() + 1;
        state.pending.remove(job.id);
        if (job.claimed
                && !state.scheduling
                        .claims()
                        .of(job.id)
                        .orElseThrow()
                        .workers()
                        .equals(e.workers())) {
            state.free.stir(); // Jobs that were refused may have the claimed place now.
        }
        JobEvolver.unclaim(state, job);
        JobAges.placed(state, job);
        state.scheduling.running().placed(job.pending(), e.epoch(), at, e.workers());
        JobEvolver.unpromise(state, job);
        state.waits.refresh(job);
    }

    /// Built-in workloads end with their agent, and gangs that replace workers must not wait.
    private static long inheritedLostAfterMillis(ClusterState state, Job job) {
        JobSpec spec = job.spec;
        if (state.policy.lostAfterMillis() == 0
                || spec.realm() != Realm.REAL
                || spec.workload() instanceof Workload.Builtin
                || spec.workload().standsForPods()
                || LostAfter.isSet(spec)
                || WorkerRetries.ofJobOrRoles(spec).isPresent()) {
            return 0;
        }
        Service service =
                state.services().get(spec.labels().getOrDefault(ReplicaTemplate.SERVICE, ""));
        boolean replica =
                service != null
                        && service.status().replicas().stream()
                                .anyMatch(one -> one.jobId() == job.id);
        return replica ? LostAfter.UNTIL_REPLACED : state.policy.lostAfterMillis();
    }

    static void ended(ClusterState state, long at, Job job, Event.AttemptEnded e) {
        Attempt attempt = JobEvolver.live(job);
        Invariant.require(
                attempt.epoch == e.epoch(), "I3: job %d epoch %d is not live", job.id, e.epoch());
        attempt.endedAt = at - e.agoMillis();
        if (e.agoMillis() > 0) {
            limitToEnd(state, job, attempt);
        }
        job.attemptEnded();
        SavedWork.ended(job, attempt, attempt.endedAt, e.cause());
        CheckpointEvolver.attemptEnded(job, attempt, at, e.cause());
        attempt.cause = e.cause();
        attempt.message = e.message();
        job.draining += attempt.holding;
        ArrayEvolver.attemptEnded(job);
        Ledger.settleLeavers(state, job, attempt);
        if (state.accountant != null) {
            state.accountant.attemptEnded(job.id, attempt.image());
        }
        state.waits.refresh(job);
        state.scheduling.running().ending(attempt.epoch, attempt.endedAt);
        for (Worker worker : attempt.workers) {
            if (!worker.exited()) {
                worker.state = WorkerState.STOPPING;
            }
        }
    }

    /// Starts and checkpoints have the time of their report, which may be after a backdated end.
    private static void limitToEnd(ClusterState state, Job job, Attempt attempt) {
        if (attempt.startedAt > attempt.endedAt) {
            attempt.startedAt = attempt.endedAt;
            job.firstStartedAt = Math.min(job.firstStartedAt, attempt.endedAt);
            state.scheduling.running().started(attempt.epoch, attempt.startedAt);
        }
        long workedFrom = attempt.startedAt + job.spec.checkpoint().startMillis(job.keptMillis);
        attempt.savedMillis = Math.clamp(attempt.endedAt - workedFrom, 0, attempt.savedMillis);
    }

    static void workerStarted(long at, Worker worker) {
        worker.state = WorkerState.RUNNING;
        worker.startedAt = at;
        worker.attempt.started++;
    }

    static void started(ClusterState state, long at, Job job) {
        Attempt attempt = JobEvolver.live(job);
        attempt.startedAt = at;
        job.state = JobState.RUNNING;
        state.scheduling.running().started(attempt.epoch, at);
        ArrayEvolver.started(job, at);
        if (job.firstStartedAt == 0) {
            job.firstStartedAt = at;
        }
    }

    static void workerExited(ClusterState state, long at, Worker worker, Event.WorkerExited e) {
        worker.state = WorkerState.EXITED;
        worker.exitedAt = at - e.agoMillis();
        worker.startedAt = Math.min(worker.startedAt, worker.exitedAt);
        worker.exit = e.exit();
        if (!worker.left()) {
            worker.attempt.exited++;
            ResizeEvolver.memberExited(state, worker);
        }
    }

    static void released(ClusterState state, long at, Worker worker, Event.AllocationReleased e) {
        Ledger.release(state, at - e.agoMillis(), worker);
        state.waits.refresh(worker.job);
        JobEvolver.reindex(state, worker.job);
    }
}
