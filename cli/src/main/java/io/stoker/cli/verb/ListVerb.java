package io.stoker.cli.verb;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Ink;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.SimpleVerb;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.client.Items;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;

/// Verbs that list one kind of resource.
public final class ListVerb {
    private static final int MAX_ITEMS = 1_000_000;

    private ListVerb() {}

    /// Where the items come from.
    @FunctionalInterface
    public interface Source<T> {
        Items<T> list(StokerClient client, Query filters, int max);
    }

    /// {@return a verb with `--grep`} It also sends `--open`, `--realm` and names of nodes, where a
    /// caller adds those options.
    public static <T> SimpleVerb of(
            String name,
            String summary,
            List<String> examples,
            Source<T> source,
            Function<Ink, Listing<T>> listing) {
        return Verb.of(
                name,
                summary,
                examples,
                ListVerb::declare,
                (arguments, session) -> {
                    Items<T> items =
                            source.list(
                                    Servers.client(arguments, session),
                                    filters(arguments),
                                    MAX_ITEMS);
                    listing.apply(session.ink()).print(session, Listing.format(arguments), items);
                    return ExitCode.OK;
                });
    }

    private static void declare(CommandSpec spec) {
        Options.text(spec, "TEXT", "Only those with this text.", "--grep");
        Options.outputAndServer(spec);
    }

    private static Query filters(Arguments arguments) {
        List<String> nodes = arguments.positionals();
        return Query.NONE
                .with("node", nodes.isEmpty() ? null : String.join(",", nodes))
                .with("state", arguments.has("--open") ? "open" : null)
                .with("realm", arguments.textOrNull("--realm"))
                .with("q", arguments.textOrNull("--grep"));
    }
}
