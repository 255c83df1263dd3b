package io.stoker.agent.slurm;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The options of a Slurm command as its user wrote them, in the manner of `getopt`: `-n4`, `-n 4`,
/// `--ntasks=4`, `--ntasks 4`. The first word that is no option begins the rest.
///
/// Long options may be shortened while they stay unambiguous.
///
/// @param options values by long name; of a repeated option the last one, or all for a list
/// @param rest the words after the options
public record CommandLine(Map<String, String> options, List<String> rest) {

    /// Whether an option has a value.
    enum Value {
        NONE,
        NEEDED,
        /// Needed, and repeating the option adds to it.
        LIST,
        /// Only behind an equals sign, or joined to the short letter.
        POSSIBLE
    }

    /// An option that a command knows.
    ///
    /// @param name its long name
    /// @param letter its short letter, a space for none
    record Option(String name, char letter, Value value) {}

    /// What is wrong with a command line, in the words of its command.
    public static final class Misuse extends Exception {
        private static final long serialVersionUID = 1;

        Misuse(String message) {
            super(message);
        }
    }

    /// {@return options in the short form `n:ntasks= l:label :exact K:kill-on-bad-exit?`: letter,
    /// colon, name, and `=` for a value, `+` for a list, `?` for a possible one}
    static List<Option> known(String text) {
        List<Option> options = new ArrayList<>();
        for (String one : text.strip().split("\\s+")) {
            int colon = one.indexOf(':');
            char last = one.charAt(one.length() - 1);
            Value value =
                    last == '='
                            ? Value.NEEDED
                            : last == '+' ? Value.LIST : last == '?' ? Value.POSSIBLE : Value.NONE;
            int end = value == Value.NONE ? one.length() : one.length() - 1;
            options.add(
                    new Option(
                            one.substring(colon + 1, end),
                            colon == 0 ? ' ' : one.charAt(0),
                            value));
        }
        return options;
    }

    static CommandLine parse(List<String> words, List<Option> known) throws Misuse {
        return parse(words, known, false);
    }

    /// @param late whether options may follow other words, as everywhere but before a program
    static CommandLine parse(List<String> words, List<Option> known, boolean late) throws Misuse {
        List<String> rest = new ArrayList<>();
        Map<String, String> options = new LinkedHashMap<>();
        int i = 0;
        while (i < words.size()) {
            String word = words.get(i);
            if (word.equals("--")) {
                i++;
                break;
            }
            if (word.length() < 2 || word.charAt(0) != '-') {
                if (!late) {
                    break;
                }
                rest.add(word);
                i++;
                continue;
            }
            i++;
            if (word.startsWith("--")) {
                i += takeLong(word, i, words, known, options);
            } else {
                i += takeLetters(word, i, words, known, options);
            }
        }
        rest.addAll(words.subList(i, words.size()));
        return new CommandLine(options, rest);
    }

    /// {@return how many further words the option took}
    private static int takeLong(
            String word, int next, List<String> words, List<Option> known, Map<String, String> all)
            throws Misuse {
        int equals = word.indexOf('=');
        String name = equals < 0 ? word.substring(2) : word.substring(2, equals);
        Option option = named(name, known);
        if (equals >= 0) {
            if (option.value() == Value.NONE) {
                throw new Misuse("option '--%s' doesn't allow a value".formatted(name));
            }
            put(all, option, word.substring(equals + 1));
            return 0;
        }
        return takeValue(option, next, words, all);
    }

    private static Option named(String name, List<Option> known) throws Misuse {
        List<Option> fitting =
                known.stream().filter(one -> one.name().equals(name)).limit(1).toList();
        if (fitting.isEmpty() && !name.isEmpty()) {
            fitting = known.stream().filter(one -> one.name().startsWith(name)).toList();
        }
        if (fitting.size() == 1) {
            return fitting.getFirst();
        }
        throw new Misuse(
                fitting.isEmpty()
                        ? "unrecognized option '--" + name + "'"
                        : "option '--%s' is ambiguous; possibilities: %s"
                                .formatted(
                                        name,
                                        fitting.stream()
                                                .map(one -> "'--" + one.name() + "'")
                                                .collect(Collectors.joining(" "))));
    }

    private static void put(Map<String, String> all, Option option, String value) {
        all.merge(
                option.name(),
                value,
                (old, added) -> option.value() == Value.LIST ? old + "," + added : added);
    }

    private static int takeLetters(
            String word, int next, List<String> words, List<Option> known, Map<String, String> all)
            throws Misuse {
        for (int at = 1; at < word.length(); at++) {
            char letter = word.charAt(at);
            Option option =
                    known.stream()
                            .filter(one -> one.letter() == letter)
                            .findFirst()
                            .orElseThrow(() -> new Misuse("invalid option -- '" + letter + "'"));
            boolean joined = at + 1 < word.length();
            if (option.value() != Value.NONE && joined) {
                put(all, option, word.substring(at + 1));
                return 0;
            }
            int taken = takeValue(option, next, words, all);
            if (taken > 0) {
                return taken;
            }
        }
        return 0;
    }

    private static int takeValue(
            Option option, int next, List<String> words, Map<String, String> all) throws Misuse {
        if (option.value() != Value.NEEDED && option.value() != Value.LIST) {
            all.put(option.name(), "");
            return 0;
        }
        if (next >= words.size()) {
            throw new Misuse("option '--%s' requires an argument".formatted(option.name()));
        }
        put(all, option, words.get(next));
        return 1;
    }

    boolean has(String name) {
        return options.containsKey(name);
    }

    Optional<String> text(String name) {
        return Optional.ofNullable(options.get(name));
    }

    /// {@return the option's value as a whole number from `least` up; empty when it was not given}
    Optional<Integer> whole(String name, int least) throws Misuse {
        Optional<String> text = text(name);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (!text.get().matches("\\d{1,7}") || Integer.parseInt(text.get()) < least) {
            throw new Misuse(
                    "--%s: expected a whole number from %d up, found '%s'"
                            .formatted(name, least, text.get()));
        }
        return Optional.of(Integer.parseInt(text.get()));
    }
}
