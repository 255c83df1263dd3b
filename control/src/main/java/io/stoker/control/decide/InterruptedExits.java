package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.JobState;
import io.stoker.model.LaunchRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.feature.NoRequeue;
import io.stoker.model.level.ClusterFeature;
import java.util.List;
import java.util.Optional;

/// Exits in answer to a request to save, which never complete a job. Many programs exit after every
/// such signal, so their exit code says nothing about their work.
///
/// An exit is an answer if it comes within the grace period after the signal, or after the first
/// checkpoint that follows the signal, unless the program has made further steps since it saved.
final class InterruptedExits {
    /// A signal needs some time to arrive, and a program to exit, however short its grace period.
    private static final long MIN_WINDOW_MILLIS = 5_000;

    /// Steps from before a checkpoint can be heard this much later than the checkpoint.
    private static final long LATE_STEPS_MILLIS = 2_500;

    /// The time in which an exit is an answer.
    ///
    /// @param awaitsSave whether the next checkpoint opens it again
    private record Window(SaveReason why, long fromAt, long untilAt, boolean awaitsSave) {
        boolean contains(long at) {
            return fromAt <= at && at <= untilAt;
        }
    }

    private InterruptedExits() {}

    /// Only real programs get signals.
    private static boolean applies(ClusterState state, Job job) {
        return job.maySave()
                && !(job.spec().workload() instanceof Workload.Builtin)
                && state.has(ClusterFeature.INTERRUPTED_EXITS);
    }

    /// A batch script ends by its exit code after the signal of `--signal`, as under Slurm: many
    /// submit their own successor.
    private static boolean interrupts(Job job, SaveReason why) {
        return why.interrupts()
                && (why != SaveReason.TIME_LIMIT
                        || job.spec().launch().launcher() != LaunchRules.Launcher.BATCH);
    }

    /// {@return the request that a report answers, if another rank has answered it at that step}
    /// Otherwise the reports of a large gang would push that answer out of the job's record.
    static Optional<SaveReason> answeredAlike(
            ClusterState state, Job job, Command.ReportCheckpoint c) {
        return job.checkpoints().heard().reversed().stream()
                .findFirst()
                .filter(last ->
                        interrupts(job, last.why())
                                && last.epoch() == c.epoch()
                                && last.report().step() >= 0
                                && last.report().step() == c.report().step()
                                && applies(state, job))
                .map(Checkpoints.Heard::why);
    }

    /// {@return the request that the exit of a live attempt's worker answers}
    static Optional<SaveReason> answeredBy(
            ClusterState state, Worker worker, Command.ReportWorkerExited c) {
        Job job = worker.job();
        if (!job.maySave()
                || !isProgramsChoice(job, c.exit())
                || worker.waitsForScript()
                || worker.attempt().isIncoming(worker.rank())) {
            return Optional.empty();
        }
        long exitedAt = c.at() - Math.max(0, c.agoMillis());
        long savedAt =
                job.checkpoints()
                        .newest()
                        .filter(one -> one.epoch() == c.epoch())
                        .map(Checkpoints.Saved::at)
                        .orElse(c.at());
        boolean wentOn = c.steppedAt() > savedAt + LATE_STEPS_MILLIS;
        return unanswered(job, c.epoch())
                .filter(one -> one.contains(exitedAt))
                .or(() ->
                        lastAnswered(worker)
                                .filter(one -> one.awaitsSave() || !wentOn)
                                .filter(one -> one.contains(exitedAt)))
                .or(() -> askedByNode(worker).filter(one -> one.contains(exitedAt)))
                .filter(_ -> applies(state, job))
                .map(Window::why);
    }

    /// An exit code to which the job's file gives a meaning keeps that meaning.
    private static boolean isProgramsChoice(Job job, WorkerExit exit) {
        return switch (exit.cause()) {
            case SUCCESS, MISSING_OUTPUT -> true;
            case USER_ERROR ->
                    !exit.refused()
                            && !job.spec().failures().names(exit.code())
                            && !OwnWish.isNamed(job, exit.code());
            default -> false;
        };
    }

