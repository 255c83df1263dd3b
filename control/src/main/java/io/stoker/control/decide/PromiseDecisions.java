package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Admission;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.TimeRules;
import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.Level;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.plan.Promise;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.deadline.PromiseSearch;
import io.stoker.scheduler.reservation.PromisedPlace;
import io.stoker.scheduler.reservation.PromisedPlaces;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decisions about deadlines: which ones are impossible, which are promised, and which promises
/// still hold.
///
/// A promise is a place that is kept: the job's gang has it from [Promise#startAt] on, whatever
/// else waits. It is made only when the job, run to its time limit, ends by its deadline.
final class PromiseDecisions {

    /// Most promised jobs that wait at one time; bounds the work of a cycle.
    static final int MOST_PROMISES = 1_000;

    /// Most promised jobs that are planned anew to make room for another one.
    private static final int MOST_REPLANNED = 100;

    private PromiseDecisions() {}

    /// Decides about the deadline of a job that is accepted in every other respect.
    ///
    /// @param events of its submission so far
    static Decision admit(ClusterState state, long at, long id, JobSpec spec, List<Event> events) {
        TimeRules time = spec.time();
        if (time.deadlineAt() == 0) {
            return Decision.done(events, id);
        }
        long now = Math.max(at, state.lastAt());
        Optional<String> impossible = impossible(state, now, time);
        if (impossible.isPresent()) {
            return refuse(
                    state, id, new Rejection.DeadlineImpossible(id, impossible.get()), events);
        }
        if (!time.admission().wantsPromise()) {
            return Decision.done(events, id);
        }
        boolean must = time.admission() == Admission.GUARANTEED;
        Optional<String> unsupported = unsupported(state, spec);
        if (unsupported.isPresent()) {
            return must
                    ? refuse(
                            state,
                            id,
                            new Rejection.DeadlineImpossible(id, unsupported.get()),
                            events)
                    : Decision.done(events, id);
        }
        PromiseSearch search =
                new PromiseSearch(state.scheduling(), state.policy(), state.featureLevel(), now);
        PromisedPlaces slots = state.scheduling().promised();
        Optional<Long> overdue =
                search.leaveOverduePlace(id, spec, queue -> isInLine(state, queue));
        Optional<Promise> found = search.earliest(slots, id, spec, 0, true).promise();
        if (found.isPresent()) {
            events.add(new Event.DeadlinePromised(id, found.get()));
            return Decision.done(events, id);
        }
        List<Event> anew = planAnew(state, search, id, spec);
        if (!anew.isEmpty()) {
            events.addAll(anew);
            return Decision.done(events, id);
        }
        return must
                ? refuse(
                        state,
                        id,
                        infeasible(
                                state,
                                id,
                                spec,
                                search.earliest(slots, id, spec, 0, false),
                                overdue),
                        events)
                : Decision.done(events, id);
    }

    private static boolean isInLine(ClusterState state, String queue) {
        return !state.queuePaused(queue)
                && !(state.queues().get(queue) instanceof QueueSpec own && !own.order().isEmpty());
    }

    private static Decision refuse(
            ClusterState state, long id, Rejection rejection, List<Event> events) {
        JobEnds.finish(
                id,
                JobState.REJECTED,
                Cause.DEADLINE,
                0,
                LegacyWording.stored(state, rejection),
                events);
        return new Decision(events, Optional.of(rejection), id, false);
    }

    private static Rejection infeasible(
            ClusterState state,
            long id,
            JobSpec spec,
            PromiseSearch.Found found,
            Optional<Long> overdue) {
        String why =
                overdue.map(first ->
                                "job %d is ahead of it and has waited reserveAfter, so its place is not promised until it starts; elsewhere "
                                        .formatted(first))
                                .orElse("")
                        + (overdue.isPresent()
                                        && found.promise().isEmpty()
                                        && found.obstacle().isEmpty()
                                ? "no certain place was found"
                                : obstacle(state, spec, found));
        return new Rejection.DeadlineInfeasible(
                id, spec.time().deadlineAt(), found.promise().map(Promise::endAt).orElse(0L), why);
    }

