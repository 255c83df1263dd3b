package io.stoker.spec.foreign;

import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.Fate;
import io.stoker.spec.sbatch.Note;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/// Finds the job among Kubernetes objects, and reads Kubernetes' own kinds.
final class KubernetesJob {
    static final long DEFAULT_BACKOFF_LIMIT = 6;

    private static final List<Kind> KINDS =
            List.of(
                    new Kind("Job", "batch/v1", KubernetesJob::job),
                    new Kind("CronJob", "batch/v1(beta1)?", KubernetesJob::cron),
                    new Kind("Pod", "v1", KubernetesJob::pod),
                    new Kind("JobSet", "jobset.x-k8s.io/v1alpha[12]", JobSet::read),
                    new Kind("PyTorchJob", "kubeflow.org/v1(beta[12])?", OperatorJobs::pytorch),
                    new Kind("TrainJob", "(trainer.)?kubeflow.org/v[12]alpha1", TrainJob::read),
                    new Kind("RayJob", "ray.io/v1(alpha1)?", KubernetesJob::ray),
                    new Kind("Job", "batch.volcano.sh/v1alpha1", OperatorJobs::volcano));

    private static final Kind DEPLOYMENT = new Kind("Deployment", "apps/v1", Deployment::read);

    private static final String READ =
            "Job (also Volcano's), CronJob, Pod, JobSet, PyTorchJob, TrainJob, RayJob and Deployment";

    /// @param versions a regular expression for `apiVersion`
    /// @param reader gets the whole object
    private record Kind(String name, String versions, BiConsumer<Keys, JobDraft> reader) {
        boolean matches(Keys object) {
            return object.text("kind").equals(Optional.of(name))
                    && object.text("apiVersion")
                            .map(version -> version.matches(versions))
                            .orElse(true);
        }
    }

    private KubernetesJob() {}

    private static List<Keys> objects(Tree document, List<Note> notes) {
        Keys whole = Keys.of(document, notes);
        return whole.text("kind").orElse("").endsWith("List") && whole.has("items")
                ? whole.each("items")
                : List.of(whole);
    }

    /// {@return the one job among the documents, or else the one `Deployment`}
    static Imported read(List<Tree> documents) {
        boolean anyJob =
                documents.stream()
                        .flatMap(document -> objects(document, new ArrayList<>()).stream())
                        .anyMatch(object -> KINDS.stream().anyMatch(one -> one.matches(object)));
        return read(documents, anyJob ? KINDS : List.of(DEPLOYMENT));
    }

    private static Imported read(List<Tree> documents, List<Kind> kinds) {
        List<Note> notes = new ArrayList<>();
        List<Keys> jobs = new ArrayList<>();
        Set<String> others = new LinkedHashSet<>();
        for (Tree document : documents) {
            for (Keys object : objects(document, notes)) {
                if (kinds.stream().anyMatch(kind -> kind.matches(object))) {
                    jobs.add(object);
                } else {
                    String kind =
                            object.text("kind").orElse("a document without a kind")
                                    + object.text("apiVersion")
                                            .map(version -> " of " + version)
                                            .orElse("");
                    others.add(kind);
                    notes.add(
                            new Note(
                                    Fate.REFUSED,
                                    "line " + document.mark().line(),
                                    kind,
                                    DEPLOYMENT.matches(object)
                                            ? "import it from a file of its own"
                                            : "this kind is not imported"));
                }
            }
        }
        if (jobs.isEmpty()) {
            throw new ImportException(
                    "expected a job, found %s; only %s are imported"
                            .formatted(
                                    others.isEmpty()
                                            ? "none"
                                            : String.join(", ", others.stream().limit(10).toList()),
                                    READ));
        }
        if (jobs.size() > 1) {
            throw new ImportException(
                    "expected one job, found %d; import them one by one".formatted(jobs.size()));
        }
        Keys object = jobs.getFirst();
        Keys metadata = object.at("metadata");
        JobDraft job =
                new JobDraft()
                        .put("name", metadata.text("name").or(() -> metadata.text("generateName")));
        job.putPairs("labels", SchedulerLabels.put(metadata, job));
        Kind kind = kinds.stream().filter(one -> one.matches(object)).findFirst().orElseThrow();
        try {
            kind.reader().accept(object, job);
        } catch (ImportException wrong) {
            throw new ImportException(kind.name() + ": " + wrong.getMessage());
        }
        object.meaningless("status");
        object.finish();
        return new Imported(job.build(), notes.stream().distinct().toList());
    }