    private static Optional<Window> unanswered(Job job, long epoch) {
        boolean saving =
                job.checkpoints().partial().filter(one -> one.epoch() == epoch).isPresent();
        return job.checkpoints()
                .asked()
                .filter(asked -> asked.epoch() == epoch && interrupts(job, asked.why()))
                .map(asked ->
                        new Window(
                                asked.why(),
                                asked.at(),
                                saving ? Long.MAX_VALUE : endAfter(job, asked.at()),
                                true));
    }

    /// A node warns of the time limit by itself, also while no controller can.
    private static Optional<Window> askedByNode(Worker worker) {
        Job job = worker.job();
        Attempt attempt = worker.attempt();
        long limit = job.spec().time().limitMillis();
        long lead = job.spec().stop().leadMillis();
        long askedAt = attempt.startedAt() + Math.max(0, limit - lead);
        boolean knownBetter =
                job.checkpoints().heard().stream()
                        .anyMatch(one ->
                                one.epoch() == attempt.epoch()
                                        && (one.why() == SaveReason.TIME_LIMIT
                                                || one.report().outcome()
                                                        == CheckpointReport.Outcome.UNANSWERED));
        return Optional.of(
                        new Window(SaveReason.TIME_LIMIT, askedAt, endAfter(job, askedAt), false))
                .filter(one ->
                        limit > 0
                                && lead > 0
                                && attempt.startedAt() != 0
                                && !knownBetter
                                && interrupts(job, one.why()));
    }

    private static Optional<Window> lastAnswered(Worker worker) {
        Optional<Window> window = Optional.empty();
        for (Checkpoints.Heard one : worker.job().checkpoints().heard()) {
            boolean gotNoSignal =
                    one.rank() == worker.rank()
                            && one.report().outcome() == CheckpointReport.Outcome.UNANSWERED;
            if (one.epoch() == worker.attempt().epoch() && !gotNoSignal) {
                window = after(worker.job(), window, one);
            }
        }
        return window;
    }

    private static Optional<Window> after(Job job, Optional<Window> last, Checkpoints.Heard one) {
        if (one.report().outcome() == CheckpointReport.Outcome.UNANSWERED) {
            // The record of a missed request has that request's time as its number.
            boolean missed = one.rank() == Checkpoints.GANG;
            long askedAt = missed ? one.number() : one.at();
            return interrupts(job, one.why())
                    ? Optional.of(
                            new Window(
                                    one.why(),
                                    missed ? askedAt : 0,
                                    endAfter(job, askedAt),
                                    missed))
                    : last;
        }
        long untilAt = endAfter(job, one.at());
        if (interrupts(job, one.why())) {
            return Optional.of(new Window(one.why(), 0, untilAt, false));
        }
        if (one.why() != SaveReason.PERIODIC) {
            return Optional.empty();
        }
        return last.map(old -> old.awaitsSave() ? new Window(old.why(), 0, untilAt, false) : old);
    }

    private static long endAfter(Job job, long at) {
        return at + Math.max(MIN_WINDOW_MILLIS, job.spec().stop().graceMillis());
    }

    /// Adds the end of the attempt. As after a preemption, the job runs again and uses no retry.
    /// Before its time limit it uses one, or a job that always answers so would never end.
    static void end(
            ClusterState state,
            Worker worker,
            WorkerExit exit,
            SaveReason why,
            List<Event> events) {
        Job job = worker.job();
        Attempt attempt = worker.attempt();
        boolean ends = NoRequeue.of(job.spec());
        Cause cause =
                why == SaveReason.TIME_LIMIT
                        ? Cause.TIMEOUT
                        : ends ? Cause.PREEMPTED : Cause.REQUEUED;
        String message =
                "exited with code %d when it was asked to save %s"
                        .formatted(exit.code(), why.words());
        var end = new WorkerExit(exit.code(), cause, message, false, exit.memoryKill());
        events.add(new Event.WorkerExited(job.id(), attempt.epoch(), worker.rank(), end));
        events.addAll(JobEnds.endAttempt(job, attempt, cause, message));
        events.add(new Event.AllocationReleased(job.id(), attempt.epoch(), worker.rank()));
        if (cause == Cause.TIMEOUT) {
            FailureDecisions.after(state, state.lastAt(), job, end, message, -1, events);
        } else if (ends) {
            JobEnds.finish(job.id(), JobState.FAILED, cause, exit.code(), message, events);
        } else {
            events.add(new Event.JobRequeued(job.id(), cause, job.retries(), 0, -1));
        }
    }
}
