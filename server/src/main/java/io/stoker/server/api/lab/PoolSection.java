package io.stoker.server.api.lab;

import io.stoker.model.command.PoolCommand;
import io.stoker.model.pool.PoolSettings;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.pool.PoolSpecBuilder;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.setting.SettingUnit;
import io.stoker.model.text.HostList;
import io.stoker.spec.document.Fields;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The section `pools`.
final class PoolSection {

    private static final FileKeys<PoolSpec> KEYS = new FileKeys<>(PoolSettings.TABLE, false);

    /// They may hold credentials, so only administrators read them, and pruning keeps them.
    private static final List<String> COMMANDS = List.of("resume", "suspend");

    private final LabPlan plan;
    private final boolean administrator;
    private final SortedMap<String, PoolSpec> before = new TreeMap<>();
    private final SortedMap<String, PoolSpec> after;

    PoolSection(LabPlan plan, boolean administrator) {
        this.plan = plan;
        this.administrator = administrator;
        plan.views.pools().forEach(pool -> before.put(pool.name(), pool.spec()));
        this.after = new TreeMap<>(before);
    }

    static Map<String, Object> write(PoolSpec pool, boolean administrator) {
        return KEYS.write(
                pool,
                row ->
                        switch (row.key()) {
                            case String key when COMMANDS.contains(key) -> administrator;
                            case "max" -> true;
                            case "gpus" -> pool.shape().isPresent();
                            default -> !PoolSettings.TABLE.isDefault(pool, row);
                        });
    }

    /// {@return the pools as they are after the file}
    Collection<PoolSpec> wanted() {
        return after.values();
    }

    void read(Map<String, Fields> pools) {
        for (String name : before.keySet()) {
            if (!pools.containsKey(name) && plan.deletes("pool", name)) {
                after.remove(name);
                plan.add(
                        LabPlan.Phase.RELEASE, at -> new PoolCommand.DeletePool(at, name, plan.by));
            }
        }
        pools.forEach((name, fields) -> want(name, KEYS.read(fields), fields, plan.prune));
    }

    /// Reads the `spec` of a pool as the API shows it. That has no shape, so nothing is pruned.
    void readShown(String name, Fields spec) {
        Map<String, String> values = KEYS.read(spec);
        for (SettingRow row : PoolSettings.TABLE.rows()) {
            if (row.unit() == SettingUnit.DURATION) {
                spec.thousandths(row.key() + "Seconds", row.min(), row.max())
                        .ifPresent(millis -> values.put(row.key(), Long.toString(millis)));
            }
        }
        // A reply names the nodes that `max` implies.
        if (before.get(name) instanceof PoolSpec known) {
            values.remove(
                    "nodes", String.join("\n", HostList.names(HostList.of(known.nodeNames()))));
        }
        want(name, values, spec, false);
    }

    private void want(String name, Map<String, String> values, Fields fields, boolean prune) {
        PoolSpec known = before.get(name);
        if (known == null) {
            PoolSettings.REQUIRED.stream()
                    .filter(key -> !fields.has(key))
                    .forEach(
                            key -> fields.missing(key, "a new pool needs max, resume and suspend"));
        }
        KEYS.merged(
                        fields,
                        () ->
                                PoolSettings.merge(
                                        known == null
                                                ? PoolSettings.initial(name)
                                                : prune ? reset(known) : known,
                                        values))
                .ifPresent(wanted -> {
                    if (PoolSettings.lacksGpus(wanted, values)) {
                        fields.missing("gpus", PoolSettings.GPUS_NEEDED);
                    }
                    plan.keeps(
                            "pool " + name,
                            write(wanted, false).keySet().stream()
                                    .filter(key ->
                                            !values.containsKey(key)
                                                    && !key.equals("max")
                                                    && !fields.has(key)
                                                    && !PoolSettings.SHAPE.contains(key))
                                    .toList());
                    // Otherwise the answer would tell others whether they have guessed a command.
                    boolean guessed =
                            !administrator && COMMANDS.stream().anyMatch(values::containsKey);
                    if (guessed || !wanted.equals(known)) {
                        put(known, wanted);
                    }
                });
    }

    private static PoolSpec reset(PoolSpec known) {
        return PoolSpecBuilder.builder(PoolSettings.initial(known.name()))
                .realm(known.realm())
                .max(known.max())
                .resume(known.resume())
                .suspend(known.suspend())
                .build();
    }

    private void put(@Nullable PoolSpec known, PoolSpec wanted) {
        after.put(wanted.name(), wanted);
        plan.add(
                LabPlan.Phase.SET,
                at -> new PoolCommand.PutPool(at, wanted, known == null, plan.by));
        plan.describe(
                "pool",
                wanted.name(),
                known == null,
                known == null ? Map.of() : write(known, administrator),
                write(wanted, administrator),
                KEYS.texts(PoolSettings.initial(wanted.name())));
    }
}
