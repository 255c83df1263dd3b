package io.stoker.cli.verb.job;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.Job;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.client.StokerClient;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/// Waits until each step of a workflow's run has ended.
///
/// @param logs the lines to print of each step, one step after the other
record WorkflowWait(StokerClient client, Session session, Optional<LineChoice> logs) {
    /// {@return the exit code of the first step that failed or was cancelled}
    int await(SubmittedWorkflow submitted) throws IOException {
        SubmittedWorkflow run = submitted;
        var codes = new HashMap<String, Integer>();
        // A requeue may open steps that were awaited already.
        do {
            for (SubmittedWorkflow.Step step : run.jobs()) {
                codes.put(step.name(), await(run, step));
                // Without a run, a cluster that is being upgraded skips no step.
                if (run.metadata().id() == null && codes.get(step.name()) != ExitCode.OK) {
                    return codes.get(step.name());
                }
            }
            run = current(run);
        } while (run.status() != null && run.status().finishedAt() == null);
        String state = run.status() == null ? "COMPLETED" : run.status().state();
        session.say(
                "workflow %s %s".formatted(run.metadata().name(), state.toLowerCase(Locale.ROOT)));
        return run.jobs().stream()
                .map(step -> codes.getOrDefault(step.name(), ExitCode.OK))
                .filter(code -> code != ExitCode.OK)
                .findFirst()
                .orElse(state.equals("COMPLETED") ? ExitCode.OK : ExitCode.ENDED_BADLY);
    }

    SubmittedWorkflow current(SubmittedWorkflow run) {
        return run.metadata().id() instanceof String id
                ? new Reconnect(client, session).read(() -> client.workflows().get(id)).value()
                : run;
    }

    /// {@return the run as `stoker workflow -o json` shows it}
    Json current(String id) {
        return new Reconnect(client, session).read(() -> client.workflows().get(id)).json();
    }

    private int await(SubmittedWorkflow run, SubmittedWorkflow.Step step) throws IOException {
        String id = Cells.text(step.id());
        var watch = new JobWatch(client, session);
        boolean follows = logs.isPresent() && step.service() == null;
        Job job =
                watch.await(
                        id,
                        follows ? WaitHeaders.START : WaitHeaders.END,
                        one -> follows && !one.status().state().equals("PENDING"));
        if (job.status().state().equals("CANCELLED")
                && current(run).jobs().stream()
                        .anyMatch(one ->
                                one.name().equals(step.name()) && "SKIPPED".equals(one.state()))) {
            session.say(
                    "job %s (%s) %s"
                            .formatted(
                                    id,
                                    step.name(),
                                    Objects.requireNonNullElse(job.status().message(), "skipped")));
            return ExitCode.OK;
        }
        int code;
        if (follows) {
            session.say("-- job %s (%s) --".formatted(id, step.name()));
            code = new LogFollower(client, session).followNew(id, logs.get());
        } else {
            code = watch.explainedExitCode(job);
        }
        if (code == ExitCode.OK) {
            session.say("job %s (%s) completed".formatted(id, step.name()));
        }
        return code;
    }
}
