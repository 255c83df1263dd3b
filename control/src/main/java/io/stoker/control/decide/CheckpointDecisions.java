package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.CheckpointReport;
import io.stoker.model.Checkpoints;
import io.stoker.model.Command;
import io.stoker.model.Event;
import io.stoker.model.LostAfter;
import io.stoker.model.Rejection;
import io.stoker.model.SaveReason;
import java.util.List;
import java.util.Optional;

/// Decisions about what running jobs save.
public final class CheckpointDecisions {

    private CheckpointDecisions() {}

    /// Only the newest attempt counts: it may have been told to stop, and is given the time to
    /// save.
    static Decision report(ClusterState state, Command.ReportCheckpoint c) {
        Job job = state.jobs().get(c.jobId());
        Attempt attempt = job == null ? null : job.attemptOf(c.epoch());
        if (job == null
                || attempt == null
                || attempt.number() != job.attemptCount()
                || !attempt.hasWorker(c.rank())) {
            return Decision.refused(new Rejection.StaleEpoch(c.jobId(), c.epoch()));
        }
        if (attempt.workerRetries().isPresent() && attempt.at(c.rank()).left()) {
            return refused(job, "member %d has left the gang".formatted(c.rank()));
        }
        if (attempt.inheritedLostAfterMillis() == LostAfter.UNTIL_REPLACED
                && !attempt.at(c.rank()).holding()) {
            return refused(job, "the replica has been replaced");
        }
        Checkpoints known = job.checkpoints();
        if (known.knows(c.epoch(), c.rank(), c.number()) || known.has(c.epoch(), c.report())) {
            return Decision.nothing("job %d rank %d said so already".formatted(job.id(), c.rank()));
        }
        CheckpointReport report = c.report();
        SaveReason why =
                known.asked()
                        .filter(asked -> asked.epoch() == c.epoch())
                        .map(Checkpoints.Asked::why)
                        .orElse(SaveReason.PERIODIC);
        return done(
                job,
                new Event.CheckpointReported(
                        job.id(),
                        c.epoch(),
                        c.rank(),
                        c.number(),
                        report,
                        known.completes(c.epoch(), report),
                        why));
    }

    static Decision ask(ClusterState state, Command.AskCheckpoint c) {
        Job job = state.jobs().get(c.jobId());
        if (job == null) {
            return Decision.refused(new Rejection.UnknownJob(c.jobId()));
        }
        Attempt attempt = job.liveAttempt();
        if (attempt == null || attempt.startedAt() == 0) {
            return refused(job, "only a running job can save");
        }
        if (!job.savesOnRequest(state.featureLevel())) {
            return refused(
                    job,
                    "it cannot be asked to save: set `checkpoint: {signal: USR1}` in its job file");
        }
        if (job.checkpoints().asked().isPresent()) {
            return Decision.nothing("job %d was asked to save already".formatted(job.id()));
        }
        var asked = new Checkpoints.Asked(attempt.epoch(), c.at(), c.untilAt(), c.why(), c.by());
        return done(job, new Event.CheckpointAsked(job.id(), asked));
    }

    /// Nobody waits for the answer any more: its time is over, or nobody is left to give it.
    static Decision giveUp(ClusterState state, Command.GiveUpCheckpoint c) {
        Job job = state.jobs().get(c.jobId());
        Optional<Checkpoints.Asked> asked =
                job == null
                        ? Optional.empty()
                        : job.checkpoints().asked().filter(one -> one.epoch() == c.epoch());
        if (job == null || asked.isEmpty()) {
            return Decision.nothing("job %d has answered".formatted(c.jobId()));
        }
        return c.at() >= asked.get().untilAt() || !holds(job, c.epoch())
                ? done(job, new Event.CheckpointMissed(job.id(), asked.get()))
                : Decision.nothing("job %d may still answer".formatted(job.id()));
    }

    /// {@return whether a worker of an attempt is still there}
    public static boolean holds(Job job, long epoch) {
        Attempt attempt = job.attemptOf(epoch);
        return attempt != null && attempt.holding() > 0;
    }

    private static Decision done(Job job, Event event) {
        return Decision.done(List.of(event), job.id());
    }

    private static Decision refused(Job job, String wanted) {
        return Decision.refused(new Rejection.WrongState(job.id(), job.state(), wanted));
    }
}
