package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.CheckpointsDiscarded;
import io.stoker.model.event.Event;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.result.JobResult;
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
        if (c.epoch() <= known.discardedEpoch()) {
            return Decision.nothing("job %d begins at the start again".formatted(job.id()));
        }
        if (known.knows(c.epoch(), c.rank(), c.number()) || known.has(c.epoch(), c.report())) {
            return Decision.nothing("job %d rank %d said so already".formatted(job.id(), c.rank()));
        }
        CheckpointReport report = c.report();
        SaveReason why =
                known.asked()
                        .filter(asked -> asked.epoch() == c.epoch())
                        .map(Checkpoints.Asked::why)
                        .or(() -> InterruptedExits.answeredAlike(state, job, c))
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

    /// {@return the event with which a requeued job begins at the start, unless it resumes}
    ///
    /// @param job as it is before the requeue
    static Optional<Event> discards(ClusterState state, Job job, ResumeChoice choice, String by) {
        Optional<Checkpoints.Saved> newest = job.checkpoints().newest();
        // Without a reported checkpoint, the saved work is a guess that only an unfinished job
        // keeps.
        boolean hasFiles =
                state.results().get(job.id()) instanceof JobResult result
                        && !result.current().parts().isEmpty();
        boolean resumes =
                choice.resumes(job.state())
                        && (newest.isPresent()
                                || !job.state().terminal()
                                || hasFiles && choice == ResumeChoice.RESUME);
        // A running attempt saves when it is told to stop.
        boolean hasAny =
                newest.isPresent()
                        || job.checkpoints().partial().isPresent()
                        || hasFiles
                        || job.keptMillis() > 0
                        || job.liveAttempt() != null
                        || job.checkpoints().asked().isPresent();
        return resumes || !hasAny || !state.has(ClusterFeature.RESUME_CHOICES)
                ? Optional.empty()
                : Optional.of(
                        new CheckpointsDiscarded(
                                job.id(), newest.map(Checkpoints.Saved::step).orElse(-1L), by));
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

    /// {@return the reason of a request that the leader makes because the job may soon be stopped}
    public static SaveReason precaution(ClusterState state) {
        return state.has(ClusterFeature.INTERRUPTED_EXITS)
                ? SaveReason.PRECAUTION
                : SaveReason.REQUEST;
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
