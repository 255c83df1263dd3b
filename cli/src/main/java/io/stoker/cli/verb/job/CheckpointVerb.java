package io.stoker.cli.verb.job;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Columns;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.wire.ServerClient;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker checkpoint`: asks a running job to save, and waits for what becomes of it.
public final class CheckpointVerb implements Verb {

    @Override
    public String name() {
        return "checkpoint";
    }

    @Override
    public String summary() {
        return "Ask a running job to save and go on, and wait until it has.";
    }

    @Override
    public List<String> examples() {
        return List.of("stoker checkpoint 12", "stoker checkpoint 12 --timeout 10m");
    }

    @Override
    public Group group() {
        return Group.JOBS;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", "The job's id.");
        Options.text(spec, "TIME", "How long to wait for its answer. Default 60s.", "--timeout");
        Options.output(spec);
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        String id = ServerClient.encode(arguments.only("job id"));
        ServerClient client = Servers.client(arguments, session);
        Map<String, Json> body =
                arguments
                        .text("--timeout")
                        .map(time -> Map.of("timeout", Json.of(time)))
                        .orElse(Map.of());
        Json job = client.post("/api/v1/jobs/" + id + "/checkpoint", new Json.Obj(body));
        String asked = job.at("status.checkpointAsked.at").text();
        JobWatch watch = new JobWatch(client, session);
        while (!job.at("status.checkpointAsked").absent()) {
            watch.pause();
            job = client.get("/api/v1/jobs/" + id);
        }
        return tell(arguments, session, job, asked);
    }

    private static int tell(Arguments arguments, Session session, Json job, String asked) {
        List<Json> reports = job.at("status.checkpoints").items();
        boolean answered = !reports.isEmpty() && !before(reports.getLast(), asked);
        OutputFormat format = Listing.format(arguments);
        if (!format.forPeople()) {
            new Columns(session).jobs().print(session, format, job);
        } else if (answered) {
            session.out().println(CheckpointText.report(reports.getLast()));
        } else {
            session.say("job " + job.at("metadata.id").text() + " ended before it answered");
        }
        boolean saved = answered && reports.getLast().at("outcome").text().equals("saved");
        return saved ? ExitCode.OK : ExitCode.FAILURE;
    }

    /// {@return whether the report is older than the request}
    ///
    /// @param asked when that was made, empty when nothing waited for an answer any more
    private static boolean before(Json report, String asked) {
        return !asked.isEmpty()
                && Instant.parse(report.at("at").text()).isBefore(Instant.parse(asked));
    }
}
