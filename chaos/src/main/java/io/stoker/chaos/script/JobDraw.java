package io.stoker.chaos.script;

import io.stoker.model.feature.PodJob;
import io.stoker.model.gang.OnePerNode;
import java.util.ArrayList;
import java.util.List;

/// Draws one job file, with `; ` between its keys.
final class JobDraw {

    private final Choices draw;
    private final List<String> keys = new ArrayList<>();

    private JobDraw(Choices draw, int seconds) {
        this.draw = draw;
        keys.add(
                "workload: {executor: compute, duration_ms: "
                        + seconds * 1_000
                        + (draw.uses(Feature.FAILING_JOBS, 0.1) ? ", exit_code: 1}" : "}"));
        if (!draw.queues().isEmpty() && draw.chance(0.85)) {
            keys.add("queue: " + draw.oneOf(draw.queues()));
        }
    }

    /// A short job with a time limit.
    static String small(Choices draw) {
        int seconds = 180 + draw.below(180);
        var job = new JobDraw(draw, seconds);
        job.keys.add("gpus: " + draw.oneOf(1, 1, 2));
        job.keys.add("time: {limit: " + (seconds + 20) + "s}");
        return String.join("; ", job.keys);
    }

    /// A gang with `retries.scope: worker`.
    static String replaced(Choices draw) {
        var job = new JobDraw(draw, 600);
        int group = draw.oneOf(1, 1, 2);
        int workers = group == 1 ? 3 : 4;
        job.keys.add("workers: " + workers);
        job.keys.add("gpus: " + job.gpus());
        job.add(Feature.ELASTIC, 0.6, "elastic: {min: 2, max: 4, step: " + group + "}");
        job.add(
                Feature.TOPOLOGY,
                0.5,
                "topology: {required: rack}",
                "topology: {required: cluster, spares: 1}");
        job.time(1_200);
        job.options(0);
        job.keys.removeIf(key -> key.startsWith("retries:"));
        job.keys.add("retries: {scope: worker, hangTimeout: 1m, group: " + group + "}");
        if (job.keys.stream().anyMatch(key -> key.contains("spares"))) {
            job.keys.set(0, "run: [python3, -m, stoker.warm, train.py]");
        }
        return String.join("; ", job.keys);
    }

    /// A job that stands for Kubernetes pods.
    static String pods(Choices draw) {
        var job = new JobDraw(draw, 400);
        job.keys.set(0, "workload: {executor: pods, duration_ms: 400000}");
        job.keys.add(
                draw.oneOf(
                        "gpus: 1",
                        "workers: 3; gpus: " + draw.oneOf(1, 2),
                        "roles: [{name: head, gpus: 1%s}, {name: rest, workers: 2, gpus: 1%s}]"
                                .formatted(job.roleSelector(), job.roleSelector())));
        job.keys.add("priority: " + draw.oneOf(100, 500, 900));
        job.keys.add("time: {limit: 450s}");
        job.keys.add(
                "labels: {%s: \"%s\", %s: \"%s\"}"
                        .formatted(
                                PodJob.NEVER_PREEMPTS,
                                draw.chance(0.3),
                                OnePerNode.LABEL,
                                draw.chance(0.2)));
        job.add(Feature.TOPOLOGY, 0.5, "topology: {required: rack}", "topology: {preferred: rack}");
        return String.join("; ", job.keys);
    }

    /// @param number of the job; it may depend on those with lower numbers
    static String any(Choices draw, int number) {
        int seconds = draw.busy ? 200 : draw.oneOf(45, 240, 500, 1_000);
        var job = new JobDraw(draw, seconds);
        job.size(seconds);
        job.options(number);
        return String.join("; ", job.keys);
    }

    private void size(int seconds) {
        int workers = draw.oneOf(1, 1, 1, 2, 2, 3);
        boolean roles = draw.uses(Feature.ROLES, 0.15);
        boolean programs = roles && seconds >= 240;
        boolean elastic = !roles && draw.uses(Feature.ELASTIC, 0.3);
        if (roles) {
            keys.add(roles(workers, programs));
        } else {
            keys.add("workers: " + workers);
            keys.add("gpus: " + gpus());
            add(
                    Feature.NAMED_RESOURCES,
                    0.3,
                    "requests: {efa: 1}",
                    "requests: {efa: 2}",
                    "requests: {efa: 1, fpga: 1}");
            if (draw.uses(Feature.RIGHT_SIZING, 0.3)) {
                keys.addAll(List.of("cpus: 12", "memory: 90GiB", "rightSize: true"));
            } else {
                add(Feature.HOST_RESOURCES, 0.4, "cpus: 10", "cpus: 30", "memory: 200GiB");
            }
        }
        if (elastic) {
            keys.add(
                    "elastic: {min: 1, max: %s, pause: %ss}"
                            .formatted(workers + 2, draw.oneOf(0, 90)));
        } else {
            add(Feature.ARRAYS, 0.15, "array: 1-3", "array: 1-4%2", "array: 1-2%1");
        }
        add(
                Feature.TOPOLOGY,
                0.3,
                "topology: {%s}"
                        .formatted(
                                draw.oneOf(
                                        "required: rack",
                                        "preferred: rack",
                                        "preferred: node, preferredFor: 6m",
                                        roles ? "required: node" : "required: cluster, spares: 1",
                                        elastic || programs
                                                ? "required: rack"
                                                : draw.oneOf(
                                                        "exclusive: node", "apart: {key: db}"))));
        if (!roles && !elastic) {
            add(
                    Feature.TOPOLOGY,
                    0.4,
                    "onePerNode: true",
                    "onePerNode: true; split: [gpus, cpus]",
                    "wholeNodes: true");
        }
        time(elastic ? seconds * workers : seconds);
    }

