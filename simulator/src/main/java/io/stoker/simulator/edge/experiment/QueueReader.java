package io.stoker.simulator.edge.experiment;

import io.stoker.model.JobSpec;
import io.stoker.model.NodeSelector;
import io.stoker.model.NodeSpec;
import io.stoker.model.QueueAdmission;
import io.stoker.model.QueueSpec;
import io.stoker.model.cost.QueueLimits;
import io.stoker.scheduler.state.Policies;
import io.stoker.spec.document.Tree;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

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
/// Further keys: `budgetDollars`, `maxGpus`, `maxJobs`, `maxGpusPerUser`. Each job without a
/// recorded queue goes to a queue that the seed draws; one with `jobs: 0` gets none.
final class QueueReader {

    private static final List<String> KEYS =
            List.of(
                    "weight",
                    "quota",
                    "borrow",
                    "lend",
                    "maxGpus",
                    "maxJobs",
                    "maxGpusPerUser",
                    "maxJobsPerUser",
                    "budget",
                    "budgetWindow",
                    "budgetDollars",
                    "order",
                    "place",
                    "nodeSelector",
                    "priority",
                    "jobs");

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
        long microDollars = 1_000 * gpus(fields, "budgetDollars", 0);
        long window = fields.duration("budgetWindow").orElse(0);
        if (microDollars > 0 && window == 0) {
            throw new ExperimentException(
                    fields.at("budgetDollars"),
                    "budgetDollars: expected budgetWindow beside it, such as 7d");
        }
        try {
            return new QueueSpec(name, false)
                    .toBuilder()
                            .weight((int) fields.whole("weight", 1, QueueSpec.MAX_WEIGHT).orElse(1))
                            .quotaGpuMilli(gpus(fields, "quota", 0))
                            .borrowGpuMilli(gpus(fields, "borrow", QueueSpec.UNLIMITED))
                            .lendGpuMilli(gpus(fields, "lend", QueueSpec.UNLIMITED))
                            .maxGpuMilli(gpus(fields, "maxGpus", 0))
                            .maxJobsRunning(
                                    (int) fields.whole("maxJobs", 0, QueueSpec.MAX_JOBS).orElse(0))
                            .maxGpuMilliPerUser(gpus(fields, "maxGpusPerUser", 0))
                            .maxJobsPerUser(
                                    (int)
                                            fields.whole("maxJobsPerUser", 0, QueueSpec.MAX_JOBS)
                                                    .orElse(0))
                            .budgetGpuMillis(3_600 * gpus(fields, "budget", 0))
                            .budgetWindowMillis(
                                    microDollars > 0 && fields.text("budget").isEmpty()
                                            ? 0
                                            : window)
                            .limits(
                                    QueueLimits.NONE.withBudget(
                                            microDollars, microDollars > 0 ? window : 0))
                            .admission(admission(fields))
                            .order(fields.oneOf("order", Policies.ownOrderNames()).orElse(""))
                            .place(fields.oneOf("place", Policies.placementNames()).orElse(""))
                            .build();
        } catch (IllegalArgumentException contradiction) {
            throw new ExperimentException(fields.mark(), "queues: " + contradiction.getMessage());
        }
    }

    /// {@return the number under the key in thousandths; `otherwise` when it is absent}
    private static long gpus(Section fields, String key, long otherwise) {
        Optional<String> text = fields.text(key);
        if (text.isEmpty() || text.get().equals("any") && otherwise < 0) {
            return otherwise;
        }
        try {
            BigDecimal milli = new BigDecimal(text.get()).movePointRight(3);
            if (milli.signum() >= 0
                    && milli.compareTo(BigDecimal.valueOf(QueueSpec.MAX_GPU_MILLI)) <= 0) {
                return milli.longValueExact();
            }
        } catch (ArithmeticException notAThousandth) {
            // Said below.
        } catch (NumberFormatException notANumber) {
            // Said below.
        }
        throw fields.wrong(key, "a number such as 8 or 0.5");
    }

    private static QueueAdmission admission(Section fields) {
        String nodes = fields.text("nodeSelector").orElse("");
        if (!nodes.isEmpty()) {
            NodeSelector.parse(nodes);
        }
        OptionalInt priority =
                fields.whole("priority", -JobSpec.MAX_PRIORITY, JobSpec.MAX_PRIORITY).stream()
                        .mapToInt(Math::toIntExact)
                        .findAny();
        return admission(nodes, priority);
    }

    static QueueAdmission admission(String nodes, OptionalInt priority) {
        return new QueueAdmission(
                List.of(), OptionalInt.empty(), 0, 0, 0, 0, 0, 0, nodes, priority);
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
