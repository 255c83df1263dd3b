package io.stoker.spec.document;

import io.stoker.model.reason.ReasonText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Reads the entries of one map, by name and type, and collects everything that is wrong with them.
///
/// Every name that is asked for counts as known; [#finish] complains about the others. Not
/// thread-safe: one request's thread.
public final class Fields {

    private static final int LONGEST_REMARK = 1_000;

    private static final int MAX_UNKNOWN_KEYS = 10;

    private final String pointer;
    private final Mark mark;
    private final Map<String, Tree.Entry> entries = new LinkedHashMap<>();
    private final Set<String> known = new LinkedHashSet<>();
    private final Map<String, String> unsupported = new LinkedHashMap<>();
    private final Consumer<FileProblem> problems;
    private final Function<Tree, String> describe;

    private Fields(
            Tree.Entries map,
            String pointer,
            Consumer<FileProblem> problems,
            Function<Tree, String> describe) {
        this.describe = describe;
        this.pointer = pointer;
        this.mark = map.mark();
        this.problems = problems;
        for (Tree.Entry entry : map.values()) {
            entries.put(entry.key(), entry);
        }
    }

    /// {@return the fields of a whole file; an empty map and a problem when it is no map}
    public static Fields ofFile(Tree tree, List<FileProblem> problems) {
        if (tree instanceof Tree.Entries map) {
            return of(map, problems::add, Tree::described);
        }
        problems.add(
                new FileProblem(
                        "invalid_field",
                        "",
                        "expected a map of fields, found " + tree.described(),
                        tree.mark(),
                        List.of()));
        return of(new Tree.Entries(List.of(), tree.mark()), problems::add, Tree::described);
    }

    /// {@return the fields of a map}
    ///
    /// @param problems gets each problem when it is found; it may throw to stop at the first
    /// @param describe how messages show a value that was found
    public static Fields of(
            Tree.Entries map, Consumer<FileProblem> problems, Function<Tree, String> describe) {
        return new Fields(map, "", problems, describe);
    }

    /// {@return where the value under the name stands, or the map when it is absent}
    public Mark mark(String name) {
        Tree.Entry entry = entries.get(name);
        return entry == null ? mark : entry.value().mark();
    }

    /// {@return whether the name is there with a value}
    public boolean has(String name) {
        known.add(name);
        Tree.Entry entry = entries.get(name);
        return entry != null
                && !(entry.value() instanceof Tree.Scalar s && s.kind() == Tree.Kind.NOTHING);
    }

    /// {@return the value under the name, unless it is absent or nothing}
    public Optional<Tree> tree(String name) {
        return has(name)
                ? Optional.ofNullable(entries.get(name)).map(Tree.Entry::value)
                : Optional.empty();
    }

    /// {@return the text under the name; numbers and truth values count as their text}
    public Optional<String> text(String name) {
        Optional<Tree> value = tree(name);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        if (value.get() instanceof Tree.Scalar scalar) {
            return Optional.of(scalar.text());
        }
        wrong(name, "expected a text, found " + describe.apply(value.get()));
        return Optional.empty();
    }

    /// {@return the words for people under the name, such as a reason} They are short, for the
    /// state may hold them once for each job that they concern, and one line, so that they cannot
    /// pass for other lines of a listing.
    public Optional<String> remark(String name) {
        Optional<String> text = text(name);
        if (text.isPresent() && text.get().length() > LONGEST_REMARK) {
            wrong(
                    name,
                    "expected at most %d characters, found %d"
                            .formatted(LONGEST_REMARK, text.get().length()));
        }
        return text.map(words -> words.replaceAll("\\R", " "));
    }

    /// {@return the truth value under the name}
    public Optional<Boolean> truth(String name) {
        return parsed(name, "true or false", Quantities::truth);
    }

    /// {@return the whole number under the name, from `least` to `most`}
    public OptionalLong whole(String name, long least, long most) {
        return has(name)
                ? quantity(
                        name,
                        "a whole number from %d to %d".formatted(least, most),
                        text -> Quantities.whole(text, least, most))
                : OptionalLong.empty();
    }

