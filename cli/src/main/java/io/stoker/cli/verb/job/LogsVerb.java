package io.stoker.cli.verb.job;

import io.stoker.api.job.JobStatus;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.RoleOption;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.cli.verb.log.LinePages;
import io.stoker.cli.verb.log.LogSet;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.spec.document.BeginTimes;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.stream.Gatherers;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker logs`: what a job's workers wrote.
public final class LogsVerb extends NamedVerb {
    public LogsVerb() {
        super(
                "logs",
                Group.JOBS,
                "Show the output of a job or a service.",
                List.of(
                        "stoker logs 12",
                        "stoker logs train -f",
                        "stoker logs 12 --rank 3 --tail 20",
                        "stoker logs 12 --since 10m --grep 'nan|error' --times",
                        "stoker logs 12 --attempt 1"));
    }

    /// {@return `stoker service logs`}
    public static Verb ofService() {
        return Verb.of(
                "logs",
                "Show the output of a service's replicas.",
                List.of("stoker service logs chat -f"),
                spec -> {
                    Options.words(spec, "SERVICE", "Service name.");
                    declareOptions(spec);
                },
                (arguments, session) -> {
                    LineChoice choice = choice(arguments);
                    StokerClient client = Servers.client(arguments, session);
                    String name = arguments.only("service").replaceFirst("^service/", "");
                    client.services().get(name);
                    return printService(client, arguments, session, name, choice);
                });
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec, "JOB", JobNames.HELP + ", else for a service. An array shows all its tasks.");
        declareOptions(spec);
    }

    private static void declareOptions(CommandSpec spec) {
        Options.flag(spec, "Follow the output until the job or service ends.", "-f", "--follow");
        Options.text(
                spec,
                "N",
                "Only these ranks, such as 3 or 0-7,12, or a member such as m4; default all.",
                "--rank");
        RoleOption.declare(spec);
        Options.text(spec, "LINES", "Only the last lines of each rank.", "--tail");
        Options.text(
                spec,
                "TIME",
                "Only what was printed since then: 10m ago, or a time such as 2026-12-24T08:00:00Z.",
                "--since");
        Options.text(
                spec,
                "PATTERN",
                "Only lines that match this regular expression in their first 4,096 characters. The search runs on the nodes.",
                "--grep");
        Options.flag(spec, "Show when each line was printed.", "-t", "--times");
        Options.text(spec, "N", "An earlier attempt; default the newest.", "--attempt");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        String word = arguments.only("job id or name");
        StokerClient client = Servers.client(arguments, session);
        LineChoice choice = choice(arguments);
        var names = new JobNames(client, session);
        if (JobNames.isRange(word)
                && !arguments.has("-f")
                && names.all(word, JobNames.Match.NEWEST).size() > 1) {
            return printTasks(new LogSet(client, session, attempt(arguments), choice), word);
        }
        if (names.run(word).orElse(null) instanceof String run) {
            return printRun(
                    client, arguments, session, client.workflows().get(run).value(), choice);
        }
        Optional<String> id = names.find(word, JobNames.Match.NEWEST);
        if (id.isPresent()) {
            return printJob(client, arguments, session, id.get(), choice);
        }
        String service = word.replaceFirst("^service/", "");
        if (!JobNames.exists(() -> client.services().get(service))) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "no job of yours and no service is named %s; see `stoker jobs --all` and `stoker services`"
                            .formatted(word));
        }
        return printService(client, arguments, session, service, choice);
    }

    private static int printRun(
            StokerClient client,
            Arguments arguments,
            Session session,
            SubmittedWorkflow run,
            LineChoice choice)
            throws IOException {
        if (arguments.has("-f")) {
            new WorkflowWait(client, session, Optional.of(choice)).await(run);
            return ExitCode.OK;
        }
        var steps = new ArrayDeque<>(run.jobs());
        // The steps' ids rise, and a step without a log has its heading too.
        LongConsumer headings =
                job -> {
                    while (!steps.isEmpty()
                            && Objects.requireNonNull(steps.element().id()) <= job) {
                        heading(session, steps.remove());
                    }
                };
        new LogSet(client, session, attempt(arguments), choice)
                .print(Cells.text(run.metadata().id()), null, headings);
        headings.accept(Long.MAX_VALUE);
        return ExitCode.OK;
    }

    private static void heading(Session session, SubmittedWorkflow.Step step) {
        session.out().flush();
        session.say(
                "-- job %s (%s) %s --"
                        .formatted(
                                step.id(),
                                step.name(),
                                Cells.text(step.state()).toLowerCase(Locale.ROOT)));
    }

    private static int printService(
            StokerClient client,
            Arguments arguments,
            Session session,
            String name,
            LineChoice choice)
            throws IOException {
        if (arguments.has("-f")) {
            new LogFollower(client, session).followService(name, choice);
        } else if (!printReplicas(new LogSet(client, session, attempt(arguments), choice), name)) {
            String why = Cells.text(client.services().get(name).value().status().message());
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "no replica of service %s has a log yet%s"
                            .formatted(name, why.isEmpty() ? "" : "; " + why));
        }
        return ExitCode.OK;
    }

    private static int printJob(
            StokerClient client, Arguments arguments, Session session, String id, LineChoice choice)
            throws IOException {
        if (arguments.has("-f")) {
            int code = new LogFollower(client, session).follow(id, choice);
            // A job's own exit code can be the same number.
            boolean rejected =
                    code == ExitCode.UNSCHEDULABLE
                            && client.jobs().get(id).value().status().state().equals("REJECTED");
            return rejected ? code : ExitCode.OK;
        }
        long attempt = attempt(arguments);
        LinePages pages = new LinePages(client, session, id, attempt, choice);
        try {
            pages.printPast();
        } catch (ClientException refused) {
            // An array has no log of its own.
            if (refused.kind() == ClientException.Kind.INVALID
                    && client.jobs().get(id).value().status().tasks() != null) {
                return printTasks(new LogSet(client, session, attempt, choice), id);
            }
            throw refused;
        }
        pages.finishLine();
        if (!pages.known()) {
            String why = pages.missing();
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "job %s has no log%s"
                            .formatted(
                                    id,
                                    why.isEmpty() ? " yet" + whyPending(client, id) : ": " + why));
        }
        return ExitCode.OK;
    }

    /// @param id an array, or some of its tasks such as `12_[6-7]`
    private static int printTasks(LogSet logs, String id) {
        String[] parts = id.split("_\\[|]");
        if (!logs.print(parts[0], parts.length > 1 ? parts[1] : null, _ -> {})) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "no task of array %s has a log%s"
                            .formatted(id, whyPending(logs.client(), parts[0])));
        }
        return ExitCode.OK;
    }

    private static String whyPending(StokerClient client, String id) {
        JobStatus.Reason reason = client.jobs().get(id).value().status().reason();
        return reason == null
                ? ""
                : "; it is pending: %s\n  `stoker logs %s -f` waits for its output."
                        .formatted(reason.message(), id);
    }

    /// {@return whether any of them has a log}
    private static boolean printReplicas(LogSet logs, String service) {
        boolean known = false;
        for (List<String> ids :
                LogSource.replicas(logs.client(), service).stream()
                        .map(LogSource::id)
                        .gather(Gatherers.windowFixed(LogSet.MAX_JOBS))
                        .toList()) {
            known |= logs.print(String.join(",", ids), null, _ -> {});
        }
        return known;
    }

    private static long attempt(Arguments arguments) {
        return arguments.whole("--attempt", 1, 1_000_000).orElse(0L);
    }

    private static LineChoice choice(Arguments arguments) {
        if (arguments.has("-f") && arguments.has("--attempt")) {
            throw CliFailure.usage("-f follows the newest attempt; leave out --attempt");
        }
        LineChoice.Form form = LineChoice.all(Listing.format(arguments)).form();
        if (form == LineChoice.Form.TEXT && arguments.has("-t")) {
            form = LineChoice.Form.TIMED;
        }
        return new LineChoice(
                RoleOption.rank(arguments).filter(text -> !text.equals("all")).orElse(""),
                arguments.whole("--tail", 1, 10_000).orElse(0L),
                arguments.text("--since").map(LogsVerb::since).orElse(""),
                arguments.text("--grep").orElse(""),
                form);
    }

    /// A time of day is on this machine's clock; the server reads spans and refuses the rest.
    private static String since(String text) {
        OptionalLong at =
                BeginTimes.pastMillis(text, System.currentTimeMillis(), ZoneId.systemDefault());
        return BeginTimes.isSpan(text) || at.isEmpty()
                ? text
                : Instant.ofEpochMilli(at.getAsLong()).toString();
    }
}
