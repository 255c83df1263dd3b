package io.stoker.cli.core;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// The verb behind [Verb#of] and [Verb#group].
public record SimpleVerb(
        Text text,
        Group group,
        Consumer<? super CommandSpec> options,
        Action action,
        Supplier<List<Verb>> below)
        implements Verb {
    /// What help shows.
    public record Text(String name, String summary, List<String> examples) {}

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
    public void declare(CommandSpec spec) {
        options.accept(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        return action.run(arguments, session);
    }

    @Override
    public List<Verb> verbs() {
        return below.get();
    }
}
