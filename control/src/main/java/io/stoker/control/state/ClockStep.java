package io.stoker.control.state;

import io.stoker.model.image.StateImage.KeyImage;
import io.stoker.model.level.ClusterFeature;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Moves cluster time forward without any time passing for the attempts that hold something.
public final class ClockStep {

    private ClockStep() {}

    /// Does nothing if the state has reached `toAt`, so a step may be proposed twice.
    public static void apply(ClusterState state, long toAt) {
        long millis = toAt - state.lastAt;
        if (millis <= 0) {
            return;
        }
        List<Attempt> holding = new ArrayList<>();
        state.jobs()
                .forEach(job ->
                        job.attempts.stream().filter(one -> one.holding > 0).forEach(holding::add));
        holding.sort(Comparator.comparingLong(Attempt::epoch));
        // The queues hold nothing while the clock moves, so their budgets are not charged.
        holding.forEach(attempt -> leaveIndexes(state, attempt));
        Evolver.begin(state, toAt);
        for (KeyImage key : List.copyOf(state.keys.values())) {
            state.keys.put(
                    key.key().key(), new KeyImage(key.key(), key.jobId(), key.at() + millis));
        }
        for (Attempt attempt : holding) {
            Job job = attempt.workers.getFirst().job;
            shift(attempt, millis);
            if (state.has(ClusterFeature.INTERRUPTED_EXITS)) {
                job.checkpoints = job.checkpoints.shifted(attempt.epoch, millis);
            }
            if (attempt.live()) {
                JobAges.shifted(state, job, millis);
            }
            StateRestorer.restoreGang(state, job, attempt);
            holders(attempt).forEach(worker -> Ledger.meter(state, worker, 1));
            // The queue and the claims hold the end of the job's last attempt.
            if (state.pending.contains(job.id)) {
                state.pending.remove(job.id);
            }
            JobEvolver.reindex(state, job);
        }
    }

    private static void leaveIndexes(ClusterState state, Attempt attempt) {
        for (Worker worker : holders(attempt)) {
            state.free.unsettle(worker.job.spec.topology(), worker.allocation);
            state.scheduling.running().released(attempt.epoch, worker.allocation);
            Ledger.meter(state, worker, -1);
        }
    }

    private static List<Worker> holders(Attempt attempt) {
        return attempt.all().stream().filter(Worker::holding).toList();
    }

    private static void shift(Attempt attempt, long millis) {
        attempt.placedAt += millis;
        attempt.roster = attempt.roster.shifted(millis);
        attempt.startedAt = later(attempt.startedAt, millis);
        attempt.endedAt = later(attempt.endedAt, millis);
        attempt.resizedAt = later(attempt.resizedAt, millis);
        for (Worker worker : attempt.all()) {
            worker.startedAt = later(worker.startedAt, millis);
            worker.exitedAt = later(worker.exitedAt, millis);
            worker.joinedAt = later(worker.joinedAt, millis);
            worker.leftAt = later(worker.leftAt, millis);
            worker.bookedAt = later(worker.bookedAt, millis);
        }
    }

    /// 0 means "not yet".
    private static long later(long at, long millis) {
        return at == 0 ? 0 : at + millis;
    }
}
