package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.DeviceAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the CEL selectors of a class or request. Only equalities that must all hold are
/// understood, so a selector takes at most the devices that are counted for it.
final class DeviceSelectors {
    private static final Pattern TERM =
            Pattern.compile(
                    "device\\.(?:driver|attributes\\['([\\w.-]+)'](?:\\.(\\w+)|\\['(\\w+)']))"
                            + "(?:==(?:('[^']*)'|(true|false|0|[1-9]\\d*)))?");

    private DeviceSelectors() {}

    static DeviceAttributes read(JsonNode holder) {
        return holder.path("selectors")
                .valueStream()
                .flatMap(one -> conjuncts(one.at("/cel/expression").asText()).stream())
                .map(DeviceSelectors::term)
                .reduce(DeviceAttributes.NONE, DeviceAttributes::and);
    }

    private static DeviceAttributes term(String text) {
        Matcher term = TERM.matcher(text);
        if (!term.matches()) {
            return DeviceAttributes.UNKNOWN;
        }
        return DeviceAttributes.of(
                term.group(1) == null
                        ? DeviceAttributes.DRIVER
                        : term.group(1)
                                + "/"
                                + Objects.requireNonNullElse(term.group(2), term.group(3)),
                Objects.requireNonNullElse(
                        term.group(4), Objects.requireNonNullElse(term.group(5), "true")));
    }

    /// {@return the terms of `a && b`, with single quotes and no space outside them; else one empty
    /// term}
    private static List<String> conjuncts(String expression) {
        List<String> terms = new ArrayList<>();
        var term = new StringBuilder();
        int depth = 0;
        char quote = 0;
        for (char c : expression.toCharArray()) {
            if (quote != 0) {
                if (c == quote && term.charAt(term.length() - 1) == '\\') {
                    return List.of("");
                }
                term.append(c == quote ? '\'' : c);
                quote = c == quote ? 0 : quote;
            } else if (c == '\'' || c == '"') {
                term.append('\'');
                quote = c;
            } else if (isUnsupported(c, depth)) {
                return List.of("");
            } else if (c == '&' && depth == 0) {
                terms.add(term.toString());
                term.setLength(0);
            } else if (!Character.isWhitespace(c)) {
                term.append(c);
                depth += nesting(c);
            }
        }
        terms.add(term.toString());
        terms.removeIf(String::isEmpty);
        return terms.isEmpty() || terms.stream().anyMatch(one -> one.contains("'''"))
                ? List.of("")
                : terms;
    }

    /// A comment, or an operator that binds less tightly than `&&`.
    private static boolean isUnsupported(char c, int depth) {
        return c == '/' || depth == 0 && (c == '|' || c == '?');
    }

    private static int nesting(char c) {
        return "([{".indexOf(c) >= 0 ? 1 : ")]}".indexOf(c) >= 0 ? -1 : 0;
    }
}
