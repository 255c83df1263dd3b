package io.stoker.spec.sbatch;

import io.stoker.spec.document.Mark;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A job file in the making: values by path, such as `time.limit`, and who asked for each.
final class JobTree {
    private static final Mark NOWHERE = new Mark(1, 1);

    private record Leaf(Tree value, String origin) {}

    private final Map<List<String>, Leaf> leaves = new LinkedHashMap<>();

    static Tree text(String text) {
        return new Tree.Scalar(Tree.Kind.TEXT, text, NOWHERE);
    }

    static Tree number(long number) {
        return new Tree.Scalar(Tree.Kind.NUMBER, Long.toString(number), NOWHERE);
    }

    static Tree truth(boolean truth) {
        return new Tree.Scalar(Tree.Kind.TRUTH, Boolean.toString(truth), NOWHERE);
    }

    static Tree texts(List<String> texts) {
        return items(texts.stream().map(JobTree::text).toList());
    }

    static Tree items(List<Tree> values) {
        return new Tree.Items(values, NOWHERE);
    }

    /// {@return a map with its keys in their order}
    static Tree map(Map<String, Tree> values) {
        return new Tree.Entries(
                values.entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(entry -> new Tree.Entry(entry.getKey(), NOWHERE, entry.getValue()))
                        .toList(),
                NOWHERE);
    }

    /// Sets a value, in place of what stood at, above or below its path.
    ///
    /// @param origin who asks for it, such as `line 3`; empty where nobody did
    void put(String origin, Tree value, String... path) {
        List<String> keys = List.of(path);
        leaves.keySet()
                .removeIf(old -> !old.equals(keys) && (begins(old, keys) || begins(keys, old)));
        leaves.put(keys, new Leaf(value, origin));
    }

    /// {@return whether a value stands at or below a path}
    boolean has(String... path) {
        return leaves.keySet().stream().anyMatch(keys -> begins(keys, List.of(path)));
    }

    /// Makes the value of a top key a map that can take more entries.
    ///
    /// @param shortFor the entry that a plain value stands for
    void expand(String key, String shortFor) {
        Leaf leaf = leaves.get(List.of(key));
        if (leaf != null && leaf.value() instanceof Tree.Entries map) {
            map.values().forEach(entry -> put(leaf.origin(), entry.value(), key, entry.key()));
        } else if (leaf != null) {
            put(leaf.origin(), leaf.value(), key, shortFor);
        }
    }

    private static boolean begins(List<String> path, List<String> with) {
        return path.size() >= with.size() && path.subList(0, with.size()).equals(with);
    }

    /// {@return who asked for the value that a JSON pointer such as `/time/limit` leads to; empty
    /// when nobody did}
    String origin(String pointer) {
        List<String> path = List.of(pointer.substring(Math.min(1, pointer.length())).split("/"));
        for (int length = path.size(); length > 0; length--) {
            List<String> above = path.subList(0, length);
            for (Map.Entry<List<String>, Leaf> leaf : leaves.entrySet()) {
                if (begins(leaf.getKey(), above) && !leaf.getValue().origin().isEmpty()) {
                    return leaf.getValue().origin();
                }
            }
        }
        return "";
    }

    /// {@return the whole file}
    Tree.Entries build() {
        return entries(leaves, 0);
    }

    private static Tree.Entries entries(Map<List<String>, Leaf> some, int depth) {
        Map<String, Map<List<String>, Leaf>> byKey = new LinkedHashMap<>();
        some.forEach((path, leaf) ->
                byKey.computeIfAbsent(path.get(depth), _ -> new LinkedHashMap<>()).put(path, leaf));
        List<Tree.Entry> entries = new ArrayList<>();
        byKey.forEach((key, below) -> {
            Map.Entry<List<String>, Leaf> first = below.entrySet().iterator().next();
            boolean leaf = first.getKey().size() == depth + 1;
            Tree value = leaf ? first.getValue().value() : entries(below, depth + 1);
            entries.add(new Tree.Entry(key, NOWHERE, value));
        });
        return new Tree.Entries(entries, NOWHERE);
    }
}
