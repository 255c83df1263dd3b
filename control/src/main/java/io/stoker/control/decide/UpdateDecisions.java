package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.WaitingCounts;
import io.stoker.model.Allocation;
import io.stoker.model.Command;
import io.stoker.model.Event;
import io.stoker.model.JobSpec;
import io.stoker.model.PendingReason;
import io.stoker.model.Rejection;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.TimeRules;
import io.stoker.model.feature.JobFeature;
import io.stoker.scheduler.rule.Run;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Changes a job's time limit, priority and queue. A change to an array reaches its unfinished
/// tasks.
final class UpdateDecisions {

    private UpdateDecisions() {}

    static Decision update(ClusterState state, Command.UpdateJob c) {
        Job job = ArrayDecisions.find(state, c.jobId());
        if (job == null) {
            return Decision.refused(new Rejection.UnknownJob(c.jobId()));
        }
        if (job.state().terminal()) {
            return Decision.refused(
                    new Rejection.WrongState(job.id(), job.state(), "it has ended"));
        }
        var jobs = new ArrayList<>(List.of(job));
        if (job.tasks() != null) {
            ArrayDecisions.forEachOpen(state, job, jobs::add);
        }
        Optional<Rejection> refusal =
                c.queue()
                        .filter(queue -> !queue.equals(job.spec().queue()))
                        .flatMap(queue -> refusesMove(state, jobs, queue));
        var events = new ArrayList<Event>();
        for (Job each : jobs) {
            refusal = refusal.or(() -> change(state, each, c, events));
        }
        return refusal.map(Decision::refused)
                .orElseGet(() ->
                        ArrayDecisions.withRecord(
                                state, job.id(), Decision.done(events, job.id())));
    }

    /// @param jobs the job, followed by its tasks
    private static Optional<Rejection> refusesMove(
            ClusterState state, List<Job> jobs, String queue) {
        Job job = jobs.getFirst();
        if (job.array() != null) {
            return refusal(
                    "queue: the tasks of an array share their queue; change job %d",
                    job.array().id());
        }
        if (job.spec().labels().containsKey(ReplicaTemplate.SERVICE)) {
            return refusal("queue: job %d is a replica; change the queue of its service", job.id());
        }
        if (JobFeature.standsForPods(job.spec())) {
            return refusal(
                    "queue: job %d stands for Kubernetes pods; set their queue label instead",
                    job.id());
        }
        if (job.holds()) {
            return refusal(
                    "queue: job %d has workers; only a waiting job can change its queue", job.id());
        }
        return QueueChecks.tooManyWaiting(
                state,
                job.spec().withQueue(queue),
                jobs.stream().mapToLong(WaitingCounts::of).sum());
    }

    private static Optional<Rejection> change(
            ClusterState state, Job job, Command.UpdateJob c, List<Event> events) {
        JobSpec old = job.spec();
        long limit = c.limitMillis().orElse(old.time().limitMillis());
        JobSpec spec;
        try {
            spec =
                    old.toBuilder()
                            .time(
                                    c.limitMillis().isPresent()
                                            ? old.time().withLimitMillis(limit)
                                            : old.time())
                            .priority(c.priority().orElse(old.priority()))
                            .queue(c.queue().orElse(old.queue()))
                            .build();
        } catch (IllegalArgumentException needsLimit) {
            return refusal("%s", String.valueOf(needsLimit.getMessage()));
        }
        boolean moves = !spec.queue().equals(old.queue());
        boolean retimes = limit != old.time().limitMillis();
        if (moves || retimes) {
            if (job.promise() != null) {
                return refusal(
                        "the deadline of job %d was promised for its time limit and queue; cancel it and submit it again",
                        job.id());
            }
            if (job.claimed()) {
                events.add(new Event.ClaimDropped(job.id(), "its time limit or queue changed"));
            }
        }
        // Only what changes is checked: the queue's rules may be newer than the job.
        Optional<Rejection> refusal = Optional.empty();
        if (retimes) {
            events.add(new Event.TimeLimitChanged(job.id(), limit, c.by()));
            refusal =
                    QueueChecks.timeTooLong(state, spec).or(() -> refusesLimit(state, job, limit));
        }
        if (spec.priority() != old.priority()) {
            events.add(new Event.PriorityChanged(job.id(), spec.priority(), c.by()));
            refusal = refusal.or(() -> QueueChecks.priorityTooHigh(state, spec));
        }
        if (moves) {
            events.add(
                    new Event.QueueOfJobChanged(
                            job.id(), spec.queue(), QueueChecks.rules(state, spec), c.by()));
            JobSpec filled = JobAdmission.withDefaults(state, spec);
            refusal =
                    refusal.or(() -> JobAdmission.queueRefuses(state, filled))
                            .or(() -> ReservationDecisions.refuses(state, filled))
                            .or(() -> AllowedNodes.tooFew(state, filled))
                            .or(() -> Optional.ofNullable(GangSizes.tooLarge(state, 0, filled)));
        }
        return refusal;
    }

