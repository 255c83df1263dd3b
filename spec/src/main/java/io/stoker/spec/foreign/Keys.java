package io.stoker.spec.foreign;

import io.stoker.spec.document.Mark;
import io.stoker.spec.document.Tree;
import io.stoker.spec.sbatch.Fate;
import io.stoker.spec.sbatch.Note;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The keys of a map in a foreign file. What nobody asks for is noted as left out, with its line.
final class Keys {
    private static final Mark NOWHERE = new Mark(1, 1);
    private static final Tree NO_ITEMS = new Tree.Items(List.of(), NOWHERE);
    private static final Tree NO_ENTRIES = new Tree.Entries(List.of(), NOWHERE);

    private final Map<String, Tree.Entry> entries = new LinkedHashMap<>();
    private final Set<String> known = new LinkedHashSet<>();
    private final Map<String, Keys> maps = new LinkedHashMap<>();
    private final List<Keys> listed = new ArrayList<>();
    private final String path;
    private final List<Note> notes;

    private Keys(Tree tree, String path, List<Note> notes) {
        this.path = path;
        this.notes = notes;
        if (tree instanceof Tree.Entries map) {
            map.values().forEach(entry -> entries.put(entry.key(), entry));
        }
    }

    /// {@return the keys of a whole document}
    static Keys of(Tree tree, List<Note> notes) {
        return new Keys(tree, "", notes);
    }

    boolean has(String key) {
        return tree(key).isPresent();
    }

    /// {@return the value under the key, unless it is absent or nothing}
    Optional<Tree> tree(String key) {
        known.add(key);
        return Optional.ofNullable(entries.get(key))
                .map(Tree.Entry::value)
                .filter(value ->
                        !(value instanceof Tree.Scalar one && one.kind() == Tree.Kind.NOTHING));
    }

    /// {@return the text, number or truth value under the key; a list or a map is left out}
    Optional<String> text(String key) {
        Optional<Tree> value = tree(key);
        if (value.isPresent() && value.get() instanceof Tree.Scalar scalar) {
            return Optional.of(scalar.text());
        }
        if (value.isPresent()) {
            known.remove(key);
        }
        return Optional.empty();
    }

    /// {@return the whole number under the key, `otherwise` when there is none}
    long whole(String key, long otherwise) {
        Optional<String> text = text(key);
        if (text.isPresent() && !text.get().matches("\\d{1,9}")) {
            leftOut(key, "expected a whole number from 0 on");
            return otherwise;
        }
        return text.map(Long::parseLong).orElse(otherwise);
    }

    /// {@return the texts of a list, or one text as a list of one}
    List<String> texts(String key) {
        return switch (tree(key).orElse(NO_ITEMS)) {
            case Tree.Scalar scalar -> List.of(scalar.text());
            case Tree.Items items ->
                    items.values().stream()
                            .filter(Tree.Scalar.class::isInstance)
                            .map(value -> ((Tree.Scalar) value).text())
                            .toList();
            case Tree.Entries map -> map.values().stream().map(Tree.Entry::key).toList();
        };
    }

    /// {@return names and texts of the map under the key; what holds no text is left out}
    Map<String, String> pairs(String key) {
        Map<String, String> pairs = new LinkedHashMap<>();
        Keys map = at(key);
        for (String name : map.entries.keySet()) {
            Optional<String> text = map.text(name);
            if (text.isPresent()) {
                pairs.put(name, text.get());
            } else {
                map.known.remove(name);
            }
        }
        return pairs;
    }

    /// {@return the map under the key, one without keys when there is none}
    Keys at(String key) {
        Tree value = tree(key).orElse(NO_ENTRIES);
        return maps.computeIfAbsent(key, _ -> new Keys(value, path + key + ".", notes));
    }

    /// {@return the maps in the list under the key}
    List<Keys> each(String key) {
        List<Keys> all = new ArrayList<>();
        if (tree(key).orElse(NO_ITEMS) instanceof Tree.Items items) {
            for (Tree item : items.values()) {
                all.add(new Keys(item, "%s%s[%d].".formatted(path, key, all.size()), notes));
            }
        }
        listed.addAll(all);
        return all;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /// Passes over keys that mean nothing one would miss.
    void meaningless(String... keys) {
        known.addAll(List.of(keys));
    }

    /// Notes that a key, if it is there, has no place in the job file.
    void leftOut(String key, String instead) {
        note(Fate.REFUSED, key, instead);
    }

    /// Notes that a key, if it is there, becomes something that differs.
    void approximated(String key, String becomes) {
        note(Fate.APPROXIMATED, key, becomes);
    }

    private void note(Fate fate, String key, String text) {
        Tree.Entry entry = entries.get(key);
        if (entry != null) {
            known.add(key);
            notes.add(new Note(fate, "line " + entry.keyMark().line(), path + key, text));
        }
    }

    /// Notes every key that nobody asked for, here and below. Call it on the document, last.
    void finish() {
        for (String key : entries.keySet()) {
            if (!known.contains(key)) {
                note(Fate.REFUSED, key, "it has no meaning here");
            }
        }
        maps.values().forEach(Keys::finish);
        listed.forEach(Keys::finish);
    }
}