    private static String obstacle(ClusterState state, JobSpec spec, PromiseSearch.Found found) {
        if (found.expired()) {
            return "the search for a place gave up";
        }
        if (found.promise().isEmpty()
                && state.has(ClusterFeature.RULES_FOR_PROMISES)
                && state.pools().anySuspended(spec.realm())) {
            return "the nodes that are up have no certain place for it, and suspended nodes guarantee none; raise the --min of their pool";
        }
        return found.obstacle()
                .map(reason -> LegacyWording.stored(state, reason))
                .orElse(
                        found.promise().isPresent()
                                ? LegacyWording.choose(
                                        state,
                                        "until then running jobs and other guaranteed deadlines take what it needs",
                                        "until then running jobs and promises to others hold its place")
                                : "jobs without a time limit hold what it needs");
    }

    /// {@return why the deadline of a job of a workflow can not be; nothing is promised to one}
    static Optional<Rejection> refusesInWorkflow(ClusterState state, long now, JobSpec spec) {
        if (spec.time().deadlineAt() == 0) {
            return Optional.empty();
        }
        Optional<String> why = impossible(state, now, spec.time());
        if (why.isEmpty() && spec.time().admission() == Admission.GUARANTEED) {
            why =
                    Optional.of(
                            "time.deadline.admission: expected best-effort in a workflow, found guaranteed; submit the job alone");
        }
        return why.map(text -> new Rejection.DeadlineImpossible(0, text));
    }

    /// {@return what the deadline contradicts}
    private static Optional<String> impossible(ClusterState state, long now, TimeRules time) {
        long deadline = time.deadlineAt();
        if (deadline <= now) {
            return Optional.of(
                    "time.deadline: expected a time %s, found %s, which has passed"
                            .formatted(
                                    LegacyWording.choose(state, "in the future", "to come"),
                                    Instant.ofEpochMilli(deadline)));
        }
        long begin = Math.max(now, time.beginAt());
        boolean promised = time.admission() == Admission.GUARANTEED;
        long run =
                promised ? time.limitMillis() + PromisedPlace.RUN_UP_MILLIS : time.expectedMillis();
        if (run > 0 && begin + run > deadline) {
            String declared =
                    promised
                            ? "its time limit of %d s and %d s to start"
                                    .formatted(
                                            time.limitMillis() / 1_000,
                                            PromisedPlace.RUN_UP_MILLIS / 1_000)
                            : "its declared run time of %d s".formatted(run / 1_000);
            return Optional.of(
                    "time.deadline: expected %s or later, found %s: the job cannot end earlier with %s"
                            .formatted(
                                    Instant.ofEpochMilli(begin + run),
                                    Instant.ofEpochMilli(deadline),
                                    declared));
        }
        return Optional.empty();
    }

    /// {@return what keeps this release from promising anything to such a job}
    private static Optional<String> unsupported(ClusterState state, JobSpec spec) {
        String with = beside(spec);
        if (!with.isEmpty()) {
            return Optional.of(
                    "time.deadline.admission: expected best-effort %s %s, found guaranteed; leave one of them out"
                            .formatted(LegacyWording.choose(state, "with", "beside"), with));
        }
        return state.scheduling().promised().size() >= MOST_PROMISES
                ? Optional.of(
                        "time.deadline.admission: expected at most %d promised jobs that wait, found as many; try again later"
                                .formatted(MOST_PROMISES))
                : Optional.empty();
    }

