package io.stoker.cli.verb.cluster;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.cluster.ControllerMember;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker controllers`: who the controllers are, and how one of them is removed.
public final class ControllersVerb extends NamedVerb {

    private static final double MAX_SILENT_SECONDS = 3;

    public ControllersVerb() {
        super(
                "controllers",
                Group.CLUSTER,
                "List controllers with their role and replication lag, or delete one.",
                List.of("stoker controllers", "stoker controllers delete c3"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "[[delete] NAME]",
                "Show this controller, or remove it from the cluster and stop it.");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> words = arguments.names("controller");
        StokerClient client = Servers.client(arguments, session);
        boolean deletes =
                !words.isEmpty() && List.of("delete", "remove").contains(words.getFirst());
        if (!deletes && words.size() <= 1) {
            listing().printNamed(arguments, session, client.controllers().list(Query.NONE, 1_000));
            return ExitCode.OK;
        }
        if (words.size() != 2 || !deletes) {
            throw CliFailure.usage(
                    "expected nothing, NAME or delete NAME, found " + String.join(" ", words));
        }
        client.controllers().delete(words.getLast());
        session.out().println("Removed controller " + words.getLast() + ".");
        return ExitCode.OK;
    }

    private static Listing<ControllerMember> listing() {
        return new Listing<>(
                "controller",
                one -> one.metadata().name(),
                List.of(
                        left("CONTROLLER", one -> one.metadata().name()),
                        left("ROLE", one -> away(one) ? "away" : one.status().role()),
                        right("BEHIND", one -> one.status().entriesBehind()),
                        right("SILENT", ControllersVerb::silence),
                        left("HTTP", one -> one.spec().http()),
                        left("AGENTS", one -> one.spec().agents()),
                        left("RAFT", one -> one.spec().raft())));
    }

    /// {@return whether the leader has not heard of a controller for longer than an election takes}
    static boolean away(ControllerMember controller) {
        Double seconds = controller.status().silentSeconds();
        return seconds != null && seconds > MAX_SILENT_SECONDS;
    }

    private static String silence(ControllerMember controller) {
        Double seconds = controller.status().silentSeconds();
        return seconds == null ? "-" : String.format(Locale.ROOT, "%.1f s", seconds);
    }
}
