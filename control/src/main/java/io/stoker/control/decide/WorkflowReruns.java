package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Condition;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.JobState;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.event.Event;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.model.workflow.WorkflowRun.Outcome;
import io.stoker.model.workflow.WorkflowRun.Step;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Runs a workflow's steps again. When an unsuccessful step runs again, so does every step behind
/// it that nobody has cancelled, handlers included.
final class WorkflowReruns {
    private WorkflowReruns() {}

    /// Reopens the unsuccessful steps; [#behind] follows from that.
    static Decision requeue(
            ClusterState state, WorkflowRun run, WorkflowCommand.RequeueWorkflow c) {
        var events = new ArrayList<Event>();
        var again = new BitSet();
        var wholly = new BitSet();
        for (int place = 0; place < run.steps().size(); place++) {
            Step step = run.steps().get(place);
            boolean unsuccessful = step.outcome().isUnsuccessful();
            if (!unsuccessful && step.needs().stream().noneMatch(need -> again.get(need.step()))) {
                continue;
            }
            again.set(place);
            boolean whole =
                    unsuccessful ? hasFoundNothing(state, step) : isWhole(step, again, wholly);
            wholly.set(place, whole);
            Optional<Rejection> refusal = refuses(state, step, whole);
            if (refusal.isPresent()) {
                return Decision.refused(new Rejection.WorkflowRefused(step.name(), refusal.get()));
            }
            if (unsuccessful && state.jobs().get(step.jobId()) instanceof Job job) {
                events.addAll(reopened(state, run, job, whole, c.choice(), c.by()));
            }
        }
        return events.isEmpty()
                ? Decision.refused(
                        new Rejection.UpdateRefused(
                                "workflow %s has no failed or cancelled step; requeue one of its jobs, or submit its file again"
                                        .formatted(WorkflowRun.text(run.id()))))
                : Decision.done(events, run.id());
    }

    /// A search can fail without a failed task, and then begins anew.
    private static boolean hasFoundNothing(ClusterState state, Step step) {
        return state.jobs().get(step.jobId()) instanceof Job job
                && job.tasks() != null
                && job.tasks().allDone();
    }

    /// {@return why a skipped step would be skipped again}
    static Optional<Rejection> refusesSkipped(ClusterState state, Job job) {
        return Optional.ofNullable(state.workflows().runOf(job.id()))
                .filter(_ -> job.state().terminal())
                .flatMap(run ->
                        WorkflowProgress.lost(state, job)
                                .map(lost ->
                                        new Rejection.UpdateRefused(
                                                "job %d waits for %s, which can no longer happen; `stoker requeue %s` continues its workflow"
                                                        .formatted(
                                                                job.id(),
                                                                lost.text(),
                                                                WorkflowRun.text(run.id())))));
    }

    /// @param whole whether completed tasks run again too
    private static Optional<Rejection> refuses(ClusterState state, Step step, boolean whole) {
        Job job = state.jobs().get(step.jobId());
        if (job == null
                || IntStream.range(0, step.tasks())
                        .anyMatch(place -> hasRunAndIsForgotten(state, job, place, whole))) {
            return Optional.of(
                    new Rejection.UpdateRefused(
                            "job %d or one of its tasks is no longer recorded; submit the workflow again"
                                    .formatted(step.jobId())));
        }
        return job.state().terminal()
                ? JobAdmission.refusesAgain(state, job.spec())
                : Optional.empty();
    }

    private static boolean hasRunAndIsForgotten(
            ClusterState state, Job array, int place, boolean whole) {
        long id = ArrayTask.numberOf(array.id(), place);
        return state.jobs().get(id) == null
                && (Objects.requireNonNull(array.tasks()).isDone(place)
                        ? whole
                        : state.results().containsKey(id));
    }

    /// Under `aftercorr`, a completed task stays as long as its own predecessor does.
    ///
    /// @param wholly the steps whose completed tasks run again too
    private static boolean isWhole(Step step, BitSet again, BitSet wholly) {
        return step.tasks() == 0
                || step.needs().stream()
                        .anyMatch(need ->
                                (need.kind() == Kind.AFTERCORR ? wholly : again).get(need.step()));
    }

