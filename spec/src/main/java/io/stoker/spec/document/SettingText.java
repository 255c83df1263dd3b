package io.stoker.spec.document;

import io.stoker.model.JobSpec;
import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.measure.IdleAction;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.policy.PriorityClass;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.text.HostList;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// A setting's value as people write it in flags and experiments, such as `0.5`, `2h` or `none`.
public final class SettingText {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long DOLLAR_MICROS = 1_000_000;

    private SettingText() {}

    /// {@return the value as a [ChangeSettings] holds it; empty unless it is as [#expected]}
    ///
    /// @throws IllegalArgumentException for a malformed selector or list of hosts
    public static Optional<String> parse(SettingRow row, String text) {
        if (unset(row).filter(word -> word.text().equals(text)).isPresent()) {
            return unset(row).map(Word::value);
        }
        return switch (row.unit()) {
            case SWITCH -> Quantities.truth(text).map(String::valueOf);
            case BUDGET_MODE ->
                    Optional.ofNullable(Map.of("hard", "true", "soft", "false").get(text));
            case COUNT, JOBS -> stored(Quantities.whole(text, row.min(), row.max()));
            case GPUS -> scaled(row, text, 1_000, 3);
            case GPU_TIME -> scaled(row, text, HOUR_MILLIS, 9);
            case DOLLARS -> scaled(row, text, DOLLAR_MICROS, 6);
            case DURATION -> stored(Quantities.durationMillis(text, Quantities.MAX_MILLIS));
            case WINDOW ->
                    text.equals(BudgetWindow.MONTH_WORD)
                            ? Optional.of(Long.toString(BudgetWindow.MONTH))
                            : stored(Quantities.durationMillis(text, Quantities.MAX_MILLIS));
            case MEMORY -> stored(Quantities.memoryMib(text));
            case NETWORK -> stored(Quantities.networkMbps(text));
            case CORES -> stored(Quantities.cpuMilli(text));
            case PRIORITY ->
                    stored(Quantities.whole(text, -JobSpec.MAX_PRIORITY, JobSpec.MAX_PRIORITY))
                            .or(() -> stored(Quantities.priorityClass(text)));
            case MEMBERS -> members(text);
            case HOSTS -> Optional.of(String.join("\n", HostList.names(text)));
            case SELECTOR -> Optional.of(selector(text));
            case POLICY, TEXT -> Optional.of(text);
            case IDLE_ACTION ->
                    Stream.of(IdleAction.values())
                            .map(IdleAction::word)
                            .filter(text::equals)
                            .findAny();
        };
    }

    /// {@return what follows "expected" in an error}
    public static String expected(SettingRow row) {
        String value =
                switch (row.unit()) {
                    case SWITCH -> "true or false";
                    case BUDGET_MODE -> "hard or soft";
                    case IDLE_ACTION -> IdleAction.CHOICES;
                    case COUNT, JOBS ->
                            "a whole number from %d to %d".formatted(row.min(), row.max());
                    case GPUS -> "GPUs such as 8 or 0.5";
                    case GPU_TIME -> "GPU-hours such as 100 or 0.5";
                    case DOLLARS -> "dollars such as 500 or 0.5";
                    case DURATION -> "a duration such as 90s, 2h30m, 3d or 1-12:00:00";
                    case WINDOW -> "month or a duration such as 24h or 7d";
                    case MEMORY -> "a size such as 512Gi";
                    case NETWORK -> "a rate such as 400Gbps";
                    case CORES -> "a number of cores such as 64";
                    case PRIORITY ->
                            "%s or a number from -%d to %<d"
                                    .formatted(
                                            String.join(", ", PriorityClass.words()),
                                            JobSpec.MAX_PRIORITY);
                    case MEMBERS -> "names such as ada,@vision";
                    case HOSTS, SELECTOR, POLICY, TEXT -> "a text";
                };
        return value + unset(row).map(word -> ", or " + word.text()).orElse("");
    }

    /// {@return a text that [#parse] reads as this value}
    public static String format(SettingRow row, String value) {
        Optional<Word> word = unset(row).filter(one -> one.value().equals(value));
        if (word.isPresent()) {
            return word.get().text();
        }
        return switch (row.unit()) {
            case BUDGET_MODE -> Boolean.parseBoolean(value) ? "hard" : "soft";
            case GPUS, CORES -> divided(value, 1_000);
            case GPU_TIME -> divided(value, HOUR_MILLIS);
            case DOLLARS -> divided(value, DOLLAR_MICROS);
            case DURATION -> Quantities.durationText(Long.parseLong(value));
            case WINDOW ->
                    Long.parseLong(value) == BudgetWindow.MONTH
                            ? BudgetWindow.MONTH_WORD
                            : Quantities.durationText(Long.parseLong(value));
            case MEMORY -> value + "Mi";
            case NETWORK -> value + "Mbit";
            case MEMBERS, HOSTS -> value.replace('\n', ',');
            case SWITCH, COUNT, IDLE_ACTION, JOBS, PRIORITY, SELECTOR, POLICY, TEXT -> value;
        };
    }

    /// {@return a queue's node selector, checked}
    public static String selector(String given) {
        String text = given.strip();
        if (text.length() > QueueAdmission.MAX_NODES_LENGTH) {
            throw new IllegalArgumentException(
                    "nodeSelector: expected at most %d characters, found %d; use ranges such as n[1-99], or a label"
                            .formatted(QueueAdmission.MAX_NODES_LENGTH, text.length()));
        }
        if (!text.isEmpty()) {
            NodeSelector.parse(text);
        }
        return text;
    }

    private record Word(String text, String value) {}

    /// {@return the word that turns a setting off}
    private static Optional<Word> unset(SettingRow row) {
        Word word =
                switch (row.unit()) {
                    case GPUS, JOBS, GPU_TIME, DOLLARS, DURATION, MEMORY, NETWORK, CORES ->
                            row.min() < 0 ? new Word("any", "-1") : new Word("none", "0");
                    case WINDOW -> new Word("none", "0");
                    case PRIORITY -> new Word("none", "");
                    case MEMBERS -> new Word("any", "");
                    case POLICY -> new Word("cluster", "");
                    case SWITCH, BUDGET_MODE, COUNT, IDLE_ACTION, HOSTS, SELECTOR, TEXT -> null;
                };
        return Optional.ofNullable(word).filter(_ -> !row.textInApi());
    }

    /// An empty list and `none` could each mean nobody or everybody.
    private static Optional<String> members(String text) {
        return Stream.of(text.split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .reduce((left, right) -> left + "\n" + right)
                .filter(_ -> !text.equals("none"));
    }

    private static Optional<String> scaled(
            SettingRow row, String text, long factor, int maxDecimals) {
        return Quantities.number(text)
                .filter(number ->
                        number.signum() >= 0 && number.stripTrailingZeros().scale() <= maxDecimals)
                .map(BigDecimal.valueOf(factor)::multiply)
                .filter(number -> number.compareTo(BigDecimal.valueOf(row.max())) <= 0)
                .map(number -> number.setScale(0, RoundingMode.HALF_UP).toPlainString());
    }

    private static String divided(String value, long factor) {
        return new BigDecimal(value)
                .divide(BigDecimal.valueOf(factor), 9, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }

    private static Optional<String> stored(OptionalLong number) {
        return number.stream().mapToObj(Long::toString).findAny();
    }
}
