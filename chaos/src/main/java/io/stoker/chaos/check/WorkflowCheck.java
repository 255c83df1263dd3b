package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.chaos.oracle.ProgressOracle;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.event.Event;
import io.stoker.model.workflow.WorkflowRun;
import java.util.Optional;

/// A run agrees with its jobs, no step waits for what cannot happen, and no rollout is placed.
final class WorkflowCheck implements Check {
    @Override
    public void event(long now, Event event, ClusterState state) {
        if (event instanceof Event.GangPlaced placed
                && state.jobs().get(placed.jobId()) instanceof Job job
                && ReplicaTemplate.isRollout(job.spec())) {
            throw new Violation("rollout-placed: " + Check.describe(job, state));
        }
    }

    @Override
    public void inspect(long now, ClusterState state, ProgressOracle oracle) {
        for (WorkflowRun run : state.workflows().values()) {
            for (WorkflowRun.Step step : run.steps()) {
                if (state.jobs().get(step.jobId()) instanceof Job job) {
                    inspect(state, step, job);
                }
            }
        }
    }

    private static void inspect(ClusterState state, WorkflowRun.Step step, Job job) {
        boolean open = step.outcome() == WorkflowRun.Outcome.OPEN;
        if (open == job.state().terminal()) {
            throw new Violation(
                    "step-disagrees: %s is %s in its run"
                            .formatted(Check.describe(job, state), step.outcome()));
        }
        if (open
                && job.heldBy().isEmpty()
                && job.spec()
                        .dependencies()
                        .neverSatisfied(one ->
                                Optional.ofNullable(state.jobs().get(one.jobId()))
                                        .map(Job::state))) {
            throw new Violation("step-waits-for-ever: " + Check.describe(job, state));
        }
    }
}
