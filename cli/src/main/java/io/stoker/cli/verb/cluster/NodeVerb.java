package io.stoker.cli.verb.cluster;

import io.stoker.api.node.Node;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker node`: one node and its GPUs.
public final class NodeVerb extends NamedVerb {
    private static final int MAX_GPUS = 1_000;

    public NodeVerb() {
        super(
                "node",
                Group.NODES,
                "Show one node and its GPUs, or test nodes.",
                List.of(
                        "stoker node n01",
                        "stoker node n01 -o wide",
                        "stoker node n01 -o yaml",
                        "stoker node test n01 n02",
                        "stoker node test --pairs",
                        "stoker node test"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "NODE",
                "Node name or number; node/n01 is read as n01. `test NODE...` runs the nodes' --node-test once they are idle; `test` alone lists the results.");
        Options.flag(
                spec,
                "With test: test two nodes at a time and find the slow ones; by default among all nodes.",
                "--pairs");
        Options.flag(spec, "With test: return at once.", "--no-wait");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> names =
                arguments.names("node", "expected the name of a node; `stoker nodes` lists them");
        boolean testOptions = arguments.has("--pairs") || arguments.has("--no-wait");
        if (arguments.positionals().getFirst().equals("test")) {
            StokerClient client = Servers.client(arguments, session);
            var action = new NodeTestAction(client, session, Listing.format(arguments));
            if (names.size() > 1 || testOptions) {
                return action.start(
                        names.subList(1, names.size()),
                        arguments.has("--pairs"),
                        !arguments.has("--no-wait"));
            }
            if (!hasNodeNamedTest(client)) {
                return action.list();
            }
        } else if (testOptions) {
            throw CliFailure.usage("--pairs and --no-wait need `stoker node test NODE...`");
        }
        if (names.size() > 1) {
            throw CliFailure.usage("expected one node, found " + String.join(" ", names));
        }
        StokerClient client = Servers.client(arguments, session);
        Reply<Node> reply = client.nodes().get(names.getFirst());
        OutputFormat format = Listing.format(arguments);
        NodeLists.nodeColumns(session.ink()).print(session, format, reply);
        boolean table = format == OutputFormat.TABLE || format == OutputFormat.WIDE;
        if (table && !reply.value().spec().gpus().isEmpty()) {
            Query ofNode = Query.NONE.with("node", reply.value().metadata().name());
            session.out().println();
            NodeLists.gpuColumns(session.ink())
                    .print(session, format, client.gpus(ofNode, MAX_GPUS));
        }
        return ExitCode.OK;
    }

    private static boolean hasNodeNamedTest(StokerClient client) {
        try {
            client.nodes().get("test");
            return true;
        } catch (ClientException problem) {
            if (!problem.code().equals("unknown_node")) {
                throw problem;
            }
            return false;
        }
    }
}
