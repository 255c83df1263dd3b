package io.stoker.control.decide;

import io.stoker.control.cost.PriceDecisions;
import io.stoker.control.kubernetes.ForeignUses;
import io.stoker.control.node.StartRefusals;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.ArrayRules;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.feature.AutomaticHold;
import io.stoker.model.feature.OperatorSetting;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.reason.CancelSource;
import io.stoker.model.reason.LegacyCodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decisions about jobs that people ask for.
final class JobDecisions {

    private JobDecisions() {}

    static Decision submit(ClusterState state, Command.SubmitJob c) {
        Optional<Decision> replayed = Keys.replayed(state, c.at(), c.idempotencyKey());
        if (replayed.isPresent()) {
            return replayed.get();
        }
        JobSpec spec = ForeignUses.confined(state, JobAdmission.withDefaults(state, c.spec()));
        Optional<Rejection> refusal = JobAdmission.refusesAtAnySize(state, spec);
        return refusal.isPresent()
                ? Decision.refused(refusal.get())
                : accept(state, c, PriceDecisions.withBestStart(state, spec, c.at()));
    }

    static Event.JobSubmitted submitted(ClusterState state, long id, JobSpec spec, long at) {
        long beginAt = spec.time().beginAt();
        return new Event.JobSubmitted(
                id, ForeignUses.confined(state, spec), beginAt > at ? beginAt : 0);
    }

    private static Decision accept(ClusterState state, Command.SubmitJob c, JobSpec spec) {
        long id = state.nextJobId();
        var events = new ArrayList<Event>(3);
        events.add(submitted(state, id, spec, c.at()));
        Keys.remember(state, c.at(), c.idempotencyKey(), id, events);
        @Nullable Rejection tooLarge = GangSizes.tooLarge(state, id, spec);
        if (tooLarge == null) {
            return PromiseDecisions.admit(state, c.at(), id, spec, events);
        }
        JobEnds.finish(
                id,
                JobState.REJECTED,
                Cause.UNSCHEDULABLE,
                0,
                LegacyWording.stored(state, tooLarge),
                events);
        return new Decision(events, Optional.of(tooLarge), id, false);
    }

    static Decision cancel(ClusterState state, Command.CancelJob c) {
        Job job = ArrayDecisions.find(state, c.jobId());
        if (job == null) {
            return Decision.refused(new Rejection.UnknownJob(c.jobId()));
        }
        if (job.state().terminal()) {
            return wrongState(
                    job,
                    job.holds()
                            ? "its workers are stopping; `stoker cancel --force` kills them now"
                            : "only a job that has not ended can be cancelled");
        }
        String message = "cancelled by " + c.by() + (c.reason().isEmpty() ? "" : ": " + c.reason());
        CancelSource source =
                c.by().equals(CancelSource.KUBERNETES_ACTOR)
                        ? CancelSource.KUBERNETES
                        : CancelSource.OTHER;
        if (!state.has(ClusterFeature.REASON_CODES)) {
            source = LegacyCodes.cancel(true, message);
        }
        return end(state, job, JobState.CANCELLED, Cause.CANCELLED, source, message);
    }

    static Decision forceCancel(ClusterState state, Command.ForceCancelJob c) {
        Job job = ArrayDecisions.find(state, c.jobId());
        var cancel = new Command.CancelJob(c.at(), c.jobId(), c.by(), c.reason());
        if (job == null || !job.holds()) {
            return cancel(state, cancel);
        }
        var events = new ArrayList<>(cancel(state, cancel).events());
        int tasks = job.spec().array().map(ArrayRules::count).orElse(0);
        for (long id = job.id(); id <= job.id() + tasks; id++) {
            if (state.jobs().get(id) instanceof Job one && one.tasks() == null && one.holds()) {
                events.add(new Event.GraceSkipped(id, c.by()));
            }
        }
        return Decision.done(events, job.id());
    }

    static Decision missDeadline(ClusterState state, Command.MissDeadline c) {
        Job job = state.jobs().get(c.jobId());
        if (job == null) {
            return Decision.refused(new Rejection.UnknownJob(c.jobId()));
        }
        long deadline = job.spec().time().deadlineAt();
        if (job.state().terminal() || deadline == 0 || c.at() < deadline) {
            return Decision.nothing("job %d has missed no deadline".formatted(job.id()));
        }
        return end(
                state,
                job,
                JobState.DEADLINE_MISSED,
                Cause.DEADLINE,
                CancelSource.OTHER,
                "did not end before its deadline");
    }

    static Decision end(
            ClusterState state,
            Job job,
            JobState end,
            Cause cause,
            CancelSource source,
            String message) {
        if (job.tasks() != null) {
            return ArrayDecisions.end(state, job, end, cause, source, message);
        }
        var events = new ArrayList<Event>();
        Attempt live = job.liveAttempt();
        if (live != null) {
            events.addAll(JobEnds.endAttempt(job, live, cause, message));
        }
        events.add(new Event.JobFinished(job.id(), end, cause, 0, message, source, 0));
        return ArrayDecisions.withRecord(state, job.id(), Decision.done(events, job.id()));
    }

