package io.stoker.chaos.script;

import io.stoker.model.command.JobChanges;
import io.stoker.model.feature.NoRequeue;
import io.stoker.model.queue.JobQueues;
import java.util.ArrayList;
import java.util.List;

/// Draws batch scripts with a partition and a QOS, some with `--no-requeue`, and what `scontrol`
/// does to them. Drawn last, so that it changes no other draw of a seed.
record SlurmDraw(Choices draw) {
    private static final String QOS = JobQueues.QOS_PREFIX + "short";

    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        steps.add(partition(0, "part"));
        steps.add(partition(0, QOS));
        steps.add(partition(600 + draw.below(1_200), "part"));
        steps.add(new Step(1 + draw.below(2_000), "pause part 300"));
        for (int number = 0; number < 8; number++) {
            String job = "b" + number;
            int at = 1 + draw.below(1_500);
            steps.add(new Step(at, "submit " + job + " " + script()));
            steps.add(new Step(at + draw.oneOf(0, 1, 100), "amend " + job + " " + change()));
            steps.add(
                    new Step(at + draw.below(600), draw.oneOf("cancel ", "save ", "save ") + job));
            steps.add(new Step(at + 300 + draw.below(1_500), "reopen " + job));
        }
        return steps;
    }

    private Step partition(int seconds, String queue) {
        return new Step(
                seconds,
                "partition %s !hostname=%s %d %d"
                        .formatted(
                                queue, draw.fixedNode(), draw.oneOf(0, 2, 4), draw.oneOf(0, 0, 2)));
    }

    private String script() {
        String others =
                draw.oneOf(
                        JobQueues.PARTITION + ": part",
                        JobQueues.QOS + ": " + QOS,
                        "%s: part, %s: %s".formatted(JobQueues.PARTITION, JobQueues.QOS, QOS));
        return String.join(
                "; ",
                "run: x",
                "launcher: batch",
                "gpus: " + draw.oneOf(1, 2),
                "time: {limit: 4m}",
                "user: " + draw.oneOf("u1", "u2"),
                "priority: " + draw.oneOf(0, 500, 900),
                draw.oneOf("queue: part", "labels: {" + others + "}", "labels: {" + others + "}"),
                draw.oneOf(
                        "array: 1-3",
                        "workers: 2",
                        "workers: 1",
                        "matrix: {rate: [1, 2]}",
                        "setup: x; setupKey: [y]"),
                draw.oneOf(
                        "env: {%s: \"1\"}".formatted(NoRequeue.VARIABLE),
                        "env: {OTHER: \"1\"}; privateEnv: [OTHER]"));
    }

    private String change() {
        return draw.oneOf(
                JobChanges.NAME + " renamed",
                JobChanges.GPUS + " 1",
                JobChanges.WORKERS + " 2",
                JobChanges.THROTTLE + " 1",
                JobChanges.LABEL + JobQueues.QOS + " " + QOS);
    }
}
