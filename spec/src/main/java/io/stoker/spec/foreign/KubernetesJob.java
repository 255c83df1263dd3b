package io.stoker.spec.foreign;

import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.Fate;
import io.stoker.spec.sbatch.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Jobs of Kubernetes and of Kubeflow's trainer.
final class KubernetesJob {
    private static final Set<String> KINDS =
            Set.of("Job", "CronJob", "Pod", "PyTorchJob", "TrainJob", "RayJob");
    private static final String INDEX = "export JOB_COMPLETION_INDEX=$%s";
    private static final String QUEUE = "kueue.x-k8s.io/queue-name";
    private static final Map<String, String> LEVELS =
            Map.of("hostname", "node", "rack", "rack", "block", "block", "zone", "cluster");

    private KubernetesJob() {}

    /// {@return the one job among the documents}
    static Imported read(List<Tree> documents) {
        List<Note> notes = new ArrayList<>();
        List<Keys> jobs = new ArrayList<>();
        for (Tree document : documents) {
            Keys keys = Keys.of(document, notes);
            String kind = keys.text("kind").orElse("no kind");
            if (KINDS.contains(kind)) {
                jobs.add(keys);
            } else {
                String why =
                        "only " + String.join(", ", KINDS.stream().sorted().toList()) + " are jobs";
                notes.add(
                        new Note(
                                Fate.REFUSED,
                                "line " + document.mark().line(),
                                "kind: " + kind,
                                why));
            }
        }
        if (jobs.size() != 1) {
            throw new ImportException(
                    "expected one %s, found %d; import them one by one"
                            .formatted(
                                    String.join(", ", KINDS.stream().sorted().toList()),
                                    jobs.size()));
        }
        Keys document = jobs.getFirst();
        JobDraft job = new JobDraft();
        metadata(document.at("metadata"), job);
        Keys spec = document.at("spec");
        switch (document.text("kind").orElse("")) {
            case "Job" -> job(spec, job);
            case "CronJob" -> cron(spec, job);
            case "PyTorchJob" -> pytorch(spec, job);
            case "TrainJob" -> trainer(spec, job);
            case "RayJob" -> RayJob.put(spec, job);
            default -> {
                PodTemplate.put(spec, "", job);
                // A pod that fails is not replaced.
                job.put("retries", Json.of(0));
            }
        }
        document.meaningless("apiVersion", "status");
        document.finish();
        return new Imported(job.build(), notes);
    }

    private static void metadata(Keys metadata, JobDraft job) {
        job.put("name", metadata.text("name").or(() -> metadata.text("generateName")));
        Keys labels = metadata.at("labels");
        job.put("queue", labels.text(QUEUE));
        Map<String, String> others = metadata.pairs("labels");
        others.keySet().removeIf(name -> name.startsWith("kueue.x-k8s.io/"));
        job.putPairs("labels", others);
        topology(metadata.at("annotations"), job);
        metadata.meaningless("namespace", "uid", "creationTimestamp", "resourceVersion");
    }

    /// Kueue's and KAI's wishes for workers that stand together name a node label for each level.
    private static void topology(Keys annotations, JobDraft job) {
        for (String mode : List.of("required", "preferred")) {
            annotations
                    .text("kueue.x-k8s.io/podset-" + mode + "-topology")
                    .or(() -> annotations.text("kai.scheduler/topology-" + mode + "-placement"))
                    .ifPresent(label ->
                            LEVELS.forEach((word, level) -> {
                                if (label.endsWith(word)) {
                                    job.putIn("topology", mode, Json.of(level));
                                }
                            }));
        }
    }

