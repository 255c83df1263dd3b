package io.stoker.cli.core;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// One word of the command line, such as `submit`, or `sim` with its own words below it.
public interface Verb {

    /// {@return a verb below a group, without a class of its own}
    static Verb of(
            String name,
            String summary,
            List<String> examples,
            Consumer<CommandSpec> options,
            Action action) {
        return new SimpleVerb(name, summary, examples, options, action);
    }

    /// {@return a word with verbs below it, which are made only when it is typed}
    static Verb group(
            String name,
            Group group,
            String summary,
            List<String> examples,
            Supplier<List<Verb>> verbs) {
        return new NamedVerb(name, group, summary, examples) {
            @Override
            public void declare(CommandSpec spec) {}

            @Override
            public int run(Arguments arguments, Session session) {
                return ExitCode.USAGE;
            }

            @Override
            public List<Verb> verbs() {
                return verbs.get();
            }
        };
    }

    /// What a verb does.
    @FunctionalInterface
    interface Action {
        /// {@return the exit code}
        int run(Arguments arguments, Session session) throws IOException;
    }

    /// {@return the word}
    String name();

    /// {@return one line on what it does}
    String summary();

    /// {@return command lines that show it, most useful first; help leads with them}
    List<String> examples();

    /// {@return the heading it stands under in the overview}
    Group group();

    /// Adds its options and parameters.
    void declare(CommandSpec spec);

    /// Does it.
    ///
    /// @return the exit code
    int run(Arguments arguments, Session session) throws IOException;

    /// {@return the verbs below it, none for most}
    default List<Verb> verbs() {
        return List.of();
    }

    /// {@return whether a command line of the user's own may follow `--`}
    default boolean takesCommand() {
        return false;
    }

    /// {@return whether people need not see it}
    default boolean hidden() {
        return false;
    }

    /// Headings of the overview, in its order.
    enum Group {
        JOBS("Jobs and schedules"),
        SERVICES("Services"),
        NODES("Nodes and queues"),
        ACCOUNTING("Usage, prices and power"),
        CLUSTER("Cluster administration"),
        TOOLS("Settings and tools"),
        WHAT_IF("Simulation"),
        DEVELOPMENT("Development");

        private final String title;

        Group(String title) {
            this.title = title;
        }

        /// {@return the heading}
        public String title() {
            return title;
        }
    }
}