    /// {@return the warning for a job that prefers a promise, and is of a kind that gets none}
    static Optional<String> notPromised(JobSpec spec, boolean inWorkflow) {
        if (spec.time().admission() != Admission.PREFERRED) {
            return Optional.empty();
        }
        String with = inWorkflow ? "a workflow" : beside(spec);
        return with.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "time.deadline.admission: no promise is made with %s; submit the job without that, or choose best-effort"
                                .formatted(with));
    }

    private static String beside(JobSpec spec) {
        String rule = besideRules(spec.topology());
        if (!rule.isEmpty()) {
            return rule;
        }
        if (spec.array().isPresent()) {
            return "array";
        }
        if (!spec.dependencies().isNone()) {
            return "dependencies";
        }
        if (!spec.worker().gpus().mig().isEmpty()) {
            return "mig";
        }
        return spec.held() ? "held" : "";
    }

    /// Whoever else stands there when the time comes is not known now, and spares and segments are
    /// not searched for.
    private static String besideRules(TopologyRules rules) {
        if (rules.spares() > 0) {
            return "topology.spares";
        }
        if (rules.segmentWorkers() > 0) {
            return "topology.segment";
        }
        if (rules.exclusive().isPresent()) {
            return "topology.exclusive";
        }
        if (!rules.apartKey().isEmpty()) {
            return "topology.apart";
        }
        boolean island =
                rules.required().filter(level -> level == Level.ISLAND).isPresent()
                        || rules.preferred().filter(level -> level == Level.ISLAND).isPresent();
        return island ? "topology.required island" : "";
    }

    /// Plans all promised jobs that wait anew with one more, the earliest deadline first.
    ///
    /// @return the new promises; none when one of them could not be kept
    private static List<Event> planAnew(
            ClusterState state, PromiseSearch search, long id, JobSpec spec) {
        PromisedPlaces slots = state.scheduling().promised();
        if (slots.isEmpty() || slots.size() > MOST_REPLANNED) {
            return List.of();
        }
        record Wanted(long id, JobSpec spec) {}
        List<Wanted> all = new ArrayList<>();
        all.add(new Wanted(id, spec));
        for (PromisedPlace slot : slots.all()) {
            Job job = state.jobs().get(slot.jobId());
            if (job == null || job.promise() == null || !job.promise().kept()) {
                return List.of();
            }
            all.add(new Wanted(job.id(), job.spec()));
        }
        all.sort(
                Comparator.comparingLong((Wanted each) -> each.spec().time().deadlineAt())
                        .thenComparingLong(Wanted::id));
        PromisedPlaces planned = new PromisedPlaces();
        List<Event> events = new ArrayList<>();
        for (Wanted each : all) {
            Optional<Promise> promise =
                    search.earliest(
                                    planned,
                                    each.id(),
                                    each.spec(),
                                    notBefore(state, state.jobs().get(each.id())),
                                    true)
                            .promise();
            if (promise.isEmpty()) {
                return List.of();
            }
            planned.put(PromisedPlace.of(each.id(), each.spec(), promise.get()));
            events.add(new Event.DeadlinePromised(each.id(), promise.get()));
        }
        return events;
    }

    /// Looks at every promise again; those that do not hold move, or are at risk.
    static Decision review(ClusterState state, long at) {
        long now = Math.max(at, state.lastAt());
        PromiseSearch search =
                new PromiseSearch(state.scheduling(), state.policy(), state.featureLevel(), now);
        PromisedPlaces slots = state.scheduling().promised().copy();
        List<Job> broken = new ArrayList<>();
        for (PromisedPlace slot : state.scheduling().promised().all()) {
            Job job = state.jobs().get(slot.jobId());
            boolean late = slot.startAt() + PromisedPlace.RUN_UP_MILLIS <= now;
            if (job != null
                    && job.promise() != null
                    && (late
                            || !job.promise().kept()
                            || isStopped(state, job)
                            || !search.holds(slots, slot, job.spec()))) {
                broken.add(job);
            }
        }
        broken.forEach(job -> slots.remove(job.id()));
        broken.sort(
                Comparator.comparingLong((Job job) -> job.spec().time().deadlineAt())
                        .thenComparingLong(job -> job.id()));
        List<Event> events = new ArrayList<>();
        for (Job job : broken) {
            Promise promise =
                    isStopped(state, job)
                            ? Promise.lost()
                            : search.earliest(
                                            slots,
                                            job.id(),
                                            job.spec(),
                                            notBefore(state, job),
                                            false)
                                    .promise()
                                    .orElseGet(Promise::lost);
            slots.put(PromisedPlace.of(job.id(), job.spec(), promise));
            if (!promise.equals(job.promise())) {
                events.add(
                        promise.kept()
                                ? new Event.DeadlinePromised(job.id(), promise)
                                : new Event.DeadlineAtRisk(job.id(), promise));
            }
        }
        return events.isEmpty()
                ? Decision.nothing("every promise holds as it is")
                : Decision.done(events, 0);
    }

    /// No place is kept for a job that only a person can let start.
    private static boolean isStopped(ClusterState state, Job job) {
        return state.has(ClusterFeature.RULES_FOR_PROMISES)
                && (!job.heldBy().isEmpty()
                        || !job.spec().dependencies().isNone()
                        || state.pausedBy(job.spec()).isPresent());
    }

    private static long notBefore(ClusterState state, @Nullable Job job) {
        return job == null || !state.has(ClusterFeature.RULES_FOR_PROMISES) ? 0 : job.pausedUntil();
    }
}