    private static Optional<Rejection> refusesLimit(ClusterState state, Job job, long limit) {
        Attempt live = job.liveAttempt();
        if (live == null) {
            return Optional.empty();
        }
        long startedAt = live.startedAt() == 0 ? state.lastAt() : live.startedAt();
        long ranMillis = state.lastAt() - startedAt;
        if (limit > 0 && limit <= ranMillis) {
            return refusal(
                    "time: expected more than the %s that job %d has run, found %s; to stop it, cancel it",
                    TimeRules.limitText(Math.ceilDiv(ranMillis, 1_000) * 1_000),
                    job.id(),
                    TimeRules.limitText(limit));
        }
        long before = job.spec().time().limitMillis();
        if (before == 0 || limit > 0 && limit < before) {
            return Optional.empty();
        }
        List<Allocation> held =
                state.scheduling().running().find(live.epoch()).orElseThrow().held();
        return state.rules()
                .excludes(
                        extension(state, job, startedAt + before, Math.max(0, limit - before)),
                        held)
                .flatMap(reason ->
                        refusal(
                                "time: a limit of %s for job %d collides with %s; choose a shorter one",
                                TimeRules.limitText(limit), job.id(), obstacle(reason)));
    }

    /// The added time as a run of its own, without the selectors that its nodes passed at the
    /// start.
    private static Run extension(ClusterState state, Job job, long fromAt, long millis) {
        Optional<String> reservation =
                job.spec()
                        .reservation()
                        .filter(name ->
                                state.reservation(name)
                                        .filter(own ->
                                                own.startAt() <= fromAt && fromAt < own.endAt())
                                        .isPresent());
        JobSpec spec =
                job.spec().toBuilder()
                        .labels(Collections.emptySortedMap())
                        .reservation(reservation)
                        .time(TimeRules.NONE.withLimitMillis(millis))
                        .build();
        return new Run(Run.Kind.GROWTH, job.id(), spec, 0, fromAt, 0, millis);
    }

    private static String obstacle(PendingReason reason) {
        return switch (reason) {
            case PendingReason.ReservedForOthers(String name, long startAt, long _) ->
                    "reservation %s, which begins at %s"
                            .formatted(name, Instant.ofEpochMilli(startAt));
            case PendingReason.MaintenanceWindow(String name, long startAt, long _) ->
                    "the maintenance reservation %s, which begins at %s"
                            .formatted(name, Instant.ofEpochMilli(startAt));
            case PendingReason.Priority(long other) -> "the promised deadline of job " + other;
            default -> "a rule of its nodes (" + reason.message() + ")";
        };
    }

    private static Optional<Rejection> refusal(String format, Object... values) {
        return Optional.of(new Rejection.UpdateRefused(format.formatted(values)));
    }
}
