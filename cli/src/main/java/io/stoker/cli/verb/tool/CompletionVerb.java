package io.stoker.cli.verb.tool;

import io.stoker.cli.core.Alias;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.spec.document.Suggestions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker completion`: scripts that complete verbs, options, job ids and node names.
public final class CompletionVerb extends NamedVerb {
    private static final List<String> SHELLS = List.of("bash", "zsh", "fish");
    private static final List<String> OF_JOBS =
            List.of("job", "why", "logs", "cancel", "hold", "release", "requeue");
    private static final List<String> OF_NODES =
            List.of("node", "drain", "undrain", "mark-lost", "gpus");
    private final Supplier<List<Verb>> verbs;

    /// @param verbs all verbs
    public CompletionVerb(Supplier<List<Verb>> verbs) {
        super(
                "completion",
                Group.TOOLS,
                "Print a completion script for bash, zsh or fish.",
                List.of(
                        "source <(stoker completion bash)",
                        "stoker completion zsh > ~/.zfunc/_stoker",
                        "stoker completion fish > ~/.config/fish/completions/stoker.fish"));
        this.verbs = () -> verbs.get().stream().filter(verb -> !verb.hidden()).toList();
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "SHELL", "bash, zsh or fish.");
    }

    @Override
    public int run(Arguments arguments, Session session) {
        String shell = arguments.only("shell: bash, zsh or fish");
        session.out()
                .print(
                        switch (shell) {
                            case "bash" -> bash();
                            case "zsh" -> zsh();
                            case "fish" -> fish();
                            default ->
                                    throw CliFailure.usage(
                                            "expected bash, zsh or fish, found "
                                                    + shell
                                                    + Suggestions.hint(shell, SHELLS));
                        });
        return ExitCode.OK;
    }

    /// Picocli's script knows verbs and options. Job ids and node names come from the cluster.
    private String bash() {
        CommandSpec root = CommandSpec.create().name("stoker");
        Options.flag(root, "Show help.", "--help");
        Options.flag(root, "Show the version.", "--version");
        addVerbs(root, verbs.get());
        Alias.ALL.forEach(alias -> addAlias(root, alias));
        return AutoComplete.bash("stoker", new CommandLine(root))
                + """

                _stoker_names() {
                    local kind list current="${COMP_WORDS[COMP_CWORD]}"
                    _complete_stoker
                    [[ -z ${BASH_VERSION:-} ]] || compopt -o default # file names
                    [[ $COMP_CWORD -gt 1 && $current != -* ]] || return 0
                    case "${COMP_WORDS[1]}" in
                        %s) kind=job list=(jobs -a --limit 200) ;;
                        %s) kind=node list=(nodes) ;;
                        *) return 0 ;;
                    esac
                    list="$(timeout 1 "${COMP_WORDS[0]}" "${list[@]}" -o name 2>/dev/null | sed "s,^$kind/,,")"
                    # Keep `list` and `show` once the user has begun to type them.
                    [[ $COMP_CWORD -eq 2 && $current == [a-z]* && ${COMP_WORDS[1]} == "$kind" ]] || COMPREPLY=()
                    while IFS= read -r kind; do
                        [[ -n $kind && $kind == "$current"* ]] && COMPREPLY+=("$kind")
                    done <<<"$list"
                    return 0
                }
                complete -o default -F _stoker_names stoker ./stoker
                """
                        .formatted(String.join("|", OF_JOBS), String.join("|", OF_NODES));
    }

    private static void addVerbs(CommandSpec parent, List<Verb> level) {
        for (Verb verb : level) {
            CommandSpec spec = CommandTree.spec(verb, List.of(verb.name())).name(verb.name());
            addVerbs(spec, verb.verbs());
            parent.addSubcommand(verb.name(), spec);
        }
    }

    /// An alias completes the options of its target. Its noun may be no verb, as in `gpu list`.
    private void addAlias(CommandSpec root, Alias alias) {
        CommandSpec parent = root;
        if (alias.words().size() > 1) {
            String noun = alias.words().getFirst();
            if (!root.subcommands().containsKey(noun)) {
                root.addSubcommand(noun, CommandSpec.create());
            }
            parent = Objects.requireNonNull(root.subcommands().get(noun)).getCommandSpec();
        }
        String name = alias.words().getLast();
        parent.addSubcommand(name, CommandTree.spec(target(alias), alias.words()).name(name));
    }

    private Verb target(Alias alias) {
        Verb verb = named(verbs.get(), alias.target().getFirst()).orElseThrow();
        return named(verb.verbs(), alias.target().getLast()).orElse(verb);
    }

    private static Optional<Verb> named(List<Verb> level, String name) {
        return level.stream().filter(verb -> verb.name().equals(name)).findFirst();
    }

    /// Zsh runs the same script. From a file in `fpath`, its first call must also complete.
    private String zsh() {
        return "#compdef stoker\nfunction compopt { : }\n"
                + bash()
                + "[[ $funcstack[1] != _stoker ]] || _bash_complete -o default -F _stoker_names\n";
    }

    private String fish() {
        StringBuilder lines = new StringBuilder("# fish completion for stoker\n");
        for (Verb verb : verbs.get()) {
            lines.append("complete -c stoker -n __fish_use_subcommand -a ").append(verb.name());
            lines.append(" -d '").append(verb.summary().replace("'", "")).append("'\n");
            for (String word : words(verb).split(" ")) {
                String seen = "-n '__fish_seen_subcommand_from " + verb.name() + "'";
                if (word.startsWith("--")) {
                    lines.append("complete -c stoker ")
                            .append(seen)
                            .append(" -l ")
                            .append(word.substring(2))
                            .append('\n');
                } else if (!word.startsWith("-") && !word.isEmpty()) {
                    lines.append("complete -c stoker ")
                            .append(seen)
                            .append(" -a ")
                            .append(word)
                            .append('\n');
                }
            }
        }
        lines.append(fishAliases());
        String jobs = "(stoker jobs -a --limit 200 -o name 2>/dev/null | string replace job/ \"\")";
        String nodes = "(stoker nodes -o name 2>/dev/null | string replace node/ \"\")";
        String seen = "complete -c stoker -f -n '__fish_seen_subcommand_from ";
        lines.append(seen)
                .append(String.join(" ", OF_JOBS))
                .append("' -a '")
                .append(jobs)
                .append("'\n");
        lines.append(seen)
                .append(String.join(" ", OF_NODES))
                .append("' -a '")
                .append(nodes)
                .append("'\n");
        return lines.toString();
    }

    private static String fishAliases() {
        StringBuilder lines = new StringBuilder();
        for (Alias alias : Alias.ALL) {
            String condition =
                    alias.words().size() == 1
                            ? "__fish_use_subcommand"
                            : "'__fish_seen_subcommand_from " + alias.words().getFirst() + "'";
            lines.append(
                    "complete -c stoker -n %s -a %s -d '%s'\n"
                            .formatted(condition, alias.words().getLast(), alias.meaning()));
        }
        return lines.toString();
    }

    private static String words(Verb verb) {
        if (!verb.verbs().isEmpty()) {
            return String.join(" ", names(verb.verbs()));
        }
        CommandSpec spec = CommandSpec.create();
        verb.declare(spec);
        List<String> options = new ArrayList<>(spec.optionsMap().keySet());
        options.add("--help");
        return String.join(" ", options);
    }

    private static List<String> names(List<Verb> some) {
        return some.stream().map(Verb::name).toList();
    }
}
