package io.stoker.chaos.script;

import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.state.Policies;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Draws the experiment: nodes, policies, queues, pools and services.
final class ClusterDraw {

    private final Choices draw;
    private final List<String> lines = new ArrayList<>();

    ClusterDraw(Choices draw) {
        this.draw = draw;
    }

    /// {@return order, place, backfill, preemption, defragment and elastic}
    static List<String> policy(Choices draw) {
        String order =
                draw.busy || draw.chance(0.35)
                        ? draw.oneOf("priority", "priority", "fifo")
                        : draw.oneOf(Policies.orderNames());
        String backfill = draw.oneOf("none", "none", "easy", "easy", "conservative");
        String preemption =
                draw.chance(draw.busy ? 0.8 : 0.3)
                        ? "off"
                        : Policies.knowsPriorities(order)
                                ? draw.oneOf("priority", "order")
                                : "order";
        return List.of(
                order,
                draw.chance(0.4) ? "best-fit" : draw.oneOf(Policies.placementNames()),
                backfill,
                preemption,
                Policies.movesGoWith(backfill) ? draw.oneOf("on", "off") : "off",
                String.valueOf(draw.chance(0.6)));
    }

    List<String> lines() {
        lines.add(
                "cluster: {nodes: "
                        + draw.nodes
                        + ", gpus: "
                        + draw.gpus
                        + ", racks: 2"
                        + (draw.has(Feature.NAMED_RESOURCES)
                                ? ", resources: {efa: 3, fpga: 1}}"
                                : "}"));
        policies();
        add(draw.chance(0.5), "startup: " + draw.oneOf("1s", "4s"));
        add(draw.chance(0.5), "stop: " + draw.oneOf("2s", "15s"));
        add(draw.chance(0.5), "commitDelay: " + draw.oneOf("3ms", "40ms"));
        add(
                draw.uses(Feature.FAULTS, 0.85),
                "failures: "
                        + (draw.chance(0.4)
                                ? "{profile: llama3, rate: 1500, repair: 12m, precursors: 0.6}"
                                : "{profile: none, lease: 8s}"));
        add(draw.has(Feature.PRICES), "prices: {H100: 3, byHour: {1-2: 0.4}}");
        add(
                draw.uses(Feature.POWER, 0.3),
                "powerBudgets: [{level: cluster, watts: " + (draw.nodes * draw.gpus * 550) + "}]");
        add(
                draw.has(Feature.POOLS),
                "pools: {cloud: {min: %s, max: %s, gpus: %s, type: %s, boot: 90s, bootFailures: %s%s%s}}"
                        .formatted(
                                draw.oneOf(0, 0, 1),
                                draw.oneOf(2, 3),
                                draw.gpus,
                                draw.oneOf("H100", "A100"),
                                draw.oneOf("0", "0", "0.25"),
                                draw.uses(Feature.NAMED_RESOURCES, 0.5)
                                        ? ", resources: {efa: 2}"
                                        : "",
                                draw.disksSurvive ? ", disksSurvive: true" : ""));
        add(
                draw.has(Feature.SERVICES),
                "services: {chat: {gpus: %s, memory: 8GiB, rightSize: true, replicas: {min: %s, max: 4, target: {rate: 8}}, load: {rates: [4, 30, 0, 14], step: 14m}}}"
                        .formatted(draw.oneOf("0.5", "1", "2"), draw.below(3)));
        if (!draw.busy && !draw.has(Feature.CAPABILITIES) && draw.chance(0.2)) {
            lines.add(
                    "workload: {generate: poisson, jobs: 15, jobsPerMinute: 0.5, meanDuration: 12m, sizes: [1, 2, 2x1, 2x2], priorities: [100, 900], elasticShare: 0.3}");
            lines.add("checkpoint: " + draw.oneOf("none", "notice", "3m", "auto"));
        }
        add(!draw.queues().isEmpty(), "queues:");
        draw.queues().forEach(this::queue);
        reservations();
        return lines;
    }

    private void policies() {
        var values = policy(draw).iterator();
        Stream.of("order", "place", "backfill", "preemption", "defragment", "elastic")
                .forEach(key -> lines.add(key + ": " + values.next()));
        add(draw.chance(0.1), "strict: true");
        add(draw.chance(0.1), "backfillDepth: 2");
        add(draw.chance(0.3), "reserveAfter: " + draw.oneOf("0s", "2m", "30m"));
        add(draw.chance(0.5), "recovery: " + draw.oneOf(PolicySpec.RECOVERY_MODES));
        add(draw.chance(0.4), "health: " + draw.oneOf("act", "act", "record"));
    }

    private void queue(String name) {
        int total = draw.nodes * draw.gpus;
        lines.add("  " + name + ":");
        lines.add("    weight: " + draw.oneOf(1, 2, 5));
        if (draw.uses(Feature.QUOTAS, name.contains("/") ? 0.3 : 0.85)) {
            lines.add("    quota: " + total / draw.oneOf(2, 2, 4));
            add(draw.chance(0.3), "    borrow: " + draw.oneOf(0, 2));
            add(draw.chance(0.2), "    lend: " + draw.oneOf(0, 2));
        }
        add(
                draw.uses(Feature.LIMITS, 0.6),
                "    "
                        + draw.oneOf(
                                "maxGpus: " + total * 3 / 4,
                                "maxGpusPerUser: " + total / 2,
                                "maxJobs: 3",
                                "maxJobsPerUser: 2"));
        if (draw.uses(Feature.BUDGETS, 0.4)) {
            lines.add("    " + draw.oneOf("budget: 10", "budgetDollars: 35", "budgetPerUser: 6"));
            lines.add("    budgetWindow: 1h");
            lines.add("    budgetMode: soft");
        }
        add(draw.uses(Feature.QUEUES, 0.15), "    order: " + draw.oneOf("fifo", "sjf"));
        add(draw.uses(Feature.QUEUES, 0.15), "    place: spread");
    }

    private void reservations() {
        boolean maintenance = draw.uses(Feature.MAINTENANCE, 0.6);
        add(draw.has(Feature.RESERVATIONS) || maintenance, "reservations:");
        add(
                draw.has(Feature.RESERVATIONS),
                "  - {name: kept, start: %sm, duration: %sm, %s}"
                        .formatted(
                                draw.oneOf(0, 25, 150),
                                draw.oneOf(20, 90),
                                draw.oneOf(
                                        "gpus: " + draw.gpus,
                                        "rack: rack-0001",
                                        "nodes: [node-00000]",
                                        "nodes: [\"node-00000:1-2\"]")));
        add(
                maintenance,
                "  - {name: repair, kind: maintenance, start: %sm, duration: 25m, rack: rack-0000}"
                        .formatted(draw.oneOf(12, 50)));
    }

    private void add(boolean wanted, String line) {
        if (wanted) {
            lines.add(line);
        }
    }
}