    static Decision hold(ClusterState state, Command.HoldJob c) {
        Job job = ArrayDecisions.find(state, c.jobId());
        if (job == null) {
            return Decision.refused(new Rejection.UnknownJob(c.jobId()));
        }
        if (job.tasks() != null && !job.state().terminal()) {
            return ArrayDecisions.hold(state, job, c.by());
        }
        if (job.state() != JobState.PENDING) {
            return wrongState(job, "only a pending job can be held; requeue a running one first");
        }
        if (!takesHold(state, job, c.by())) {
            return Decision.nothing(
                    "job %d is held by %s already".formatted(job.id(), job.heldBy()));
        }
        return ArrayDecisions.withRecord(
                state,
                job.id(),
                Decision.done(List.of(new Event.JobHeld(job.id(), c.by())), job.id()));
    }

    /// An operator's hold replaces one that the owner could release.
    static boolean takesHold(ClusterState state, Job job, String by) {
        int level = state.featureLevel();
        return job.heldBy().isEmpty()
                || AutomaticHold.ownerMayRelease(job.heldBy(), job.spec().user(), level)
                        && OperatorSetting.isOperator(by, job.spec().user(), level)
                        && !AutomaticHold.is(by, level);
    }

    static Decision release(ClusterState state, Command.ReleaseJob c) {
        Job job = ArrayDecisions.find(state, c.jobId());
        if (job == null) {
            return Decision.refused(new Rejection.UnknownJob(c.jobId()));
        }
        if (job.state().terminal()) {
            return wrongState(job, "it has ended");
        }
        if (job.tasks() != null) {
            return ArrayDecisions.release(state, job, c.by());
        }
        if (job.heldBy().isEmpty()) {
            return Decision.nothing("job %d is not held".formatted(job.id()));
        }
        return ArrayDecisions.withRecord(
                state,
                job.id(),
                Decision.done(List.of(new Event.JobReleased(job.id(), c.by())), job.id()));
    }

    static Decision requeue(ClusterState state, Command.RequeueJob c) {
        Job job = ArrayDecisions.find(state, c.jobId());
        if (job == null) {
            return Decision.refused(new Rejection.UnknownJob(c.jobId()));
        }
        if (job.tasks() != null && !job.state().terminal()) {
            return ArrayDecisions.requeue(state, job, c);
        }
        Attempt live = job.liveAttempt();
        Optional<Event> discarded = CheckpointDecisions.discards(state, job, c.choice(), c.by());
        if (live == null && !job.state().terminal() && discarded.isPresent()) {
            return Decision.done(List.of(discarded.get()), job.id());
        }
        if (live == null) {
            return job.state().terminal()
                    ? wrongState(
                            job, "only a scheduled or running job can be requeued; submit it again")
                    : Decision.nothing("job %d waits in its queue already".formatted(job.id()));
        }
        String message = "requeued by " + c.by() + (c.reason().isEmpty() ? "" : ": " + c.reason());
        var events = new ArrayList<>(JobEnds.endAttempt(job, live, Cause.REQUEUED, message));
        events.add(new Event.JobRequeued(job.id(), Cause.REQUEUED, job.retries(), 0, -1));
        discarded.ifPresent(events::add);
        return Decision.done(events, job.id());
    }

    static Decision setPriority(ClusterState state, Command.SetPriority c) {
        Job job = ArrayDecisions.find(state, c.jobId());
        if (job == null) {
            return Decision.refused(new Rejection.UnknownJob(c.jobId()));
        }
        if (job.state().terminal()) {
            return wrongState(job, "it has ended");
        }
        Optional<Rejection> refusal =
                QueueChecks.priorityTooHigh(state, job.spec().withPriority(c.priority()));
        if (refusal.isPresent()) {
            return Decision.refused(refusal.get());
        }
        if (job.tasks() != null) {
            return ArrayDecisions.setPriority(state, job, c);
        }
        return ArrayDecisions.withRecord(
                state,
                job.id(),
                Decision.done(
                        List.of(new Event.PriorityChanged(job.id(), c.priority(), c.by())),
                        job.id()));
    }

    static Decision endPause(ClusterState state, Command.EndPause c) {
        @Nullable Job job = state.jobs().get(c.jobId());
        var events = new ArrayList<Event>(2);
        if (job != null && job.state() == JobState.PENDING) {
            if (job.pausedUntil() != 0 && c.at() >= job.pausedUntil()) {
                events.add(new Event.JobResumed(job.id()));
            }
            Event delayOver = DependencyDecisions.change(state, c.at(), job);
            if (delayOver != null) {
                events.add(delayOver);
            }
        }
        if (job != null && StartRefusals.isRetryDue(state, c.at(), job)) {
            events.add(StartRefusals.cleared(job));
        }
        return events.isEmpty()
                ? Decision.nothing("job %d does not pause until then".formatted(c.jobId()))
                : Decision.done(events, c.jobId());
    }

    private static Decision wrongState(Job job, String wanted) {
        return Decision.refused(new Rejection.WrongState(job.id(), job.state(), wanted));
    }
}
