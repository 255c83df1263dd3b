package io.stoker.server.history;

import io.stoker.model.JobState;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import java.util.Optional;

/// How long jobs wait and run, as lists show and sort them.
public final class JobTimes {

    private JobTimes() {}

    /// {@return how long it has waited since it became ready, or waited before its newest start}
    public static long waitMillis(JobImage job, long now) {
        long until = job.blocked() ? 0 : job.state().terminal() ? job.finishedAt() : now;
        if (job.state() != JobState.PENDING) {
            long started =
                    newest(job)
                            .map(AttemptImage::startedAt)
                            .orElse(job.tasks().isPresent() ? job.firstStartedAt() : 0L);
            until = started != 0 ? started : until;
        }
        return Math.max(0, until - job.queuedAt());
    }

    /// {@return how long its newest attempt has run, or ran}
    public static long runMillis(JobImage job, long now) {
        if (job.tasks().isPresent() && job.firstStartedAt() != 0) {
            return (job.finishedAt() == 0 ? now : job.finishedAt()) - job.firstStartedAt();
        }
        Optional<AttemptImage> attempt = newest(job);
        if (attempt.isEmpty() || attempt.get().startedAt() == 0) {
            return 0;
        }
        long end = attempt.get().endedAt() == 0 ? now : attempt.get().endedAt();
        return Math.max(0, end - attempt.get().startedAt());
    }

    private static Optional<AttemptImage> newest(JobImage job) {
        return job.attempts().isEmpty() ? Optional.empty() : Optional.of(job.attempts().getLast());
    }
}
