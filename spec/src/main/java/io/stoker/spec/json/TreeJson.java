package io.stoker.spec.json;

import io.stoker.spec.document.Tree;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Makes [Json] of the values that job files are read into.
public final class TreeJson {
    private static final Set<String> TEXT_MAPS = Set.of("env", "labels", "secrets", "parameters");

    private TreeJson() {}

    /// {@return the same value as JSON}
    public static Json of(Tree tree) {
        return of(tree, false);
    }

    /// @param asTyped whether a job file reads `null` in this place as the word that was typed
    private static Json of(Tree tree, boolean asTyped) {
        // A switch over types generates a class at each start, which a verb cannot afford.
        if (tree instanceof Tree.Scalar scalar) {
            return switch (scalar.kind()) {
                case TEXT -> Json.of(scalar.text());
                case NUMBER -> number(scalar.text());
                case TRUTH -> Json.of(Boolean.parseBoolean(scalar.text()));
                case NOTHING -> asTyped ? Json.of(scalar.text()) : Json.NULL;
            };
        }
        if (tree instanceof Tree.Items items) {
            return new Json.Arr(
                    items.values().stream()
                            .map(item -> of(item, item instanceof Tree.Scalar))
                            .toList());
        }
        Map<String, Json> members = new LinkedHashMap<>();
        for (Tree.Entry entry : ((Tree.Entries) tree).values()) {
            boolean texts =
                    entry.value() instanceof Tree.Entries && TEXT_MAPS.contains(entry.key());
            members.put(entry.key(), of(entry.value(), asTyped || texts));
        }
        return new Json.Obj(members);
    }

    /// {@return a number of YAML; one that JSON cannot write, such as `.inf`, stays a text}
    private static Json number(String text) {
        return text.matches("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?")
                ? new Json.Num(text)
                : Json.of(text);
    }
}
