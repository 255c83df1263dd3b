package io.stoker.cli.core;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;

/// The verb behind [Verb#of].
final class SimpleVerb extends NamedVerb {
    private final Consumer<CommandSpec> options;
    private final Action action;

    SimpleVerb(
            String name,
            String summary,
            List<String> examples,
            Consumer<CommandSpec> options,
            Action action) {
        super(name, Group.TOOLS, summary, examples);
        this.options = options;
        this.action = action;
    }

    @Override
    public void declare(CommandSpec spec) {
        options.accept(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        return action.run(arguments, session);
    }
}
