package io.stoker.chaos.script;

import io.stoker.model.health.FaultKind;
import java.util.ArrayList;
import java.util.List;

/// Sweeps with `search`, the jobs that wait for their best tasks, and what disturbs them.
record SearchDraw(Choices draw) {
    private static final String WORK = "workload: {executor: compute, duration_ms: 90000}; gpus: 1";

    List<Step> steps() {
        var steps = new ArrayList<Step>();
        for (int number = 0; number < 2; number++) {
            String sweep = "sweep" + number;
            int at = 1 + draw.below(1 + 600 * number);
            String search =
                    "metric: loss, goal: %s, stop: %s, trials: %d"
                            .formatted(
                                    draw.oneOf("min", "max"),
                                    draw.oneOf("halving", "halving", "none"),
                                    3 + draw.below(10));
            steps.add(
                    new Step(
                            at,
                            "submit %s %s; matrix: {LR: {log: [1e-5, 1]}}; search: {%s}"
                                    .formatted(sweep, WORK, search)));
            steps.add(
                    new Step(
                            at + 1 + draw.below(200),
                            "submit reader %s; dependencies: \"best:@%s\"".formatted(WORK, sweep)));
            for (int i = 0; i < 2; i++) {
                steps.add(
                        new Step(
                                at + 5 + draw.below(150),
                                draw.oneOf(
                                        "break %s %s 300"
                                                .formatted(draw.fixedNode(), FaultKind.NODE_SILENT),
                                        "requeue " + sweep,
                                        "rerun " + sweep,
                                        "reopen " + sweep,
                                        "failover")));
            }
        }
        return steps;
    }
}
