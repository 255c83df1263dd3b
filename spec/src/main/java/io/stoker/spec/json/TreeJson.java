package io.stoker.spec.json;

import io.stoker.spec.document.Tree;
import java.util.LinkedHashMap;
import java.util.Map;

/// Makes [Json] of the values that job files are read into.
public final class TreeJson {
    private TreeJson() {}

    /// {@return the same value as JSON}
    public static Json of(Tree tree) {
        return switch (tree) {
            case Tree.Scalar scalar ->
                    switch (scalar.kind()) {
                        case TEXT -> Json.of(scalar.text());
                        case NUMBER -> number(scalar.text());
                        case TRUTH -> Json.of(Boolean.parseBoolean(scalar.text()));
                        case NOTHING -> Json.NULL;
                    };
            case Tree.Items items ->
                    new Json.Arr(items.values().stream().map(TreeJson::of).toList());
            case Tree.Entries entries -> {
                Map<String, Json> members = new LinkedHashMap<>();
                entries.values().forEach(entry -> members.put(entry.key(), of(entry.value())));
                yield new Json.Obj(members);
            }
        };
    }

    /// {@return a number of YAML; one that JSON cannot write, such as `.inf`, stays a text}
    private static Json number(String text) {
        return text.matches("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?")
                ? new Json.Num(text)
                : Json.of(text);
    }
}
