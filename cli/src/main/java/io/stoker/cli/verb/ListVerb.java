package io.stoker.cli.verb;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Ink;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.SimpleVerb;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.client.Items;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;

/// A verb that lists one kind of resource.
///
/// @param filters its options beside `--grep`
public record ListVerb<T>(
        SimpleVerb.Text text,
        Source<T> source,
        Function<Ink, Listing<T>> listing,
        List<Filter> filters)
        implements Verb {
    private static final int MAX_ITEMS = 1_000_000;

    /// Where the items come from.
    @FunctionalInterface
    public interface Source<T> {
        Items<T> list(StokerClient client, Query filters, int max);
    }

    /// Options that narrow a list.
    public enum Filter {
        NODES,
        OPEN,
        REALM
    }

    public static <T> Verb of(
            String name,
            String summary,
            List<String> examples,
            Source<T> source,
            Function<Ink, Listing<T>> listing,
            Filter... filters) {
        return new ListVerb<>(
                new SimpleVerb.Text(name, summary, examples), source, listing, List.of(filters));
    }

    @Override
    public String name() {
        return text.name();
    }

    @Override
    public String summary() {
        return text.summary();
    }

    @Override
    public List<String> examples() {
        return text.examples();
    }

    @Override
    public Group group() {
        return Group.NODES;
    }

    @Override
    public void declare(CommandSpec spec) {
        for (Filter filter : filters) {
            switch (filter) {
                case NODES -> Options.words(spec, "[NODE...]", "Only GPUs of these nodes.");
                case OPEN -> Options.flag(spec, "Only open faults.", "--open");
                case REALM -> Options.text(spec, "REALM", "real or simulated.", "--realm");
            }
        }
        Options.text(spec, "TEXT", "Only those with this text.", "--grep");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> nodes = arguments.positionals();
        Query query =
                Query.NONE
                        .with("node", nodes.isEmpty() ? null : String.join(",", nodes))
                        .with("state", arguments.has("--open") ? "open" : null)
                        .with("realm", arguments.textOrNull("--realm"))
                        .with("q", arguments.textOrNull("--grep"));
        Items<T> items = source.list(Servers.client(arguments, session), query, MAX_ITEMS);
        listing.apply(session.ink()).print(session, Listing.format(arguments), items);
        return ExitCode.OK;
    }
}
