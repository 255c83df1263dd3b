package io.stoker.server.api.lab;

import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.setting.SettingTable;
import io.stoker.model.setting.SettingUnit;
import io.stoker.model.text.HostList;
import io.stoker.spec.document.FieldMessage;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.SettingText;
import io.stoker.spec.document.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// The rows of a [SettingTable] as keys of the file, with values as options spell them.
///
/// @param experimentKeys whether a row has the key that it has in an experiment
record FileKeys<R>(SettingTable<R> table, boolean experimentKeys) {

    String key(SettingRow row) {
        return experimentKeys ? row.fileKey() : SettingRow.nameOf(row.key());
    }

    Map<String, Object> write(R resource, Predicate<SettingRow> shown) {
        var keys = new LinkedHashMap<String, Object>();
        table.rows().stream()
                .filter(shown)
                .forEach(row -> keys.put(key(row), value(row, table.get(resource, row))));
        return keys;
    }

    /// {@return the value of a resource under each key of the file}
    UnaryOperator<String> texts(R resource) {
        Map<String, Object> all = write(resource, _ -> true);
        return key -> String.valueOf(all.get(key));
    }

    /// {@return the values that the map names, by the keys of the table}
    SortedMap<String, String> read(Fields fields) {
        var values = new TreeMap<String, String>();
        for (SettingRow row : table.rows()) {
            fields.made(key(row), Optional.<String>empty(), () -> read(row, fields))
                    .ifPresent(value -> values.put(row.key(), value));
        }
        return values;
    }

    /// {@return what `merge` makes} Its refusal becomes a problem of the key that it names.
    Optional<R> merged(Fields fields, Supplier<R> merge) {
        try {
            return Optional.of(merge.get());
        } catch (IllegalArgumentException refused) {
            FieldMessage wrong = FieldMessage.of(refused);
            String key =
                    table.rows().stream()
                            .filter(row ->
                                    SettingRow.nameOf(row.key())
                                            .equals(SettingRow.nameOf(wrong.field())))
                            .map(this::key)
                            .findFirst()
                            .orElse(wrong.field());
            fields.wrong(key, wrong.text());
            return Optional.empty();
        }
    }

    private Optional<String> read(SettingRow row, Fields fields) {
        String key = key(row);
        if (row.unit() == SettingUnit.MEMBERS
                && fields.tree(key).orElse(null) instanceof Tree.Items) {
            List<String> names = fields.texts(key).orElse(List.of());
            if (names.isEmpty()) {
                fields.wrong(key, "expected at least one name, or any; found an empty list");
            }
            return Optional.of(String.join("\n", QueueAdmission.OPEN.withMembers(names).members()));
        }
        return fields.parsed(key, SettingText.expected(row), text -> SettingText.parse(row, text))
                .map(value -> withinRange(row, value));
    }

    private String withinRange(SettingRow row, String value) {
        if (row.max() > 0 && Long.parseLong(value) > row.max()) {
            throw new IllegalArgumentException(
                    "%s: expected at most %s, found %s"
                            .formatted(
                                    key(row),
                                    SettingText.format(row, Long.toString(row.max())),
                                    SettingText.format(row, value)));
        }
        return value;
    }

    private static Object value(SettingRow row, String value) {
        String text = SettingText.format(row, value);
        return switch (row.unit()) {
            case SWITCH -> Boolean.valueOf(value);
            case MEMBERS -> value.isEmpty() ? text : value.lines().toList();
            case HOSTS -> hosts(value.lines().toList(), text);
            case TEXT, SELECTOR, POLICY -> text;
            default -> text.matches("-?\\d{1,18}") ? Long.valueOf(text) : text;
        };
    }

    /// The order of a pool's nodes matters, and ranges may change it.
    private static String hosts(List<String> names, String inFull) {
        return !names.isEmpty() && HostList.names(HostList.of(names)).equals(names)
                ? HostList.of(names)
                : inFull;
    }
}
