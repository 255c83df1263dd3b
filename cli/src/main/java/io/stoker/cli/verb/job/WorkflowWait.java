package io.stoker.cli.verb.job;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.client.StokerClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Waits until each job of a workflow has ended or can never start.
final class WorkflowWait {

    private enum Outcome {
        COMPLETED,
        FAILED,
        /// It runs only after a failure, and there was none.
        NOT_NEEDED,
        BLOCKED
    }

    private final StokerClient client;
    private final Session session;
    private final boolean follows;
    private final Map<String, Outcome> outcomes = new HashMap<>();
    private final List<String> pending = new ArrayList<>();
    private int exitCode = ExitCode.OK;

    /// @param follows whether the jobs' logs are printed, one after the other
    WorkflowWait(StokerClient client, Session session, boolean follows) {
        this.client = client;
        this.session = session;
        this.follows = follows;
    }

    /// {@return the exit code of the first job that did not complete}
    int await(SubmittedWorkflow workflow) throws IOException {
        // Each job stands after those that it needs.
        for (SubmittedWorkflow.Step step : workflow.jobs()) {
            outcomes.put(step.name(), await(step));
        }
        if (!pending.isEmpty()) {
            session.say(
                    "Jobs that cannot start stay pending; `stoker cancel %s` removes them."
                            .formatted(String.join(" ", pending)));
        }
        session.say(
                "workflow %s %s"
                        .formatted(
                                workflow.metadata().name(),
                                exitCode == ExitCode.OK ? "completed" : "failed"));
        return exitCode;
    }

    private Outcome await(SubmittedWorkflow.Step step) throws IOException {
        String id = Cells.text(step.id());
        var watch = new JobWatch(client, session);
        boolean behindBlocked = needs(step, Outcome.BLOCKED) || needs(step, Outcome.NOT_NEEDED);
        // Under `aftercorr`, some tasks may run and the others never.
        boolean live = follows && !step.needs().containsValue("aftercorr");
        Job job =
                watch.await(
                        id,
                        live ? WaitHeaders.START : WaitHeaders.END,
                        one ->
                                isBlocked(one.status(), behindBlocked)
                                        || live && !one.status().state().equals("PENDING"));
        if (isBlocked(job.status(), behindBlocked)) {
            return blocked(step, id);
        }
        int code;
        if (follows) {
            session.say("-- job %s (%s) --".formatted(id, step.name()));
            code = new LogFollower(client, session).followNew(id, LineChoice.ALL);
        } else {
            code = watch.explainedExitCode(job);
        }
        if (code != ExitCode.OK) {
            fail(code);
            return Outcome.FAILED;
        }
        session.say("job %s (%s) completed".formatted(id, step.name()));
        return Outcome.COMPLETED;
    }

    private static boolean isBlocked(JobStatus status, boolean behindBlocked) {
        return status.state().equals("PENDING")
                && (behindBlocked
                        || status.reason() != null
                                && status.reason().code().equals("DependencyNeverSatisfied"));
    }

    private Outcome blocked(SubmittedWorkflow.Step step, String id) {
        pending.add(id);
        boolean notNeeded =
                needs(step, Outcome.NOT_NEEDED)
                        || step.needs().entrySet().stream()
                                .anyMatch(need ->
                                        need.getValue().equals("afternotok")
                                                && outcomes.get(need.getKey())
                                                        == Outcome.COMPLETED);
        session.say(
                "job %s (%s) %s"
                        .formatted(
                                id,
                                step.name(),
                                notNeeded
                                        ? "is not needed, because it runs only after a failure"
                                        : "cannot start, because a job that it needs did not complete"));
        if (notNeeded) {
            return Outcome.NOT_NEEDED;
        }
        fail(ExitCode.ENDED_BADLY);
        return Outcome.BLOCKED;
    }

    private boolean needs(SubmittedWorkflow.Step step, Outcome outcome) {
        return step.needs().keySet().stream().anyMatch(name -> outcomes.get(name) == outcome);
    }

    private void fail(int code) {
        exitCode = exitCode == ExitCode.OK ? code : exitCode;
    }
}
