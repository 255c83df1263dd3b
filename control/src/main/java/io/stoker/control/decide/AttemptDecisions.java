package io.stoker.control.decide;

import io.stoker.control.node.StalledClaims;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.JobState;
import io.stoker.model.LaunchRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.reason.ReasonText;
import io.stoker.model.worker.WorkerState;
import io.stoker.scheduler.placement.PlaceShape;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Decisions about attempts: where a gang starts, what its workers report, how it ends.
final class AttemptDecisions {

    private AttemptDecisions() {}

    /// Decides one gang of a plan. The plan was made from an older state, so everything is checked
    /// again; the free index is used for trial and left as it was.
    static Decision place(ClusterState state, Rules rules, long at, GangPlacement gang) {
        Optional<String> stalled = StalledClaims.reason(at, state, gang);
        if (stalled.isPresent()) {
            return Decision.done(new Event.ClaimDropped(gang.jobId(), stalled.get()));
        }
        Job job = ArrayDecisions.find(state, gang.jobId());
        if (job == null || !job.eligible()) {
            return stale(gang, job == null ? "the job is gone" : "the job does not wait any more");
        }

        Run run =
                job.claimed() ? Run.claimedStart(job.pending(), at) : Run.start(job.pending(), at);
        Optional<String> wrong =
                PlanLimits.throttled(state, rules, run)
                        .or(() -> PlaceShape.mismatch(job.spec(), gang.workers()));
        if (wrong.isPresent()) {
            return stale(gang, wrong.get());
        }
        Optional<String> refusal = rules.refusesPlace(run, gang.workers());
        if (refusal.isPresent()) {
            // Who was in the way took so long that the job would end too late there.
            return job.claimed() && rules.excludes(run, gang.workers()).isPresent()
                    ? Decision.done(new Event.ClaimDropped(job.id(), refusal.get()))
                    : stale(gang, refusal.get());
        }
        if (!ClaimDecisions.leavesRoom(state, job.id(), gang.workers())) {
            return stale(gang, "its place is kept for another job");
        }
        var placed =
                new Event.GangPlaced(
                        job.id(),
                        job.attemptCount() + 1,
                        state.nextEpoch(),
                        gang.workers(),
                        job.queuedAt());
        return ArrayDecisions.withRecord(state, job.id(), Decision.done(placed));
    }

    private static Decision stale(GangPlacement gang, String why) {
        return Decision.refused(new Rejection.PlacementStale(gang.jobId(), why));
    }

    static Decision started(ClusterState state, Command.ReportWorkerStarted c) {
        Job job = state.jobs().get(c.jobId());
        Attempt attempt = job == null ? null : job.liveAttempt();
        if (job == null
                || attempt == null
                || attempt.epoch() != c.epoch()
                || !attempt.hasWorker(c.rank())) {
            return Decision.refused(new Rejection.StaleEpoch(c.jobId(), c.epoch()));
        }
        if (attempt.at(c.rank()).state() != WorkerState.ORDERED) {
            return Decision.nothing("job %d rank %d started already".formatted(job.id(), c.rank()));
        }
        var events = new ArrayList<Event>(2);
        events.add(new Event.WorkerStarted(job.id(), attempt.epoch(), c.rank()));
        if (attempt.awaitsOneStart()) {
            events.add(new Event.JobStarted(job.id(), attempt.number()));
        }
        return Decision.done(events, job.id());
    }

    static Decision exited(ClusterState state, Command.ReportWorkerExited c) {
        Job job = state.jobs().get(c.jobId());
        Attempt attempt = job == null ? null : job.attemptOf(c.epoch());
        if (job == null || attempt == null || !attempt.hasWorker(c.rank())) {
            return Decision.refused(new Rejection.StaleEpoch(c.jobId(), c.epoch()));
        }
        Worker worker = attempt.at(c.rank());
        if (worker.exited()) {
            return Decision.nothing("job %d rank %d ended already".formatted(job.id(), c.rank()));
        }
        var events = new ArrayList<Event>(8);
        if (c.wroteFiles()) {
            ResultDecisions.files(state, c.jobId(), c.epoch(), c.rank(), List.of())
                    .ifPresent(events::add);
        }
        if (attempt.live()
                && !worker.left()
                && worker.awaited()
                && InterruptedExits.answeredBy(state, worker, c).orElse(null)
                        instanceof SaveReason why) {
            InterruptedExits.end(state, worker, c.exit(), why, events);
        } else {
            exit(state, c.at(), worker, c.exit(), events);
        }
        return Decision.done(LateExits.backdate(state, c, events), job.id());
    }