    private static List<Event> reopened(
            ClusterState state,
            WorkflowRun run,
            Job job,
            boolean whole,
            ResumeChoice choice,
            String by) {
        var events = new ArrayList<Event>();
        if (job.tasks() != null) {
            events.add(new WorkflowEvent.TasksReopened(run, job.id()));
        }
        for (Job one :
                Stream.concat(
                                Stream.of(job),
                                tasks(state, job)
                                        .filter(task -> whole || UpdateDecisions.hasFailed(task)))
                        .toList()) {
            events.addAll(UpdateDecisions.reopened(state, one, by));
            // A task that ended while it waited has missed what happened to its array's conditions.
            if (one != job && !one.spec().dependencies().isNone()) {
                events.add(new Event.DependenciesChanged(one.id(), job.spec().dependencies(), ""));
            }
            if (one.tasks() == null) {
                CheckpointDecisions.discards(state, one, choice, by).ifPresent(events::add);
            }
        }
        return events;
    }

    private static Stream<Job> tasks(ClusterState state, Job job) {
        return LongStream.rangeClosed(1, job.tasks() == null ? 0 : job.tasks().size())
                .boxed()
                .flatMap(offset -> Stream.ofNullable(state.jobs().get(job.id() + offset)));
    }

    /// Makes the steps behind one that was just reopened wait for it again.
    static void behind(WorkflowProgress progress, WorkflowRun run, int first) {
        var again = new BitSet();
        var wholly = new BitSet();
        again.set(first);
        for (int place = first + 1; place < run.steps().size(); place++) {
            Step step = run.steps().get(place);
            List<Condition> conditions =
                    step.needs().stream()
                            .filter(need -> again.get(need.step()))
                            .map(need ->
                                    new Condition(
                                            need.kind(),
                                            run.steps().get(need.step()).jobId(),
                                            need.delayMillis()))
                            .toList();
            Job job = progress.state().jobs().get(step.jobId());
            if (conditions.isEmpty()
                    || step.outcome() == Outcome.CANCELLED
                            && (job == null || job.state().terminal())) {
                continue;
            }
            boolean whole = isWhole(step, again, wholly);
            if (!whole && step.outcome() == Outcome.COMPLETED) {
                continue;
            }
            if (job == null || refuses(progress.state(), step, whole).isPresent()) {
                progress.setOutcome(run.id(), place, Outcome.BLOCKED);
            } else {
                again.set(place);
                wholly.set(place, whole);
                waitAgain(progress, run, place, job, conditions, whole);
            }
        }
    }

    private static void waitAgain(
            WorkflowProgress progress,
            WorkflowRun run,
            int place,
            Job job,
            List<Condition> conditions,
            boolean whole) {
        ClusterState state = progress.state();
        List<Condition> open = job.spec().dependencies().conditions();
        if (!job.state().terminal()
                && open.containsAll(conditions)
                && !(whole
                        && tasks(state, job)
                                .anyMatch(task -> task.spec().dependencies().isNone()))) {
            return;
        }
        if (!job.state().terminal() && (job.tasks() != null || job.holds())) {
            progress.end(job, JobState.CANCELLED, Cause.CANCELLED, "a step before it runs again");
        }
        if (job.state().terminal()) {
            // It will read other inputs, so nothing of its earlier run applies.
            progress.apply()
                    .accept(reopened(state, run, job, whole, ResumeChoice.RESTART, run.user()));
        }
        var rules =
                new DependencyRules(
                        false,
                        Stream.concat(open.stream(), conditions.stream()).distinct().toList());
        progress.apply()
                .accept(
                        Stream.concat(tasks(state, job), Stream.of(job))
                                .filter(one -> !one.state().terminal())
                                .<Event>map(
                                        one -> new Event.DependenciesChanged(one.id(), rules, ""))
                                .toList());
        progress.setOutcome(run.id(), place, Outcome.OPEN);
    }
}