    /// {@return the object's name, empty when the cluster would choose it}
    static String name(Keys object) {
        return object.at("metadata").text("name").orElse("");
    }

    /// Reads `suspend`, which under Kueue only lets Kueue decide when the job starts.
    static void suspend(Keys object, Keys spec, JobDraft job) {
        if (!spec.truth("suspend")) {
            return;
        }
        if (object.at("metadata").at("labels").has(SchedulerLabels.KUEUE_QUEUE)) {
            spec.approximated("suspend", "`queue`: the job waits there, as it would for Kueue");
        } else {
            job.put("held", Json.of(true));
        }
    }

    private static void pod(Keys object, JobDraft job) {
        PodTemplate.read(object, new PodCommand(), job).put(job);
        Keys spec = object.at("spec");
        if (spec.text("restartPolicy").orElse("Never").equals("Never")) {
            job.put("retries", Json.of(0));
        } else {
            spec.approximated(
                    "restartPolicy", "`retries`: a few times after a failure, not for ever");
        }
    }

    private static void ray(Keys object, JobDraft job) {
        suspend(object, object.at("spec"), job);
        RayJob.put(object.at("spec"), job);
    }

    private static void job(Keys object, JobDraft job) {
        Keys spec = object.at("spec");
        long asked = spec.whole("parallelism", 1);
        long completions = spec.whole("completions", Math.max(1, asked));
        if (completions == 0) {
            throw spec.wrong("completions", "at least 1");
        }
        long parallel = Math.clamp(asked, 1, completions);
        String mode = spec.text("completionMode").orElse("NonIndexed");
        boolean indexed = mode.equals("Indexed");
        if (!indexed && !mode.equals("NonIndexed")) {
            throw spec.wrong("completionMode", "Indexed or NonIndexed");
        }
        PodCommand command = new PodCommand();
        if (indexed && completions == parallel) {
            job.putCount("workers", completions, 1);
            if (completions > 1) {
                spec.approximated("completions", "`workers`: they start together, or none does");
            }
            command.export(PodGroups.INDEX, "$STOKER_RANK");
            spec.at("template")
                    .at("spec")
                    .text("subdomain")
                    .ifPresent(domain -> command.firstHost(name(object) + "-0." + domain));
            spec.at("template").at("spec").approximated("subdomain", OperatorJobs.HOSTS);
        } else if (completions > 1) {
            job.put("array", "0-%d%%%d".formatted(completions - 1, parallel));
            spec.approximated(
                    spec.has("completions") ? "completions" : "parallelism",
                    "`array`: one task for each");
            if (indexed) {
                command.export(PodGroups.INDEX, "$STOKER_ARRAY_TASK_ID");
            }
        }
        job.put(
                "retries",
                Json.of(
                        spec.whole(
                                "backoffLimitPerIndex",
                                spec.whole("backoffLimit", DEFAULT_BACKOFF_LIMIT))));
        PodFailurePolicy.put(spec.at("podFailurePolicy"), job);
        job.putLimit(spec.whole("activeDeadlineSeconds", 0));
        suspend(object, spec, job);
        if (asked == 0) {
            job.put("held", Json.of(true));
            spec.approximated("parallelism", "`held`: no pod starts until it is released");
        }
        spec.meaningless("ttlSecondsAfterFinished", "manualSelector", "selector");
        PodTemplate.read(spec.at("template"), command, job).put(job);
    }

    private static void cron(Keys object, JobDraft job) {
        Keys spec = object.at("spec");
        job.putIn("schedule", "cron", Json.of(spec.required("schedule", "a cron rule")));
        spec.text("timeZone").ifPresent(zone -> job.putIn("schedule", "zone", Json.of(zone)));
        if (spec.truth("suspend")) {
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
        SchedulerLabels.putInner(template.at("metadata"), job);
        job(template, job);
    }
}