    /// Adds what follows from the end of one worker that had not ended before.
    static void exit(
            ClusterState state, long at, Worker worker, WorkerExit reported, List<Event> events) {
        Job job = worker.job();
        Attempt attempt = worker.attempt();
        if (!attempt.live() || worker.left()) {
            events.add(new Event.WorkerExited(job.id(), attempt.epoch(), worker.rank(), reported));
            if (!worker.kept()) {
                events.add(new Event.AllocationReleased(job.id(), attempt.epoch(), worker.rank()));
            }
            return;
        }
        if (state.has(ClusterFeature.NODE_TIME_LIMITS)
                && (reported.cause() == Cause.TIMEOUT || reported.cause() == Cause.DEADLINE)) {
            stoppedByNode(state, at, worker, reported, events);
            return;
        }
        WorkerExit exit = OwnWish.read(state, job, reported);
        if (exit.cause() != Cause.SUCCESS || WorkerLoss.endsOnlyMove(worker)) {
            Optional<WorkerExit> end = WorkerLoss.decide(state, List.of(worker), exit, events);
            if (end.isEmpty()) {
                events.add(new Event.WorkerExited(job.id(), attempt.epoch(), worker.rank(), exit));
                if (attempt.isIncoming(worker.rank())) {
                    events.add(ReplacementProgress.released(worker));
                }
                return;
            }
            exit = end.get();
        }
        memberExited(state, at, worker, exit, events);
    }

    private static void memberExited(
            ClusterState state, long at, Worker worker, WorkerExit exit, List<Event> events) {
        Job job = worker.job();
        Attempt attempt = worker.attempt();
        boolean goesOn =
                exit.cause() == Cause.SUCCESS
                        || !leads(worker)
                                && attempt.workerRetries().isEmpty()
                                && FailureDecisions.goesOnWithout(state, worker, exit);
        boolean begun = attempt.startedAt() != 0;
        if (goesOn && worker.state() == WorkerState.ORDERED) {
            // It ended before its start was reported: it did start.
            events.add(new Event.WorkerStarted(job.id(), attempt.epoch(), worker.rank()));
            if (attempt.awaitsOneStart()) {
                events.add(new Event.JobStarted(job.id(), attempt.number()));
                begun = true;
            }
        }
        events.add(new Event.WorkerExited(job.id(), attempt.epoch(), worker.rank(), exit));
        boolean othersRun =
                attempt.exited() + 1 < attempt.size() || !attempt.roster().open().isEmpty();
        if (goesOn && othersRun && !leads(worker) && !RoleRules.isLastPrimary(worker)) {
            return;
        }
        Worker worst =
                goesOn && !leads(worker) ? FailureDecisions.worst(attempt, worker, exit) : worker;
        WorkerExit end = worst.exit() == null ? exit : worst.exit();
        if (end.cause() != Cause.SUCCESS) {
            fail(state, at, worker, worst, end, events);
        } else if (othersRun) {
            if (!begun) {
                events.add(new Event.JobStarted(job.id(), attempt.number()));
            }
            events.addAll(JobEnds.endAttempt(job, attempt, Cause.SUCCESS, ""));
            events.add(new Event.AllocationReleased(job.id(), attempt.epoch(), worker.rank()));
            JobEnds.finish(job.id(), JobState.COMPLETED, Cause.SUCCESS, 0, "", events);
        } else {
            complete(job, attempt, events);
        }
    }

    /// @param worst the worker whose exit `end` speaks for the gang
    private static void fail(
            ClusterState state,
            long at,
            Worker worker,
            Worker worst,
            WorkerExit end,
            List<Event> events) {
        Job job = worker.job();
        Attempt attempt = worker.attempt();
        String message =
                attempt.size() == 1
                        ? end.message()
                        : ReasonText.ofRank(worst.gangRank(), end.message());
        var failure =
                FailureDecisions.judge(
                        state,
                        at,
                        attempt,
                        end,
                        message,
                        worst.allocation().nodeId(),
                        RoleRules.maxRetries(at, worst));
        events.add(
                new Event.AttemptEnded(
                        job.id(),
                        attempt.number(),
                        attempt.epoch(),
                        failure.cause(),
                        failure.message(),
                        0));
        for (Worker each : attempt.workers()) {
            if (each.holding() && (each.exited() || each == worker)) {
                events.add(new Event.AllocationReleased(job.id(), attempt.epoch(), each.rank()));
            }
        }
        SpareDecisions.release(attempt, events);
        events.addAll(failure.consequences());
    }

