package io.stoker.spec.text;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a `.env` file as Docker Compose does, but refuses a variable that is not set. Errors quote
/// no value, because it may be a secret.
public final class Dotenv {

    private static final Pattern SKIPPED = Pattern.compile("(?:[\\s\\h]++|#[^\n]*+)*+");
    private static final Pattern NAME =
            Pattern.compile("(?:export\\h++)?([A-Za-z_]\\w*+)\\h*+([=:])?");
    private static final Pattern OPENING_QUOTE = Pattern.compile("\\h*+([\"'])");
    private static final Pattern SINGLE_QUOTED = Pattern.compile("(?s)((?:[^'\\\\]++|\\\\.)*+)'");
    private static final Pattern DOUBLE_QUOTED = Pattern.compile("(?s)((?:[^\"\\\\]++|\\\\.)*+)\"");
    private static final Pattern UNQUOTED =
            Pattern.compile("(?:\\h++(?!#))?((?:[^\\h\n]++|\\h++(?=[^#\n]))*+)");
    private static final Pattern LINE_END = Pattern.compile("\\h*+(?:#[^\n]*+)?(?:\n|\\z)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(0[0-3][0-7]{2}|.)");

    private final String text;
    private final Map<String, String> environment;
    private final Map<String, String> variables = new LinkedHashMap<>();
    private final Matcher token;
    private int position;
    private int entryStart;
    private final Interpolation references = new Interpolation(this::valueOf);

    private Dotenv(String text, Map<String, String> environment) {
        this.text = text.replaceAll("\r\n?", "\n");
        this.environment = environment;
        this.token = SKIPPED.matcher(this.text);
    }

    /// {@return the variables of a file; the last value of a name counts}
    ///
    /// @param environment for `$NAME`, and for a line that holds only a name
    /// @throws IllegalArgumentException with the line and what is wrong in it
    public static Map<String, String> read(String text, Map<String, String> environment) {
        Dotenv file = new Dotenv(text, environment);
        while (file.take(SKIPPED) && file.position < file.text.length()) {
            file.entry();
        }
        return file.variables;
    }

    private void entry() {
        entryStart = position;
        if (!take(NAME)) {
            throw wrong("expected NAME=VALUE, with a name of letters, digits and _");
        }
        String name = token.group(1);
        String value = token.group(2) == null ? environment.get(name) : value(name);
        if (value == null || !take(LINE_END)) {
            throw wrong(
                    "expected NAME=VALUE, NAME=\"VALUE\" or the name of a variable that is set; comments begin with #");
        }
        variables.put(name, value);
    }

    private String value(String name) {
        if (!take(OPENING_QUOTE)) {
            take(UNQUOTED);
            if (token.group(1).matches("[“‘„].*[”’“]")) {
                throw wrong(name + ": expected straight quotes, found typographic ones");
            }
            return expand(name, token.group(1));
        }
        boolean literal = token.group(1).equals("'");
        if (!take(literal ? SINGLE_QUOTED : DOUBLE_QUOTED)) {
            throw wrong(name + ": expected a closing quote, found the end of the file");
        }
        return literal
                ? token.group(1).replace("\\'", "'")
                : expand(
                        name,
                        ESCAPE.matcher(token.group(1))
                                .replaceAll(found -> Matcher.quoteReplacement(unescaped(found))));
    }

    private static String unescaped(MatchResult escape) {
        return switch (escape.group(1)) {
            case "$" -> "$$";
            case "a" -> "\007";
            case "v" -> "\013";
            case "b", "f", "n", "r", "t", "\"", "\\" -> escape.group().translateEscapes();
            case String octal when octal.length() == 4 ->
                    Character.toString(Integer.parseInt(octal, 8));
            default -> escape.group();
        };
    }

    private String expand(String name, String value) {
        try {
            return references.apply(value);
        } catch (IllegalArgumentException refused) {
            throw wrong(
                    "%s: %s, or keep the text with single quotes"
                            .formatted(name, refused.getMessage()));
        }
    }

    private @Nullable String valueOf(String name) {
        return variables.getOrDefault(name, environment.get(name));
    }

    private boolean take(Pattern pattern) {
        boolean found = token.usePattern(pattern).region(position, text.length()).lookingAt();
        if (found) {
            position = token.end();
        }
        return found;
    }

    private IllegalArgumentException wrong(String problem) {
        long line = text.substring(0, entryStart + 1).lines().count();
        return new IllegalArgumentException("line %d: %s".formatted(line, problem));
    }
}
