package io.stoker.model.command;

import io.stoker.model.checkpoint.ResumeChoice;

/// Commands about a workflow's run.
public sealed interface WorkflowCommand extends Command {
    long runId();

    /// Cancels all open steps at once, so that no handler starts.
    record CancelWorkflow(long at, long runId, String by, String reason, boolean force)
            implements WorkflowCommand {}

    /// Runs the unsuccessful steps again, and the steps behind them.
    record RequeueWorkflow(long at, long runId, String by, ResumeChoice choice)
            implements WorkflowCommand {}
}
