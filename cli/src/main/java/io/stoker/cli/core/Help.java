package io.stoker.cli.core;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Prints help: what it does, examples, then the options.
final class Help {
    private static final String HEADLINE = "Stoker schedules and runs jobs on GPU clusters.";

    private final Ink ink;

    Help(Session session) {
        this.ink = session.ink();
    }

    /// Prints the everyday verbs on one screen.
    void overview(PrintStream out) {
        out.println(HEADLINE);
        out.println();
        out.println(ink.bold("Jobs"));
        example(out, "stoker submit job.yaml", "submit a job file or a Slurm batch script");
        example(out, "stoker run --gpus 1 -- python3 train.py", "run a command, show its output");
        example(out, "stoker run --upload . -- python3 train.py", "send this folder along with it");
        example(out, "stoker jobs", "list pending and running jobs");
        example(out, "stoker job 12", "show one job");
        example(out, "stoker why 12", "explain why a job is pending");
        example(out, "stoker logs 12 -f", "follow a job's output");
        example(out, "stoker exec 12", "open a shell in a running job");
        example(out, "stoker cp 12: results", "copy a job's outputs to this machine");
        example(out, "stoker cancel 12", "cancel a job");
        example(out, "stoker service chat", "show a submitted service and how to call it");
        out.println();
        out.println(ink.bold("Cluster"));
        example(out, "stoker status", "show a summary of the cluster");
        example(out, "stoker nodes", "list nodes");
        example(out, "stoker queues", "list queues");
        example(out, "stoker usage", "show GPU time and cost");
        example(out, "stoker dashboard", "open the dashboard in a browser");
        out.println();
        out.println(ink.bold("Getting started"));
        example(out, "stoker login https://head:8000", "sign in to a cluster");
        example(out, "stoker up", "run a cluster on this machine");
        example(out, "stoker demo", "run a simulated cluster with example jobs");
        example(out, "stoker doctor", "check this machine");
        out.println();
        out.println("`stoker help --all` lists all verbs. `stoker help VERB` explains one.");
    }

    private static void example(PrintStream out, String line, String what) {
        out.printf("  %-42s %s%n", line, what);
    }

    /// Prints all verbs by group.
    void allVerbs(List<Verb> verbs, PrintStream out) {
        out.println(HEADLINE);
        for (Verb.Group group : Verb.Group.values()) {
            out.println();
            out.println(ink.bold(group.title()));
            for (Verb verb : verbs) {
                if (verb.group() == group && !verb.hidden()) {
                    out.printf("  %-14s %s%n", verb.name(), verb.summary());
                }
            }
        }
        out.println();
        out.println("`stoker NOUN NAME` shows one. Nouns also take list and delete.");
        out.println("`stoker help VERB` shows a verb's examples, options and aliases.");
    }

    /// Prints one verb's help.
    void verb(Verb verb, List<String> path, PrintStream out) {
        out.println(verb.summary());
        out.println();
        out.println(ink.bold("Examples"));
        for (String example : verb.examples()) {
            out.println("  " + example);
        }
        out.println();
        out.println(ink.bold("Usage"));
        String name = "stoker " + String.join(" ", path);
        if (!verb.verbs().isEmpty()) {
            out.println("  " + name + " VERB");
            out.println();
            out.println(ink.bold("Verbs"));
            for (Verb below : verb.verbs()) {
                out.printf("  %-12s %s%n", below.name(), below.summary());
            }
            aliases(path, out);
            return;
        }
        CommandSpec spec = CommandTree.spec(verb, path);
        StringBuilder usage = new StringBuilder(name);
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            usage.append(' ').append(positional.paramLabel());
        }
        usage.append(" [OPTIONS]").append(verb.takesCommand() ? " [-- COMMAND...]" : "");
        out.println("  " + usage);
        options(spec, out);
        aliases(path, out);
    }

    private void aliases(List<String> path, PrintStream out) {
        List<Alias> aliases = Alias.ALL.stream().filter(one -> one.belongsTo(path)).toList();
        if (!aliases.isEmpty()) {
            out.println();
            out.println(ink.bold("Aliases"));
            aliases.forEach(one -> out.printf("  %-26s %s%n", one.typed(), one.meaning()));
        }
    }

    private void options(CommandSpec spec, PrintStream out) {
        List<String[]> rows = new ArrayList<>();
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            rows.add(
                    new String[] {
                        positional.paramLabel(), String.join(" ", positional.description())
                    });
        }
        for (OptionSpec option : spec.options()) {
            String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
            rows.add(
                    new String[] {
                        String.join(", ", option.names()) + value,
                        String.join(" ", option.description())
                    });
        }
        int width = rows.stream().mapToInt(row -> row[0].length()).max().orElse(0);
        out.println();
        out.println(ink.bold("Options"));
        for (String[] row : rows) {
            out.println("  " + row[0] + " ".repeat(width - row[0].length() + 2) + row[1]);
        }
    }
}
