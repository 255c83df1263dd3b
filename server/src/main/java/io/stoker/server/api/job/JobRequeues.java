package io.stoker.server.api.job;

import io.stoker.control.bounds.Limits;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.files.JobFiles;
import io.stoker.model.image.JobImage;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.reason.CancelSource;
import io.stoker.model.text.Plural;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Request;
import io.stoker.server.result.ResultShape;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Restarts a job that runs, and reopens one that has ended. An array gets both.
record JobRequeues(Asking asking, Optional<UploadStore> uploads) {
    record Wanted(String reason, ResumeChoice choice, boolean ifRunning) {
        /// {@return the choice for jobs that have ended}
        ResumeChoice ofEnded(Views views) {
            return choice == ResumeChoice.DEFAULT && views.has(ClusterFeature.FAILED_JOBS_RESUME)
                    ? ResumeChoice.RESUME_FAILED
                    : choice;
        }
    }

    static Wanted read(Request request) {
        return Bodies.fields(request, JobRequeues::wanted);
    }

    static Wanted wanted(Fields fields) {
        boolean resume = fields.truth("resume").orElse(false);
        boolean restart = fields.truth("restart").orElse(false);
        if (resume && restart) {
            fields.wrong("restart", "expected resume or restart, found both; leave one out");
        }
        return new Wanted(
                fields.remark("reason").orElse(""),
                resume
                        ? ResumeChoice.RESUME
                        : restart ? ResumeChoice.RESTART : ResumeChoice.DEFAULT,
                fields.truth("ifRunning").orElse(false));
    }

    /// {@return warnings for the reply}
    List<String> requeue(JobImage job, String by, Wanted wanted) {
        Asking.Changed done = requeueAll(List.of(job), by, wanted);
        if (done.refusals().of(job.id(), asking.controller().views()).orElse(null)
                instanceof RuntimeException refusal) {
            throw refusal;
        }
        return done.warnings().getOrDefault(job.id(), List.of());
    }

    /// One command does it. A second one reopens the ended tasks of arrays that run, and jobs that
    /// have ended meanwhile.
    Asking.Changed requeueAll(List<JobImage> jobs, String by, Wanted wanted) {
        Map<Long, Requeue> all = new LinkedHashMap<>();
        jobs.forEach(job -> all.put(job.id(), new Requeue(job, by, wanted)));
        LongFunction<Requeue> of = id -> Objects.requireNonNull(all.get(id));
        List<Long> ids = List.copyOf(all.keySet());
        Asking.Refusals refusals = asking.askEach(ids, id -> of.apply(id).begin());
        List<Long> unfinished =
                ids.stream().filter(id -> of.apply(id).continues(refusals)).toList();
        Asking.Refusals later = asking.askEach(unfinished, id -> of.apply(id).reopen());
        // An array whose running tasks were restarted need have no ended ones.
        later.rejected()
                .entrySet()
                .removeIf(one ->
                        one.getValue() instanceof Rejection.NothingToDo
                                && !refusals.rejected().containsKey(one.getKey()));
        unfinished.forEach(refusals.rejected()::remove);
        refusals.denied().putAll(later.denied());
        refusals.rejected().putAll(later.rejected());
        Map<Long, List<String>> warnings = new HashMap<>();
        all.forEach((id, one) ->
                warnings.put(
                        id, Stream.concat(one.warnings.stream(), one.forgotten.stream()).toList()));
        return new Asking.Changed(refusals, warnings);
    }

    /// The commands and warnings for one job.
    private final class Requeue {
        private final Views views = asking.controller().views();
        private final JobImage job;
        private final String by;
        private final Wanted wanted;
        private boolean ended;
        private List<String> warnings = List.of();
        private Optional<String> forgotten = Optional.empty();

        Requeue(JobImage job, String by, Wanted wanted) {
            this.job = job;
            this.by = by;
            this.wanted = wanted;
            this.ended = job.state().terminal();
        }

        Optional<Command> begin() {
            if (ended && wanted.ifRunning()) {
                return reopen();
            }
            if (views.job(job.id()).isEmpty()) {
                throw refused(job, "only the history has it; submit it again");
            }
            var saved = new RequeuedCheckpoints(views, job, wanted);
            if (wanted.choice() == ResumeChoice.RESUME
                    && saved.holders().isEmpty()
                    && !hasFiles()) {
                throw refused(
                        job,
                        "it has no checkpoint or file to resume from; requeue it without --resume");
            }
            forgotten = wanted.ifRunning() ? Optional.empty() : forgottenTasks(job);
            warnings = saved.warnings();
            return ended
                    ? reopen()
                    : Optional.of(
                            new Command.RequeueJob(
                                    0, job.id(), by, wanted.reason(), wanted.choice()));
        }

        private boolean hasFiles() {
            return Stream.concat(Stream.of(job), views.tasksOf(job))
                    .anyMatch(one -> ResultShape.of(one, views).isPresent());
        }

        /// {@return whether [#reopen] follows the first command}
        boolean continues(Asking.Refusals first) {
            if (ended || first.denied().containsKey(job.id())) {
                return false;
            }
            Rejection why = first.rejected().get(job.id());
            // The job may have ended since it was read.
            ended = why instanceof Rejection.WrongState;
            return ended
                    || job.tasks().isPresent()
                            && !wanted.ifRunning()
                            && (why == null || why instanceof Rejection.NothingToDo);
        }

        Optional<Command> reopen() {
            if (ended && wanted.ifRunning()) {
                warnings = List.of("job %d has ended, and was not requeued".formatted(job.id()));
                return Optional.empty();
            }
            if (ended) {
                warnings = checkEnded(views.job(job.id()).orElse(job), wanted);
            }
            return Optional.of(
                    new Command.ReopenJob(0, job.id(), false, by, true, wanted.ofEnded(views)));
        }
    }

    /// {@return a warning about failed and cancelled tasks that have no record to reopen}
    private Optional<String> forgottenTasks(JobImage job) {
        long recorded =
                asking.controller()
                        .views()
                        .tasksOf(job)
                        .filter(task ->
                                task.state().terminal() && task.state() != JobState.COMPLETED)
                        .filter(task -> task.cancelSource() != CancelSource.SEARCH)
                        .count();
        return job.tasks()
                .map(tasks ->
                        tasks.ended().size()
                                - tasks.succeeded().size()
                                - tasks.search().stoppedCount()
                                - recorded)
                .filter(count -> count > 0)
                .map(count ->
                        "%s not requeued: a task must have started, and be among the %d jobs that ended last; submit the others again"
                                .formatted(Plural.of(count, "task"), Limits.FINISHED_JOBS_KEPT));
    }

    /// {@return the warnings for a job that has ended, perhaps since the request began}
    private List<String> checkEnded(JobImage job, Wanted wanted) {
        if (!hasUpload(job.spec())) {
            throw refused(job, "its upload is no longer kept; submit it again");
        }
        return new RequeuedCheckpoints(asking.controller().views(), job, wanted).warnings();
    }

    private boolean hasUpload(JobSpec job) {
        Optional<String> id = JobFiles.upload(job);
        try {
            // Another controller may have it; if none does, the job fails and says so.
            return id.isEmpty()
                    || asking.controller().members().several()
                    || uploads.isEmpty()
                    || uploads.get().touch(new UploadStore.Key(job.user(), id.get()));
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static ProblemException refused(JobImage job, String why) {
        return new ProblemException(
                Problem.of(new Rejection.WrongState(job.id(), job.state(), why)));
    }
}
