package io.stoker.spec.document;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/// Finds the word that somebody probably meant.
public final class Suggestions {

    /// Longer words get no suggestion, which bounds the work.
    private static final int MAX_LENGTH = 256;

    private Suggestions() {}

    /// {@return the nearest known word that is near enough: at most a third of the letters differ,
    /// or one word begins with the other}
    public static Optional<String> nearest(String word, Collection<String> known) {
        if (word.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        String typed = word.toLowerCase(Locale.ROOT);
        return known.stream()
                .filter(each -> near(typed, each.toLowerCase(Locale.ROOT)))
                .min(
                        Comparator.comparingInt(
                                each -> distance(typed, each.toLowerCase(Locale.ROOT))));
    }

    /// {@return `; did you mean X?`, or nothing}
    public static String hint(String word, Collection<String> known) {
        return nearest(word, known).map(found -> "; did you mean " + found + "?").orElse("");
    }

    private static boolean near(String typed, String word) {
        int limit = Math.max(1, Math.max(typed.length(), word.length()) / 3);
        return typed.length() >= 2 && word.startsWith(typed)
                || word.length() >= 3 && typed.startsWith(word)
                || Math.abs(typed.length() - word.length()) <= limit
                        && distance(typed, word) <= limit;
    }

    /// {@return how many letters must be added, taken away, changed or swapped with a neighbour}
    ///
    /// Source: optimal string alignment, the restricted Damerau-Levenshtein distance.
    static int distance(String left, String right) {

        int[] beforePrevious = new int[right.length() + 1];
        int[] previous = new int[right.length() + 1];
        int[] current = new int[right.length() + 1];
        for (int j = 0; j <= right.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= left.length(); i++) {
            current[0] = i;
            for (int j = 1; j <= right.length(); j++) {
                int change = left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1;
                current[j] =
                        Math.min(
                                previous[j - 1] + change,
                                1 + Math.min(previous[j], current[j - 1]));
                if (i > 1
                        && j > 1
                        && left.charAt(i - 1) == right.charAt(j - 2)
                        && left.charAt(i - 2) == right.charAt(j - 1)) {
                    current[j] = Math.min(current[j], beforePrevious[j - 2] + 1);
                }
            }
            int[] spare = beforePrevious;
            beforePrevious = previous;
            previous = current;
            current = spare;
        }
        return previous[right.length()];
    }
}
