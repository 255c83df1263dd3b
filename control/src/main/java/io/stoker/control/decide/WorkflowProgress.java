package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Cause;
import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Condition;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.JobState;
import io.stoker.model.event.Event;
import io.stoker.model.event.InputAwaited;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.reason.CancelSource;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.model.workflow.WorkflowRun.Outcome;
import io.stoker.model.workflow.WorkflowRun.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;

/// Applies what follows for the runs of workflows from events that are applied already: it records
/// the ends of steps, skips steps, and begins and ends rollouts.
///
/// @param apply applies events at once, because each step's fate depends on those before it
record WorkflowProgress(ClusterState state, long at, Consumer<List<Event>> apply) {
    void follow(List<Event> events) {
        var changed = new TreeSet<Long>();
        var waiting = new TreeSet<Long>();
        for (Event event : events) {
            switch (event) {
                case Event.JobFinished _, Event.JobReopened _, Event.JobForgotten _ -> {
                    long id = ((Event.JobEvent) event).jobId();
                    changed.add(id);
                    waiting.add(id);
                    waiting.addAll(state.waits().waitersOf(id));
                }
                case Event.JobSubmitted _,
                        Event.DependenciesChanged _,
                        Event.JobReleased _,
                        Event.JobResumed _,
                        Event.AllocationReleased _,
                        InputAwaited _ ->
                        waiting.add(((Event.JobEvent) event).jobId());
                case ServiceEvent _ -> waiting.addAll(state.workflows().rollingOut());
                default -> {}
            }
        }
        forEachStep(changed, this::recordOutcome);
        forEachStep(waiting, this::advance);
    }

    /// A task counts as its array. The run is read anew, since the last action may have changed it.
    private void forEachStep(SortedSet<Long> jobs, ObjIntConsumer<WorkflowRun> action) {
        long doneTo = 0;
        for (long id : jobs) {
            if (id > doneTo && state.workflows().runOf(id) instanceof WorkflowRun run) {
                int place = run.placeOf(id);
                doneTo = run.steps().get(place).jobId() + run.steps().get(place).tasks();
                action.accept(run, place);
            }
        }
    }

    private void recordOutcome(WorkflowRun run, int place) {
        Step step = run.steps().get(place);
        if (!(state.jobs().get(step.jobId()) instanceof Job job)) {
            if (run.steps().stream().allMatch(one -> state.jobs().get(one.jobId()) == null)) {
                apply.accept(List.of(new WorkflowEvent.RunForgotten(run)));
            }
        } else if (job.state().terminal() && step.outcome() == Outcome.OPEN) {
            setOutcome(run.id(), place, Outcome.of(job.state()));
            if (job.state() == JobState.CANCELLED && step.isRollingOut()) {
                apply.accept(RolloutSteps.abort(state, at, run, step));
            }
        } else if (!job.state().terminal() && step.outcome() != Outcome.OPEN) {
            setOutcome(run.id(), place, Outcome.OPEN);
            if (step.outcome().isUnsuccessful()) {
                WorkflowReruns.behind(this, run, place);
            }
        }
    }

    void setOutcome(long runId, int place, Outcome outcome) {
        change(runId, place, step -> step.withOutcome(outcome));
    }

    void change(long runId, int place, UnaryOperator<Step> change) {
        WorkflowRun run = Objects.requireNonNull(state.workflows().get(runId));
        apply.accept(
                List.of(
                        new WorkflowEvent.RunChanged(
                                run.with(at, place, change.apply(run.steps().get(place))))));
    }

    private void advance(WorkflowRun run, int place) {
        Step step = run.steps().get(place);
        // Whoever holds a step may still change its dependencies.
        if (!(state.jobs().get(step.jobId()) instanceof Job job)
                || job.state().terminal()
                || !job.heldBy().isEmpty() && !step.isRollingOut()) {
            return;
        }
        if (lost(state, job).orElse(null) instanceof Condition lost) {
            if (!hasFreeTasks(job)) {
                skip(run, place, job, lost);
            }
        } else if (step.service().isPresent()) {
            new RolloutSteps(this, run, place, job).advance();
        }
    }

    /// {@return a condition for which the job can no longer start}
    static Optional<Condition> lost(ClusterState state, Job job) {
        Function<Condition, Optional<JobState>> stateOf =
                one -> Optional.ofNullable(ArrayDecisions.find(state, one.jobId())).map(Job::state);
        DependencyRules rules = job.spec().dependencies();
        return rules.neverSatisfied(stateOf)
                ? rules.conditions().stream()
                        .filter(one -> one.lost(stateOf.apply(one)))
                        .findFirst()
                : Optional.empty();
    }

    /// Under `aftercorr`, the tasks whose own predecessor has completed still run.
    private boolean hasFreeTasks(Job job) {
        if (job.tasks() == null || job.holds()) {
            return job.holds();
        }
        var free = new ArrayList<Job>();
        ArrayDecisions.forEachOpen(state, job, free::add);
        return free.stream().anyMatch(task -> task.spec().dependencies().isNone());
    }

    private void skip(WorkflowRun run, int place, Job job, Condition lost) {
        int other = run.placeOf(lost.jobId());
        String why =
                other < 0
                        ? lost.text() + " can no longer happen"
                        : lost.kind() == Kind.AFTERNOTOK
                                ? "it runs only after a failure of " + run.steps().get(other).name()
                                : "%s did not complete; `stoker requeue %s` continues the run"
                                        .formatted(
                                                run.steps().get(other).name(),
                                                WorkflowRun.text(run.id()));
        end(job, JobState.CANCELLED, Cause.CANCELLED, "skipped: " + why);
        setOutcome(run.id(), place, other < 0 ? Outcome.BLOCKED : Outcome.SKIPPED);
    }

    void end(Job job, JobState end, Cause cause, String message) {
        apply.accept(
                JobDecisions.end(state, job, end, cause, CancelSource.OTHER, message).events());
    }
}
