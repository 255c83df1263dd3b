package io.stoker.spec.foreign;

import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.Note;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// SkyPilot's task file. Its `run` runs once on each node, as `run` does here.
final class SkyPilotTask {

    /// SkyPilot's variables, from ours. The file of the gang has the node of each worker.
    private static final String VARIABLES =
            """
            export SKYPILOT_NODE_RANK=$STOKER_RANK SKYPILOT_NUM_NODES=$STOKER_WORLD_SIZE
            export SKYPILOT_NUM_GPUS_PER_NODE=$STOKER_GPUS SKYPILOT_USER=$USER
            export SKYPILOT_TASK_ID=$STOKER_JOB_ID SKYPILOT_INTERNAL_JOB_ID=$STOKER_JOB_ID
            export SKYPILOT_CLUSTER_INFO='{"cluster_name": "stoker", "cloud": "Stoker", "region": null, "zone": null}'
            export SKYPILOT_NODE_IPS=$(echo "${MASTER_ADDR:-$PET_MASTER_ADDR}"; sed 's/.*"nodes":.//; s/].*//; s/"//g' "$STOKER_GANG_FILE" | tr , '\\n' | sed 1d)
            """;

    private static final String SETUP_VARIABLES =
            """
            export SKYPILOT_SETUP_NODE_RANK=$SKYPILOT_NODE_RANK SKYPILOT_SETUP_NODE_IPS=$SKYPILOT_NODE_IPS
            export SKYPILOT_SETUP_NUM_GPUS_PER_NODE=$SKYPILOT_NUM_GPUS_PER_NODE
            """;

    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{(\\w+)}|(\\w+))");
    private static final Pattern GPU_MEMORY =
            Pattern.compile("(?i)(?:\\w+:)?(\\d+[GM]B)\\+?(?::(.*))?");

    private final Path directory;
    private final Path home;

    /// @param directory where a relative `workdir` begins
    SkyPilotTask(Path directory, Path home) {
        this.directory = directory;
        this.home = home;
    }

    /// {@return the task, or the pipeline of tasks that several documents are}
    Imported read(List<Tree> documents) {
        List<Note> notes = new ArrayList<>();
        List<Json> jobs = new ArrayList<>();
        String pipeline = "pipeline";
        for (Tree document : documents) {
            Keys task = Keys.of(document, notes);
            boolean first = documents.size() > 1 && document.equals(documents.getFirst());
            if (first && !task.has("run") && !task.has("setup") && !task.has("resources")) {
                if (!task.text("execution").orElse("serial").equals("serial")) {
                    throw task.wrong(
                            "execution", "serial (import tasks that run together one by one)");
                }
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

    private Json task(Keys task) {
        JobDraft job = new JobDraft().put("name", task.text("name"));
        job.putCount("workers", task.whole("num_nodes", 1), 1);
        resources(task.at("resources"), job);
        if (task.has("service")) {
            job.put("kind", "Service")
                    .put("name", task.text("name").orElse("service").toLowerCase(Locale.ROOT));
            SkyPilotService.put(task.at("service"), job);
        } else {
            retries(task.at("resources"), job);
            if (job.has("workers")) {
                job.put("onePerNode", Json.of(true));
            }
        }
        Map<String, String> variables = task.pairs("envs");
        if (task.text("workdir").isPresent()) {
            job.put("upload", workdir(task, variables));
        } else if (task.has("workdir")) {
            task.leftOut("workdir", "clone the repository, and name its directory");
        }

        for (String name : task.at("envs").names()) {
            if (!variables.containsKey(name)) {
                task.at("envs").leftOut(name, "it needs a value: `stoker submit -e NAME`");
            }
        }
        task.leftOut(
                "secrets",
                "store each with `stoker secret set NAME`, and add `secrets: {NAME: NAME}`");
        task.missing("file_mounts", Containers.NO_VOLUMES);
        task.missing("volumes", Containers.NO_VOLUMES);

        String setup = task.text("setup").orElse("");
        String run =
                setup.isBlank() || task.has("run")
                        ? task.required("run", "the commands of a task")
                        : "";
        run = SkyPilotService.withPorts(task, run, variables, job);
        job.putPairs("env", variables);
        if (!setup.isBlank()) {
            // A task does not say whether its setup only makes files, or what those depend on.
            task.approximated(
                    "setup",
                    "`run`: it comes first at each start; to cache what it installs, move that into `setup` with a `setupKey`");
            run = "(\n" + SETUP_VARIABLES + ended(setup) + ") || exit\n" + run;
        }
        if (task.whole("num_nodes", 1) > 1) {
            task.approximated(
                    "num_nodes",
                    "`workers`: in SKYPILOT_NODE_IPS all but the first are names of nodes");
        }
        return job.putTexts("run", List.of("bash", "-c", VARIABLES + run)).build();
    }

    /// {@return the directory as its submitter means it: SkyPilot fills in `envs` and `~`}
    private String workdir(Keys task, Map<String, String> variables) {
        String text =
                VARIABLE.matcher(task.required("workdir", "a directory"))
                        .replaceAll(found -> {
                            String name = found.group(found.group(1) == null ? 2 : 1);
                            return Matcher.quoteReplacement(
                                    variables.getOrDefault(name, found.group()));
                        });
        if (text.matches("(?s)~[^/].*|.*\\p{Cntrl}.*")) {
            throw task.wrong("workdir", "a directory, or one below ~/");
        }
        return directory
                .resolve(text.startsWith("~") ? home + text.substring(1) : text)
                .normalize()
                .toString();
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
        resources
                .text("cpus")
                .ifPresent(cores ->
                        job.put(
                                "cpus",
                                Keys.asNumber(cores.replaceFirst("\\+$", ""))
                                        .orElseThrow(() ->
                                                resources.wrong(
                                                        "cpus", "a number such as 4 or 4+"))));
        resources
                .text("memory")
                .ifPresent(size -> memory(size.replaceFirst("\\+$", ""), resources, job));
        job.putPairs("labels", resources.pairs("labels"));
        resources.meaningless("use_spot", "autostop");
        for (String place : List.of("infra", "cloud", "region", "zone")) {
            resources.leftOut(place, "`nodeSelector` chooses nodes by their labels");
        }
        resources.leftOut("instance_type", "say `gpus`, `cpus` and `memory`");
        String image = resources.text("image_id").orElse("");
        if (image.startsWith("docker:")) {
            Containers.putImage(resources, "image_id", image.substring("docker:".length()), job);
        } else {
            resources.missing(
                    "image_id", "it is the disk of a virtual machine; name a container in `image`");
        }
        resources.leftOut(
                "disk_size",
                "it is the size of the system disk; `scratch` reserves and limits a job's own files");
    }

    private static void retries(Keys resources, JobDraft job) {
        job.put("retries", Json.of(0));
        if (resources.tree("job_recovery").orElse(null) instanceof Tree.Entries) {
            Keys recovery = resources.at("job_recovery");
            job.put("retries", Json.of(recovery.whole("max_restarts_on_errors", 0)));
            job.putRequeueCodes(recovery.numbers("recover_on_exit_codes"));
            recovery.meaningless("strategy");
        } else {
            resources.approximated("job_recovery", "a lost node always restarts the job");
        }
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
        Matcher anyType = GPU_MEMORY.matcher(accelerators.getFirst());
        if (anyType.matches()) {
            job.putIn(
                    "gpus",
                    "count",
                    count(Objects.requireNonNullElse(anyType.group(2), "1"), resources));
            job.putIn("gpus", "memory", Json.of(anyType.group(1)));
            resources.approximated(
                    "accelerators",
                    "`gpus.memory`: at least this, of which a card may report less");
            return;
        }
        List<String> types = new ArrayList<>();
        List<Json> counts = new ArrayList<>();
        for (String one : accelerators) {
            String[] parts = one.split(":", 2);
            types.add(parts[0]);
            counts.add(count(parts.length > 1 ? parts[1] : "1", resources));
        }
        if (counts.stream().distinct().count() > 1) {
            resources.approximated("accelerators", "`gpus`: as many of each type as of the first");
        }
        job.putGpus(types, counts.getFirst());
    }

    private static Json count(String text, Keys resources) {
        return Keys.asNumber(text)
                .orElseThrow(() -> resources.wrong("accelerators", "GPUs such as H100:8"));
    }

    /// A number without a unit is gigabytes.
    private static void memory(String size, Keys resources, JobDraft job) {
        if (Quantities.memoryMib(size).isEmpty()) {
            resources.leftOut("memory", "say a size such as 64GiB");
        } else {
            job.put("memory", Quantities.number(size).isPresent() ? size + "GiB" : size);
        }
    }
}
