package io.stoker.chaos.script;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Draws a script in which one user takes the keys of jobs to their extremes, and every worker uses
/// up its grace period. The queue `team` must still get its quota, its reservation and its budget.
final class GreedyDraw {

    private static final int EVERY = 20;
    private static final int HOUR_SECONDS = 3_600;

    private final long seed;
    private final Choices draw;
    private final List<Step> steps = new ArrayList<>();

    GreedyDraw(long seed) {
        this.seed = seed;
        draw = new Choices(seed);
    }

    static boolean is(long seed) {
        return seed % EVERY == 13;
    }

    List<String> lines() {
        boolean preempts = draw.chance(0.8);
        boolean limited = draw.chance(0.4);
        boolean hard = seed / EVERY % 4 == 2;
        var lines =
                new ArrayList<>(
                        List.of(
                                "seed: " + seed,
                                "cluster: {nodes: 4, gpus: 8, racks: 2}",
                                "order: " + draw.oneOf("priority", "priority", "fair"),
                                "backfill: " + draw.oneOf("none", "none", "easy", "conservative"),
                                "preemption: " + (preempts ? "priority" : "off"),
                                "elastic: " + draw.chance(0.5),
                                "stop: 24h",
                                "queues:",
                                // Without preemption, only a limit on borrowing protects the other
                                // quota.
                                "  greedy: {quota: 8%s%s}"
                                        .formatted(
                                                preempts ? "" : ", borrow: 0",
                                                limited || hard
                                                        ? ", budget: 60, budgetWindow: 24h, budgetMode: soft"
                                                        : ""),
                                "  team: {quota: 24, budget: 10, budgetWindow: 24h, budgetMode: soft}",
                                "reservations:",
                                "  - {name: paper, start: 150m, duration: 30m, nodes: [node-00000]}"));
        steps.add(new Step(0, "plan-on-demand"));
        if (hard) {
            steps.add(new Step(0, "hard-budget greedy"));
            steps.add(
                    new Step(
                            1,
                            "submit open workload: {executor: compute, duration_ms: 40000000}; queue: greedy; gpus: 8; checkpoint: {grace: 24h}"));
            steps.add(new Step(10 * HOUR_SECONDS, "force open"));
        } else if (limited) {
            steps.add(new Step(0, "restrict greedy 30000 u1 1000 360 0"));
        }
        for (int number = 0; number < 8; number++) {
            int at = 1 + draw.below(number < 4 ? 60 : 4 * HOUR_SECONDS);
            steps.add(new Step(at, "submit g" + number + " " + greedy()));
            steps.add(
                    new Step(
                            at + draw.below(HOUR_SECONDS),
                            draw.oneOf("requeue g", "cancel g", "save g", "save g") + number));
            steps.add(new Step(8 * HOUR_SECONDS, "force g" + number));
        }
        // Together these use 8 of its 10 GPU-hours.
        for (int number = 0; number < 3; number++) {
            team(
                    600 + 6_000 * number + draw.below(600),
                    "workers: 12; gpus: 1; cpus: 16; memory: 128GiB");
        }
        team(1 + draw.below(8_000), "gpus: 8; reservation: paper");
        steps.add(new Step(1 + draw.below(3 * HOUR_SECONDS), "failover"));
        if (seed / EVERY % 4 == 3) {
            steps.addAll(new ShareDraw(draw).sweep("greedy"));
        }
        steps.stream()
                .sorted(Comparator.comparingLong(Step::seconds))
                .map(Step::line)
                .forEach(lines::add);
        return lines;
    }

    private void team(int at, String size) {
        steps.add(
                new Step(
                        at,
                        "submit t%d workload: {executor: compute, duration_ms: 600000}; queue: team; user: u2; priority: 0; time: {limit: 11m}; %s"
                                .formatted(at, size)));
    }

    private String greedy() {
        var keys =
                new ArrayList<>(
                        List.of(
                                "workload: {executor: compute, duration_ms: 20000000}",
                                "queue: greedy",
                                "priority: 1000"));
        keys.add(
                draw.oneOf(
                        "gpus: 8; array: 1-4",
                        "cpus: 128; array: 1-4",
                        "cpus: 1; memory: 1024GiB; workers: 4",
                        "gpus: 1; cpus: 120; array: 1-4",
                        "gpus: 0.51; array: 1-15; cpus: 1",
                        "gpus: 0.1; workers: 4; onePerNode: true; topology: {exclusive: node}",
                        "gpus: 0.1; array: 1-2; topology: {exclusive: rack}",
                        "gpus: 0.1; topology: {exclusive: block}",
                        "workers: 3; wholeNodes: true",
                        "gpus: 8; topology: {required: cluster, spares: 3}",
                        "gpus: 1; cpus: 64; elastic: {min: 1, max: 8}"));
        keys.add(
                draw.oneOf(
                        "time: {expected: 1s}",
                        "time: {expected: 1s, limit: 6h}",
                        "time: {limit: 1m}",
                        "time: {limit: 6h}",
                        "retries: 1000"));
        keys.add(
                draw.oneOf(
                        "checkpoint: {grace: 24h}",
                        "checkpoint: {grace: 59m}",
                        "checkpoint: {grace: 1s, resumes: true}",
                        "preemption: {preemptible: false}",
                        "preemption: {minRun: 59m}",
                        "preemption: {minRun: 59m}; checkpoint: {grace: 59m}",
                        "kind: training"));
        return String.join("; ", keys);
    }
}
