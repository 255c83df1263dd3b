package io.stoker.spec.sbatch;

import io.stoker.spec.document.Suggestions;
import io.stoker.spec.sbatch.SbatchOption.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Reads words as Slurm's commands do: `-n4`, `-n 4`, `--ntasks=4`, `--ntasks 4`, letters together
/// (`-HW`), and long names cut short where they stay clear.
final class OptionWords {

    /// Other names that Slurm takes, or took.
    private static final Map<String, String> ALIASES =
            Map.of(
                    "tasks-per-node", "ntasks-per-node",
                    "cpu_bind", "cpu-bind",
                    "mem_bind", "mem-bind",
                    "workdir", "chdir",
                    "preserve-slurm-env", "preserve-env");

    private final List<SbatchOption> known;
    private final List<Word> words;
    private final boolean directive;
    private final List<GivenOption> given = new ArrayList<>();
    private final List<Unknown> unknown = new ArrayList<>();
    private int next;

    private OptionWords(List<SbatchOption> known, List<Word> words, boolean directive) {
        this.known = known;
        this.words = words;
        this.directive = directive;
    }

    /// An option that `sbatch` does not have either.
    ///
    /// @param hint the option that was probably meant, with a question mark, or nothing
    /// @param complaint what `getopt` says of it
    record Unknown(Word word, String hint, String complaint) {
        String message() {
            return "%s: unknown option %s%s".formatted(word.origin(), word.text(), hint);
        }
    }

    /// What stood there.
    ///
    /// @param rest the first word that is no option, and all behind it
    record Read(List<GivenOption> given, List<Unknown> unknown, List<Word> rest) {}

    /// {@return the options at the beginning of the words, and the rest}
    ///
    /// @param directive whether they are all options: then what follows an unknown one is its value
    /// @throws Misuse when a value is missing, or there where none may be
    static Read read(List<Word> words, boolean directive) throws Misuse {
        return read(SbatchOptions.all(), words, directive);
    }

    /// {@return the same for a command with other options}
    static Read read(List<SbatchOption> known, List<Word> words, boolean directive) throws Misuse {
        return read(known, words, directive, false);
    }

    /// @param late whether options may follow other words, as everywhere but before a program
    static Read read(List<SbatchOption> known, List<Word> words, boolean directive, boolean late)
            throws Misuse {
        OptionWords reader = new OptionWords(known, words, directive);
        List<Word> rest = new ArrayList<>();
        while (reader.next < words.size()) {
            Word word = words.get(reader.next);
            if (word.text().equals("--")) {
                reader.next++;
                break;
            }
            boolean plain = word.text().length() < 2 || !word.text().startsWith("-");
            if (plain && !late) {
                break;
            }
            reader.next++;
            if (plain) {
                rest.add(word);
            } else if (word.text().startsWith("--")) {
                reader.longName(word);
            } else {
                reader.letters(word);
            }
        }
        rest.addAll(words.subList(reader.next, words.size()));
        return new Read(reader.given, reader.unknown, rest);
    }

    private void longName(Word word) throws Misuse {
        int equals = word.text().indexOf('=');
        String name = word.text().substring(2, equals < 0 ? word.text().length() : equals);
        List<SbatchOption> meant = named(name);
        Optional<SbatchOption> option = meant.stream().findFirst().filter(_ -> meant.size() == 1);
        if (option.isEmpty()) {
            List<String> names = known.stream().map(SbatchOption::name).toList();
            Optional<String> near =
                    meant.isEmpty()
                            ? Suggestions.nearest(name, names)
                            : meant.stream()
                                    .map(SbatchOption::name)
                                    .reduce((a, b) -> a + " or --" + b);
            String hint = near.map(one -> "; did you mean --" + one + "?").orElse("");
            String complaint =
                    meant.isEmpty()
                            ? "unrecognized option '%s'".formatted(word.text())
                            : "option '%s' is ambiguous; possibilities:".formatted(word.text())
                                    + meant.stream()
                                            .map(one -> " '--" + one.name() + "'")
                                            .collect(Collectors.joining());
            unknown.add(new Unknown(word, hint, complaint));
            boolean value = next < words.size() && !words.get(next).text().startsWith("-");
            next += directive && equals < 0 && value ? 1 : 0;
        } else if (equals < 0) {
            add(option.get(), word);
        } else if (option.get().value() == Value.NONE) {
            throw new Misuse(
                    "%s: --%s: expected no value, found %s"
                            .formatted(word.origin(), name, word.text().substring(equals + 1)),
                    "option '--%s' doesn't allow an argument".formatted(name));
        } else {
            String value = word.text().substring(equals + 1);
            given.add(new GivenOption(option.get(), value, word.origin()));
        }
    }

    /// {@return the option of this name, or else all whose names begin so}
    private List<SbatchOption> named(String given) {
        String name = ALIASES.getOrDefault(given, given);
        List<SbatchOption> exact = known.stream().filter(one -> one.name().equals(name)).toList();
        if (!exact.isEmpty() || name.isEmpty()) {
            return exact;
        }
        List<SbatchOption> longer =
                known.stream().filter(one -> one.name().startsWith(name)).toList();
        return longer.isEmpty() && "tasks-per-node".startsWith(name)
                ? named("ntasks-per-node")
                : longer;
    }

    private void letters(Word word) throws Misuse {
        String text = word.text();
        for (int i = 1; i < text.length(); i++) {
            char letter = text.charAt(i);
            Optional<SbatchOption> option =
                    known.stream().filter(one -> one.letter() == letter).findFirst();
            if (option.isEmpty()) {
                unknown.add(
                        new Unknown(
                                new Word("-" + letter, word.origin()),
                                "",
                                "invalid option -- '" + letter + "'"));
                return;
            }
            if (option.get().value() != Value.NONE && i + 1 < text.length()) {
                given.add(new GivenOption(option.get(), text.substring(i + 1), word.origin()));
                return;
            }
            add(option.get(), word);
        }
    }

    /// Adds an option whose value, if it needs one, is the next word.
    private void add(SbatchOption option, Word word) throws Misuse {
        if (option.value() != Value.NEEDED && option.value() != Value.LIST) {
            given.add(new GivenOption(option, "", word.origin()));
        } else if (next == words.size()) {
            throw new Misuse(
                    "%s: --%s: expected a value, found none"
                            .formatted(word.origin(), option.name()),
                    word.text().startsWith("--")
                            ? "option '--%s' requires an argument".formatted(option.name())
                            : "option requires an argument -- '%c'".formatted(option.letter()));
        } else {
            given.add(new GivenOption(option, words.get(next++).text(), word.origin()));
        }
    }

    /// {@return the options that environment variables such as `SBATCH_PARTITION` give}
    static List<GivenOption> ofEnvironment(Map<String, String> environment) {
        List<GivenOption> given = new ArrayList<>();
        for (SbatchOption option : SbatchOptions.all()) {
            String value = environment.get(option.variable());
            boolean flag = option.value() == Value.NONE;
            if (value != null && (!flag || value.matches("|yes|[1-9]\\d*"))) {
                given.add(new GivenOption(option, flag ? "" : value, option.variable()));
            }
        }
        return given;
    }
}
