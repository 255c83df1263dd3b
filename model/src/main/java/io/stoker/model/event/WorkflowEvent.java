package io.stoker.model.event;

import io.stoker.model.identity.Subject;
import io.stoker.model.workflow.WorkflowRun;

/// An event of one [WorkflowRun]. Users see those of its jobs instead.
public sealed interface WorkflowEvent extends Event {
    WorkflowRun run();

    @Override
    default Subject subject() {
        return run().subject();
    }

    record RunChanged(WorkflowRun run) implements WorkflowEvent {}

    record RunForgotten(WorkflowRun run) implements WorkflowEvent {}

    /// The tasks without a record wait again. The array's [Event.JobReopened] follows.
    record TasksReopened(WorkflowRun run, long arrayId) implements WorkflowEvent {}
}