    /// The worker's node enforced an idle timeout, or a time limit or deadline without a leader.
    private static void stoppedByNode(
            ClusterState state, long at, Worker worker, WorkerExit exit, List<Event> events) {
        Job job = worker.job();
        long epoch = worker.attempt().epoch();
        boolean limit = exit.cause() == Cause.TIMEOUT;
        String message = limit ? timedOut(state, at, worker) : "did not end before its deadline";
        events.add(new Event.WorkerExited(job.id(), epoch, worker.rank(), exit));
        if (state.has(ClusterFeature.BACKDATED_EXITS)
                && worker.waitsForScript()
                && worker.attempt().startedAt() != 0) {
            return; // The script may have finished in time, which only its own node knows.
        }
        events.addAll(JobEnds.endAttempt(job, worker.attempt(), exit.cause(), message));
        events.add(new Event.AllocationReleased(job.id(), epoch, worker.rank()));
        JobState end = limit ? JobState.TIMED_OUT : JobState.DEADLINE_MISSED;
        JobEnds.finish(job.id(), end, exit.cause(), 0, message, events);
    }

    /// A node reports the same cause for a time limit and for an idle timeout.
    private static String timedOut(ClusterState state, long at, Worker worker) {
        Job job = worker.job();
        long idle = Interactive.of(job.spec().labels()).idleMillis();
        long limit = job.spec().time().limitMillis();
        boolean withinLimit = limit == 0 || at - worker.attempt().startedAt() < limit;
        return state.has(ClusterFeature.IDLE_GPUS) && idle > 0 && withinLimit
                ? "was idle for its idleTimeout of %d s".formatted(idle / 1_000)
                : overLimit(job);
    }

    private static String overLimit(Job job) {
        return "ran longer than its limit of %d s"
                .formatted(job.spec().time().limitMillis() / 1_000);
    }

    /// {@return whether a job is done when this worker is: the others of a batch job only hold
    /// their places for the steps of its script}
    private static boolean leads(Worker worker) {
        return worker.rank() == 0
                && worker.job().spec().launch().launcher() == LaunchRules.Launcher.BATCH;
    }

    static Decision expire(ClusterState state, Command.ExpireAttempt c) {
        Job job = state.jobs().get(c.jobId());
        Attempt attempt = job == null ? null : job.liveAttempt();
        if (job == null
                || attempt == null
                || attempt.epoch() != c.epoch()
                || attempt.startedAt() == 0) {
            return Decision.refused(new Rejection.StaleEpoch(c.jobId(), c.epoch()));
        }
        long limit = job.spec().time().limitMillis();
        if (limit == 0 || c.at() - attempt.startedAt() < limit) {
            return Decision.nothing("job %d is within its limit".formatted(job.id()));
        }
        String message = overLimit(job);
        var events = new ArrayList<>(JobEnds.endAttempt(job, attempt, Cause.TIMEOUT, message));
        JobEnds.finish(job.id(), JobState.TIMED_OUT, Cause.TIMEOUT, 0, message, events);
        return new Decision(events, Optional.empty(), job.id(), false);
    }

    /// Adds the success of a job whose members have all exited.
    static void complete(Job job, Attempt attempt, List<Event> events) {
        events.add(
                new Event.AttemptEnded(
                        job.id(), attempt.number(), attempt.epoch(), Cause.SUCCESS, "", 0));
        releaseAll(attempt, events);
        JobEnds.finish(job.id(), JobState.COMPLETED, Cause.SUCCESS, 0, "", events);
    }

    private static void releaseAll(Attempt attempt, List<Event> events) {
        for (Worker each : attempt.all()) {
            if (each.holding() && !each.left()) {
                events.add(
                        new Event.AllocationReleased(
                                each.job().id(), attempt.epoch(), each.rank()));
            }
        }
    }
}
