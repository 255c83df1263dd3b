package io.stoker.server.api.policy;

import static io.stoker.model.queue.QueueSettings.TABLE;

import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.event.Event;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.text.Plural;
import io.stoker.spec.document.SettingText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// What changed in a queue, in words.
final class QueueWords {

    private QueueWords() {}

    /// {@return such as `queue research: weight 1 -> 3, quota none -> 8 GPUs (ada)`}
    static String changed(Event.QueueChanged event) {
        QueueSpec now = event.queue();
        Optional<QueueSpec> before = event.before();
        QueueSpec was = before.orElseGet(() -> new QueueSpec(now.name(), false));
        List<String> changes = new ArrayList<>();
        for (SettingRow row : TABLE.rows()) {
            String old = words(was, row);
            String fresh = words(now, row);
            if (!old.equals(fresh) && !row.label().isEmpty()) {
                changes.add(
                        before.isPresent()
                                ? "%s %s -> %s".formatted(row.label(), old, fresh)
                                : row.label() + " " + fresh);
            }
        }
        String what =
                changes.isEmpty()
                        ? before.isPresent() ? "unchanged" : "open, no quota, no limit"
                        : String.join(", ", changes);
        return "queue %s%s: %s (%s)"
                .formatted(now.name(), before.isPresent() ? "" : " is new", what, event.by());
    }

    private static String gpus(long milli) {
        return milli == 0
                ? "none"
                : milli % 1_000 == 0
                        ? Plural.of(milli / 1_000, "GPU")
                        : String.format(Locale.ROOT, "%.3f GPUs", milli / 1_000.0);
    }

    private static String words(QueueSpec queue, SettingRow row) {
        if (!row.unsetLabel().isEmpty() && TABLE.isDefault(queue, row)) {
            return row.unsetLabel();
        }
        String value = TABLE.get(queue, row);
        return switch (row.unit()) {
            case SWITCH -> row.unsetLabel().isEmpty() ? value : row.key();
            case JOBS -> value.equals("0") ? "any" : value;
            case GPUS -> Long.parseLong(value) < 0 ? "any" : gpus(Long.parseLong(value));
            case GPU_TIME -> budget(queue, row, "%.2f GPU-hours", 3_600_000);
            case DOLLARS -> budget(queue, row, "$%.2f", 1e6);
            case DURATION -> TimeRules.limitText(Long.parseLong(value));
            case MEMORY -> value + " MiB";
            case NETWORK -> value + " Mbit/s";
            case CORES -> Double.toString(Long.parseLong(value) / 1_000.0);
            case PRIORITY ->
                    Integer.toString(
                            queue.admission()
                                    .capped(
                                            value.isEmpty()
                                                    ? JobSpec.NORMAL_PRIORITY
                                                    : Integer.parseInt(value)));
            case MEMBERS, HOSTS -> value.lines().toList().toString();
            case BUDGET_MODE, COUNT, IDLE_ACTION, WINDOW, SELECTOR, POLICY, TEXT ->
                    SettingText.format(row, value);
        };
    }

    private static String budget(QueueSpec queue, SettingRow row, String format, double unit) {
        long window = Long.parseLong(TABLE.get(queue, TABLE.row(row.windowKey())));
        return String.format(
                Locale.ROOT,
                format + (window == BudgetWindow.MONTH ? " every month" : " every %.2f h"),
                Long.parseLong(TABLE.get(queue, row)) / unit,
                window / 3_600_000.0);
    }
}
