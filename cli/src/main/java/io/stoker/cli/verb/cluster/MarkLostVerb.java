package io.stoker.cli.verb.cluster;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.StokerClient;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `mark-lost`: the operator's word for a node whose death no witnesses can confirm.
public final class MarkLostVerb extends NamedVerb {
    public MarkLostVerb() {
        super(
                "mark-lost",
                Group.NODES,
                "Mark unresponsive nodes as lost, so that their jobs restart elsewhere.",
                List.of("stoker mark-lost n01"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "NODE...",
                "Nodes that are switched off. A job that still runs there would run twice.");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        if (arguments.positionals().isEmpty()) {
            throw CliFailure.usage("expected the name of a node, such as `stoker mark-lost n01`");
        }
        StokerClient client = Servers.client(arguments, session);
        for (String node : arguments.positionals()) {
            Listing.report(
                    arguments,
                    session,
                    client.nodes().markLost(node).json(),
                    "node " + node + " is lost");
        }
        return ExitCode.OK;
    }
}