    /// {@return the number under the name in thousandths, from `least` to `most` thousandths}
    public OptionalLong thousandths(String name, long least, long most) {
        return quantity(
                name,
                "a number from " + ReasonText.decimal(least) + " to " + ReasonText.decimal(most),
                text ->
                        Quantities.number(text).stream()
                                .map(number -> number.movePointRight(3))
                                .filter(milli -> milli.compareTo(BigDecimal.valueOf(least)) >= 0)
                                .filter(milli -> milli.compareTo(BigDecimal.valueOf(most)) <= 0)
                                .mapToLong(milli ->
                                        milli.setScale(0, RoundingMode.HALF_UP).longValue())
                                .findFirst());
    }

    /// {@return what `parser` makes of the text or number under the name}
    ///
    /// @param expected what to say when it makes nothing of it, such as `a duration such as 90s`
    public <T> Optional<T> parsed(
            String name, String expected, Function<String, Optional<T>> parser) {
        Optional<Tree> value = tree(name);
        Optional<T> parsed =
                value.flatMap(found ->
                        found instanceof Tree.Scalar scalar
                                ? parser.apply(scalar.text())
                                : Optional.empty());
        if (value.isPresent() && parsed.isEmpty()) {
            wrong(name, "expected %s, found %s".formatted(expected, describe.apply(value.get())));
        }
        return parsed;
    }

    /// {@return the same as [#parsed] for a parser of [Quantities]}
    public OptionalLong quantity(
            String name, String expected, Function<String, OptionalLong> parser) {
        return parsed(
                        name,
                        expected,
                        text -> Optional.of(parser.apply(text)).filter(OptionalLong::isPresent))
                .orElse(OptionalLong.empty());
    }

    /// {@return the duration under the name, in milliseconds}
    public OptionalLong durationMillis(String name) {
        return quantity(
                name,
                "a duration such as 90s, 2h30m, 3d or 1-12:00:00",
                Quantities::durationMillis);
    }

    /// {@return the choice under the name, by its lower-case word}
    public <T> Optional<T> choice(String name, Map<String, T> choices) {
        Optional<String> word = text(name);
        if (word.isEmpty()) {
            return Optional.empty();
        }
        T chosen = choices.get(word.get().toLowerCase(java.util.Locale.ROOT));
        if (chosen == null) {
            List<String> words = List.copyOf(choices.keySet());
            add(
                    "invalid_field",
                    name,
                    "expected one of %s, found %s".formatted(String.join(", ", words), word.get()),
                    words);
        }
        return Optional.ofNullable(chosen);
    }

    /// {@return the texts under the name: a list, or one text that counts as a list of one}
    public Optional<List<String>> texts(String name) {
        return scalars(name).map(all -> all.stream().map(Tree.Scalar::text).toList());
    }

    /// {@return the same as [#texts], each with its place}
    public Optional<List<Tree.Scalar>> scalars(String name) {
        Optional<Tree> value = tree(name);
        if (value.isPresent() && value.get() instanceof Tree.Entries map) {
            wrong(name, "expected a list of texts, found " + map.described());
            return Optional.empty();
        }
        return value.map(found -> {
            List<Tree.Scalar> scalars = new ArrayList<>();
            for (Tree item : found instanceof Tree.Items items ? items.values() : List.of(found)) {
                if (item instanceof Tree.Scalar scalar) {
                    scalars.add(scalar);
                } else {
                    wrong(
                            name,
                            "expected a list of texts, found %s in it".formatted(item.described()));
                }
            }
            return scalars;
        });
    }

    /// {@return the texts by name under the name, in name order; a missing value is the empty text}
    public SortedMap<String, String> textMap(String name) {
        SortedMap<String, String> texts = new TreeMap<>();
        Optional<Tree> value = tree(name);
        if (value.isEmpty()) {
            return texts;
        }
        if (!(value.get() instanceof Tree.Entries map)) {
            wrong(name, "expected a map such as {team: nlp}, found " + describe.apply(value.get()));
            return texts;
        }
        for (Tree.Entry entry : map.values()) {
            if (entry.value() instanceof Tree.Scalar scalar) {
                texts.put(entry.key(), scalar.text());
            } else {
                wrong(
                        name,
                        "%s: expected a text, found %s"
                                .formatted(entry.key(), entry.value().described()));
            }
        }
        return texts;
    }

