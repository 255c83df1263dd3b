package io.stoker.cli.core;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// The rules that hold after every noun.
final class Grammar {
    /// A noun that has only one verb of a pair takes the other too.
    private static final Map<String, String> SYNONYMS =
            Map.of("list", "show", "show", "list", "set", "update", "update", "set");

    private Grammar() {}

    /// Makes the first word a verb of the noun, where it is a synonym or the name of what to show.
    ///
    /// @param words what follows the noun; changed in place
    static void complete(List<Verb> verbs, List<String> words) {
        List<String> names = verbs.stream().map(Verb::name).toList();
        String word = words.getFirst();
        if (names.contains(word)) {
            return;
        }
        String synonym = SYNONYMS.getOrDefault(word, word);
        if (names.contains(synonym)) {
            words.set(0, synonym);
        } else if (words.size() == 1 || words.get(1).startsWith("-")) {
            // With a parameter after it, the word is a mistyped verb.
            Stream.of("show", "list")
                    .filter(name ->
                            names.contains(name) && takesName(verbs.get(names.indexOf(name))))
                    .findFirst()
                    .ifPresent(words::addFirst);
        }
    }

    private static boolean takesName(Verb verb) {
        CommandSpec spec = CommandSpec.create();
        verb.declare(spec);
        return !spec.positionalParameters().isEmpty();
    }
}
