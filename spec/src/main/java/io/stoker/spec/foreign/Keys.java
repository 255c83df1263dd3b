package io.stoker.spec.foreign;

import io.stoker.spec.document.Mark;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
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

    private final Map<String, Tree.Entry> entries = new LinkedHashMap<>();
    private final Set<String> known = new LinkedHashSet<>();
    private final Map<String, Keys> maps = new LinkedHashMap<>();
    private final Map<String, List<Keys>> lists = new LinkedHashMap<>();
    private final Set<String> withoutEffect = new LinkedHashSet<>();
    private final Set<String> dropped = new LinkedHashSet<>();
    private final String path;
    private final Mark mark;
    private final List<Note> notes;

    private Keys(Tree tree, String path, List<Note> notes) {
        this.path = path;
        this.mark = tree.mark();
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

    /// {@return the whole number under the key, `otherwise` when there is none or it is negative}
    long whole(String key, long otherwise) {
        if (!has(key)) {
            return otherwise;
        }
        long number =
                Quantities.whole(text(key).orElse(""), Integer.MIN_VALUE, Integer.MAX_VALUE)
                        .orElseThrow(() -> wrong(key, "a whole number"));
        if (number < 0) {
            leftOut(key, "expected a whole number from 0 on");
            return otherwise;
        }
        return number;
    }

    /// {@return the number under the key, as JSON writes it}
    Optional<Json> number(String key) {
        return tree(key)
                .map(_ ->
                        text(key)
                                .flatMap(Keys::asNumber)
                                .orElseThrow(() -> wrong(key, "a number")));
    }

    /// {@return the numbers of a list, or one number as a list of one}
    List<Json> numbers(String key) {
        return texts(key).stream()
                .map(text -> asNumber(text).orElseThrow(() -> wrong(key, "numbers")))
                .toList();
    }

    static Optional<Json> asNumber(String text) {
        return Quantities.number(text)
                .map(number -> new Json.Num(number.stripTrailingZeros().toPlainString()));
    }

    /// {@return the boolean under the key, false when there is none}
    boolean truth(String key) {
        return has(key)
                && text(key)
                        .flatMap(Quantities::truth)
                        .orElseThrow(() -> wrong(key, "true or false"));
    }

    /// {@return the text of a key without which there is no job}
    String required(String key, String expected) {
        return text(key).filter(text -> !text.isBlank()).orElseThrow(() -> wrong(key, expected));
    }

    /// {@return the refusal of a value that cannot be left out without changing the job}
    ImportException wrong(String key, String expected) {
        Optional<Tree> value = tree(key);
        return new ImportException(
                "line %d: %s%s: expected %s, found %s"
                        .formatted(
                                value.map(Tree::mark).orElse(mark).line(),
                                path,
                                key,
                                expected,
                                value.map(Tree::described).orElse("nothing")));
    }

    /// {@return all keys, in the order of the file}
    List<String> names() {
        return List.copyOf(entries.keySet());
    }

    /// {@return the texts of a list, or one text as a list of one}
    List<String> texts(String key) {
        return switch (tree(key).orElse(NO_ITEMS)) {
            case Tree.Scalar scalar -> List.of(scalar.text());
            case Tree.Items items ->
                    items.values().stream()
                            .map(value -> {
                                if (value instanceof Tree.Scalar one) {
                                    return one.text();
                                }
                                throw wrong(
                                        key,
                                        "texts in the list (put one that holds \": \" or brackets in quotes)");
                            })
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
        Tree value = tree(key).orElseGet(() -> new Tree.Entries(List.of(), mark));
        if (!(value instanceof Tree.Entries)) {
            throw wrong(key, "a map");
        }
        return maps.computeIfAbsent(key, _ -> new Keys(value, path + key + ".", notes));
    }

    /// {@return the maps in the list under the key}
    List<Keys> each(String key) {
        List<Keys> all = new ArrayList<>();
        if (!(tree(key).orElse(NO_ITEMS) instanceof Tree.Items items)) {
            throw wrong(key, "a list");
        }
        for (Tree item : items.values()) {
            all.add(new Keys(item, "%s%s[%d].".formatted(path, key, all.size()), notes));
        }
        return lists.computeIfAbsent(key, _ -> all);
    }

    /// {@return the maps in a list that is left out as a whole; reading them adds no notes}
    List<Keys> peekEach(String key) {
        return tree(key).orElse(NO_ITEMS) instanceof Tree.Items items
                ? items.values().stream().map(item -> of(item, new ArrayList<>())).toList()
                : List.of();
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /// Marks keys that have no effect here; one note lists them all.
    void meaningless(String... keys) {
        withoutEffect.addAll(List.of(keys));
    }

    void meaninglessRest() {
        withoutEffect.addAll(entries.keySet());
    }

    /// Notes that a key, if it is there, has no place in the job file.
    void leftOut(String key, String instead) {
        note(Fate.REFUSED, key, instead);
        dropped.add(key);
    }

    /// The same for a key without which the job would do something else, so the import fails.
    void missing(String key, String instead) {
        if (entries.get(key) instanceof Tree.Entry entry) {
            known.add(key);
            notes.add(
                    new Note(
                            Fate.REFUSED,
                            "line " + entry.keyMark().line(),
                            path + key,
                            instead,
                            true));
        }
        dropped.add(key);
    }

    /// Notes that this whole map has no place in the job file.
    void leftOut(String instead) {
        notes.add(
                new Note(
                        Fate.REFUSED,
                        "line " + mark.line(),
                        path.substring(0, path.length() - 1),
                        instead));
        known.addAll(entries.keySet());
    }

    /// Notes what a person must change before the job works.
    void toDo(String key, String what) {
        notes.add(
                Note.warning(
                        "line " + tree(key).map(Tree::mark).orElse(mark).line(), path + key, what));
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
        List<String> ignored = new ArrayList<>();
        finish(ignored);
        if (!ignored.isEmpty()) {
            notes.add(
                    new Note(
                            Fate.IGNORED,
                            "line " + mark.line(),
                            "without effect here",
                            String.join(", ", ignored)));
        }
    }

    private void finish(List<String> ignored) {
        for (String key : entries.keySet()) {
            if (!known.contains(key) && withoutEffect.contains(key)) {
                ignored.add(path + key);
            } else if (!known.contains(key)) {
                note(Fate.REFUSED, key, "it is not imported");
            } else if (!dropped.contains(key)) {
                Optional.ofNullable(maps.get(key)).ifPresent(map -> map.finish(ignored));
                lists.getOrDefault(key, List.of()).forEach(item -> item.finish(ignored));
            }
        }
    }
}
