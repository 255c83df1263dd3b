package io.stoker.simulator.edge.experiment;

import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.setting.SettingRow;
import io.stoker.scheduler.state.Policies;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the `queues` of an experiment: names with what each is allowed, and how many of the jobs
/// go there.
///
/// ```yaml
/// queues:
///   prod: {weight: 3, quota: 32, lend: 16}          # GPUs; borrow and lend: any unless given
///   research: {quota: 32, maxJobsPerUser: 4, jobs: 2}       # gets two jobs for each one of prod's
///   research/vision: {budget: 500, budgetWindow: 7d, order: sjf, place: spread}      # GPU-hours
/// ```
///
/// [QueueSettings] has the other keys. Each job without a recorded queue goes to a queue that the
/// seed draws; one with `jobs: 0` gets none.
final class QueueReader {

    private static final List<String> KEYS = SettingKeys.of(QueueSettings.TABLE, List.of("jobs"));

    private static final int MOST_LOTS = 1_000;

    private QueueReader() {}

    /// {@return the queues, in the order of the file}
    static List<QueueSpec> read(Optional<Tree> tree) {
        List<QueueSpec> queues = new ArrayList<>();
        for (Tree.Entry each : section(tree)) {
            queues.add(queue(each.key(), fields(each)));
        }
        return queues;
    }

    /// {@return the queues that jobs go to, each as often as it has lots}
    static List<String> lots(Optional<Tree> tree) {
        List<String> lots = new ArrayList<>();
        for (Tree.Entry each : section(tree)) {
            long count = fields(each).whole("jobs", 0, MOST_LOTS).orElse(1);
            for (long i = 0; i < count; i++) {
                lots.add(each.key());
            }
        }
        if (lots.isEmpty()) {
            throw new ExperimentException(
                    tree.map(Tree::mark).orElseThrow(), "queues: no queue gets any jobs");
        }
        return lots;
    }

    private static List<Tree.Entry> section(Optional<Tree> tree) {
        if (tree.isEmpty()) {
            return List.of();
        }
        if (tree.get() instanceof Tree.Entries section && !section.values().isEmpty()) {
            return section.values();
        }
        throw new ExperimentException(
                tree.get().mark(), "queues: expected names, such as {research: {weight: 3}}");
    }

    private static Section fields(Tree.Entry each) {
        if (each.value() instanceof Tree.Entries section) {
            return Section.of(section, KEYS);
        }
        throw new ExperimentException(
                each.value().mark(),
                "queues: expected keys of %s such as {weight: 3}".formatted(each.key()));
    }

    private static QueueSpec queue(String name, Section fields) {
        var policies =
                Map.of(
                        "order",
                        fields.oneOf("order", Policies.ownOrderNames()).orElse(""),
                        "place",
                        fields.oneOf("place", Policies.placementNames()).orElse(""));
        try {
            Map<String, String> values = SettingKeys.read(QueueSettings.TABLE, fields, policies);
            shareWindow(fields, values);
            QueueSpec queue = QueueSettings.merge(new QueueSpec(name, false), values);
            if (!queue.admission().groups().isEmpty()) {
                throw new ExperimentException(
                        fields.at("members"),
                        "members: expected users, found @%s; a simulation has no groups"
                                .formatted(queue.admission().groups().getFirst()));
            }
            return queue;
        } catch (IllegalArgumentException contradiction) {
            throw new ExperimentException(fields.mark(), "queues: " + contradiction.getMessage());
        }
    }

    /// `budgetWindow` serves each budget that has no window of its own.
    private static void shareWindow(Section fields, Map<String, String> values) {
        String window = values.getOrDefault("budgetWindowSeconds", "0");
        for (String key : List.of("budgetDollars", "budgetPerUserGpuSeconds")) {
            SettingRow row = QueueSettings.TABLE.row(key);
            if (values.getOrDefault(key, "0").equals("0") || values.containsKey(row.windowKey())) {
                continue;
            }
            if (window.equals("0")) {
                throw new ExperimentException(
                        fields.at(row.experimentKey()),
                        row.experimentKey() + ": expected budgetWindow beside it, such as 7d");
            }
            values.put(row.windowKey(), window);
            if (!values.containsKey("budgetGpuSeconds")) {
                values.remove("budgetWindowSeconds");
            }
        }
    }

    static void requireNodes(Section experiment, List<QueueSpec> queues, List<NodeSpec> nodes) {
        for (QueueSpec queue : queues) {
            String selector = queue.admission().nodes();
            if (!selector.isEmpty() && nodes.stream().noneMatch(NodeSelector.matcher(selector))) {
                throw new ExperimentException(
                        experiment.at("queues"),
                        "queues.%s.nodeSelector: no node matches \"%s\"; name a GPU type, a label or group=NAME"
                                .formatted(queue.name(), selector));
            }
        }
    }
}
