package io.stoker.chaos.script;

import io.stoker.model.health.FaultKind;
import java.util.ArrayList;
import java.util.List;

/// Gangs that leave files, the jobs that read them, and nodes that are lost in between.
record ResultDraw(Choices draw) {
    private static final String WORK = "workload: {executor: compute, duration_ms: 70000}; gpus: 1";

    List<Step> steps(long seed) {
        var steps =
                new ArrayList<>(List.of(new Step(1, "results %d 3000".formatted(seed % 1_000))));
        for (int number = 0; number < 4; number++) {
            String writer = "writer" + number;
            int at = 1 + draw.below(1 + 500 * number);
            steps.add(
                    new Step(
                            at,
                            "submit %s %s; workers: %d"
                                    .formatted(writer, WORK, 1 + draw.below(3))));
            for (String kind : List.of("afterok", draw.oneOf("afterok", "afterany"))) {
                steps.add(
                        new Step(
                                at + 1 + draw.below(400),
                                "submit reader %s; dependencies: \"%s:@%s\""
                                        .formatted(WORK, kind, writer)));
            }
            steps.add(
                    new Step(
                            at + 60 + draw.below(200),
                            draw.oneOf(
                                    "break %s %s 300"
                                            .formatted(draw.fixedNode(), FaultKind.NODE_SILENT),
                                    "rerun " + writer,
                                    "failover")));
        }
        return steps;
    }
}
