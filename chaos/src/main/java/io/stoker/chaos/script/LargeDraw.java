package io.stoker.chaos.script;

import java.util.ArrayList;
import java.util.List;

/// Draws a trial at size: hundreds of nodes full of small jobs, a gang that needs most of them, and
/// enough later jobs to starve it.
final class LargeDraw {
    /// One seed in so many.
    private static final int EVERY = 50;

    private static final int GPUS = 8;
    private static final int RACKS = 8;

    /// The small jobs start in this many seconds, and so end at as many different times.
    private static final int FILL_SECONDS = 512;

    private final Choices draw;
    private final int nodes;
    private final boolean quotas;
    private final boolean conservative;
    private final List<String> lines = new ArrayList<>();

    LargeDraw(long seed) {
        draw = new Choices(seed);
        nodes = draw.oneOf(256, 320);
        quotas = draw.chance(0.4);
        conservative = seed / EVERY % 6 == 3;
        lines.add("seed: " + seed);
    }

    static boolean is(long seed) {
        return seed % EVERY == EVERY - 1;
    }

    List<String> lines() {
        int total = nodes * GPUS;
        lines.add("cluster: {nodes: %d, gpus: %d, racks: %d}".formatted(nodes, GPUS, RACKS));
        lines.add("order: " + draw.oneOf("priority", "fifo"));
        String backfill = draw.oneOf("easy", "easy", "easy", "none");
        lines.add("backfill: " + (conservative ? "conservative" : backfill));
        if (conservative) {
            // Beside windows, each further reserved start costs a search of the whole cluster.
            lines.add("backfillDepth: 2");
        }
        lines.add("reserveAfter: 2m");
        lines.add("preemption: off");
        if (quotas) {
            lines.add(
                    "queues: {a: {quota: %d}, b: {quota: %d}}".formatted(total * 7 / 8, total / 8));
        }
        lines.add("reservations:");
        for (int number = draw.below(3); number >= 0; number--) {
            lines.add(
                    "  - {name: w%d, %sstart: %s, duration: 10m, rack: rack-000%d}"
                            .formatted(
                                    number,
                                    draw.oneOf("kind: maintenance, ", ""),
                                    draw.oneOf("30d", "30d", "45m", "20m"),
                                    number));
        }
        lines.add(new Step(0, "plan-on-demand").line());
        for (int at = 1; at <= FILL_SECONDS; at++) {
            small(at, total / FILL_SECONDS, "");
        }
        int workers = nodes * draw.oneOf(5, 6) / RACKS;
        submit(
                FILL_SECONDS + 5,
                "a",
                60,
                draw.oneOf(
                                "workers: %d; gpus: 8".formatted(workers),
                                "workers: %d; gpus: 4".formatted(2 * workers))
                        + selector());
        for (int part = 0; part < 4; part++) {
            small(FILL_SECONDS + 10 + part, total / 2, selector());
        }
        return lines;
    }

    private String selector() {
        return draw.chance(0.3) ? "; nodeSelector: \"!rack=rack-0007\"" : "";
    }

    private void small(int at, int tasks, String selector) {
        submit(at, "b", FILL_SECONDS + 30, "gpus: 1; array: 1-" + tasks + selector);
    }

    private void submit(int at, String queue, int seconds, String keys) {
        lines.add(
                new Step(
                                at,
                                "submit j%d workload: {executor: compute, duration_ms: %d}; time: {limit: %ds}; %s%s"
                                        .formatted(
                                                at,
                                                1_000 * seconds,
                                                seconds + 20,
                                                keys,
                                                quotas ? "; queue: " + queue : ""))
                        .line());
    }
}
