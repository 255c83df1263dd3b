package io.stoker.cli.verb.cluster;

import io.stoker.api.node.Node;
import io.stoker.api.policy.NewReservation;
import io.stoker.api.policy.Reservation;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.job.JobRequest;
import io.stoker.client.Query;
import io.stoker.client.RecordJson;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.text.Plural;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `drain` and `undrain`.
///
/// @param draining which of the two
public record NodeAction(boolean draining) implements Verb {

    private static final long POLL_MILLIS = 500;

    @Override
    public String name() {
        return draining ? "drain" : "undrain";
    }

    @Override
    public String summary() {
        return draining
                ? "Drain nodes: running jobs finish, and no new jobs start."
                : "Let drained nodes accept jobs again.";
    }

    @Override
    public List<String> examples() {
        return draining
                ? List.of(
                        "stoker drain n01 --reason \"new fan\"",
                        "stoker drain n01 n02 --reason \"firmware\"",
                        "stoker drain n01 --wait && ssh n01 sudo reboot",
                        "stoker drain n01 --at 22:00")
                : List.of("stoker undrain n01");
    }

    @Override
    public Group group() {
        return Group.NODES;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "NODE...", "Names or numbers of nodes; node/n01 is read as n01.");
        if (draining) {
            Options.text(
                    spec,
                    "TIME",
                    "Drain at this time; until then, only jobs that end before it start there.",
                    "--at");
            Options.text(spec, "TEXT", "Reason, shown with the node.", "--reason");
            Options.flag(spec, "Return when the nodes are empty.", "-W", "--wait");
        }
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> nodes =
                arguments.names(
                        "node", "expected the name of a node, such as `stoker " + name() + " n01`");
        StokerClient client = Servers.client(arguments, session);
        if (arguments.has("-W") && arguments.has("--at")) {
            throw CliFailure.usage(
                    "--wait: expected a drain that begins now, found --at; leave one of them out");
        }
        List<String> changed = new ArrayList<>();
        int code =
                EachName.run(
                        "node",
                        nodes,
                        session,
                        node -> {
                            Change done = change(client, node, arguments);
                            if (arguments.has("-W") && Listing.format(arguments).isDocument()) {
                                session.say(done.line());
                            } else {
                                Listing.report(
                                        arguments, session, done.object().json(), done.line());
                            }
                            changed.add(node);
                        });
        session.out().flush();
        if (arguments.has("-W")) {
            for (String node : changed) {
                awaitEmpty(client, node, session);
                if (Listing.format(arguments).isDocument()) {
                    Listing.printFinal(arguments, session, RecordJson.write(find(client, node)));
                }
            }
        }
        return code;
    }

    private static void awaitEmpty(StokerClient client, String name, Session session) {
        Reconnect reconnect = new Reconnect(client, session);
        for (boolean waited = false; ; waited = true) {
            Node.Status node = reconnect.read(() -> find(client, name)).status();
            if (!node.drained()) {
                throw new CliFailure(
                        ExitCode.FAILURE,
                        "node %s was undrained meanwhile, and accepts jobs".formatted(name));
            }
            if (node.jobs().isEmpty()) {
                if (waited) {
                    session.say("node %s is empty".formatted(name));
                }
                return;
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new CliFailure(
                        ExitCode.FAILURE, "interrupted; node %s stays drained".formatted(name));
            }
        }
    }

    /// @param object the node, or the reservation of `--at`
    private record Change(Reply<?> object, String line) {}

    private Change change(StokerClient client, String node, Arguments arguments) {
        if (draining && arguments.text("--at").isPresent()) {
            return drainAt(client, node, arguments.text("--at").get(), arguments);
        }
        if (!draining) {
            return undrain(client, node);
        }
        Reply<Node> reply = client.nodes().drain(node, arguments.textOrNull("--reason"));
        Node changed = reply.value();
        String name = changed.metadata().name();
        int jobs = changed.status().jobs().size();
        return new Change(
                reply,
                "node %s is %s"
                        .formatted(
                                name,
                                jobs == 0
                                        ? "drained"
                                        : "draining: " + Plural.of(jobs, "job") + " still there"));
    }

    /// Ends one drain. That of `--at` comes last, because it may be for other work.
    private static Change undrain(StokerClient client, String node) {
        Node found = find(client, node);
        String name = found.metadata().name();
        boolean scheduled = hasScheduledDrain(client, name);
        String accepts = "node %s accepts jobs again".formatted(name);
        if (scheduled && !found.status().drained()) {
            return new Change(client.reservations().delete("drain-" + name), accepts);
        }
        Reply<Node> reply = client.nodes().undrain(node);
        if ("NODE_TEST".equals(reply.value().status().drainSource())) {
            return new Change(
                    reply,
                    "node %s accepts jobs once its node test has passed; undrain it again to skip the test"
                            .formatted(name));
        }
        return new Change(
                reply,
                scheduled
                        ? "node %s still has the drain of `drain --at`; undrain it again to end that too"
                                .formatted(name)
                        : accepts);
    }

    /// A suspended node can be drained too, but only a list shows it.
    private static Node find(StokerClient client, String node) {
        try {
            return client.nodes().get(node).value();
        } catch (ClientException failure) {
            if (failure.kind() != ClientException.Kind.NOT_FOUND) {
                throw failure;
            }
            return client
                    .nodes()
                    .list(Query.NONE.with("state", "suspended"), Integer.MAX_VALUE)
                    .values()
                    .stream()
                    .filter(one ->
                            node.equals(one.metadata().name())
                                    || node.equals(Integer.toString(one.metadata().id())))
                    .findAny()
                    .orElseThrow(() -> failure);
        }
    }

    private static boolean hasScheduledDrain(StokerClient client, String name) {
        try {
            Reservation.Spec window = client.reservations().get("drain-" + name).value().spec();
            return window.kind().equals("maintenance")
                    && window.durationSeconds() == null
                    && window.nodes().equals(List.of(name));
        } catch (ClientException failure) {
            if (failure.kind() != ClientException.Kind.NOT_FOUND) {
                throw failure;
            }
            return false;
        }
    }

    /// A drain to come is maintenance without an end: it ends when it is deleted.
    private static Change drainAt(
            StokerClient client, String node, String at, Arguments arguments) {
        String name =
                node.matches("\\d+") ? client.nodes().get(node).value().metadata().name() : node;
        NewReservation window =
                new NewReservation(
                        "drain-" + name,
                        "maintenance",
                        JobRequest.time("--at", at),
                        null,
                        null,
                        null,
                        List.of(name),
                        null,
                        null,
                        null,
                        null,
                        null,
                        arguments.textOrNull("--reason"));
        Reply<Reservation> made = client.reservations().create(window);
        return new Change(
                made,
                "node %s drains at %s; until then a job starts there only if it ends in time (undo: `stoker reservation delete drain-%s`)"
                        .formatted(name, made.value().status().startAt(), name));
    }
}
