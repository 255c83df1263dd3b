package io.stoker.spec.foreign;

import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Ray's jobs: KubeRay's `RayJob`, or the body of a submission to Ray's own API.
final class RayJob {

    /// Starts a cluster of Ray on the gang's nodes, runs the entry point, and ends with its code.
    private static final String CLUSTER =
            """
            #!/bin/bash
            trap 'ray stop' EXIT
            ray start --head --port=$MASTER_PORT --num-gpus=$STOKER_GPUS || exit
            if [ $SLURM_NNODES -gt 1 ]; then
              srun --relative=1 ray start --address=$MASTER_ADDR:$MASTER_PORT --num-gpus=$STOKER_GPUS --block &
            fi
            export RAY_ADDRESS=$MASTER_ADDR:$MASTER_PORT
            %s
            """;

    private static final String FIXED_SIZE = "the cluster keeps the size that `replicas` gives it";

    private RayJob() {}

    static Imported read(List<Tree> documents) {
        List<Note> notes = new ArrayList<>();
        Keys first = Keys.of(documents.getFirst(), notes);
        if (first.has("kind")) {
            return KubernetesJob.read(documents);
        }
        if (!first.has("entrypoint")) {
            throw new ImportException(
                    "expected a RayJob, or a submission with an entrypoint, found neither");
        }
        JobDraft job = new JobDraft().put("name", first.text("submission_id"));
        Documents.single(documents);
        first.number("entrypoint_num_gpus").ifPresent(gpus -> job.put("gpus", gpus));
        first.number("entrypoint_num_cpus")
                .filter(cores -> !cores.text().equals("0"))
                .ifPresent(cores -> job.put("cpus", cores));
        Keys runtime = first.at("runtime_env");
        job.put(
                "upload",
                runtime.text("working_dir").filter(path -> !path.matches("(?s).*(://.*|\\.zip)")));
        environment(runtime, job);
        job.putPairs("labels", first.pairs("metadata"));
        job.put("retries", Json.of(0)).put("run", first.required("entrypoint", "a command"));
        first.approximated("entrypoint", "`run`: a cluster of Ray of its own starts with it");
        first.finish();
        return new Imported(job.build(), notes);
    }

    /// Adds what the `spec` of a `RayJob` says.
    static void put(Keys spec, JobDraft job) {
        Keys cluster = spec.at("rayClusterSpec");
        Keys head = cluster.at("headGroupSpec");
        List<Keys> groups = cluster.each("workerGroupSpecs");
        long workers = 0;
        for (Keys group : groups) {
            workers += group.whole("replicas", 1) * group.whole("numOfHosts", 1);
            group.meaningless("groupName");
            group.leftOut("minReplicas", FIXED_SIZE);
            group.leftOut("maxReplicas", FIXED_SIZE);
            startParameters(group);
            group.at("template").meaningless("metadata");
        }
        head.meaningless("serviceType");
        startParameters(head);
        head.at("template").meaningless("metadata");
        Keys needs = groups.isEmpty() ? head : groups.getFirst();
        PodTemplate.putNeeds(needs.at("template"), job);
        if (!groups.isEmpty()) {
            cluster.approximated("headGroupSpec", "the head shares the first worker's node");
            head.at("template").meaningless("spec");
            groups.stream()
                    .skip(1)
                    .forEach(group ->
                            group.approximated(
                                    "template",
                                    "its workers need what those of the first group do"));
        }
        job.put("workers", Json.of(Math.max(1, workers)));
        if (workers > 1) {
            job.put("onePerNode", Json.of(true));
        }
        environment(spec.text("runtimeEnvYAML"), spec, job);
        job.put("retries", Json.of(spec.whole("backoffLimit", 0)));
        job.putLimit(spec.whole("activeDeadlineSeconds", 0));
        spec.meaningless("shutdownAfterJobFinishes", "ttlSecondsAfterFinished", "submissionMode");
        cluster.meaningless("rayVersion", "autoscalerOptions");
        cluster.leftOut("enableInTreeAutoscaling", FIXED_SIZE);
        spec.leftOut("clusterSelector", "each job starts a cluster of its own");
        job.put("launcher", "batch");
        job.put("run", CLUSTER.formatted(spec.required("entrypoint", "a command")));
    }

    private static void startParameters(Keys group) {
        if (!group.at("rayStartParams").isEmpty()) {
            group.leftOut("rayStartParams", "add them to `ray start` in `run`");
        }
    }

    private static void environment(Optional<String> yaml, Keys spec, JobDraft job) {
        if (yaml.isPresent() && !yaml.get().isBlank()) {
            List<Note> inner = new ArrayList<>();
            Keys keys = Keys.of(Documents.read(yaml.get()).getFirst(), inner);
            environment(keys, job);
            keys.finish();
            if (!inner.isEmpty()) {
                List<String> names = inner.stream().map(Note::what).toList();
                spec.approximated(
                        "runtimeEnvYAML",
                        "`env`: its variables; not %s, which nodes must have"
                                .formatted(String.join(", ", names)));
            }
        }
    }

    private static void environment(Keys runtime, JobDraft job) {
        // Beside those of the containers.
        runtime.pairs("env_vars").forEach((name, value) -> job.putIn("env", name, Json.of(value)));
        if (!job.has("upload")) {
            runtime.leftOut(
                    "working_dir",
                    "send a folder with `upload`, or name one that nodes see in `workdir`");
        }
        runtime.text("image_uri")
                .ifPresent(name -> Containers.putImage(runtime, "image_uri", name, job));
        Containers.putImage(runtime.at("container"), job);
        runtime.leftOut("pip", "nodes must have its packages");
        runtime.leftOut("conda", "nodes must have its packages");
    }
}
