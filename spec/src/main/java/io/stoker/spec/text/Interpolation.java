package io.stoker.spec.text;

import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces the variables in the values of one `.env` file: `$NAME`, `${NAME}`, the operators `-`,
/// `+` and `?` with or without a colon, and `$$` for a dollar sign.
final class Interpolation {
    private static final int MAX_CHARS = 1 << 20;
    private static final int MAX_DEPTH = 16;
    private static final Pattern REFERENCE =
            Pattern.compile(
                    "\\$(?:(?<dollar>\\$)|(?<bare>[A-Za-z_]\\w*+)|\\{(?:(?<braced>[A-Za-z_]\\w*+)(?<operator>:?[-+?]|(?=})))?)");

    private final Function<String, @Nullable String> variables;
    private int expandedChars;

    Interpolation(Function<String, @Nullable String> variables) {
        this.variables = variables;
    }

    /// @throws IllegalArgumentException that says what is wrong, without the text
    String apply(String text) {
        return apply(text, 0);
    }

    private String apply(String text, int depth) {
        var result = new StringBuilder();
        Matcher found = REFERENCE.matcher(text);
        int position = 0;
        while (found.find(position)) {
            result.append(text, position, found.start());
            position = found.end();
            if (found.group("dollar") != null) {
                result.append('$');
            } else if (found.group("bare") != null) {
                result.append(required(found.group("bare"), false));
            } else {
                int end = closingBrace(text, position);
                if (found.group("braced") == null || end < 0 || depth == MAX_DEPTH) {
                    throw new IllegalArgumentException(
                            "expected ${NAME} or ${NAME:-default}, at most %d deep; correct it"
                                    .formatted(MAX_DEPTH));
                }
                result.append(
                        braced(
                                found.group("braced"),
                                found.group("operator"),
                                text.substring(position, end),
                                depth));
                position = end + 1;
            }
        }
        return result.append(text, position, text.length()).toString();
    }

    private String braced(String name, String operator, String word, int depth) {
        String value = variables.apply(name);
        boolean set = value != null && !(operator.startsWith(":") && value.isEmpty());
        if (operator.endsWith("+")) {
            return set ? apply(word, depth + 1) : "";
        }
        if (!set && operator.endsWith("-")) {
            return apply(word, depth + 1);
        }
        if (!set && value != null) {
            throw new IllegalArgumentException("$%s is empty; set it".formatted(name));
        }
        return required(name, true);
    }

    private String required(String name, boolean braced) {
        String value = variables.apply(name);
        if (value == null) {
            // What follows a dollar sign may be the rest of a password.
            boolean shown = braced || name.matches("[A-Z_][A-Z\\d_]*");
            throw new IllegalArgumentException(
                    "%s is not set; set it"
                            .formatted(shown ? "$" + name : "the variable after its $"));
        }
        expandedChars += value.length();
        if (expandedChars > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "expected references to at most 1 MiB of text; use fewer");
        }
        return value;
    }

    private static int closingBrace(String text, int from) {
        int open = 1;
        for (int at = from; at < text.length(); at++) {
            if (text.charAt(at) == '{') {
                open++;
            } else if (text.charAt(at) == '}' && --open == 0) {
                return at;
            }
        }
        return -1;
    }
}
