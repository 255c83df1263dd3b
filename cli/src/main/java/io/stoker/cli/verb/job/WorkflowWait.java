package io.stoker.cli.verb.job;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.Job;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.verb.JobReads;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.log.EndedLogs;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.cli.verb.log.LinePages;
import io.stoker.cli.verb.log.LogSet;
import io.stoker.client.StokerClient;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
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
            var steps = new Steps(run);
            for (SubmittedWorkflow.Step step : run.jobs()) {
                codes.put(step.name(), steps.await(step));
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

    /// One pass through the steps. Those that had ended before it are read together.
    private final class Steps {
        private final Reconnect reconnect = new Reconnect(client, session);
        private final JobWatch watch = new JobWatch(client, session);
        private final JobReads jobs;
        private final JobReads ends;
        private final EndedLogs endedLogs;
        private SubmittedWorkflow run;

        Steps(SubmittedWorkflow run) {
            this.run = run;
            List<SubmittedWorkflow.Step> ended =
                    run.jobs().stream().filter(Steps::hasEnded).toList();
            jobs =
                    new JobReads(
                            client.jobs(),
                            ended.stream().map(step -> Cells.text(step.id())).toList());
            ends =
                    new JobReads(
                            client.jobs(),
                            run.jobs().stream().map(step -> Cells.text(step.id())).toList());
            endedLogs =
                    new EndedLogs(
                            new LogSet(client, session, 0, logs.orElse(LineChoice.ALL)),
                            ended.stream()
                                    .filter(step -> step.service() == null)
                                    .map(step -> Cells.text(step.id()))
                                    .toList());
        }

        private static boolean hasEnded(SubmittedWorkflow.Step step) {
            return step.state() instanceof String state && JobStates.ended(state);
        }

        int await(SubmittedWorkflow.Step step) throws IOException {
            String id = Cells.text(step.id());
            boolean follows = logs.isPresent() && step.service() == null;
            Job job =
                    hasEnded(step)
                                    && reconnect.read(() -> jobs.get(id)).value()
                                            instanceof Job known
                                    && JobStates.ended(known)
                            ? known
                            : follows
                                    ? watch.await(
                                            id,
                                            WaitHeaders.START,
                                            one -> !one.status().state().equals("PENDING"))
                                    : watch.awaitEnd(ends, id);
            if (job.status().state().equals("CANCELLED") && isSkipped(step)) {
                session.say(
                        "job %s (%s) %s"
                                .formatted(
                                        id,
                                        step.name(),
                                        Objects.requireNonNullElse(
                                                job.status().message(), "skipped")));
                return ExitCode.OK;
            }
            int code;
            if (follows) {
                session.say("-- job %s (%s) --".formatted(id, step.name()));
                code = follow(id, job, logs.get());
            } else {
                code = watch.explainedExitCode(job);
            }
            if (code == ExitCode.OK) {
                session.say("job %s (%s) completed".formatted(id, step.name()));
            }
            return code;
        }

        private int follow(String id, Job job, LineChoice choice) throws IOException {
            var pages = new LinePages(client, session, id, 1, choice);
            if (!JobStates.ended(job) || !endedLogs.print(id, 1, pages)) {
                return new LogFollower(client, session).followNew(id, choice);
            }
            pages.finishLine();
            session.out().flush();
            return watch.exitCode(job);
        }

        /// One failure skips many steps, so the run is read again only for a step that had not
        /// ended.
        private boolean isSkipped(SubmittedWorkflow.Step step) {
            if (!List.of("SKIPPED", "CANCELLED").contains(state(step))) {
                run = current(run);
            }
            return state(step).equals("SKIPPED");
        }

        private String state(SubmittedWorkflow.Step step) {
            return run.jobs().stream()
                    .filter(one -> one.name().equals(step.name()))
                    .map(one -> Cells.text(one.state()))
                    .findAny()
                    .orElse("");
        }
    }
}
