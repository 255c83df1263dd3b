package io.stoker.spec.document;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A regular expression that a user wrote, as controllers and nodes both read it: in the syntax of
/// RE2, which has no back references and no lookaround. In return a search takes at most as many
/// steps as the text's length times the pattern's size. For one thread at a time.
public final class BoundedPattern {

    /// Longest text that is searched: what comes after it is not seen.
    public static final int LONGEST_TEXT = 4_096;

    private static final int MOST_INSTRUCTIONS = 1_500;

    /// A count, with what stands before it where that may itself hold one.
    private static final java.util.regex.Pattern COUNT =
            java.util.regex.Pattern.compile("([)E])?\\{(?:\\d+,)?(\\d+),?}");

    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z-]*i");

    /// RE2/J 1.8 looks for the other case of U+1C80 to U+1C88 for ever. These may name them.
    private static final Pattern ENDLESS_CASES =
            Pattern.compile("[\\x{1C80}-\\x{1C88}]|-\\\\?[^\\x00-\\x{1C7F}]|\\\\x\\{");

    private final Pattern pattern;
    private final RequiredWords required;
    private long steps;

    private BoundedPattern(Pattern pattern) {
        this.pattern = pattern;
        this.required = RequiredWords.of(pattern.pattern());
    }

    /// {@return the pattern}
    ///
    /// @throws IllegalArgumentException that says what is wrong with it
    public static BoundedPattern of(String expression) {
        if (IGNORES_CASE.matcher(expression).find() && ENDLESS_CASES.matcher(expression).find()) {
            throw refusal(
                    expression,
                    "(?i) does not go with \\x{...}, U+1C80 to U+1C88, or ranges beyond them");
        }
        try {
            if (copies(expression) <= MOST_INSTRUCTIONS) {
                Pattern pattern = Pattern.compile(expression);
                if (pattern.programSize() <= MOST_INSTRUCTIONS) {
                    return new BoundedPattern(pattern);
                }
            }
        } catch (PatternSyntaxException malformed) {
            throw refusal(
                    expression,
                    malformed.getDescription()
                            + " (the syntax is RE2's, without back references and lookaround)");
        }
        throw refusal(expression, "it repeats too much; write + or * for large counts");
    }

    /// {@return how often a part is copied at most when counts are written out, as compiling does}
    private static double copies(String expression) {
        double ofGroups = 1;
        double ofCharacters = 1;
        for (var count = COUNT.matcher(expression); count.find(); ) {
            double times = Math.max(1, Double.parseDouble(count.group(2)));
            if (count.group(1) == null) {
                ofCharacters = Math.max(ofCharacters, times);
            } else {
                ofGroups *= times;
            }
        }
        return ofGroups * ofCharacters;
    }

    private static IllegalArgumentException refusal(String expression, String why) {
        return new IllegalArgumentException(
                "expected a regular expression, found '%s': %s".formatted(expression, why));
    }

    /// {@return whether a line has the pattern in it}
    public boolean foundIn(String text) {
        return find(text).isPresent();
    }

    /// {@return what its named groups hold at its first place in a line; nothing when it has none}
    public SortedMap<String, String> groupsIn(String text) {
        SortedMap<String, String> groups = new TreeMap<>();
        if (find(text).orElse(null) instanceof Matcher matcher) {
            for (String name : pattern.namedGroups().keySet()) {
                Optional.ofNullable(matcher.group(name)).ifPresent(held -> groups.put(name, held));
            }
        }
        return groups;
    }

    /// {@return steps that its searches so far have taken at most}
    public long steps() {
        return steps;
    }

    private Optional<Matcher> find(String text) {
        String seen = text.substring(0, Math.min(text.length(), LONGEST_TEXT));
        if (!required.mayBeIn(seen)) {
            steps += (seen.length() + 1L) * required.words().size();
            return Optional.empty();
        }
        steps += (seen.length() + 1L) * pattern.programSize();
        return Optional.of(pattern.matcher(seen)).filter(Matcher::find);
    }
}
