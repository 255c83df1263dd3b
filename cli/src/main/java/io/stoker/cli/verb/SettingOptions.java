package io.stoker.cli.verb;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Options;
import io.stoker.client.RecordJson;
import io.stoker.client.wire.ClientException;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.setting.SettingTable;
import io.stoker.model.setting.SettingUnit;
import io.stoker.spec.document.BareNumbers;
import io.stoker.spec.document.SettingText;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// Turns the flags of a resource's settings into the body of a request.
public final class SettingOptions {
    private final Map<String, Object> body = new TreeMap<>();
    private final Map<String, Map<String, Object>> groups = new TreeMap<>();

    public static void declare(CommandSpec spec, SettingRow row) {
        if (!row.flag().isEmpty()) {
            Options.text(spec, row.flag().split(" ")[1], row.help(), row.option());
        }
    }

    /// Takes the setting's flag, if it is given.
    public void read(Arguments arguments, SettingRow row) {
        if (row.flag().isEmpty() || !(arguments.textOrNull(row.option()) instanceof String text)) {
            return;
        }
        if (row.unit() == SettingUnit.JOBS && !text.equals("none")) {
            // 0 would remove the limit, which is the opposite of what it says.
            arguments.whole(row.option(), 1, row.max()).ifPresent(jobs -> put(row.key(), jobs));
        } else if (row.textInApi()) {
            put(row.key(), text);
        } else {
            parse(row, text);
        }
    }

    public void parse(SettingRow row, String text) {
        if (BareNumbers.problem(row, text).orElse(null) instanceof String problem) {
            throw CliFailure.usage(row.option() + ": " + problem);
        }
        Optional<String> value = SettingText.parse(row, text);
        if (value.isEmpty()) {
            String expected = SettingText.expected(row);
            throw CliFailure.usage(
                    "%s: expected %s%s found %s"
                            .formatted(
                                    row.option(),
                                    expected,
                                    expected.contains(",") ? ";" : ",",
                                    text.isBlank() ? "an empty value" : text));
        }
        put(row.key(), row.unit().toApi(value.get()));
    }

    public void put(String key, Object value) {
        String group = SettingRow.groupOf(key);
        if (group.isEmpty()) {
            body.put(key, value);
        } else {
            groups.computeIfAbsent(group, _ -> new TreeMap<>()).put(SettingRow.nameOf(key), value);
        }
    }

    /// {@return the reply to a change} Its refusal names the flag, where the server names the key.
    public static <T> T send(SettingTable<?> table, Supplier<T> change) {
        try {
            return change.get();
        } catch (ClientException refused) {
            CliFailure failure = CliFailure.of(refused);
            throw failure.reworded(table.renamed(failure.words(), SettingRow::option));
        }
    }

    public <T> T as(Class<T> type) {
        body.putAll(groups);
        return RecordJson.readRequest(RecordJson.write(body), type);
    }
}
