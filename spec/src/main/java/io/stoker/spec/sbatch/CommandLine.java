package io.stoker.spec.sbatch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The options of one of Slurm's commands, and its other words.
///
/// @param options values by long name; of a repeated option the last one, or all for a list
public record CommandLine(Map<String, String> options, List<String> rest) {
    /// {@return options in the short form `n:ntasks= l:label :exact K:kill-on-bad-exit?`: letter,
    /// colon, name, and `=` for a value, `+` for a list, `?` for a possible one}
    public static List<SbatchOption> known(String text, Fate fate, String why) {
        List<SbatchOption> all = new ArrayList<>();
        for (String one : text.strip().split("\\s+")) {
            SbatchOption.Value value =
                    switch (one.charAt(one.length() - 1)) {
                        case '=' -> SbatchOption.Value.NEEDED;
                        case '+' -> SbatchOption.Value.LIST;
                        case '?' -> SbatchOption.Value.POSSIBLE;
                        default -> SbatchOption.Value.NONE;
                    };
            String name = one.substring(one.indexOf(':') + 1).replaceAll("[=?+]", "");
            char letter = one.startsWith(":") ? ' ' : one.charAt(0);
            all.add(new SbatchOption(name, letter, value, "", fate, why));
        }
        return List.copyOf(all);
    }

    /// @param late whether options may follow other words
    public static CommandLine parse(List<String> words, List<SbatchOption> known, boolean late)
            throws Misuse {
        OptionWords.Read read =
                OptionWords.read(known, Word.of(words, "command line"), false, late);
        if (!read.unknown().isEmpty()) {
            OptionWords.Unknown first = read.unknown().getFirst();
            throw new Misuse(first.message(), first.complaint(), !first.hint().isEmpty());
        }
        Map<String, String> options = new LinkedHashMap<>();
        for (GivenOption given : read.given()) {
            boolean list = given.option().value() == SbatchOption.Value.LIST;
            options.merge(
                    given.option().name(),
                    given.value(),
                    (old, added) -> list ? old + "," + added : added);
        }
        return new CommandLine(options, read.rest().stream().map(Word::text).toList());
    }

    public boolean has(String name) {
        return options.containsKey(name);
    }
}
