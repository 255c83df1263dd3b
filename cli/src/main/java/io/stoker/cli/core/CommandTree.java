package io.stoker.cli.core;

import io.stoker.client.wire.ClientException;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.json.JsonWriter;
import java.io.File;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Finds the verb that a command line names, reads its options and runs it. Only the options of
/// that one verb are built: every command line is a start of its own.
public final class CommandTree {

    private static final int MAX_ARGUMENT_FILE_BYTES = 1 << 20;

    /// What Docker, kubectl, SkyPilot and Slurm call our verbs.
    private static final Map<String, String> OTHER_TOOLS =
            Map.ofEntries(
                    Map.entry("ps", "jobs"),
                    Map.entry("ls", "jobs"),
                    Map.entry("list", "jobs"),
                    Map.entry("squeue", "jobs"),
                    Map.entry("kill", "cancel"),
                    Map.entry("stop", "cancel"),
                    Map.entry("rm", "cancel"),
                    Map.entry("down", "cancel"),
                    Map.entry("scancel", "cancel"),
                    Map.entry("launch", "submit"),
                    Map.entry("apply", "submit"),
                    Map.entry("sbatch", "submit"),
                    Map.entry("srun", "run"),
                    Map.entry("describe", "job"),
                    Map.entry("inspect", "job"),
                    Map.entry("sinfo", "nodes"),
                    Map.entry("attach", "exec"),
                    Map.entry("shell", "ssh"),
                    Map.entry("scp", "cp"),
                    Map.entry("sweep", "tasks"));

    /// Options that may also stand before the verb, with a value.
    private static final List<String> EARLY_WITH_VALUE =
            List.of("--server", "--cluster", "--config", "-o", "--output");

    private final List<Verb> verbs;

    /// @param verbs all words that may stand first, in the order of the overview
    public CommandTree(List<Verb> verbs) {
        this.verbs = List.copyOf(verbs);
    }

    /// Runs one command line.
    ///
    /// @return the exit code
    public int run(List<String> words, Session session) {
        int end = words.indexOf("--");
        List<String> head = new ArrayList<>(end < 0 ? words : words.subList(0, end));
        List<String> command = end < 0 ? List.of() : words.subList(end + 1, words.size());
        Session painted =
                head.remove("--no-color") || head.remove("--no-colour")
                        ? session.withoutColour()
                        : session;
        painted = painted.safe();
        SafeOutput out = (SafeOutput) painted.out();
        if (asksForJson(head)) {
            out.expectJson();
        }
        int code = exitCode(head, command, end >= 0, painted);
        if (code != ExitCode.OK && out.expectsJson() && out.isEmpty()) {
            var unsaid = new CliFailure(code, "the command failed; standard error says why");
            out.printError(JsonWriter.line(unsaid.json()));
        }
        return code;
    }

    /// Reads the words itself, since a command line that cannot be parsed gets JSON too.
    private static boolean asksForJson(List<String> words) {
        String before = "";
        for (String word : words) {
            String option = before.equals("-o") || before.equals("--output") ? "-o" + word : word;
            switch (option.toLowerCase(Locale.ROOT).replace("--output=", "-o").replace("=", "")) {
                case "--json", "-ojson", "-ojsonl" -> {
                    return true;
                }
                default -> before = word;
            }
        }
        return false;
    }

    private int exitCode(
            List<String> head, List<String> command, boolean hasCommand, Session session) {
        try {
            return dispatch(early(head), command, hasCommand, session);
        } catch (CliFailure failure) {
            return session.fail(failure);
        } catch (ClientException failed) {
            return session.fail(CliFailure.of(failed));
        } catch (CommandLine.ParameterException misuse) {
            return session.fail(misuse(misuse));
        } catch (InvalidPathException illegal) {
            return session.fail(
                    CliFailure.usage(
                            "expected a path that this system allows, found '%s': %s"
                                    .formatted(illegal.getInput(), illegal.getReason())));
        } catch (IOException broken) {
            return session.fail(new CliFailure(ExitCode.FAILURE, broken.toString()));
        } catch (OutOfMemoryError full) {
            return session.fail(
                    new CliFailure(
                            ExitCode.FAILURE,
                            "this needs more than the %d MiB that Java may use; set STOKER_HEAP, for example to 8g"
                                    .formatted(Runtime.getRuntime().maxMemory() >> 20)));
        } catch (RuntimeException bug) {
            session.fail(
                    new CliFailure(
                            ExitCode.FAILURE, "internal error in Stoker, please report it:"));
            bug.printStackTrace(session.err());
            return ExitCode.FAILURE;
        }
    }

    /// Moves options that stand before the verb behind it.
    private static List<String> early(List<String> words) {
        List<String> before = new ArrayList<>();
        List<String> rest = new ArrayList<>(words);
        while (!rest.isEmpty() && rest.getFirst().startsWith("-") && !isRoot(rest.getFirst())) {
            String option = rest.removeFirst();
            before.add(option);
            if (EARLY_WITH_VALUE.contains(option) && !rest.isEmpty()) {
                before.add(rest.removeFirst());
            }
        }
        rest.addAll(before);
        return rest;
    }

    private static boolean isRoot(String word) {
        return List.of("-h", "--help", "-V", "--version").contains(word);
    }

