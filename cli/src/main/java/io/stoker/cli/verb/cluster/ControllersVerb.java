package io.stoker.cli.verb.cluster;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Columns;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.wire.ServerClient;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker controllers`: who the controllers are, and how one of them is removed.
public final class ControllersVerb implements Verb {

    private static final String PATH = "/api/v1/controllers";

    @Override
    public String name() {
        return "controllers";
    }

    @Override
    public String summary() {
        return "List the controllers, which of them leads and how far each is, or remove one.";
    }

    @Override
    public List<String> examples() {
        return List.of("stoker controllers", "stoker controllers remove c3");
    }

    @Override
    public Group group() {
        return Group.CLUSTER;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "[remove NAME]",
                "Remove this controller: the others go on without it, and it stops.");
        Options.output(spec);
        Options.server(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        ServerClient client = Servers.client(arguments, session);
        if (words.isEmpty()) {
            ServerClient.Items items = client.list(PATH, 1_000);
            new Columns(session)
                    .controllers()
                    .print(session, Listing.format(arguments), items.whole(), items.items());
            return ExitCode.OK;
        }
        if (words.size() != 2 || !words.getFirst().equals("remove")) {
            throw CliFailure.usage(
                    "expected nothing or remove NAME, found " + String.join(" ", words));
        }
        client.call("DELETE", PATH + "/" + ServerClient.encode(words.getLast()), "", "");
        session.out().println("Removed controller " + words.getLast() + ".");
        return ExitCode.OK;
    }
}
