package io.stoker.cli.verb.cluster;

import static io.stoker.cli.output.Listing.Column.left;

import io.stoker.api.cluster.ClusterEvent;
import io.stoker.api.stream.EventBatch;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.EventFilter;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Items;
import io.stoker.client.Query;
import io.stoker.client.RecordJson;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.EventStream;
import io.stoker.model.text.Plural;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker events`: what happened, and with `-f` what happens.
public final class EventsVerb extends NamedVerb {
    private static final long MAX_LIMIT = 1_000;

    public EventsVerb() {
        super(
                "events",
                Group.NODES,
                "Show cluster events; -f follows them.",
                List.of(
                        "stoker events",
                        "stoker events -f",
                        "stoker events --job 12",
                        "stoker events -o jsonl --limit 1000"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.flag(spec, "Follow new events.", "-f", "--follow");
        Options.text(spec, "JOB", "Only events of this job.", "--job");
        Options.text(spec, "NODE", "Only events of this node.", "--node");
        Options.text(
                spec,
                "TYPE",
                "Only events of this type, such as JobStarted. Tables hide KeyUsed, KeyForgotten and TaskDiverged unless named here.",
                "--type");
        Options.text(spec, "N", "The newest N (default 50).", "--limit");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        StokerClient client = Servers.client(arguments, session);
        OutputFormat format = Listing.format(arguments);
        long limit = arguments.whole("--limit", 1, MAX_LIMIT).orElse(50L);
        Query query =
                Query.NONE
                        .with("job", new JobNames(client, session).option(arguments))
                        .with("node", arguments.textOrNull("--node"))
                        .with("type", arguments.textOrNull("--type"));
        if (!arguments.has("-f")) {
            if (format.forPeople() && !arguments.has("--type")) {
                printVisible(client, query, limit, format, session);
            } else {
                listing().print(session, format, client.events(query.with("limit", limit)));
            }
            return ExitCode.OK;
        }
        if (!query.equals(Query.NONE)) {
            throw CliFailure.usage(
                    "-f follows all events; leave out --job, --node and --type, or filter with jq");
        }
        return follow(client, format, session);
    }

    /// Internal events do not count towards the limit, so this reads the largest page and cuts it.
    /// Beyond that page, the total includes them.
    private static void printVisible(
            StokerClient client, Query query, long limit, OutputFormat format, Session session) {
        Items<ClusterEvent> page = client.events(query.with("limit", MAX_LIMIT));
        List<ClusterEvent> visible = EventFilter.visible(page.values());
        List<ClusterEvent> newest =
                visible.subList((int) Math.max(0, visible.size() - limit), visible.size());
        listing().print(session, format, page.json(), newest);
        Listing.noteCut(
                session, newest.size(), page.total() - page.values().size() + visible.size());
    }

    private static int follow(StokerClient client, OutputFormat format, Session session)
            throws IOException {
        try (EventStream stream = client.stream("events")) {
            while (true) {
                Optional<EventStream.Message> message = stream.next();
                if (message.isEmpty()) {
                    throw new CliFailure(ExitCode.UNREACHABLE, "the controller closed the stream");
                }
                Json json = message.get().data();
                EventBatch batch = RecordJson.read(json, EventBatch.class);
                long skipped = batch.skipped();
                if (skipped > 0) {
                    session.say(
                            "skipped "
                                    + Plural.of(skipped, "event")
                                    + ": the event rate is too high");
                }
                if (format.forPeople()) {
                    EventFilter.visible(batch.items()).forEach(event -> print(event, session));
                } else {
                    json.at("items")
                            .items()
                            .forEach(event -> session.out().println(JsonWriter.line(event)));
                }
                session.out().flush();
            }
        }
    }

    private static void print(ClusterEvent event, Session session) {
        String severity = event.severity();
        String message = event.message();
        String painted =
                switch (severity) {
                    case "error" -> session.ink().red(message);
                    case "warning" -> session.ink().yellow(message);
                    default -> message;
                };
        session.out()
                .printf(
                        "%s  %-18s  %-10s  %s%n",
                        Cells.time(event.time()), event.type(), subject(event.object()), painted);
    }

    private static Listing<ClusterEvent> listing() {
        return new Listing<>(
                "event",
                ClusterEvent::sequence,
                List.of(
                        left("TIME", event -> Cells.time(event.time())),
                        left("SEVERITY", ClusterEvent::severity).onlyWide(),
                        left("TYPE", ClusterEvent::type),
                        left("OBJECT", event -> subject(event.object())),
                        left("DECISION", ClusterEvent::decision).onlyWide(),
                        left("MESSAGE", ClusterEvent::message)));
    }

    private static String subject(ClusterEvent.Subject subject) {
        String name = Cells.text(subject.id() == null ? subject.name() : subject.id());
        return subject.kind().toLowerCase(Locale.ROOT) + (name.isEmpty() ? "" : "/" + name);
    }
}
