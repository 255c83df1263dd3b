package io.stoker.server.api.lab;

import io.stoker.model.JobSpec;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.server.api.policy.AdmissionFields;
import io.stoker.server.http.SettingFields;
import io.stoker.spec.document.Fields;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The section `queues`.
final class QueueSection {

    private static final FileKeys<QueueSpec> KEYS = new FileKeys<>(QueueSettings.TABLE, true);
    private static final String MODE = "hardBudget";
    private static final String OWNS = "owns";

    private final LabPlan plan;
    private final AdmissionFields admission;
    private final boolean belowUse;
    private final SortedMap<String, QueueSpec> before = new TreeMap<>();
    private final SortedMap<String, QueueSpec> after;

    QueueSection(LabPlan plan, AdmissionFields admission, boolean belowUse) {
        this.plan = plan;
        this.admission = admission;
        this.belowUse = belowUse;
        plan.views.queues().forEach(queue -> before.put(queue.name(), queue));
        this.after = new TreeMap<>(before);
    }

    /// A budget's mode is always written, because its default depends on the budget's age.
    static Map<String, Object> write(QueueSpec queue) {
        return KEYS.write(
                queue,
                row ->
                        row.key().equals(MODE)
                                ? QueueSettings.hasBudget(queue)
                                : !QueueSettings.TABLE.isDefault(queue, row));
    }

    void read(Map<String, Fields> queues) {
        queues.forEach((name, fields) -> {
            Map<String, String> values = KEYS.read(fields);
            admission.requireGroups(name, values, fields);
            want(name, values, fields);
        });
        for (String name : before.keySet()) {
            if (queues.containsKey(name)) {
                continue;
            }
            if (!name.equals(JobSpec.DEFAULT_QUEUE) && plan.deletes("queue", name)) {
                after.remove(name);
            }
        }
        addCommands();
    }

    /// Reads the `spec` of a queue as the API shows it.
    void readShown(String name, Fields spec) {
        Map<String, String> values = SettingFields.read(QueueSettings.TABLE, "", spec);
        spec.map("admission").ifPresent(inner -> values.putAll(admission.read(name, inner)));
        want(name, values, spec);
        addCommands();
    }

    private void want(String name, Map<String, String> values, Fields fields) {
        KEYS.merged(
                        fields,
                        () -> {
                            QueueSpec known = plan.prune ? null : before.get(name);
                            return QueueSettings.merge(
                                    known == null ? new QueueSpec(name, false) : known, values);
                        })
                .ifPresent(wanted -> {
                    after.put(name, wanted);
                    plan.keeps(
                            "queue " + name,
                            KEYS.write(
                                            wanted,
                                            row ->
                                                    !values.containsKey(row.key())
                                                            && !row.key().equals(MODE)
                                                            && !QueueSettings.TABLE.isDefault(
                                                                    wanted, row))
                                    .keySet());
                });
    }

    private void addCommands() {
        boolean nodesAreTaken =
                after.values().stream()
                        .anyMatch(queue ->
                                !queue.owns().isEmpty()
                                        && !queue.owns().equals(known(queue.name()).owns()));
        for (QueueSpec known : before.values()) {
            QueueSpec wanted = after.get(known.name());
            if (nodesAreTaken
                    && !known.owns().isEmpty()
                    && (wanted == null || !wanted.owns().equals(known.owns()))) {
                change(LabPlan.Phase.RELEASE, known.name(), Map.of(OWNS, "none"));
            }
        }
        after.values().stream()
                .filter(queue -> !queue.equals(before.get(queue.name())))
                .forEach(this::put);
        // Children go before their parents.
        for (String name : before.reversed().keySet()) {
            if (!after.containsKey(name)) {
                plan.add(LabPlan.Phase.DELETE, at -> new Command.DeleteQueue(at, name, plan.by));
            }
        }
        before.keySet().forEach(this::noteLosses);
    }

    private QueueSpec known(String name) {
        return before.getOrDefault(name, new QueueSpec(name, false));
    }

    private void put(QueueSpec wanted) {
        String name = wanted.name();
        SortedMap<String, String> values = QueueSettings.TABLE.difference(known(name), wanted);
        values.remove(MODE);
        if (QueueSettings.hasBudget(wanted)) {
            values.put(MODE, Boolean.toString(wanted.limits().hardBudget()));
        }
        change(LabPlan.Phase.SET, name, values);
        plan.describe(
                "queue",
                name,
                !before.containsKey(name),
                write(known(name)),
                write(wanted),
                KEYS.texts(new QueueSpec(name, false)));
    }

    private void change(LabPlan.Phase phase, String name, Map<String, String> values) {
        plan.add(
                phase,
                at ->
                        new ChangeSettings(
                                at,
                                ChangeSettings.Kind.QUEUE,
                                name,
                                new TreeMap<>(values),
                                true,
                                belowUse,
                                plan.by));
    }

    /// Members are inherited, so a queue that the file does not change may lose some too.
    private void noteLosses(String name) {
        if (!(after.get(name) instanceof QueueSpec wanted)) {
            plan.losses.add("queue %s is deleted: nobody can submit to it".formatted(name));
            return;
        }
        List<String> had = QueueAdmission.of(name, before::get).members();
        List<String> has = QueueAdmission.of(name, after::get).members();
        List<String> lost = had.stream().filter(member -> !has.contains(member)).toList();
        if (had.isEmpty() && !has.isEmpty()) {
            plan.losses.add(
                    "queue %s was open to all, and admits only %s"
                            .formatted(name, String.join(", ", has)));
        } else if (!has.isEmpty() && !lost.isEmpty()) {
            plan.losses.add("queue %s no longer names %s".formatted(name, String.join(", ", lost)));
        }
        if (wanted.paused() && !known(name).paused()) {
            plan.losses.add("queue %s is paused: none of its jobs starts".formatted(name));
        }
    }
}
