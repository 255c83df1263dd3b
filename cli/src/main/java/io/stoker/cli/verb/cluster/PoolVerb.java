package io.stoker.cli.verb.cluster;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.pool.NodePool;
import io.stoker.api.pool.PoolChange;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.SettingOptions;
import io.stoker.client.Pools;
import io.stoker.client.Reply;
import io.stoker.model.pool.PoolSettings;
import io.stoker.model.text.HostList;
import io.stoker.model.text.Plural;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker pools` and `stoker pool`.
public final class PoolVerb {
    private PoolVerb() {}

    public static Verb listVerb(String name) {
        return new ListVerb<>(
                name,
                "List node pools and how many of their nodes are up.",
                List.of("stoker pools", "stoker pools -o json"),
                (client, filters, max) -> client.pools().list(filters, max),
                _ -> listing());
    }

    public static Verb verb() {
        return Verb.group(
                "pool",
                Verb.Group.NODES,
                "Start nodes when jobs wait, and stop them when they are idle.",
                List.of(
                        "stoker pool create gpu --min 0 --max 8 --resume /etc/stoker/up.sh --suspend /etc/stoker/down.sh",
                        "stoker pool show gpu"),
                PoolVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                listVerb("list"),
                Verb.of(
                        "create",
                        "Create a pool. Its commands run on the leader.",
                        List.of(
                                "stoker pool create gpu --min 0 --max 8 --resume /etc/stoker/up.sh --suspend /etc/stoker/down.sh"),
                        PoolVerb::settings,
                        PoolVerb::create),
                Verb.of(
                        "update",
                        "Change a pool, and end its backoff.",
                        List.of("stoker pool update gpu --max 16 --idle 20m"),
                        PoolVerb::settings,
                        (arguments, session) ->
                                print(
                                        arguments,
                                        session,
                                        pools(arguments, session)
                                                .update(arguments.only("pool"), change(arguments)),
                                        "updated")),
                Verb.of(
                        "show",
                        "Show one pool: its nodes, failures and decisions.",
                        List.of("stoker pool show gpu"),
                        spec -> {
                            Options.words(spec, "POOL", "Pool name.");
                            Options.outputAndServer(spec);
                        },
                        PoolVerb::show),
                Verb.of(
                        "delete",
                        "Delete pools; nodes that are up keep running.",
                        List.of("stoker pool delete gpu"),
                        spec -> {
                            Options.words(spec, "POOL...", "Names of pools.");
                            Options.outputAndServer(spec);
                        },
                        PoolVerb::delete));
    }

    private static void settings(CommandSpec spec) {
        Options.words(spec, "POOL", "Pool name.");
        PoolSettings.TABLE.rows().forEach(row -> SettingOptions.declare(spec, row));
        Options.outputAndServer(spec);
    }

    private static Pools pools(Arguments arguments, Session session) {
        return Servers.client(arguments, session).pools();
    }

    private static PoolChange change(Arguments arguments) {
        var body = new SettingOptions();
        body.put("name", arguments.only("pool"));
        PoolSettings.TABLE.rows().forEach(row -> body.read(arguments, row));
        return body.as(PoolChange.class);
    }

    private static int create(Arguments arguments, Session session) {
        PoolChange pool = change(arguments);
        for (String option : List.of("--max", "--resume", "--suspend")) {
            if (!arguments.has(option)) {
                throw CliFailure.usage(
                        option + " is missing: a new pool needs --max, --resume and --suspend");
            }
        }
        return print(arguments, session, pools(arguments, session).create(pool), "created");
    }

    private static int print(
            Arguments arguments, Session session, Reply<NodePool> reply, String done) {
        NodePool pool = reply.value();
        if (Listing.format(arguments).forPeople()) {
            session.out()
                    .printf(
                            "pool %s %s: %d to %s of %s%n",
                            pool.metadata().name(),
                            done,
                            pool.spec().min(),
                            Plural.of(pool.spec().max(), "node"),
                            pool.spec().nodes().isEmpty() ? "none" : pool.spec().nodes());
        } else {
            listing().print(session, Listing.format(arguments), reply);
        }
        return ExitCode.OK;
    }

    private static int show(Arguments arguments, Session session) {
        Reply<NodePool> reply = pools(arguments, session).get(arguments.only("pool"));
        listing().print(session, Listing.format(arguments), reply);
        if (!Listing.format(arguments).forPeople()) {
            return ExitCode.OK;
        }
        NodePool.Spec spec = reply.value().spec();
        NodePool.Status status = reply.value().status();
        session.out().println();
        line(session, "Names", spec.nodes());
        if (spec.resume() != null && spec.suspend() != null) {
            line(session, "Resume", spec.resume());
            line(session, "Suspend", spec.suspend());
        }
        line(
                session,
                "Times",
                "idle %.0fs, cooldown %.0fs, boot timeout %.0fs, command timeout %.0fs"
                        .formatted(
                                spec.idleSeconds(),
                                spec.cooldownSeconds(),
                                spec.bootTimeoutSeconds(),
                                spec.commandTimeoutSeconds()));
        if (spec.disksSurvive()) {
            line(session, "Disks", "survive, so results stay on suspended nodes");
        }
        status.nodes()
                .forEach(node ->
                        line(
                                session,
                                "Node",
                                "%s %s since %s"
                                        .formatted(node.name(), node.phase(), node.since())));
        for (NodePool.Failure failure : status.failures()) {
            line(
                    session,
                    "Failure",
                    "%s (%d in a row; no %s before %s)"
                            .formatted(
                                    failure.message(),
                                    failure.count(),
                                    failure.action(),
                                    failure.retryAt()));
            Objects.requireNonNullElse(failure.output(), "")
                    .lines()
                    .forEach(text -> line(session, "", "| " + text));
        }
        status.decisions()
                .forEach(one ->
                        line(
                                session,
                                "Decision",
                                "%s %d -> %d: %s"
                                        .formatted(
                                                one.time(),
                                                one.previousNodes(),
                                                one.targetNodes(),
                                                one.reason())));
        return ExitCode.OK;
    }

    private static void line(Session session, String label, String text) {
        session.out().printf("%-9s %s%n", label, text);
    }

    private static int delete(Arguments arguments, Session session) {
        Pools pools = pools(arguments, session);
        return EachName.run(
                "pool",
                arguments.names("pool", "expected the name of a pool; `stoker pools` lists them"),
                session,
                name -> {
                    Reply<NodePool> gone = pools.delete(name);
                    List<String> left =
                            gone.value().status().nodes().stream()
                                    .map(NodePool.Member::name)
                                    .toList();
                    Listing.report(
                            arguments,
                            session,
                            gone.json(),
                            "pool %s deleted%s"
                                    .formatted(
                                            name,
                                            left.isEmpty()
                                                    ? ""
                                                    : "; these nodes were not suspended: "
                                                            + HostList.of(left)));
                });
    }

    private static String shape(NodePool pool) {
        NodePool.Shape shape = pool.status().shape();
        return shape == null
                ? "unknown"
                : shape.gpus() + " " + Objects.requireNonNullElse(shape.gpuType(), "GPUs");
    }

    private static Listing<NodePool> listing() {
        return new Listing<>(
                "pool",
                one -> one.metadata().name(),
                List.of(
                        left("POOL", one -> one.metadata().name()),
                        right("MIN", one -> one.spec().min()),
                        right("MAX", one -> one.spec().max()),
                        right("UP", one -> one.status().up()),
                        right("RESUMING", one -> one.status().resuming()),
                        right("STOPPING", one -> one.status().stopping()),
                        left("NODE", PoolVerb::shape),
                        left(
                                "MESSAGE",
                                one ->
                                        one.status().failures().stream()
                                                .map(NodePool.Failure::message)
                                                .findFirst()
                                                .orElse(""))));
    }
}
