package io.stoker.control.state;

import io.stoker.control.bounds.Invariant;
import io.stoker.model.Event;
import io.stoker.model.JobState;
import io.stoker.model.WorkerState;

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
        for (Worker worker : attempt.all()) {
            Ledger.hold(state, worker);
        }
        state.free.settle(job.spec.topology(), e.workers());
        job.addAttempt(attempt);
        state.waiting.count(job, -1);
        job.state = JobState.SCHEDULED;
        ArrayEvolver.placed(job);
        state.nextEpoch = e.epoch() + 1;
        state.pending.remove(job.id);
        JobEvolver.unclaim(state, job);
        state.scheduling.running().placed(job.pending(), e.epoch(), at, e.workers());
        JobEvolver.unpromise(state, job);
        state.waits.refresh(job);
    }

    static void ended(ClusterState state, long at, Job job, Event.AttemptEnded e) {
        Attempt attempt = JobEvolver.live(job);
        Invariant.require(
                attempt.epoch == e.epoch(), "I3: job %d epoch %d is not live", job.id, e.epoch());
        attempt.endedAt = at;
        job.attemptEnded();
        SavedWork.ended(job, attempt, at, e.cause());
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
        state.scheduling.running().ending(attempt.epoch, at);
        for (Worker worker : attempt.workers) {
            if (!worker.exited()) {
                worker.state = WorkerState.STOPPING;
            }
        }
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
        worker.exitedAt = at;
        worker.exit = e.exit();
        if (!worker.left()) {
            worker.attempt.exited++;
            ResizeEvolver.memberExited(state, worker);
        }
    }

    static void released(ClusterState state, long at, Worker worker) {
        Ledger.release(state, at, worker);
        state.waits.refresh(worker.job);
        JobEvolver.reindex(state, worker.job);
    }
}
