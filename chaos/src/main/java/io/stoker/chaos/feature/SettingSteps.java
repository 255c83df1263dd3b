package io.stoker.chaos.feature;

import io.stoker.chaos.Violation;
import io.stoker.chaos.script.Step;
import io.stoker.control.Outcome;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.policy.PolicySettings;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSettings;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.setting.SettingTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// `set KIND NAME SECONDS KEY=VALUE...` changes settings for a while.
record SettingSteps(Client client, Step step) {
    void run() {
        String name = step.word(2);
        switch (step.word(1)) {
            case "QUEUE" ->
                    change(
                            QueueSettings.TABLE,
                            () -> Optional.ofNullable(client.state().queues().get(name)));
            case "POLICY" ->
                    change(PolicySettings.TABLE, () -> Optional.of(client.state().policy()));
            case "POOL" ->
                    change(
                            PoolSettings.TABLE,
                            () ->
                                    Optional.ofNullable(client.state().pools().get(name))
                                            .map(Pool::spec));
            default -> throw step.invalid("QUEUE, POLICY or POOL");
        }
    }

    private <R> void change(SettingTable<R> table, Supplier<Optional<R>> stored) {
        var values = new TreeMap<String, String>();
        for (String pair : step.from(4).split(" ")) {
            String[] parts = pair.split("=", 2);
            values.put(parts[0], parts[1]);
        }
        Optional<R> before = stored.get();
        if (!(send(values) instanceof Outcome.Done) || before.isEmpty()) {
            return;
        }
        R after = stored.get().orElseThrow();
        SortedMap<String, String> undo = table.difference(after, before.get());
        if (after instanceof PolicySpec policy && policy.health().isEmpty()) {
            // An unset mode already means `record`, and stays unset.
            values.remove("health", policy.healthMode());
        }
        if (!values.containsKey("hardBudget")) {
            // The mode comes and goes with a budget.
            undo.remove("hardBudget");
        }
        if (!table.with(after, values).equals(after)
                || !values.keySet().containsAll(undo.keySet())) {
            throw new Violation(
                    "settings-not-merged: %s made %s of %s".formatted(values, after, before.get()));
        }
        client.after(step.number(3), () -> client.send(at -> inBatch(change(at, undo))));
    }

    private Outcome send(Map<String, String> values) {
        return client.send(at -> change(at, values));
    }

    private ChangeSettings change(long at, Map<String, String> values) {
        return new ChangeSettings(
                at, ChangeSettings.Kind.valueOf(step.word(1)), step.word(2), values, Client.BY);
    }

    /// As `stoker apply` sends it.
    private Command inBatch(ChangeSettings change) {
        return change.kind() != ChangeSettings.Kind.POOL
                        && client.state().has(ClusterFeature.APPLIED_SETTINGS)
                ? new ApplySettings(change.at(), List.of(change))
                : change;
    }
}