    private int dispatch(
            List<String> words, List<String> command, boolean hasCommand, Session session)
            throws IOException {
        String first = words.isEmpty() ? "--help" : words.getFirst();
        if (first.equals("-V") || first.equals("--version")) {
            session.out().println(Version.line());
            return ExitCode.OK;
        }
        boolean help = first.equals("-h") || first.equals("--help") || first.equals("help");
        if (help && words.size() == 2 && List.of("-a", "--all").contains(words.getLast())) {
            new Help(session).allVerbs(verbs, session.out());
            return ExitCode.OK;
        }
        if (help && (words.size() < 2 || !first.equals("help"))) {
            new Help(session).overview(words.isEmpty() ? session.err() : session.out());
            return words.isEmpty() ? ExitCode.USAGE : ExitCode.OK;
        }
        List<String> path = new ArrayList<>();
        List<String> typed = help ? words.subList(1, words.size()) : words;
        Optional<Alias> alias = Alias.find(typed);
        List<String> rest = new ArrayList<>(alias.isPresent() ? alias.get().expand(typed) : typed);
        Verb verb = descend(verbs, rest, path, session);
        if (help || rest.contains("-h") || rest.contains("--help")) {
            new Help(session).verb(verb, path, session.out());
            return ExitCode.OK;
        }
        if (!verb.verbs().isEmpty()) {
            new Help(session).verb(verb, path, session.err());
            return ExitCode.USAGE;
        }
        if (hasCommand && !verb.takesCommand()) {
            throw CliFailure.usage(
                    "stoker %s takes no command after --".formatted(String.join(" ", path)));
        }
        session.platform().requireSupport(path.getFirst());
        rest.forEach(CommandTree::checkArgumentFile);
        CommandLine line = new CommandLine(spec(verb, path));
        Arguments arguments = new Arguments(line.parseArgs(rest.toArray(String[]::new)), command);
        arguments.text("-o").ifPresent(OutputFormat::named);
        // The option may have come from a file of arguments.
        if (asksForJson(List.of("-o", arguments.text("-o").orElse("")))
                || arguments.has("--json")) {
            ((SafeOutput) session.out()).expectJson();
        }
        if (alias.isPresent() && alias.get().optionsOnly() && !arguments.positionals().isEmpty()) {
            throw CliFailure.usage("unexpected argument " + arguments.positionals().getFirst());
        }
        return verb.run(arguments, session);
    }

    /// The parser replaces `@FILE` with all the words in that file.
    private static void checkArgumentFile(String word) {
        if (word.startsWith("@")
                && new File(word.substring(1)).length() > MAX_ARGUMENT_FILE_BYTES) {
            throw CliFailure.usage(
                    word
                            + ": expected a file of arguments of at most 1 MiB; write @@ for a plain @");
        }
    }

    private static Verb descend(
            List<Verb> level, List<String> rest, List<String> path, Session session) {
        String word = rest.removeFirst();
        Optional<Verb> found = level.stream().filter(verb -> verb.name().equals(word)).findFirst();
        if (found.isEmpty()) {
            List<String> names = level.stream().map(Verb::name).toList();
            String before = path.isEmpty() ? "stoker" : "stoker " + String.join(" ", path);
            String listing = path.isEmpty() ? "stoker help --all" : before + " --help";
            throw CliFailure.usage(
                    "%s has no verb %s%s%n  `%s` lists them."
                            .formatted(
                                    before,
                                    word,
                                    Suggestions.hint(
                                            path.isEmpty()
                                                    ? OTHER_TOOLS.getOrDefault(word, word)
                                                    : word,
                                            names),
                                    listing));
        }
        path.add(word);
        Verb verb = found.get();
        boolean deeper =
                !verb.verbs().isEmpty() && !rest.isEmpty() && !rest.getFirst().startsWith("-");
        if (deeper) {
            Grammar.complete(verb.verbs(), rest);
        }
        return deeper ? descend(verb.verbs(), rest, path, session) : verb;
    }

    /// {@return the verb's options as picocli knows them}
    public static CommandSpec spec(Verb verb, List<String> path) {
        CommandSpec spec =
                CommandSpec.wrapWithoutInspection(verb).name("stoker " + String.join(" ", path));
        verb.declare(spec);
        Options.common(spec);
        return spec;
    }

    private static CliFailure misuse(CommandLine.ParameterException misuse) {
        CommandLine line = misuse.getCommandLine();
        String message = String.valueOf(misuse.getMessage()).lines().findFirst().orElse("");
        if (misuse instanceof CommandLine.UnmatchedArgumentException unmatched) {
            String word = unmatched.getUnmatched().getFirst();
            if (List.of("-o", "--output", "--json").contains(word)) {
                return CliFailure.usage(
                        "%s has no option %s, because it has one form of output%s"
                                .formatted(
                                        line.getCommandName(),
                                        word,
                                        line.getCommandName().equals("stoker run")
                                                ? "; `stoker submit --follow -o json` prints a job's lines and its final state"
                                                : ""));
            }
            List<String> known = new ArrayList<>(line.getCommandSpec().optionsMap().keySet());
            message =
                    word.startsWith("-")
                            ? "unknown option " + word + Suggestions.hint(word, known)
                            : "unexpected argument " + word;
        }

        if (misuse instanceof CommandLine.UnmatchedArgumentException
                && line.getCommandSpec().userObject() instanceof Verb verb
                && verb.takesCommand()) {
            message += "\n  Put `--` before a command and its options.";
        }
        return CliFailure.usage(
                message + "\n  `%s --help` shows how it is used.".formatted(line.getCommandName()));
    }
}
