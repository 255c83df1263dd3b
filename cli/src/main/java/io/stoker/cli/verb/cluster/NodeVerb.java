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
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker node`: one node and its GPUs.
public final class NodeVerb extends NamedVerb {
    private static final int MAX_GPUS = 1_000;

    public NodeVerb() {
        super(
                "node",
                Group.NODES,
                "Show one node and its GPUs.",
                List.of("stoker node n01", "stoker node n01 -o wide", "stoker node n01 -o yaml"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "NODE", "Node name or number; node/n01 is read as n01.");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> names =
                arguments.names("node", "expected the name of a node; `stoker nodes` lists them");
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
}
