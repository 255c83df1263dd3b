package io.stoker.cli.verb.job;

import io.stoker.api.array.TaskSummary;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.spec.document.BeginTimes;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker logs`: what a job's workers wrote.
public final class LogsVerb extends NamedVerb {
    public LogsVerb() {
        super(
                "logs",
                Group.JOBS,
                "Show a job's output.",
                List.of(
                        "stoker logs 12",
                        "stoker logs 12 -f",
                        "stoker logs 12 --rank 3 --tail 20",
                        "stoker logs 12 --since 10m --grep 'nan|error' --times",
                        "stoker logs 12 --attempt 1"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", "The job's id; that of an array shows all its tasks.");
        Options.flag(spec, "Follow the output until the job ends.", "-f", "--follow");
        Options.text(
                spec,
                "N",
                "Only these ranks, such as 3 or 0-7,12, or a member such as m4; default all.",
                "--rank");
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
        Options.text(
                spec, "FORMAT", "table for text, or json for one object a line.", "-o", "--output");
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        String id = arguments.only("job id");
        StokerClient client = Servers.client(arguments, session);
        LineChoice choice = choice(arguments);
        if (arguments.has("-f")) {
            if (arguments.has("--attempt")) {
                throw CliFailure.usage("-f follows the newest attempt; leave out --attempt");
            }
            int code = new LogFollower(client, session).follow(id, choice);
            // A job's own exit code can be the same number.
            boolean rejected =
                    code == ExitCode.UNSCHEDULABLE
                            && client.jobs().get(id).value().status().state().equals("REJECTED");
            return rejected ? code : ExitCode.OK;
        }
        long attempt = arguments.whole("--attempt", 1, 1_000_000).orElse(0L);
        LinePages pages = new LinePages(client, session, id, attempt, choice);
        try {
            pages.printPast();
        } catch (ClientException refused) {
            // An array has no log of its own.
            if (refused.kind() == ClientException.Kind.INVALID
                    && client.jobs().get(id).value().status().tasks() != null) {
                return printTasks(client, session, id, attempt, choice);
            }
            throw refused;
        }
        pages.finishLine();
        if (!pages.known()) {
            String why = pages.missing();
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "job %s has no log%s".formatted(id, why.isEmpty() ? " yet" : ": " + why));
        }
        return ExitCode.OK;
    }

    private static int printTasks(
            StokerClient client, Session session, String id, long attempt, LineChoice choice) {
        boolean known = false;
        for (TaskSummary task : client.jobs().tasks(id, Integer.MAX_VALUE).values()) {
            if (task.attempt() >= Math.max(1, attempt) && !session.out().checkError()) {
                LinePages pages =
                        new LinePages(client, session, task.name(), attempt, choice).ofTask();
                pages.printPast();
                known |= pages.known();
            }
        }
        if (!known) {
            throw new CliFailure(ExitCode.NOT_FOUND, "no task of array %s has a log".formatted(id));
        }
        return ExitCode.OK;
    }

    private static LineChoice choice(Arguments arguments) {
        LineChoice.Form form = LineChoice.Form.TEXT;
        if (Listing.format(arguments) == OutputFormat.JSON) {
            form = LineChoice.Form.JSON;
        } else if (arguments.has("-t")) {
            form = LineChoice.Form.TIMED;
        }
        return new LineChoice(
                arguments.text("--rank").filter(text -> !text.equals("all")).orElse(""),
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
