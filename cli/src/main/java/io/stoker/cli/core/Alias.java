package io.stoker.cli.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Another spelling of a verb, so that `list`, `show`, `set` and `delete` work after any noun.
///
/// An alias must not change the meaning of a valid command line. There is no `gpus list`, because
/// `list` may be the name of a node.
///
/// @param words what the user types
/// @param target the words that replace them
/// @param optionsOnly whether parameters are refused, because they would turn a read into a change
public record Alias(List<String> words, List<String> target, boolean optionsOnly) {

    /// The aliases of the help, in the order of the reference page.
    public static final List<Alias> ALL =
            List.of(
                    of("job list", "jobs"),
                    of("job show", "job"),
                    of("job delete", "cancel"),
                    of("decision list", "decision"),
                    of("decision show", "decision"),
                    of("results", "result list"),
                    of("schedules", "schedule list"),
                    of("service set", "service scale"),
                    of("node list", "nodes"),
                    of("node show", "node"),
                    of("node delete", "decommission"),
                    of("gpu list", "gpus"),
                    of("reservations", "reservation list"),
                    readOnly("policy list", "policy"),
                    readOnly("policy show", "policy"),
                    of("policy set", "policy"),
                    readOnly("controller list", "controllers"),
                    readOnly("controllers list", "controllers"),
                    of("tokens", "token list"),
                    of("faults", "fault list"));

    /// Nouns whose verb is their plural. `controller` with options alone runs one.
    private static final List<String> SINGULARS = List.of("controller", "cluster", "gpu");

    private static Alias of(String words, String target) {
        return new Alias(List.of(words.split(" ")), List.of(target.split(" ")), false);
    }

    private static Alias readOnly(String words, String target) {
        return new Alias(List.of(words.split(" ")), List.of(target.split(" ")), true);
    }

    /// {@return the alias that a command line begins with}
    static Optional<Alias> find(List<String> line) {
        for (Alias alias : ALL) {
            if (startsWith(line, alias.words)) {
                return Optional.of(alias);
            }
        }
        return line.size() > 1
                        && SINGULARS.contains(line.getFirst())
                        && line.get(1).matches("\\w.*")
                ? Optional.of(of(line.getFirst(), line.getFirst() + "s"))
                : Optional.empty();
    }

    /// {@return the command line with this alias replaced by its target}
    List<String> expand(List<String> line) {
        List<String> expanded = new ArrayList<>(target);
        expanded.addAll(line.subList(words.size(), line.size()));
        return expanded;
    }

    /// {@return whether the help of the verb at `path` lists this alias}
    boolean belongsTo(List<String> path) {
        return startsWith(words, path) || startsWith(target, path);
    }

    private static boolean startsWith(List<String> line, List<String> prefix) {
        return line.size() >= prefix.size() && line.subList(0, prefix.size()).equals(prefix);
    }

    /// {@return the alias as it is typed, such as `stoker job list`}
    public String typed() {
        return "stoker " + String.join(" ", words);
    }

    /// {@return the command that it stands for, such as `stoker jobs`}
    public String meaning() {
        return "stoker " + String.join(" ", target);
    }
}
