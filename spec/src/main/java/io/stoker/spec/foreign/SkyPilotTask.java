package io.stoker.spec.foreign;

import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.Note;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// SkyPilot's task file. Its `run` runs once on each node, as `run` does here.
final class SkyPilotTask {

    /// SkyPilot's variables, from ours. Of the nodes' addresses only the first is known.
    private static final String VARIABLES =
            """
            export SKYPILOT_NODE_RANK=$STOKER_RANK SKYPILOT_NUM_NODES=$STOKER_WORLD_SIZE
            export SKYPILOT_NODE_IPS=$MASTER_ADDR SKYPILOT_NUM_GPUS_PER_NODE=$STOKER_GPUS
            export SKYPILOT_TASK_ID=$STOKER_JOB_ID
            """;

    private SkyPilotTask() {}

    /// {@return the task, or the pipeline of tasks that several documents are}
    static Imported read(List<Tree> documents) {
        List<Note> notes = new ArrayList<>();
        List<Json> jobs = new ArrayList<>();
        String pipeline = "pipeline";
        for (Tree document : documents) {
            Keys task = Keys.of(document, notes);
            boolean nameAlone = documents.size() > 1 && !task.has("run") && !task.has("resources");
            if (nameAlone) {
                pipeline = task.text("name").orElse(pipeline);
            } else {
                jobs.add(task(task));
            }
            task.finish();
        }
        return new Imported(jobs.size() == 1 ? jobs.getFirst() : pipeline(pipeline, jobs), notes);
    }

    /// Tasks of a pipeline run one after the other.
    private static Json pipeline(String name, List<Json> jobs) {
        Map<String, Json> all = new LinkedHashMap<>();
        String before = "";
        for (Json job : jobs) {
            Map<String, Json> keys = new LinkedHashMap<>(job.fields());
            Json own = keys.remove("name");
            String called =
                    own == null || all.containsKey(own.text())
                            ? "task" + (all.size() + 1)
                            : own.text();
            if (!before.isEmpty()) {
                keys.put("needs", new Json.Arr(List.of(Json.of(before))));
            }
            all.put(called, new Json.Obj(keys));
            before = called;
        }
        return new JobDraft().put("name", name).put("jobs", new Json.Obj(all)).build();
    }

    private static Json task(Keys task) {
        JobDraft job = new JobDraft().put("name", task.text("name"));
        job.putCount("workers", task.whole("num_nodes", 1), 1);
        resources(task.at("resources"), job);
        if (task.text("workdir").isPresent()) {
            job.put("workdir", task.text("workdir"));
            task.approximated("workdir", "`workdir`: it is not copied, nodes must see it");
        }
        job.putPairs("env", task.pairs("envs"));
        task.leftOut("secrets", "pass them on from your shell: `stoker submit -e NAME`");
        task.leftOut("file_mounts", "workers see the files of their nodes; copy others in `run`");
        task.leftOut("volumes", "workers see the files of their nodes");
        task.leftOut("service", "services are jobs with `kind: service`, without replicas");
        String run = task.text("run").orElse("");
        String setup = task.text("setup").orElse("");
        if (!setup.isBlank()) {
            task.approximated("setup", "`run`: it comes first at each start, not once a cluster");
            run = "(\n" + ended(setup) + ") || exit\n" + run;
        }
        if (run.contains("SKYPILOT_")) {
            if (run.contains("SKYPILOT_NODE_IPS")) {
                task.approximated("run", "SKYPILOT_NODE_IPS holds the first node's address alone");
            }
            run = VARIABLES + run;
        }
        return job.put("run", run).build();
    }

    private static String ended(String text) {
        return text.endsWith("\n") ? text : text + "\n";
    }

    private static void resources(Keys resources, JobDraft job) {
        List<String> accelerators = new ArrayList<>(accelerators(resources));
        for (String choice : List.of("ordered", "any_of")) {
            for (Keys one : resources.each(choice)) {
                accelerators.addAll(accelerators(one));
            }
            if (resources.has(choice)) {
                resources.approximated(
                        choice, "`gpus.type`: the GPUs of all choices, in their order");
            }
        }
        gpus(accelerators, resources, job);
        amount(resources, "cpus", "").ifPresent(cores -> job.put("cpus", new Json.Num(cores)));
        amount(resources, "memory", "GiB").ifPresent(size -> job.put("memory", size));
        job.putPairs("labels", resources.pairs("labels"));
        Keys recovery = resources.at("job_recovery");
        job.put("retries", Json.of(recovery.whole("max_restarts_on_errors", 0)));
        recovery.meaningless("strategy");
        resources.meaningless("use_spot", "autostop", "infra", "cloud", "region", "zone");
        resources.leftOut("instance_type", "say `gpus`, `cpus` and `memory`");
        resources.leftOut("image_id", "workers run in the environment of their nodes");
        resources.leftOut("disk_size", "say `scratch: SIZE` where nodes offer it");
        resources.leftOut("ports", "workers share the network of their node");
    }

    /// {@return GPUs such as `H100:8`}
    private static List<String> accelerators(Keys resources) {
        Optional<Tree> value = resources.tree("accelerators");
        if (value.isPresent() && value.get() instanceof Tree.Entries) {
            List<String> all = new ArrayList<>();
            Keys map = resources.at("accelerators");
            for (String name : resources.texts("accelerators")) {
                all.add(name + map.text(name).map(count -> ":" + count).orElse(""));
            }
            return all;
        }
        return resources.texts("accelerators");
    }

    private static void gpus(List<String> accelerators, Keys resources, JobDraft job) {
        if (accelerators.isEmpty()) {
            return;
        }
        List<String> types = new ArrayList<>();
        List<String> counts = new ArrayList<>();
        for (String one : accelerators) {
            String[] parts = one.split(":", 2);
            types.add(parts[0].toUpperCase(java.util.Locale.ROOT));
            counts.add(parts.length > 1 ? parts[1] : "1");
        }
        if (counts.stream().distinct().count() > 1) {
            resources.approximated("accelerators", "`gpus`: as many of each type as of the first");
        }
        if (types.stream().distinct().count() == 1) {
            job.put("gpus", types.getFirst() + ":" + counts.getFirst());
        } else {
            Json names = new Json.Arr(types.stream().distinct().map(Json::of).toList());
            job.putIn("gpus", "type", names);
            job.putIn("gpus", "count", new Json.Num(counts.getFirst()));
        }
    }

    /// {@return the number in `4` or `4+`}
    private static Optional<String> amount(Keys resources, String key, String unit) {
        Optional<String> text = resources.text(key);
        Optional<String> number =
                text.map(all -> all.replaceFirst("(?i)(\\+|gb)$", ""))
                        .filter(some -> some.matches("\\d+(\\.\\d+)?"));
        if (text.isPresent() && number.isEmpty()) {
            resources.leftOut(key, "expected a number such as 4 or 4+");
        }
        return number.map(some -> some + unit);
    }
}
