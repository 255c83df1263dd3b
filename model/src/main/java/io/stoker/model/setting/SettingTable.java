package io.stoker.model.setting;

import io.stoker.model.level.ClusterFeature;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// The settings of one kind of resource. Every interface reads and writes them through it.
///
/// @param <R> the record that holds them
public final class SettingTable<R> {
    private final R defaults;
    private final Rows<R, ?> access;
    private final List<SettingRow> rows;

    public SettingTable(R defaults, Rows<R, ?> declared) {
        this.defaults = defaults;
        this.access = declared;
        this.rows = declared.rows.stream().map(SettingRowBuilder::build).toList();
    }

    public List<SettingRow> rows() {
        return rows;
    }

    public SettingRow row(String key) {
        return rows.stream()
                .filter(row -> row.key().equals(key))
                .findAny()
                .orElseThrow(() -> unknown(key));
    }

    /// {@return a refusal in which each `KEY: ` is spelled as its reader wrote it}
    ///
    /// @param name empty for a row that has no other name
    public String renamed(String refusal, Function<SettingRow, String> name) {
        String text = refusal;
        for (SettingRow row : rows) {
            if (!name.apply(row).isEmpty()) {
                text =
                        text.replaceAll(
                                "(?<!\\S)(\\w+\\.)?" + SettingRow.nameOf(row.key()) + ": ",
                                name.apply(row) + ": ");
            }
        }
        return text;
    }

    public String get(R resource, SettingRow row) {
        return access.of(row.key()).getter().apply(resource);
    }

    public boolean isDefault(R resource, SettingRow row) {
        return get(resource, row).equals(get(defaults, row));
    }

    /// {@return the resource with these values, which are set together and then checked}
    ///
    /// @throws IllegalArgumentException that names the field
    public R with(R resource, Map<String, String> values) {
        return values.isEmpty() ? resource : access.with(resource, values);
    }

    /// {@return the values that turn `before` into `after`}
    public SortedMap<String, String> difference(R before, R after) {
        var values = new TreeMap<String, String>();
        for (SettingRow row : rows) {
            if (!get(before, row).equals(get(after, row))) {
                values.put(row.key(), get(after, row));
            }
        }
        return values;
    }

    /// {@return the newest feature that the resource's settings need}
    public ClusterFeature feature(R resource) {
        return rows.stream()
                .filter(row -> !isDefault(resource, row))
                .map(SettingRow::feature)
                .max(Comparator.comparingInt(ClusterFeature::level))
                .orElse(ClusterFeature.BASE);
    }

    private static IllegalArgumentException unknown(String key) {
        return new IllegalArgumentException(key + ": there is no such setting");
    }

    private record Accessor<R, D>(Function<R, String> getter, BiConsumer<D, String> setter) {}

    /// Collects the rows of a table.
    ///
    /// @param <D> a mutable copy of the resource
    public static final class Rows<R, D> {
        private final Function<R, D> copy;
        private final Function<D, R> build;
        private final List<SettingRowBuilder> rows = new ArrayList<>();
        private final Map<String, Accessor<R, D>> accessors = new TreeMap<>();

        public Rows(Function<R, D> copy, Function<D, R> build) {
            this.copy = copy;
            this.build = build;
        }

        public SettingRowBuilder text(
                String key, SettingUnit unit, Function<R, String> get, BiConsumer<D, String> set) {
            accessors.put(key, new Accessor<>(get, set));
            rows.add(SettingRow.of(key, unit));
            return rows.getLast();
        }

        public SettingRowBuilder number(
                String key, SettingUnit unit, ToLongFunction<R> get, ObjLongConsumer<D> set) {
            return text(
                    key,
                    unit,
                    from -> Long.toString(get.applyAsLong(from)),
                    (to, value) -> set.accept(to, Long.parseLong(value)));
        }

        public SettingRowBuilder integer(
                String key, SettingUnit unit, ToLongFunction<R> get, ObjIntConsumer<D> set) {
            return number(
                    key,
                    unit,
                    get,
                    (to, value) ->
                            set.accept(
                                    to, Math.clamp(value, Integer.MIN_VALUE, Integer.MAX_VALUE)));
        }

        public SettingRowBuilder bool(String key, Predicate<R> get, BiConsumer<D, Boolean> set) {
            return text(
                    key,
                    SettingUnit.SWITCH,
                    from -> Boolean.toString(get.test(from)),
                    (to, value) -> set.accept(to, Boolean.valueOf(value)));
        }

        public SettingRowBuilder list(
                String key,
                SettingUnit unit,
                Function<R, List<String>> get,
                BiConsumer<D, List<String>> set) {
            return text(
                    key,
                    unit,
                    from -> String.join("\n", get.apply(from)),
                    (to, value) -> set.accept(to, value.lines().toList()));
        }

        public SettingRowBuilder priority(
                String key, Function<R, OptionalInt> get, BiConsumer<D, OptionalInt> set) {
            return text(
                    key,
                    SettingUnit.PRIORITY,
                    from ->
                            get.apply(from).stream()
                                    .mapToObj(Integer::toString)
                                    .findAny()
                                    .orElse(""),
                    (to, value) ->
                            set.accept(to, value.lines().mapToInt(Integer::parseInt).findAny()));
        }

        private Accessor<R, D> of(String key) {
            return Optional.ofNullable(accessors.get(key)).orElseThrow(() -> unknown(key));
        }

        private R with(R resource, Map<String, String> values) {
            D draft = copy.apply(resource);
            values.forEach((key, value) -> of(key).setter().accept(draft, value));
            return build.apply(draft);
        }
    }
}
