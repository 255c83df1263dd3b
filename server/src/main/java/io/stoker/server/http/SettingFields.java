package io.stoker.server.http;

import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.setting.SettingTable;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.SettingText;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings of a [SettingTable] in requests and replies.
public final class SettingFields {
    private SettingFields() {}

    /// {@return the values that one object of a body names}
    ///
    /// @param group the object's name; empty for the body itself
    public static SortedMap<String, String> read(
            SettingTable<?> table, String group, Fields fields) {
        var values = new TreeMap<String, String>();
        for (SettingRow row : table.rows()) {
            String name = SettingRow.nameOf(row.key());
            if (SettingRow.groupOf(row.key()).equals(group)) {
                fields.made(name, Optional.<String>empty(), () -> value(row, name, fields))
                        .ifPresent(value -> values.put(row.key(), value));
            }
        }
        return values;
    }

    /// {@return one object of a reply}
    ///
    /// @param others fields that are added, or shown in another way
    public static <R, T> T show(
            SettingTable<R> table, String group, R resource, Map<String, ?> others, Class<T> type) {
        var fields = new TreeMap<String, Object>();
        for (SettingRow row : table.rows()) {
            boolean nullable =
                    switch (row.unit()) {
                        case BUDGET_MODE, PRIORITY, SELECTOR -> true;
                        default -> false;
                    };
            if (SettingRow.groupOf(row.key()).equals(group)
                    && !(nullable && table.isDefault(resource, row))) {
                String value = table.get(resource, row);
                fields.put(
                        SettingRow.nameOf(row.key()),
                        row.textInApi() ? SettingText.format(row, value) : row.unit().toApi(value));
            }
        }
        fields.putAll(others);
        // A component whose name is a keyword of Java has another than its field.
        for (Property property : Property.all(type)) {
            if (fields.remove(property.name()) instanceof Object value) {
                fields.put(property.component().getName(), value);
            }
        }
        return Json.convert(fields, type);
    }

    private static Optional<String> value(SettingRow row, String name, Fields fields) {
        if (row.textInApi()) {
            return text(row, name, fields);
        }
        return switch (row.unit()) {
            case SWITCH, BUDGET_MODE -> fields.truth(name).map(String::valueOf);
            case COUNT, JOBS, GPUS, MEMORY, NETWORK, CORES ->
                    stored(fields.whole(name, row.min(), row.max()), 1);
            case GPU_TIME, DURATION, WINDOW ->
                    stored(fields.thousandths(name, row.min(), row.max()), 1);
            case DOLLARS -> stored(fields.thousandths(name, 0, row.max() / 1_000), 1_000);
            case PRIORITY, HOSTS, IDLE_ACTION -> text(row, name, fields);
            case MEMBERS ->
                    fields.texts(name)
                            .map(names ->
                                    String.join(
                                            "\n",
                                            QueueAdmission.OPEN.withMembers(names).members()));
            case SELECTOR -> fields.text(name).map(SettingText::selector);
            case POLICY, TEXT -> fields.text(name);
        };
    }

    private static Optional<String> text(SettingRow row, String name, Fields fields) {
        return fields.parsed(name, SettingText.expected(row), text -> SettingText.parse(row, text));
    }

    private static Optional<String> stored(OptionalLong number, long factor) {
        return number.stream().mapToObj(one -> Long.toString(one * factor)).findAny();
    }
}
