package io.stoker.control.decide;

import io.stoker.control.bounds.Invariant;
import io.stoker.control.state.ArrayEvolver;
import io.stoker.control.state.ArrayProgress;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Condition;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.event.Event;
import io.stoker.model.event.TrialReported;
import io.stoker.model.reason.CancelSource;
import io.stoker.model.search.Rung;
import io.stoker.model.search.SearchProgress;
import io.stoker.model.search.SearchRules;
import io.stoker.model.search.TrialReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decisions about arrays. An array behaves as that many jobs of one wish that were submitted one
/// after the other; what is asked of the array is asked of each of its tasks that it concerns.
///
/// A task has no record until something tells it apart: its placement, or somebody who cancels,
/// holds or changes it alone. Then [Event.TaskDiverged] goes ahead of what happens to it.
public final class ArrayDecisions {

    private static final String NO_BEST =
            "no task has completed with a finite value of search.metric; `stoker tasks` shows what they report";

    private ArrayDecisions() {}

    /// {@return the job of this number; a task without a record as it would be with one}
    public static @Nullable Job find(ClusterState state, long jobId) {
        Job job = state.jobs().get(jobId);
        return job != null ? job : ArrayEvolver.waitingTask(state, jobId);
    }

    /// {@return the decision, with the task's record made first when it has none}
    static Decision withRecord(ClusterState state, long jobId, Decision decision) {
        if (decision.events().isEmpty() || state.jobs().get(jobId) != null) {
            return decision;
        }
        Job array = ArrayEvolver.arrayOf(state, jobId);
        if (array == null) {
            return decision;
        }
        var events = new ArrayList<Event>(decision.events().size() + 1);
        events.add(new Event.TaskDiverged(jobId, array.id(), false));
        events.addAll(decision.events());
        return new Decision(
                events,
                decision.rejection(),
                decision.subject(),
                decision.replayed(),
                decision.refused());
    }

    /// {@return the refusal of conditions on what has no such indices, or no best task}
    static Optional<Rejection> mismatch(
            ClusterState state, Optional<ArrayRules> own, DependencyRules rules) {
        for (Condition condition : distinct(rules)) {
            if (condition.kind() == Kind.BEST
                    && find(state, condition.jobId()) instanceof Job sweep
                    && refusesBest(sweep).isPresent()) {
                return refusesBest(sweep);
            }
            if (condition.kind() != Kind.AFTERCORR) {
                continue;
            }
            Job other = state.jobs().get(condition.jobId());
            Optional<ArrayRules> theirs = other == null ? Optional.empty() : other.spec().array();
            if (own.isPresent() != theirs.isPresent()) {
                return Optional.of(new Rejection.NotByIndex(condition.jobId(), -1));
            }
            int missing =
                    own.isPresent() && theirs.isPresent() ? own.get().firstNotIn(theirs.get()) : -1;
            if (missing >= 0) {
                return Optional.of(new Rejection.NotByIndex(condition.jobId(), missing));
            }
        }
        return Optional.empty();
    }

    private static List<Condition> distinct(DependencyRules rules) {
        return rules.conditions().size() < 2
                ? rules.conditions()
                : rules.conditions().stream().distinct().toList();
    }

    /// Ends an array: its tasks with records one by one, the rest with it.
    static Decision end(
            ClusterState state,
            Job array,
            JobState end,
            Cause cause,
            CancelSource source,
            String message) {
        var events = new ArrayList<Event>();
        forEachOpen(
                state,
                array,
                task -> {
                    Attempt live = task.liveAttempt();
                    if (live != null) {
                        events.addAll(JobEnds.endAttempt(task, live, cause, message));
                    }
                    events.add(new Event.JobFinished(task.id(), end, cause, 0, message, source, 0));
                });
        events.add(new Event.JobFinished(array.id(), end, cause, 0, message, source, 0));
        return Decision.done(events, array.id());
    }

    static Decision hold(ClusterState state, Job array, String by) {
        var events = new ArrayList<Event>();
        if (JobDecisions.takesHold(state, array, by)) {
            events.add(new Event.JobHeld(array.id(), by));
        }
        forEachOpen(
                state,
                array,
                task -> {
                    if (task.state() == JobState.PENDING
                            && JobDecisions.takesHold(state, task, by)) {
                        events.add(new Event.JobHeld(task.id(), by));
                    }
                });
        return events.isEmpty()
                ? Decision.nothing("array %d is held already".formatted(array.id()))
                : Decision.done(events, array.id());
    }

    static Decision release(ClusterState state, Job array, String by) {
        var events = new ArrayList<Event>();
        if (!array.heldBy().isEmpty()) {
            events.add(new Event.JobReleased(array.id(), by));
        }
        forEachOpen(
                state,
                array,
                task -> {
                    if (!task.heldBy().isEmpty()) {
                        events.add(new Event.JobReleased(task.id(), by));
                    }
                });
        return events.isEmpty()
                ? Decision.nothing("no task of array %d is held".formatted(array.id()))
                : Decision.done(events, array.id());
    }