    /// {@return the map under the name}
    public Optional<Fields> map(String name) {
        Optional<Tree> value = tree(name);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        if (value.get() instanceof Tree.Entries map) {
            return Optional.of(new Fields(map, pointer + "/" + escaped(name), problems, describe));
        }
        wrong(name, "expected a map, found " + describe.apply(value.get()));
        return Optional.empty();
    }

    /// {@return the maps in the list under the name; whatever else stands in it is a problem}
    public List<Fields> maps(String name) {
        Optional<Tree> value = tree(name);
        if (value.isEmpty()) {
            return List.of();
        }
        if (!(value.get() instanceof Tree.Items items)) {
            wrong(name, "expected a list of maps, found " + describe.apply(value.get()));
            return List.of();
        }
        List<Fields> maps = new ArrayList<>();
        for (int i = 0; i < items.values().size(); i++) {
            if (items.values().get(i) instanceof Tree.Entries map) {
                maps.add(
                        new Fields(
                                map,
                                "%s/%s/%d".formatted(pointer, escaped(name), i),
                                problems,
                                describe));
            } else {
                wrong(
                        name,
                        "expected a list of maps, found %s in it"
                                .formatted(items.values().get(i).described()));
            }
        }
        return maps;
    }

    /// Names a key that will mean something one day, so that it is refused by name now.
    public void notYet(String name, String wayOut) {
        unsupported.put(name, wayOut);
    }

    /// {@return what `maker` makes; when it refuses, `otherwise`, and its reason becomes a problem
    /// of the field}
    public <T> T made(String name, T otherwise, Supplier<T> maker) {
        try {
            return maker.get();
        } catch (IllegalArgumentException refused) {
            wrong(name, FieldMessage.of(refused).text());
            return otherwise;
        }
    }

    /// Notes that the value of a field is not allowed.
    public void wrong(String name, String message) {
        add("invalid_field", name, message, List.of());
    }

    /// Notes that a field must be there.
    public void missing(String name, String message) {
        add("missing_field", name, message, List.of());
    }

    private void add(String code, String name, String message, List<String> allowed) {
        problems.accept(
                new FileProblem(code, pointer + "/" + escaped(name), message, mark(name), allowed));
    }

    /// Complains about every key that nobody asked for. Call it last.
    public void finish() {
        boolean listed = false;
        List<Tree.Entry> unknown =
                entries.values().stream().filter(entry -> !known.contains(entry.key())).toList();
        for (Tree.Entry entry : unknown.subList(0, Math.min(unknown.size(), MAX_UNKNOWN_KEYS))) {
            String key = entry.key();
            String at = pointer + "/" + escaped(key);
            String wayOut = unsupported.get(key);
            if (wayOut != null) {
                problems.accept(
                        new FileProblem(
                                "unsupported_field",
                                at,
                                "not supported yet; " + wayOut,
                                entry.keyMark(),
                                List.of()));
                continue;
            }
            Set<String> words = new LinkedHashSet<>(known);
            words.addAll(unsupported.keySet());
            Optional<String> nearest = Suggestions.nearest(key, words);
            String hint =
                    nearest.map(word -> "; did you mean " + word + "?")
                            .orElse(listed ? "" : "; known keys: " + String.join(", ", known));
            listed |= nearest.isEmpty();
            problems.accept(
                    new FileProblem(
                            "unknown_field",
                            at,
                            "unknown key %s%s".formatted(key, hint),
                            entry.keyMark(),
                            List.copyOf(known)));
        }
        if (unknown.size() > MAX_UNKNOWN_KEYS) {
            problems.accept(
                    new FileProblem(
                            "unknown_field",
                            pointer,
                            "%d more unknown keys".formatted(unknown.size() - MAX_UNKNOWN_KEYS),
                            unknown.get(MAX_UNKNOWN_KEYS).keyMark(),
                            List.of()));
        }
    }

    private static String escaped(String name) {
        return name.replace("~", "~0").replace("/", "~1");
    }
}