    private static void job(Keys spec, JobDraft job) {
        long parallel = spec.whole("parallelism", 1);
        long completions = spec.whole("completions", parallel);
        boolean indexed = spec.text("completionMode").orElse("").equals("Indexed");
        String before = "";
        if (indexed && completions == parallel && completions > 1) {
            job.put("workers", Json.of(completions));
            spec.approximated("completions", "`workers`: they start together, or none does");
            before = INDEX.formatted("STOKER_RANK");
        } else if (completions > 1) {
            job.put("array", "0-%d%%%d".formatted(completions - 1, parallel));
            spec.approximated(
                    spec.has("completions") ? "completions" : "parallelism",
                    "`array`: one task for each");
            before = indexed ? INDEX.formatted("STOKER_ARRAY_TASK_ID") : "";
        }
        job.put("retries", Json.of(spec.whole("backoffLimit", 6)));
        limit(spec, job);
        if (spec.text("suspend").orElse("").equals("true")) {
            job.put("held", Json.of(true));
        }
        spec.meaningless("ttlSecondsAfterFinished", "manualSelector", "selector");
        Keys template = spec.at("template");
        Keys metadata = template.at("metadata");
        topology(metadata.at("annotations"), job);
        metadata.meaningless("name", "labels", "creationTimestamp");
        PodTemplate.put(template.at("spec"), before, job);
    }

    private static void limit(Keys spec, JobDraft job) {
        long seconds = spec.whole("activeDeadlineSeconds", 0);
        if (seconds > 0) {
            job.putIn("time", "limit", Json.of(seconds + "s"));
        }
    }

    private static void cron(Keys spec, JobDraft job) {
        job.putIn("schedule", "cron", Json.of(spec.text("schedule").orElse("@daily")));
        spec.text("timeZone").ifPresent(zone -> job.putIn("schedule", "zone", Json.of(zone)));
        if (spec.text("suspend").orElse("").equals("true")) {
            job.putIn("schedule", "paused", Json.of(true));
        }
        String policy = spec.text("concurrencyPolicy").orElse("Allow");
        if (!policy.equals("Forbid")) {
            spec.approximated(
                    spec.has("concurrencyPolicy") ? "concurrencyPolicy" : "schedule",
                    "`schedule.overlap: skip`: none starts beside the last one");
        }
        spec.meaningless("successfulJobsHistoryLimit", "failedJobsHistoryLimit");
        Keys template = spec.at("jobTemplate");
        template.meaningless("metadata");
        job(template.at("spec"), job);
    }

    private static void pytorch(Keys spec, JobDraft job) {
        Keys replicas = spec.at("pytorchReplicaSpecs");
        Keys master = replicas.at("Master");
        Keys worker = replicas.at("Worker");
        long workers = master.isEmpty() ? 0 : master.whole("replicas", 1);
        workers += worker.isEmpty() ? 0 : worker.whole("replicas", 1);
        job.put("workers", Json.of(Math.max(1, workers)));
        Keys elastic = spec.at("elasticPolicy");
        if (elastic.has("minReplicas")) {
            job.putIn("elastic", "min", Json.of(elastic.whole("minReplicas", 1)));
            job.putIn("elastic", "max", Json.of(elastic.whole("maxReplicas", workers)));
        }
        elastic.meaningless("rdzvBackend", "rdzvId", "maxRestarts");
        ranks(elastic, "nProcPerNode", job);
        ranks(spec, "nprocPerNode", job);
        Keys policy = spec.at("runPolicy");
        job.put("retries", Json.of(policy.whole("backoffLimit", 0)));
        limit(policy, job);
        policy.meaningless("cleanPodPolicy", "ttlSecondsAfterFinished");
        job.put("queue", policy.at("schedulingPolicy").text("queue"));
        for (Keys group : List.of(master, worker)) {
            group.meaningless("restartPolicy");
            group.at("template").meaningless("metadata");
        }
        Keys first = master.isEmpty() ? worker : master;
        PodTemplate.put(first.at("template").at("spec"), "", job);
        if (!master.isEmpty() && !worker.isEmpty()) {
            replicas.approximated("Worker", "all workers run and need what the master does");
            worker.at("template").meaningless("spec");
        }
    }

    private static void ranks(Keys keys, String name, JobDraft job) {
        String ranks = keys.text(name).orElse("");
        if (ranks.matches("\\d+")) {
            job.put("launcher", "torchrun").put("ranksPerWorker", new Json.Num(ranks));
        }
    }

    private static void trainer(Keys spec, JobDraft job) {
        Keys trainer = spec.at("trainer");
        job.putCount("workers", trainer.whole("numNodes", 1), 1);
        ranks(trainer, "numProcPerNode", job);
        job.put("retries", Json.of(0));
        spec.leftOut("runtimeRef", "what the runtime adds must be on the nodes");
        PodTemplate.putContainer(trainer, "resourcesPerNode", job);
    }
}
