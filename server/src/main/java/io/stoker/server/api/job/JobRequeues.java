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
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Request;
import io.stoker.server.result.ResultShape;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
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
        return Bodies.fields(
                request,
                fields -> {
                    boolean resume = fields.truth("resume").orElse(false);
                    boolean restart = fields.truth("restart").orElse(false);
                    if (resume && restart) {
                        fields.wrong(
                                "restart", "expected resume or restart, found both; leave one out");
                    }
                    return new Wanted(
                            fields.remark("reason").orElse(""),
                            resume
                                    ? ResumeChoice.RESUME
                                    : restart ? ResumeChoice.RESTART : ResumeChoice.DEFAULT,
                            fields.truth("ifRunning").orElse(false));
                });
    }

    /// {@return warnings for the reply}
    List<String> requeue(JobImage job, String by, Wanted wanted) {
        Views views = asking.controller().views();
        if (wanted.ifRunning() && job.state().terminal()) {
            return List.of(leftAlone(job));
        }
        if (views.job(job.id()).isEmpty()) {
            throw refused(job, "only the history has it; submit it again");
        }
        var saved = new RequeuedCheckpoints(views, job, wanted);
        boolean hasFiles =
                Stream.concat(Stream.of(job), views.tasksOf(job))
                        .anyMatch(one -> ResultShape.of(one, views).isPresent());
        if (wanted.choice() == ResumeChoice.RESUME && saved.holders().isEmpty() && !hasFiles) {
            throw refused(
                    job,
                    "it has no checkpoint or file to resume from; requeue it without --resume");
        }
        Optional<String> forgotten = wanted.ifRunning() ? Optional.empty() : forgottenTasks(job);
        return Stream.concat(act(job, by, wanted, saved.warnings()).stream(), forgotten.stream())
                .toList();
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

    private List<String> act(JobImage job, String by, Wanted wanted, List<String> expected) {
        Views views = asking.controller().views();
        boolean ended = job.state().terminal();
        boolean reopensTasks = job.tasks().isPresent() && !wanted.ifRunning();
        boolean restarted = false;
        if (!ended) {
            try {
                asking.ask(at ->
                        new Command.RequeueJob(at, job.id(), by, wanted.reason(), wanted.choice()));
                restarted = true;
            } catch (ProblemException refusal) {
                // The job may have ended since it was read.
                ended = refusal.problem().code() == ProblemCode.WRONG_STATE;
                if (!ended && !(reopensTasks && changesNothing(refusal))) {
                    throw refusal;
                }
            }
        }
        if (ended && wanted.ifRunning()) {
            return List.of(leftAlone(job));
        }
        List<String> warnings =
                ended ? checkEnded(views.job(job.id()).orElse(job), wanted) : expected;
        if (ended || reopensTasks) {
            reopen(job, by, wanted.ofEnded(views), restarted);
        }
        return warnings;
    }

    /// {@return the warnings for a job that has ended, perhaps since the request began}
    private List<String> checkEnded(JobImage job, Wanted wanted) {
        if (!hasUpload(job.spec())) {
            throw refused(job, "its upload is no longer kept; submit it again");
        }
        return new RequeuedCheckpoints(asking.controller().views(), job, wanted).warnings();
    }

    private static String leftAlone(JobImage job) {
        return "job %d has ended, and was not requeued".formatted(job.id());
    }

    private void reopen(JobImage job, String by, ResumeChoice choice, boolean restarted) {
        try {
            asking.ask(at -> new Command.ReopenJob(at, job.id(), false, by, true, choice));
        } catch (ProblemException refusal) {
            if (!restarted || !changesNothing(refusal)) {
                throw refusal;
            }
        }
    }

    private static boolean changesNothing(ProblemException refusal) {
        return refusal.problem().code() == ProblemCode.NOTHING_TO_DO;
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
