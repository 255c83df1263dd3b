package io.stoker.server.admit;

import io.stoker.model.Admission;
import io.stoker.model.ArrayTask;
import io.stoker.model.DependencyRules;
import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.TimeRulesBuilder;
import io.stoker.model.WaitFor;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.Matrix;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.files.JobFiles;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.image.JobImage;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.result.InputResults;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.text.Plural;
import io.stoker.model.workflow.Workflow;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Request;
import io.stoker.server.port.Controller;
import io.stoker.server.result.ResultViews;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Tree;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.sbatch.OptionVariables;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The job that a job file with the key `from` stands for: an earlier job, changed by the other
/// keys. It is then admitted like any other.
public record RepeatedJob(Controller controller, Optional<UploadStore> uploads) {

    private static final String KEY = "from";
    private static final int MAX_NAMED = 5;

    /// They tell how the earlier job was submitted.
    private static final List<String> OWN_LABELS =
            List.of(Workflow.LABEL, ScheduleSpec.LABEL, Interactive.INPUT, WorkerSize.CEILING);

    /// {@return the value of `from`, if the file has one}
    public static Optional<String> source(Tree file) {
        if (!(file instanceof Tree.Entries keys)
                || !(keys.get(KEY).orElse(null) instanceof Tree from)) {
            return Optional.empty();
        }
        if (from instanceof Tree.Scalar job && job.text().matches("\\d{1,18}(_\\d{1,9})?")) {
            return Optional.of(job.text());
        }
        throw refused(
                ProblemCode.INVALID_FIELD,
                "expected a job such as 12, or a task such as \"12_3\", found " + from.described());
    }

    /// @throws ProblemException if the job cannot be repeated, or a key is wrong
    public JobSpec of(JobImage earlier, Tree.Entries file, Request request) {
        requireOwn(earlier, request);
        var changes = new ChangedKeys(file, KEY);
        JobSpec base = plain(earlier.spec());
        if (changes.has("gpus")) {
            base = withoutDefaults(base);
        }
        if (changes.has("run") && !changes.has("map") && JobFeature.MAP.usedBy(base)) {
            throw refused(
                    ProblemCode.INVALID_FIELD,
                    "job %d has `map`; give that key again with the new `run`"
                            .formatted(earlier.id()));
        }
        JobSpec job =
                edited(
                        base,
                        changes,
                        false,
                        Bodies.defaults(request, controller.now(), controller.views()));
        // Dependencies that name other results replace the inputs, as they do in an update.
        if (InputRules.of(job).none()
                || changes.has("dependencies") && !job.dependencies().endedJobs().isEmpty()) {
            job = withOwnInputs(job);
        } else {
            requireSameInputs(earlier, job);
        }
        requirePrivateValues(earlier, job);
        requireCode(earlier, job);
        return job;
    }

    private static void requireOwn(JobImage earlier, Request request) {
        JobSpec job = earlier.spec();
        if (!job.user().equals(Callers.submitter(request)) || !request.caller().reads(earlier)) {
            throw refused(
                    ProblemCode.FORBIDDEN,
                    "job %d belongs to %s, and only its own user can repeat it; ask for its job file"
                            .formatted(earlier.id(), job.user()));
        }
        if (job.labels().containsKey(ReplicaTemplate.SERVICE)
                || job.labels().containsKey(ReplicaTemplate.ROLLOUT)) {
            throw refused(
                    ProblemCode.INVALID_FIELD,
                    "job %d belongs to a service; submit the service's file instead"
                            .formatted(earlier.id()));
        }
    }

    /// {@return the job without what held only for its own submission}
    static JobSpec plain(JobSpec stored) {
        JobSpec job = ReservedNames.ofJob(alone(stored), _ -> {});
        var labels = new TreeMap<>(job.labels());
        OWN_LABELS.forEach(labels::remove);
        return InputRules.of(job).withAwaited(0).applyTo(job).toBuilder()
                .labels(labels)
                .held(false)
                .externalId(Optional.empty())
                .time(
                        TimeRulesBuilder.builder(job.time())
                                .beginAt(0)
                                .deadlineAt(0)
                                .admission(Admission.NONE)
                                .waitFor(WaitFor.NONE)
                                .build())
                .elastic(job.elastic().withWanted(0))
                .build();
    }

    /// {@return a task as a job of its own, whose variables tell it which task it is}
    private static JobSpec alone(JobSpec job) {
        if (!(job.task().orElse(null) instanceof ArrayTask task)) {
            return job;
        }
        var variables = new TreeMap<>(Matrix.expand(job).environment());
        variables.putAll(task.variables("STOKER"));
        if (variables.containsKey(OptionVariables.SUBMIT_DIR)) {
            variables.putAll(task.variables("SLURM"));
        }
        // Its node sets them to its own number, so that it overwrites no file of the task.
        variables.keySet().removeAll(List.of("STOKER_ARRAY_JOB_ID", "SLURM_ARRAY_JOB_ID"));
        return job.toBuilder()
                .environment(variables)
                .task(Optional.empty())
                .search(Optional.empty())
                .build();
    }

