package io.stoker.cli.verb.cluster;

import io.stoker.api.node.Node;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Nodes;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker decommission`.
public final class DecommissionVerb extends NamedVerb {
    private static final long POLL_MILLIS = 300;

    public DecommissionVerb() {
        super(
                "decommission",
                Group.NODES,
                "Drain nodes, wait for their jobs, and remove them from the cluster.",
                List.of(
                        "stoker decommission n01",
                        "stoker decommission n01 --requeue --reason \"sold\"",
                        "stoker decommission n01 --cancel"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "NODE...", "Names or numbers of nodes.");
        Options.flag(spec, "Requeue their jobs instead of waiting for them.", "--requeue");
        Options.flag(
                spec,
                "Return at once; the cluster removes each node when it is empty.",
                "--no-wait");
        Options.flag(spec, "Undo it: the node takes work, or may register again.", "--cancel");
        Options.text(spec, "TEXT", "Reason, shown with the node.", "--reason");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> names =
                arguments.names(
                        "node", "expected the name of a node, such as `stoker decommission n01`");
        StokerClient client = Servers.client(arguments, session);
        Nodes nodes = client.nodes();
        if (arguments.has("--cancel")) {
            return EachName.run(
                    "node",
                    names,
                    session,
                    name -> {
                        nodes.cancelDecommission(name);
                        Listing.report(
                                arguments,
                                session,
                                Listing.done("cancel-decommission", "node/" + name),
                                "node %s is no longer decommissioned".formatted(name));
                    });
        }
        List<String> started = new ArrayList<>();
        int code =
                EachName.run(
                        "node",
                        names,
                        session,
                        name -> {
                            Reply<Node> reply =
                                    nodes.decommission(
                                            name,
                                            arguments.has("--requeue"),
                                            arguments.textOrNull("--reason"));
                            Node node = reply.value();
                            started.add(node.metadata().name());
                            String line =
                                    "node %s is being decommissioned; jobs on it: %d"
                                            .formatted(
                                                    node.metadata().name(),
                                                    node.status().jobs().size());
                            if (arguments.has("--no-wait")
                                    || !Listing.format(arguments).isDocument()) {
                                Listing.report(arguments, session, reply.json(), line);
                            } else {
                                session.say(line);
                            }
                        });
        session.out().flush();
        if (!arguments.has("--no-wait")) {
            started.forEach(name -> await(client, name, arguments, session));
        }
        return code;
    }

    private static void await(
            StokerClient client, String name, Arguments arguments, Session session) {
        Reconnect reconnect = new Reconnect(client, session);
        try {
            while (reconnect.read(() -> client.nodes().get(name)).value().status().drained()) {
                Thread.sleep(POLL_MILLIS);
            }
        } catch (ClientException problem) {
            if (!problem.code().equals("unknown_node")) {
                throw problem;
            }

            Listing.report(
                    arguments,
                    session,
                    Listing.done("decommission", "node/" + name),
                    "node %s was removed; stop its agent".formatted(name));
            return;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "interrupted; the decommission of node %s continues".formatted(name));
        }
        throw new CliFailure(
                ExitCode.FAILURE, "the decommission of node %s was cancelled".formatted(name));
    }
}
