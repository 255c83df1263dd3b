package io.stoker.simulator.edge.experiment;

import io.stoker.spec.document.Fields;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Mark;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;

/// One map of an experiment. It reads through [Fields], stops at the first problem, and knows its
/// keys in advance, because which of them a reader asks for depends on the others.
final class Section {
    private final Tree.Entries map;
    private final List<String> known;
    private final Fields fields;

    private Section(Tree.Entries map, List<String> known) {
        this.map = map;
        this.known = known;
        this.fields = Fields.of(map, Section::fail, Section::shown);
    }

    /// {@return a section that knows these keys only}
    static Section of(Tree.Entries map, List<String> known) {
        for (Tree.Entry entry : map.values()) {
            if (!known.contains(entry.key())) {
                throw new ExperimentException(
                        entry.keyMark(),
                        "unknown key \"%s\"; %s".formatted(entry.key(), hint(entry.key(), known)));
            }
        }
        return new Section(map, known);
    }

    /// {@return the YAML document in a text; an empty text is an empty scalar}
    static Tree parse(String source, String text) {
        try {
            return Trees.yaml(source, text)
                    .orElseGet(() -> new Tree.Scalar(Tree.Kind.TEXT, "", new Mark(source, 1, 1)));
        } catch (MalformedException malformed) {
            throw new ExperimentException(malformed.problem().located());
        }
    }

    /// {@return the map with the values of an option such as `--set` at their dotted paths}
    static Tree.Entries overridden(Tree.Entries map, String option, Map<String, String> values) {
        Tree.Entries changed = map;
        for (Map.Entry<String, String> each : values.entrySet()) {
            String label = option + " " + each.getKey();
            Tree value = parse(label, each.getValue());
            if (value instanceof Tree.Scalar scalar) {
                value = new Tree.Scalar(Tree.Kind.TEXT, scalar.text(), new Mark(label, 0, 0));
            }
            changed = changed.with(List.of(each.getKey().split("\\.", -1)), value);
        }
        return changed;
    }

    private static void fail(FileProblem problem) {
        throw new ExperimentException(problem.mark(), problem.field() + ": " + problem.message());
    }

    private static String shown(Tree value) {
        return value instanceof Tree.Scalar scalar ? '"' + scalar.text() + '"' : value.described();
    }

    private static String hint(String word, List<String> known) {
        return Suggestions.nearest(word, known)
                .map("did you mean \"%s\"?"::formatted)
                .orElse("there is " + String.join(", ", known));
    }

    Mark mark() {
        return map.mark();
    }

    /// {@return where the value of `key` stands}
    Mark at(String key) {
        return fields.mark(key);
    }

    Optional<Tree> tree(String key) {
        return fields.tree(declared(key));
    }

    Optional<String> text(String key) {
        return fields.text(declared(key));
    }

    /// {@return a list; a single value is a list of one}
    Optional<List<Tree.Scalar>> list(String key) {
        return fields.scalars(declared(key));
    }

    /// {@return a whole number in a range; `_` may group its digits}
    OptionalLong whole(String key, long min, long max) {
        return fields.whole(declared(key), min, max);
    }

    Optional<Boolean> truth(String key) {
        return fields.truth(declared(key));
    }

    /// {@return a size in gigabytes: a plain number, or one with a unit as in a job file}
    OptionalDouble gigabytes(String key, boolean zeroToo) {
        return measured(
                key, "gigabytes or a size such as 80GiB", zeroToo, Quantities::memoryMib, 1_024);
    }

    /// {@return gigabytes a second: a plain number, or a rate with a unit as in a job file}
    OptionalDouble gigabytesPerSecond(String key) {
        return measured(
                key,
                "gigabytes a second, or a rate such as 100Gbit",
                false,
                Quantities::networkMbps,
                8_000);
    }

    /// {@return days: a plain number, or a duration}
    OptionalDouble days(String key) {
        return measured(
                key,
                "days or a duration such as 2w",
                false,
                Quantities::durationMillis,
                86_400_000);
    }

    OptionalLong watts(String key, long max) {
        return fields.quantity(
                declared(key),
                "watts from 1 to %d, such as 30000 or 30kW".formatted(max),
                text ->
                        Quantities.watts(text).stream()
                                .filter(w -> w >= 1 && w <= max)
                                .findFirst());
    }

    private OptionalDouble measured(
            String key,
            String expected,
            boolean zeroToo,
            Function<String, OptionalLong> reader,
            double perUnit) {
        Function<String, Optional<Double>> withUnit =
                text ->
                        reader.apply(text).stream()
                                .mapToObj(amount -> amount / perUnit)
                                .findFirst();
        return parsed(
                key,
                expected + (zeroToo ? ", from 0" : ", above 0") + " and up to 1000000",
                text -> plain(text).or(() -> withUnit.apply(text)),
                value -> (value > 0 || zeroToo && value == 0) && value <= 1e6);
    }

    OptionalDouble positive(String key, double max) {
        return decimal(
                key, "a number above 0 and up to " + max, value -> value > 0 && value <= max);
    }

    OptionalDouble number(String key, double min, double max) {
        return decimal(
                key,
                "a number from %s to %s".formatted(min, max),
                value -> value >= min && value <= max);
    }

    /// {@return a duration in milliseconds}
    OptionalLong duration(String key) {
        return fields.quantity(
                declared(key),
                "a duration such as 250ms, 90s, 15m, 2h or 7d",
                text -> Quantities.durationMillis(text, Quantities.MAX_MILLIS));
    }

    /// {@return an inner section that knows these keys only}
    Optional<Section> section(String key, List<String> keys, String example) {
        return tree(key)
                .map(value -> {
                    if (value instanceof Tree.Entries inner) {
                        return of(inner, keys);
                    }
                    throw new ExperimentException(
                            value.mark(),
                            "%s: expected a section such as %s".formatted(key, example));
                });
    }

    /// {@return a text that must be one of `words`}
    Optional<String> oneOf(String key, List<String> words) {
        Optional<String> text =
                text(key)
                        .map(word ->
                                words.stream()
                                        .filter(word::equalsIgnoreCase)
                                        .findFirst()
                                        .orElse(word));
        if (text.isPresent() && !words.contains(text.get())) {
            throw new ExperimentException(
                    at(key),
                    "%s: \"%s\" is unknown; %s"
                            .formatted(key, text.get(), hint(text.get(), words)));
        }
        return text;
    }

    ExperimentException wrong(String key, String expected) {
        return new ExperimentException(
                at(key),
                "%s: expected %s, found \"%s\"".formatted(key, expected, text(key).orElse("")));
    }

    private OptionalDouble decimal(String key, String expected, Predicate<Double> allowed) {
        return parsed(key, expected, Section::plain, allowed);
    }

    /// {@return a number without a unit}
    static Optional<Double> plain(String text) {
        return Quantities.number(text).map(BigDecimal::doubleValue);
    }

    private OptionalDouble parsed(
            String key,
            String expected,
            Function<String, Optional<Double>> parser,
            Predicate<Double> allowed) {
        return fields.parsed(declared(key), expected, text -> parser.apply(text).filter(allowed))
                .map(OptionalDouble::of)
                .orElse(OptionalDouble.empty());
    }

    private String declared(String key) {
        if (!known.contains(key)) {
            throw new IllegalStateException("the code asks for a key it does not know: " + key);
        }
        return key;
    }
}
