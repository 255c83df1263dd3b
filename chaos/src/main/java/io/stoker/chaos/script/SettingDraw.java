package io.stoker.chaos.script;

import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.policy.PolicySettings;
import io.stoker.model.pool.PoolSettings;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.setting.SettingTable;
import io.stoker.model.setting.SettingUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Temporary changes of settings. They are drawn from the tables, so a new setting takes part.
record SettingDraw(Choices draw) {
    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        List<String> queues = Stream.concat(Stream.of("default"), draw.queues().stream()).toList();
        // One after the other, because each ends by restoring what it found.
        for (int at = 100; at < 3_000; at += 400) {
            steps.add(step(at, "QUEUE " + draw.oneOf(queues), QueueSettings.TABLE));
            steps.add(step(at + 1, "POLICY cluster", PolicySettings.TABLE));
            if (draw.has(Feature.POOLS)) {
                steps.add(step(at + 2, "POOL cloud", PoolSettings.TABLE));
            }
        }
        return steps;
    }

    private Step step(int at, String resource, SettingTable<?> table) {
        SettingRow row = draw.oneOf(table.rows().stream().filter(SettingDraw::isDrawn).toList());
        String window =
                row.windowKey().isEmpty()
                        ? ""
                        : " " + row.windowKey() + "=" + draw.oneOf(3_600_000L, BudgetWindow.MONTH);
        return new Step(
                at, "set %s 300 %s=%s%s".formatted(resource, row.key(), value(row), window));
    }

    /// A free text has no range, and the simulated nodes of a pool and their disks are fixed.
    private static boolean isDrawn(SettingRow row) {
        return (row.unit() != SettingUnit.TEXT || row.key().equals("noInherit"))
                && row.unit() != SettingUnit.HOSTS
                && !row.key().equals("max")
                && !row.key().equals(PoolSettings.DISKS_SURVIVE)
                && !PoolSettings.SHAPE.contains(row.key());
    }

    private Object value(SettingRow row) {
        int few = draw.oneOf(1, 2, 8);
        return switch (row.unit()) {
            case SWITCH, BUDGET_MODE -> draw.chance(0.7);
            case COUNT, JOBS -> few;
            case IDLE_ACTION -> draw.oneOf("warn", "requeue", "cancel");
            case GPUS, CORES, NETWORK -> 1_000 * few;
            case GPU_TIME -> 3_600_000 * few;
            case DOLLARS -> 5_000_000 * few;
            case DURATION, WINDOW -> 120_000 * few;
            case MEMORY -> 8_192 * few;
            case PRIORITY -> 100 * few;
            case MEMBERS -> "u" + few;
            case SELECTOR -> draw.selector();
            case TEXT ->
                    InheritedSetting.text(
                            Stream.of(InheritedSetting.values())
                                    .filter(_ -> draw.chance(0.5))
                                    .toList());
            case POLICY, HOSTS -> draw.oneOf("fifo", "spread", "");
        };
    }
}