    /// The cores and the memory that a queue has given depend on the number of GPUs.
    private JobSpec withoutDefaults(JobSpec job) {
        if (!job.roles().isEmpty()) {
            return job;
        }
        WorkerRequest own = job.worker();
        WorkerRequest usual =
                Asking.await(controller.withDefaults(job.withWorker(own.withHost(0, 0)))).worker();
        return job.withWorker(
                own.withHost(
                        own.cpuMilli() == usual.cpuMilli() ? 0 : own.cpuMilli(),
                        own.memoryMib() == usual.memoryMib() ? 0 : own.memoryMib()));
    }

    /// @param service whether the job is the template of a service
    static JobSpec edited(
            JobSpec base, ChangedKeys changes, boolean service, JobFile.Defaults defaults) {
        var edit = new JobFileEdit(changes.withoutOutdated(base), service, defaults.now());
        try {
            return edit.edited(changes.appliedTo(edit.file()), defaults);
        } catch (JobFileEdit.WrongKeys wrong) {
            throw new ProblemException(Problem.ofFields(wrong.problems));
        } catch (IllegalArgumentException wrong) {
            throw new ProblemException(
                    Problem.of(ProblemCode.INVALID_FIELD, String.valueOf(wrong.getMessage())));
        }
    }

    private static JobSpec withOwnInputs(JobSpec job) {
        InputRules rules =
                InputRulesBuilder.builder(InputRules.of(job))
                        .optional(List.of())
                        .byIndex(List.of())
                        .keyed(List.of())
                        .build();
        var variables = new TreeMap<>(job.environment());
        if (job.dependencies().has(DependencyRules.Kind.BEST)) {
            variables.keySet().removeIf(name -> name.startsWith(Matrix.BEST));
        }
        return rules.applyTo(job)
                .withEnvironment(variables)
                .withInputs(
                        rules.none() || job.realm() != Realm.REAL
                                ? List.of()
                                : job.dependencies().endedJobs());
    }

    /// A job reads the newest run of each input.
    private void requireSameInputs(JobImage earlier, JobSpec job) {
        long readAt =
                earlier.attempts().isEmpty()
                        ? earlier.finishedAt()
                        : earlier.attempts().getLast().placedAt();
        if (earlier.firstStartedAt() == 0 || readAt == 0) {
            return;
        }
        Views views = controller.views();
        for (long input : job.inputs()) {
            for (InputResults.Source source : new ResultViews(views).input(job, input).sources()) {
                long id = source.result().jobId();
                if (source.result().runs().size() > 1
                        && views.anyJob(id)
                                .filter(one -> !one.state().terminal() || one.finishedAt() > readAt)
                                .isPresent()) {
                    throw refused(
                            ProblemCode.WRONG_STATE,
                            "job %d was requeued after job %d had read its result; to read the new one, name the inputs, as in --dependency afterok:%d"
                                    .formatted(id, earlier.id(), input));
                }
            }
        }
    }

    private static void requirePrivateValues(JobImage earlier, JobSpec job) {
        List<String> lost =
                job.privateVariables().encrypted().entrySet().stream()
                        .filter(one ->
                                one.getValue().isEmpty()
                                        && earlier.spec()
                                                .privateVariables()
                                                .names()
                                                .contains(one.getKey())
                                        && !job.environment().containsKey(one.getKey()))
                        .map(Map.Entry::getKey)
                        .toList();
        if (!lost.isEmpty()) {
            throw refused(
                    ProblemCode.WRONG_STATE,
                    "only the history has job %d, without the values of %s (%s); pass them again, as with -e %s"
                            .formatted(
                                    earlier.id(),
                                    Plural.of(lost.size(), "private variable"),
                                    String.join(
                                            ", ",
                                            lost.subList(0, Math.min(lost.size(), MAX_NAMED))),
                                    lost.getFirst()));
        }
    }

    private void requireCode(JobImage earlier, JobSpec job) {
        Optional<String> id = JobFiles.upload(job);
        if (id.isPresent()
                && id.equals(JobFiles.upload(earlier.spec()))
                && !isKept(new UploadStore.Key(job.user(), id.get()))) {
            String commit =
                    job.environment().get(JobFiles.GIT_COMMIT) instanceof String known
                            ? " (commit %.12s)".formatted(known)
                            : "";
            throw refused(
                    ProblemCode.WRONG_STATE,
                    "the code of job %d%s is gone, because its upload is no longer kept; send the code with --upload"
                            .formatted(earlier.id(), commit));
        }
    }

    private boolean isKept(UploadStore.Key key) {
        try {
            return uploads.isEmpty() || uploads.get().touch(key);
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static ProblemException refused(ProblemCode code, String why) {
        return new ProblemException(Problem.of(code, KEY + ": " + why));
    }
}