    static Decision requeue(ClusterState state, Job array, Command.RequeueJob c) {
        var events = new ArrayList<Event>();
        forEachOpen(
                state,
                array,
                task ->
                        events.addAll(
                                JobDecisions.requeue(
                                                state,
                                                new Command.RequeueJob(
                                                        c.at(),
                                                        task.id(),
                                                        c.by(),
                                                        c.reason(),
                                                        c.choice()))
                                        .events()));
        return events.isEmpty()
                ? Decision.nothing("no task of array %d runs".formatted(array.id()))
                : Decision.done(events, array.id());
    }

    static Decision setPriority(ClusterState state, Job array, Command.SetPriority c) {
        var events = new ArrayList<Event>();
        events.add(new Event.PriorityChanged(array.id(), c.priority(), c.by()));
        forEachOpen(
                state,
                array,
                task -> events.add(new Event.PriorityChanged(task.id(), c.priority(), c.by())));
        return Decision.done(events, array.id());
    }

    static void forEachOpen(ClusterState state, Job array, Consumer<Job> action) {
        ArrayProgress tasks =
                Invariant.present(array.tasks(), "job %d is not an array", array.id(), 0);
        tasks.forEachOpen(place -> {
            Job task = state.jobs().get(ArrayTask.numberOf(array.id(), place));
            if (task != null && !task.state().terminal()) {
                action.accept(task);
            }
        });
    }

    /// {@return the ends of arrays whose last task ended with these events, which were applied}
    static List<Event> follow(ClusterState state, List<Event> events) {
        if (state.arrays().isEmpty()) {
            return List.of();
        }
        Map<Long, Event> ends = new LinkedHashMap<>();
        for (Event event : events) {
            if (event instanceof Event.JobFinished finished) {
                Job task = state.jobs().get(finished.jobId());
                Job array = task == null ? null : task.array();
                if (array != null
                        && array.tasks() != null
                        && array.tasks().allEnded()
                        && !array.state().terminal()) {
                    ends.put(
                            array.id(),
                            SearchRules.compares(array.spec().search())
                                    ? searchOutcome(state, array, array.tasks())
                                    : outcome(array, array.tasks()));
                }
            }
        }
        return List.copyOf(ends.values());
    }

    /// The worst of its tasks' ends: failed before cancelled before completed.
    private static Event.JobFinished outcome(Job array, ArrayProgress tasks) {
        int completed = tasks.endedIn(JobState.COMPLETED);
        int cancelled = tasks.endedIn(JobState.CANCELLED);
        int failed = tasks.size() - completed - cancelled;
        if (failed > 0) {
            String message = "%d of %d tasks failed".formatted(failed, tasks.size());
            return new Event.JobFinished(array.id(), JobState.FAILED, Cause.USER_ERROR, 1, message);
        }
        if (cancelled > 0) {
            String message = "%d of %d tasks were cancelled".formatted(cancelled, tasks.size());
            return new Event.JobFinished(
                    array.id(), JobState.CANCELLED, Cause.CANCELLED, 0, message);
        }
        return new Event.JobFinished(array.id(), JobState.COMPLETED, Cause.SUCCESS, 0, "");
    }

    /// {@return what follows for tasks that wait by index, from events that were applied}: a task
    /// is freed in the step in which what it waits for has happened.
    static List<Event> free(ClusterState state, long at, List<Event> events) {
        if (state.arrays().isEmpty() || state.waits().isEmpty()) {
            return List.of();
        }
        Map<Long, Event> freed = new LinkedHashMap<>();
        for (Event event : events) {
            switch (event) {
                case Event.JobSubmitted e -> freeAll(state, at, e.jobId(), freed);
                case Event.DependenciesChanged e -> freeAll(state, at, e.jobId(), freed);
                case Event.AllocationReleased e -> freeBehind(state, at, e.jobId(), freed);
                case Event.JobFinished e -> freeBehind(state, at, e.jobId(), freed);
                default -> {}
            }
        }
        return List.copyOf(freed.values());
    }

    private static void freeAll(ClusterState state, long at, long jobId, Map<Long, Event> freed) {
        Job array = state.jobs().get(jobId);
        if (array == null || array.tasks() == null) {
            return;
        }
        for (Condition condition : distinct(array.spec().dependencies())) {
            Job other = state.jobs().get(condition.jobId());
            if (condition.kind() == Kind.AFTERCORR && other != null && other.tasks() != null) {
                ArrayProgress theirs = other.tasks();
                theirs.forEachSucceeded(
                        place -> freeOne(state, at, array, theirs.rules().indexAt(place), freed));
            }
        }
    }

    private static void freeBehind(
            ClusterState state, long at, long jobId, Map<Long, Event> freed) {
        Job job = state.jobs().get(jobId);
        if (job == null || !job.over()) {
            return;
        }
        freeAll(state, at, state.waits().nextOfName(job), freed);
        if (job.array() == null) {
            return;
        }
        int index = job.spec().task().map(ArrayTask::index).orElse(-1);
        for (long waiter : state.waits().waitersOf(job.array().id())) {
            Job array = state.jobs().get(waiter);
            if (array != null && array.tasks() != null) {
                freeOne(state, at, array, index, freed);
            }
        }
    }

