package io.stoker.cli.verb.job;

import static io.stoker.cli.output.Listing.Column.left;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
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
import io.stoker.spec.json.JsonWriter;
import io.stoker.spec.json.YamlWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker decision`: what the scheduler decided, and what it decided it from.
public final class DecisionVerb implements Verb {

    private static final String PATH = "/api/v1/decisions";

    @Override
    public String name() {
        return "decision";
    }

    @Override
    public String summary() {
        return "Show a decision of the scheduler and what it was made from; without an id, the newest.";
    }

    @Override
    public List<String> examples() {
        return List.of(
                "stoker decision 1234.5",
                "stoker decision 1234",
                "stoker decision --job 12",
                "stoker decision");
    }

    @Override
    public Group group() {
        return Group.JOBS;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec, "[ID]", "A decision's id, such as 1234.5, or that of a whole plan: 1234.");
        Options.text(spec, "JOB", "List only decisions about this job.", "--job");
        Options.text(spec, "N", "List the newest N (default 20).", "--limit");
        Options.output(spec);
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> ids = arguments.positionals();
        if (ids.size() > 1) {
            throw CliFailure.usage("expected one decision id, found " + String.join(" ", ids));
        }
        ServerClient client = Servers.client(arguments, session);
        OutputFormat format = Listing.format(arguments);
        if (ids.isEmpty()) {
            list(arguments, session, client, format);
            return ExitCode.OK;
        }
        String id = ids.getFirst();
        String path = id.contains(".") ? PATH : "/api/v1/plans";
        Json found = client.get(path + "/" + ServerClient.encode(id));
        switch (format) {
            case JSON -> session.out().println(JsonWriter.pretty(found));
            case JSONL -> session.out().println(JsonWriter.line(found));
            case YAML -> session.out().print(YamlWriter.write(found));
            case TABLE, WIDE, NAME, CSV -> print(found, session);
        }
        return ExitCode.OK;
    }

    private static void list(
            Arguments arguments, Session session, ServerClient client, OutputFormat format) {
        List<String> filters = new ArrayList<>();
        filters.add("limit=" + arguments.whole("--limit", 1, 1_000).orElse(20L));
        arguments.text("--job").ifPresent(job -> filters.add("job=" + ServerClient.encode(job)));
        Json found = client.get(PATH + "?" + String.join("&", filters));
        new Listing(
                        "decision",
                        one -> one.at("id").text(),
                        List.of(
                                left("ID", one -> one.at("id").text()),
                                left("TIME", one -> Columns.time(one.at("time"))),
                                left("ACTION", one -> one.at("action").text()),
                                left("MESSAGE", DecisionVerb::sentence)))
                .print(session, format, found, found.at("items").items());
    }

    private static String sentence(Json decision) {
        Json refused = decision.at("refused");
        return decision.at("message").text()
                + (refused.absent() ? "" : " (not done: " + refused.text() + ")");
    }

    private static void print(Json found, Session session) {
        boolean plan = found.at("kind").text().equals("Plan");
        session.out()
                .println(
                        session.ink().bold((plan ? "Plan " : "Decision ") + found.at("id").text())
                                + "  "
                                + Columns.time(found.at("time")));
        if (plan) {
            for (Json part : found.at("decisions").items()) {
                say(session, part.at("id").text() + "  " + sentence(part));
            }
        } else {
            say(session, sentence(found));
            printReasons(found, session);
        }
        printCircumstances(found, session);
    }

    private static void printReasons(Json decision, Session session) {
        if (!decision.at("choice").absent()) {
            say(session, "because " + decision.at("choice.message").text());
        }
        for (Json victim : decision.at("victims").items()) {
            say(
                    session,
                    "stops job %s, which loses %s (%s)"
                            .formatted(
                                    victim.at("job").text(),
                                    lost(victim),
                                    victim.at("decision").text()));
        }
        Json eviction = decision.at("eviction");
        if (!eviction.absent()) {
            say(
                    session,
                    "it loses %s; the place is kept for job %s (%s)"
                            .formatted(
                                    lost(eviction),
                                    eviction.at("forJob").text(),
                                    eviction.at("forDecision").text()));
        }
    }

    private static String lost(Json of) {
        Json seconds = of.at("lostGpuSeconds");
        return seconds.absent() ? "an unknown amount of work" : seconds.text() + " GPU-seconds";
    }

    private static void printCircumstances(Json found, Session session) {
        Json policy = found.at("policy");
        say(
                session,
                "policy: order %s, place %s, backfill %s, preemption %s"
                        .formatted(
                                policy.at("order").text(),
                                policy.at("place").text(),
                                policy.at("backfill").text(),
                                policy.at("preemption").text()));
        Json seen = found.at("seen");
        if (seen.absent()) {
            say(
                    session,
                    "what it was made from is not known any more: only the controller that"
                            + " decides remembers it, until it is started again");
            return;
        }
        StringBuilder cluster =
                new StringBuilder(
                        "seen: %s jobs waiting, %s running"
                                .formatted(seen.at("waiting").text(), seen.at("running").text()));
        for (String realm : List.of("real", "simulated")) {
            Json supply = seen.at(realm);
            if (!supply.absent()) {
                cluster.append(
                        ", %s of %s %s GPUs free"
                                .formatted(
                                        supply.at("freeGpus").text(),
                                        supply.at("gpus").text(),
                                        realm));
            }
        }
        say(session, cluster.toString());
        for (Json passed : found.at("passedOver").items()) {
            say(
                    session,
                    "passed over: job %s%s: %s"
                            .formatted(
                                    passed.at("job").text(),
                                    passed.at("jobs").whole() > 1
                                            ? " and %d like it"
                                                    .formatted(passed.at("jobs").whole() - 1)
                                            : "",
                                    passed.at("message").text()));
        }
        if (found.at("morePassedOver").whole() > 0) {
            say(session, "and %s more kinds".formatted(found.at("morePassedOver").text()));
        }
    }

    private static void say(Session session, String line) {
        session.out().println("  " + line);
    }
}