    private String roles(int trainers, boolean programs) {
        return "roles: [{name: server, cpus: 4%s}, {name: trainer, workers: %s, gpus: 2%s}]"
                .formatted(
                        roleSelector()
                                + (programs ? ", ports: [http], retries: {scope: worker}" : ""),
                        trainers,
                        roleSelector() + (programs ? ", primary: true" : ""));
    }

    private String roleSelector() {
        return draw.uses(Feature.SELECTORS, 0.5)
                ? ", nodeSelector: \"" + draw.selector() + "\""
                : "";
    }

    private String gpus() {
        if (draw.uses(Feature.MIG, 0.2)) {
            return "{mig: "
                    + draw.oneOf("1g.10gb", "1g.20gb", "2g.20gb", "3g.40gb", "7g.80gb")
                    + "}";
        }
        if (draw.uses(Feature.SHARES, 0.25)) {
            return draw.oneOf("0.25", "0.5", "0.7");
        }
        int count = draw.busy ? draw.gpus : draw.oneOf(1, 2, 2, draw.gpus);
        return draw.uses(Feature.POOLS, 0.1)
                ? "\"" + draw.oneOf("H100", "A100") + ":" + count + "\""
                : String.valueOf(count);
    }

    private void time(int seconds) {
        if (draw.uses(Feature.DEADLINES, 0.25)) {
            keys.add(
                    "time: {limit: %ss, deadline: {in: %sm, admission: %s}%s}"
                            .formatted(
                                    seconds + 40,
                                    seconds / 60 + draw.oneOf(20, 60, 100),
                                    draw.oneOf(
                                            "preferred", "preferred", "guaranteed", "best-effort"),
                                    draw.uses(Feature.PRICES, 0.3) ? ", waitFor: cheap" : ""));
        } else if (draw.busy || draw.chance(0.4)) {
            keys.add(
                    "time: {limit: "
                            + (draw.uses(Feature.FAILING_JOBS, 0.2) ? seconds / 2 : seconds * 3 / 2)
                            + "s}");
        } else if (draw.chance(0.6)) {
            keys.add("time: {expected: " + seconds / draw.oneOf(1, 3) + "s}");
        }
    }

    private void options(int number) {
        keys.add("priority: " + draw.oneOf(100, 500, 900));
        keys.add("user: " + draw.oneOf("u1", "u2"));
        if (draw.uses(Feature.SELECTORS, 0.3) || draw.busy && draw.chance(0.5)) {
            keys.add("nodeSelector: \"" + draw.selector() + "\"");
        }
        add(Feature.RESERVATIONS, 0.15, "reservation: kept");
        add(
                Feature.CHECKPOINTS,
                0.6,
                "checkpoint: {resumes: true, onNotice: true, grace: 25s}",
                "checkpoint: {resumes: true, every: 2m}",
                "checkpoint: {signal: USR1, grace: 10s}",
                "checkpoint: {signal: USR1, resumes: true}");
        add(
                Feature.PROTECTED_JOBS,
                0.25,
                "preemption: {preemptible: false}",
                "preemption: {minRun: 4m}");
        add(Feature.SCHEDULES, 0.1, "begin: +8m");
        add(Feature.FAILING_JOBS, 0.5, "retries: {hangTimeout: 1m}");
        if (draw.uses(Feature.IMAGES, 0.2) || draw.uses(Feature.CAPABILITIES, 0.4)) {
            keys.set(0, "run: [train]");
            keys.add("image: registry.example/train:" + draw.below(2));
        }
        if (number > 0) {
            add(
                    Feature.DEPENDENCIES,
                    0.15,
                    "dependencies: \""
                            + draw.oneOf("after", "afterany", "afterok")
                            + ":@j"
                            + draw.below(number)
                            + "\"");
        }
    }

    private void add(Feature feature, double probability, String... alternatives) {
        if (draw.uses(feature, probability)) {
            keys.add(draw.oneOf(alternatives));
        }
    }
}
