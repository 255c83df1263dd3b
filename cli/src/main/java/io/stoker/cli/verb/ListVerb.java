package io.stoker.cli.verb;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Ink;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.output.LocalZone;
import io.stoker.client.Items;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;

/// A verb that lists one kind of resource.
public final class ListVerb<T> extends NamedVerb {
    private static final int MAX_ITEMS = 1_000_000;

    private final Source<T> source;
    private final Function<Ink, Listing<T>> listing;
    private final List<Filter> filters;

    /// Where the items come from.
    @FunctionalInterface
    public interface Source<T> {
        Items<T> list(StokerClient client, Query filters, int max);
    }

    /// Options that choose what a list shows.
    public enum Filter {
        NAMES,
        NODES,
        OPEN,
        REALM,
        NODE_STATE,
        /// `--cluster all`.
        CLUSTERS
    }

    public ListVerb(
            String name,
            String summary,
            List<String> examples,
            Source<T> source,
            Function<Ink, Listing<T>> listing,
            Filter... filters) {
        this(name, Group.NODES, summary, examples, source, listing, filters);
    }

    public ListVerb(
            String name,
            Group group,
            String summary,
            List<String> examples,
            Source<T> source,
            Function<Ink, Listing<T>> listing,
            Filter... filters) {
        super(name, group, summary, examples);
        this.source = source;
        this.listing = listing;
        this.filters = List.of(filters);
    }

    @Override
    public void declare(CommandSpec spec) {
        for (Filter filter : filters) {
            switch (filter) {
                case NAMES -> Options.names(spec);
                case NODES -> Options.words(spec, "[NODE...]", "Only GPUs of these nodes.");
                case OPEN -> {
                    Options.flag(spec, "Only open faults.", "--open");
                    Options.text(
                            spec,
                            "TIME",
                            "Faults since this time, such as 2026-11-01 or 30d, also from the history.",
                            "--since");
                }
                case NODE_STATE ->
                        Options.text(
                                spec,
                                "STATES",
                                "up, suspect, lost, drained, draining or suspended, with commas between.",
                                "--state");
                case CLUSTERS -> ClusterOption.declareTimeout(spec, "all");
                case REALM -> Options.text(spec, "REALM", "real or simulated.", "--realm");
            }
        }
        Options.text(spec, "TEXT", "Only items that contain this text.", "--grep");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> nodes = filters.contains(Filter.NODES) ? arguments.positionals() : List.of();
        Query chosen =
                Query.NONE
                        .with("node", nodes.isEmpty() ? null : String.join(",", nodes))
                        .with(
                                "state",
                                arguments.has("--open") ? "open" : arguments.textOrNull("--state"))
                        .with("since", arguments.textOrNull("--since"))
                        .with("zone", arguments.has("--since") ? LocalZone.id() : null)
                        .with("realm", arguments.textOrNull("--realm"))
                        .with("q", arguments.textOrNull("--grep"));
        Listing<T> shown = listing.apply(session.ink());
        OutputFormat format = Listing.format(arguments);
        Query query = shown.narrow(chosen, format);
        if (filters.contains(Filter.CLUSTERS)) {
            var all =
                    AllClusters.ask(
                            arguments, session, client -> source.list(client, query, MAX_ITEMS));
            if (all.isPresent()) {
                return AllClusters.printItems(all.get(), shown, format);
            }
        }
        Items<T> items = source.list(Servers.client(arguments, session), query, MAX_ITEMS);
        if (filters.contains(Filter.NAMES)) {
            shown.printNamed(arguments, session, items);
        } else {
            shown.print(session, format, items);
        }
        return ExitCode.OK;
    }
}
