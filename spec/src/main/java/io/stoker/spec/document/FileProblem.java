package io.stoker.spec.document;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One thing that is wrong with a file.
///
/// @param code a stable word: `malformed_json`, `malformed_yaml`, `unknown_field`,
///   `unsupported_field`, `missing_field` or `invalid_field`
/// @param pointer JSON pointer to the field, empty for the whole file
/// @param message what was expected, what was found, and the way out
/// @param mark where
/// @param allowed the choices, empty when they are not a list
public record FileProblem(
        String code, String pointer, String message, Mark mark, List<String> allowed) {
    private static final int MAX_SHOWN = 20;

    public FileProblem {
        pointer = cut(pointer, 300);
        message = cut(message, 1_200);
        allowed = List.copyOf(allowed);
    }

    private static String cut(String text, int max) {
        return text.codePointCount(0, text.length()) <= max
                ? text
                : text.substring(0, text.offsetByCodePoints(0, max)) + "...";
    }

    /// {@return the first problems, and a last one that counts the others} A mistake that aliases
    /// repeat is told once.
    public static List<FileProblem> brief(List<FileProblem> all) {
        Map<List<Object>, FileProblem> distinct = new LinkedHashMap<>();
        for (FileProblem one : all) {
            String key = one.pointer.substring(one.pointer.lastIndexOf('/') + 1);
            distinct.putIfAbsent(List.of(one.mark, key, one.message), one);
        }
        List<FileProblem> shown = new ArrayList<>(distinct.values());
        if (shown.size() > MAX_SHOWN) {
            FileProblem next = shown.get(MAX_SHOWN);
            String more = "%d more problems".formatted(shown.size() - MAX_SHOWN);
            shown.subList(MAX_SHOWN, shown.size()).clear();
            shown.add(new FileProblem(next.code, "", more, next.mark, List.of()));
        }
        return shown;
    }

    /// {@return the field's name as people write it, `time.limit` for `/time/limit`}
    public String field() {
        return pointer.isEmpty()
                ? ""
                : pointer.substring(1).replace('/', '.').replace("~1", "/").replace("~0", "~");
    }

    /// {@return one line: place, field, message}
    public String line() {
        return "line %d, column %d: %s%s"
                .formatted(
                        mark.line(),
                        mark.column(),
                        pointer.isEmpty() ? "" : field() + ": ",
                        message);
    }

    /// {@return one line for a named file: `file:line:column: message`}
    public String located() {
        return mark.place() + ": " + message;
    }
}
