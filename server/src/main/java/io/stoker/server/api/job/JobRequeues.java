package io.stoker.server.api.job;

import io.stoker.model.ClusterFeature;
import io.stoker.model.Command;
import io.stoker.model.JobImage;
import io.stoker.model.JobSpec;
import io.stoker.model.Rejection;
import io.stoker.model.files.JobFiles;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.util.Optional;

/// Restarts a job that runs, and reopens one that has ended. An array gets both.
record JobRequeues(Asking asking, Optional<UploadStore> uploads) {
    void requeue(JobImage job, String by, String reason) {
        Views views = asking.controller().views();
        if (views.job(job.id()).isEmpty()) {
            throw refused(job, "only the history has it; submit it again");
        }
        boolean reopens = views.has(ClusterFeature.RERUNS);
        boolean ended = reopens && job.state().terminal();
        boolean reopensTasks = reopens && job.tasks().isPresent();
        boolean restarted = false;
        if (!ended) {
            try {
                asking.ask(at -> new Command.RequeueJob(at, job.id(), by, reason));
                restarted = true;
            } catch (ProblemException refusal) {
                // The job may have ended since it was read.
                ended = reopens && refusal.problem().code() == ProblemCode.WRONG_STATE;
                if (!ended && !(reopensTasks && changesNothing(refusal))) {
                    throw refusal;
                }
            }
        }
        if (ended && !hasUpload(job.spec())) {
            throw refused(
                    views.job(job.id()).orElse(job),
                    "its upload is no longer kept; submit it again");
        }
        if (ended || reopensTasks) {
            reopen(job, by, restarted);
        }
    }

    private void reopen(JobImage job, String by, boolean restarted) {
        try {
            asking.ask(at -> new Command.ReopenJob(at, job.id(), false, by, true));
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
