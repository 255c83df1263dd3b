package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.WaitingCounts;
import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.LaunchRules;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.TimeRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.command.Command;
import io.stoker.model.command.JobChanges;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.RefusedNodes;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.reason.CancelSource;
import io.stoker.scheduler.rule.Run;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Changes a job's time limit, priority, queue and [JobChanges]. A change to an array reaches its
/// unfinished tasks. Also lets an ended job run again.
final class UpdateDecisions {

    private UpdateDecisions() {}

    static Decision update(ClusterState state, Command.UpdateJob c) {
        return update(state, new Command.AmendJob(c, Collections.emptySortedMap()));
    }

    static Decision update(ClusterState state, Command.AmendJob amend) {
        Command.UpdateJob c = amend.update();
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
                        .flatMap(queue -> refusesMove(state, jobs, queue))
                        .or(() -> refusesChanges(state, job, amend.changes()));
        var events = new ArrayList<Event>();
        for (Job each : jobs) {
            refusal = refusal.or(() -> change(state, each, amend, events));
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

    private static Optional<Rejection> refusesChanges(
            ClusterState state, Job job, Map<String, String> changes) {
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        JobSpec spec = job.spec();
        if (spec.labels().containsKey(ReplicaTemplate.SERVICE) || JobFeature.standsForPods(spec)) {
            return refusal(
                    "job %d belongs to a service or to Kubernetes; change it there", job.id());
        }
        if (job.array() != null
                && (JobChanges.needWaiting(changes) || changes.containsKey(JobChanges.THROTTLE))) {
            return refusal(
                    "the tasks of an array share these fields; change job %d", job.array().id());
        }
        if (changes.containsKey(JobChanges.NAME) && state.waits().anySingletonBeside(state, job)) {
            return refusal(
                    "name: a job of that name waits as a singleton; change it after that has started");
        }
        return JobChanges.needWaiting(changes) && (job.state() != JobState.PENDING || job.holds())
                ? Optional.of(
                        new Rejection.WrongState(
                                job.id(), job.state(), "only a waiting job can take this change"))
                : Optional.empty();
    }

    private static Optional<Rejection> change(
            ClusterState state, Job job, Command.AmendJob amend, List<Event> events) {
        Command.UpdateJob c = amend.update();
        JobSpec old = job.spec();
        JobSpec spec;
        try {
            spec = JobChanges.apply(old, amend);
        } catch (IllegalArgumentException unfit) {
            return refusal("%s", String.valueOf(unfit.getMessage()));
        }
        long limit = spec.time().limitMillis();
        boolean moves = !JobQueues.of(spec).equals(JobQueues.of(old));
        boolean retimes = limit != old.time().limitMillis();
        boolean replans = moves || JobChanges.needWaiting(amend.changes());
        if (replans || retimes) {
            if (job.promise() != null) {
                return refusal(
                        "the deadline of job %d was promised for its time limit and queue; cancel it and submit it again",
                        job.id());
            }
        }
        if (job.claimed()
                && (replans || retimes || amend.changes().containsKey(JobChanges.THROTTLE))) {
            events.add(new Event.ClaimDropped(job.id(), "its time limit or queue changed"));
        }
        if (!amend.changes().isEmpty()) {
            events.add(new Event.JobAmended(job.id(), amend.changes(), c.by()));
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
        }
        return replans
                ? refusal.or(() ->
                        JobAdmission.refusesAgain(state, JobAdmission.withDefaults(state, spec)))
                : refusal;
    }

    /// Lets a job that has ended run again; of an array, each ended task that has a record.
    static Decision reopen(ClusterState state, Command.ReopenJob c) {
        Job job = state.jobs().get(c.jobId());
        if (job == null) {
            return Decision.refused(new Rejection.UnknownJob(c.jobId()));
        }
        List<Job> ended =
                LongStream.rangeClosed(
                                job.id(), job.id() + (job.tasks() == null ? 0 : job.tasks().size()))
                        .boxed()
                        .flatMap(id -> Stream.ofNullable(state.jobs().get(id)))
                        .filter(one -> one.tasks() == null && one.state().terminal())
                        .filter(one -> !c.failedOnly() || one == job || hasFailed(one))
                        .toList();
        if (ended.isEmpty() && c.failedOnly() && job.state().terminal()) {
            return Decision.refused(
                    new Rejection.WrongState(
                            job.id(),
                            job.state(),
                            "no failed task of it is recorded; name tasks, or submit it again"));
        }
        if (ended.isEmpty()) {
            return Decision.nothing("job %d has nothing to run again".formatted(job.id()));
        }
        Job array = ended.getFirst().array();
        Optional<Rejection> refusal =
                ended.stream()
                        .flatMap(one -> refusesRerun(state, job, one).stream())
                        .findFirst()
                        .or(() -> WorkflowReruns.refusesSkipped(state, job).filter(_ -> !c.held()))
                        .or(() -> JobAdmission.refusesAgain(state, ended.getFirst().spec()))
                        .or(() -> QueueChecks.tooManyWaiting(state, job.spec(), ended.size()));
        var events = new ArrayList<Event>();
        if (array != null && array.state().terminal()) {
            events.addAll(reopened(state, array, c.by()));
        }
        for (Job one : ended) {
            events.addAll(reopened(state, one, c.by()));
            CheckpointDecisions.discards(state, one, c.choice(), c.by()).ifPresent(events::add);
            missedThrottle(one, c.by()).ifPresent(events::add);
            if (c.held() && takesHold(state, one, c.by())) {
                events.add(new Event.JobHeld(one.id(), c.by()));
            }
        }
        return refusal.map(Decision::refused).orElseGet(() -> Decision.done(events, job.id()));
    }

    /// A trial that a search has stopped has not failed.
    static boolean hasFailed(Job task) {
        return task.state() != JobState.COMPLETED && task.cancelSource() != CancelSource.SEARCH;
    }

    private static boolean takesHold(ClusterState state, Job job, String by) {
        return job.heldBy().isEmpty()
                || state.has(ClusterFeature.AUTOMATIC_HOLDS)
                        && JobDecisions.takesHold(state, job, by);
    }

    /// A change of an array reaches only the tasks that have not ended.
    private static Optional<Event> missedThrottle(Job job, String by) {
        return Optional.ofNullable(job.array())
                .flatMap(array -> array.spec().array())
                .map(ArrayRules::throttle)
                .filter(throttle -> throttle != job.spec().task().orElseThrow().throttle())
                .map(throttle ->
                        new Event.JobAmended(
                                job.id(),
                                new TreeMap<>(
                                        Collections.singletonMap(
                                                JobChanges.THROTTLE, throttle.toString())),
                                by));
    }

    /// A deadline and the refusals of nodes belong to the earlier run.
    static List<Event> reopened(ClusterState state, Job job, String by) {
        var events = new ArrayList<Event>(List.of(new Event.JobReopened(job.id(), by)));
        if (!state.has(ClusterFeature.RERUNS)) {
            return events;
        }
        if (job.spec().time().deadlineAt() != 0) {
            events.add(
                    new Event.JobAmended(
                            job.id(),
                            new TreeMap<>(Collections.singletonMap(JobChanges.DEADLINE_AT, "0")),
                            by));
        }
        if (!RefusedNodes.of(job.spec()).isEmpty()) {
            events.add(new Event.RefusedNodesChanged(job.id(), List.of(), 0));
        }
        if (!job.spec().dependencies().isNone()) {
            events.add(new Event.DependenciesChanged(job.id(), job.spec().dependencies(), ""));
        }
        return events;
    }

    private static Optional<Rejection> refusesRerun(ClusterState state, Job named, Job job) {
        if (!state.has(ClusterFeature.RERUNS)) {
            return mayRunAgain(state, job)
                    ? Optional.empty()
                    : refusal(
                            "job %d cannot run again: it is no batch script, never became eligible, or has a deadline or an upload; submit it again",
                            named.id());
        }
        JobSpec spec = job.spec();
        Job array = job.array();
        if (spec.labels().containsKey(ReplicaTemplate.SERVICE) || JobFeature.standsForPods(spec)) {
            return refusal(
                    "job %d cannot run again: its service or Kubernetes replaces it", job.id());
        }
        if (job.state() == JobState.REJECTED
                || spec.task().filter(task -> state.jobs().get(task.arrayId()) == null).isPresent()
                || array != null
                        && (!spec.dependencies().isNone()
                                || array.state().terminal()
                                        && !array.spec().dependencies().isNone())) {
            return refusal(
                    "job %d cannot run again: it was rejected, or its array is no longer recorded or has unmet dependencies; submit it again",
                    job.id());
        }
        return DependencyDecisions.refuses(state, job, spec.dependencies());
    }

    /// The rule before [ClusterFeature#RERUNS].
    private static boolean mayRunAgain(ClusterState state, Job job) {
        JobSpec spec = job.spec();
        return spec.launch().launcher() == LaunchRules.Launcher.BATCH
                && job.state() != JobState.REJECTED
                && spec.dependencies().isNone()
                && spec.time().deadlineAt() == 0
                && !JobFeature.UPLOAD.usedBy(spec)
                && !spec.labels().containsKey(ReplicaTemplate.SERVICE)
                && spec.task().filter(task -> state.jobs().get(task.arrayId()) == null).isEmpty();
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
