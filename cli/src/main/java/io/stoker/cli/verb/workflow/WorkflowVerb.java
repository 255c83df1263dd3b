package io.stoker.cli.verb.workflow;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker workflows` and `stoker workflow`: the runs of workflows.
public final class WorkflowVerb {
    private WorkflowVerb() {}

    public static Verb list() {
        return new ListVerb<>(
                "workflows",
                Verb.Group.JOBS,
                "List the runs of workflows, the newest first.",
                List.of("stoker workflows", "stoker workflows -o json"),
                (client, filters, max) -> client.workflows().list(filters, max),
                _ -> listing());
    }

    public static Verb show() {
        return new Show();
    }

    private static final class Show extends NamedVerb {
        Show() {
            super(
                    "workflow",
                    Group.JOBS,
                    "Show one run of a workflow, with the state of each step.",
                    List.of(
                            "stoker workflow w12",
                            "stoker workflow nightly   # your newest run of that name"));
        }

        @Override
        public void declare(CommandSpec spec) {
            Options.words(spec, "RUN", "A run's id, or a workflow's name.");
            Options.outputAndServer(spec);
        }

        @Override
        public int run(Arguments arguments, Session session) {
            return show(arguments, session);
        }
    }

    public static Listing<SubmittedWorkflow> listing() {
        return new Listing<>(
                "workflow",
                one -> Objects.requireNonNullElse(one.metadata().id(), one.metadata().name()),
                List.of(
                        left("ID", one -> Cells.text(one.metadata().id())),
                        left("WORKFLOW", one -> one.metadata().name()),
                        left("USER", one -> Cells.text(one.metadata().user())),
                        left("STATE", WorkflowVerb::state),
                        right("JOBS", one -> one.jobs().size()),
                        right(
                                "COMPLETED",
                                one ->
                                        one.jobs().stream()
                                                .filter(step -> "COMPLETED".equals(step.state()))
                                                .count()),
                        left(
                                "SUBMITTED",
                                one ->
                                        one.status() == null
                                                ? ""
                                                : Cells.text(one.status().submittedAt()))));
    }

    private static String state(SubmittedWorkflow run) {
        return run.status() == null ? "" : run.status().state();
    }

    private static int show(Arguments arguments, Session session) {
        Reply<SubmittedWorkflow> reply =
                Servers.client(arguments, session)
                        .workflows()
                        .find(
                                arguments.only("workflow").replaceFirst("^workflow/", ""),
                                session.user());
        SubmittedWorkflow run = reply.value();
        print(
                arguments,
                session,
                reply,
                "workflow %s (%s)  %s  user %s"
                        .formatted(
                                run.metadata().id(),
                                run.metadata().name(),
                                state(run),
                                run.metadata().user()));
        if (Listing.format(arguments).forPeople()) {
            new Listing<SubmittedWorkflow.Step>(
                            "job",
                            step -> Cells.text(step.id()),
                            List.of(
                                    right("JOB", step -> Cells.text(step.id())),
                                    left("STEP", SubmittedWorkflow.Step::name),
                                    left("STATE", step -> Cells.text(step.state())),
                                    left("NEEDS", step -> String.join(",", step.needs().keySet())),
                                    left("MESSAGE", step -> Cells.text(step.message()))))
                    .print(session, Listing.format(arguments), reply.json(), run.jobs());
        }
        return ExitCode.OK;
    }

    /// Prints a line for people, and the run in the other formats.
    public static void print(
            Arguments arguments, Session session, Reply<SubmittedWorkflow> reply, String line) {
        if (Listing.format(arguments).forPeople()) {
            session.out().println(line);
        } else {
            listing().print(session, Listing.format(arguments), reply);
        }
    }
}
