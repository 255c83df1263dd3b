package io.stoker.spec.document;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Words of which each match of a regular expression contains one. RE2/J is fast only where a
/// pattern begins with one literal, and `contains` rules out most lines ten times sooner.
///
/// @param words empty if nothing is known
record RequiredWords(List<String> words, boolean ignoresCase) {
    private static final String IGNORE_CASE = "(?i)";

    /// @param expression one that RE2/J has compiled
    static RequiredWords of(String expression) {
        boolean ignoresCase = expression.startsWith(IGNORE_CASE);
        var reader =
                new Reader(
                        expression.substring(ignoresCase ? IGNORE_CASE.length() : 0), ignoresCase);
        List<String> words = reader.alternatives();
        return new RequiredWords(reader.unsure ? List.of() : words, ignoresCase);
    }

    /// {@return false only if the expression cannot be found in the text}
    boolean mayBeIn(String text) {
        if (words.isEmpty()) {
            return true;
        }
        // The long s matches `(?i)s`, but is its own lower case.
        String searched = ignoresCase ? text.toLowerCase(Locale.ROOT).replace('\u017f', 's') : text;
        for (String word : words) {
            if (searched.contains(word)) {
                return true;
            }
        }
        return false;
    }

    /// Reads the common part of RE2's syntax, and becomes `unsure` at anything else.
    private static final class Reader {
        private static final Pattern REPEAT = Pattern.compile("(?:[*+?]|\\{\\d+,?\\d*})++");
        private static final Pattern GROUP = Pattern.compile("\\((?:\\?:|\\?P?<\\w+>|(?!\\?))");

        /// One character of several, or a position.
        private static final Pattern NO_LITERAL =
                Pattern.compile("[.^$]|\\\\[dDsSwWbBAznrt]|\\[\\^?+]?+(?:[^]\\[\\\\]|\\\\.)*+]");

        private static final Pattern LITERAL =
                Pattern.compile("\\\\\\p{Punct}|[\\x00-\\ud7ff&&[^\\\\(\\[{*+?]]");

        private final String text;
        private final boolean ignoresCase;
        private int at;
        private boolean unsure;

        Reader(String text, boolean ignoresCase) {
            this.text = text;
            this.ignoresCase = ignoresCase;
        }

        /// Reads up to the end of the text or of its group, and past the `)`.
        List<String> alternatives() {
            List<String> all = new ArrayList<>();
            boolean each = true;
            do {
                List<String> words = branch();
                each &= !words.isEmpty();
                all.addAll(words);
            } while (!unsure && at < text.length() && text.charAt(at++) == '|');
            return each ? all : List.of();
        }

        private List<String> branch() {
            List<String> best = List.of();
            String word = "";
            while (!unsure && at < text.length() && "|)".indexOf(text.charAt(at)) < 0) {
                boolean group = !take(GROUP).isEmpty();
                List<String> inner = group ? alternatives() : List.of();
                String character = group ? "" : character();
                String repeat = take(REPEAT);
                if (repeat.isEmpty() || repeat.equals("+")) {
                    word += character;
                    best = better(better(best, inner), List.of(word));
                }
                if (character.isEmpty() || !repeat.isEmpty()) {
                    word = "";
                }
            }
            return best;
        }

        /// {@return the character that the next part stands for; empty if it can be several}
        private String character() {
            if (!take(NO_LITERAL).isEmpty()) {
                return "";
            }
            String written = take(LITERAL);
            if (written.isEmpty()) {
                unsure = true;
                return "";
            }
            String character = written.substring(written.length() - 1);
            if (!ignoresCase) {
                return character;
            }
            return character.charAt(0) < 0x80 ? character.toLowerCase(Locale.ROOT) : "";
        }

        private String take(Pattern part) {
            Matcher found = part.matcher(text).region(at, text.length());
            if (!found.lookingAt()) {
                return "";
            }
            at = found.end();
            return found.group();
        }

        /// Longer words are in fewer lines.
        private static List<String> better(List<String> one, List<String> other) {
            return shortest(other) > shortest(one) ? other : one;
        }

        private static int shortest(List<String> words) {
            return words.stream().mapToInt(String::length).min().orElse(0);
        }
    }
}