    private static void freeOne(
            ClusterState state, long at, Job array, int index, Map<Long, Event> freed) {
        ArrayProgress tasks =
                Invariant.present(array.tasks(), "job %d is not an array", array.id(), 0);
        int place = tasks.rules().placeOf(index);
        long number = ArrayTask.numberOf(array.id(), place);
        Job task = place < 0 || array.state().terminal() ? null : find(state, number);
        if (task == null
                || task.state() != JobState.PENDING
                || task.spec().dependencies().isNone()
                || freed.containsKey(number)) {
            return;
        }
        Event.DependenciesChanged change = DependencyDecisions.change(state, at, task);
        if (change != null && change.dependencies().isNone()) {
            freed.put(
                    number,
                    tasks.waits(place) ? new Event.TaskDiverged(number, array.id(), true) : change);
        }
    }

    /// Records what is new in a trial's report, and stops the trials that are weak at its new
    /// rungs.
    static Decision report(ClusterState state, ReportTrial c) {
        if (!(state.jobs().get(c.jobId()) instanceof Job task)
                || !(task.liveAttempt() instanceof Attempt live)
                || live.epoch() != c.epoch()
                || !(task.array() instanceof Job array)
                || !(array.tasks() instanceof ArrayProgress tasks)
                || !SearchRules.compares(array.spec().search())) {
            return Decision.nothing("job %d is no running trial".formatted(c.jobId()));
        }
        SearchRules rules = array.spec().search().orElseThrow();
        int place = ArrayTask.placeOf(array.id(), task.id());
        TrialReport before = tasks.search().reportOf(place);
        if (before.plus(c.report()).equals(before)) {
            return Decision.nothing("job %d has reported that".formatted(c.jobId()));
        }
        SearchProgress next = tasks.search().withReport(place, c.report());
        var events = new ArrayList<Event>(List.of(new TrialReported(task.id(), c.report())));
        List<Rung> rungs = rules.stops() ? next.reportOf(place).rungs() : List.of();
        rungs.stream()
                .skip(before.rungs().size())
                .flatMap(rung -> next.weakAt(rules, rung.number()).stream())
                .flatMap(weak ->
                        Stream.ofNullable(state.jobs().get(ArrayTask.numberOf(array.id(), weak))))
                .filter(weak -> !weak.state().terminal())
                .forEach(weak ->
                        events.addAll(
                                JobDecisions.end(
                                                state,
                                                weak,
                                                JobState.CANCELLED,
                                                Cause.CANCELLED,
                                                CancelSource.SEARCH,
                                                "stopped by search: not in the best third")
                                        .events()));
        return Decision.done(events, task.id());
    }

    /// {@return the refusal of the condition `best` on a job that will have no best task}
    static Optional<Rejection> refusesBest(JobSpec other, String name) {
        return other.array().isPresent() && SearchRules.compares(other.search())
                ? Optional.empty()
                : Optional.of(
                        new Rejection.UpdateRefused(
                                "best: expected a sweep with search.metric, found %s, which is none; add that key to it, or use afterok"
                                        .formatted(name)));
    }

    private static Optional<Rejection> refusesBest(Job other) {
        return refusesBest(other.spec(), "job " + other.id())
                .or(() ->
                        Optional.of(other)
                                .filter(_ ->
                                        other.state() == JobState.COMPLETED
                                                && other.tasks() != null
                                                && other.tasks().bestTask().isEmpty())
                                .map(_ ->
                                        new Rejection.WrongState(
                                                other.id(), other.state(), NO_BEST)));
    }

    /// A search that has a best task has succeeded, whatever became of the others. One without
    /// fails if that task is needed.
    private static Event.JobFinished searchOutcome(
            ClusterState state, Job array, ArrayProgress tasks) {
        int completed = tasks.endedIn(JobState.COMPLETED);

        if (tasks.bestTask().isPresent()) {
            int failed = tasks.size() - completed - tasks.endedIn(JobState.CANCELLED);
            String message =
                    failed == 0 ? "" : "%d of %d tasks failed".formatted(failed, tasks.size());
            return new Event.JobFinished(array.id(), JobState.COMPLETED, Cause.SUCCESS, 0, message);
        }
        if (!tasks.allDone()) {
            return outcome(array, tasks);
        }
        boolean needed =
                !array.spec().results().name().isEmpty()
                        || state.waits().waitersOf(array.id()).stream()
                                .flatMap(id -> Stream.ofNullable(state.jobs().get(id)))
                                .flatMap(waiter ->
                                        waiter.spec().dependencies().conditions().stream())
                                .anyMatch(one ->
                                        one.kind() == Kind.BEST && one.jobId() == array.id());
        return needed || completed == 0
                ? new Event.JobFinished(array.id(), JobState.FAILED, Cause.USER_ERROR, 1, NO_BEST)
                : new Event.JobFinished(array.id(), JobState.COMPLETED, Cause.SUCCESS, 0, NO_BEST);
    }
}
