package io.stoker.server.slurm;

import io.stoker.model.Cause;
import io.stoker.model.JobState;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.Roster;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The runs of a job before its last, each as a job that has ended, for `sacct --duplicates`.
final class EarlierRuns {
    private static final int MAX_RUNS = 100_000;

    private EarlierRuns() {}

    static List<JobImage> of(JobImage job, Views views) {
        List<AttemptImage> attempts = new ArrayList<>();
        int oldest = job.attempts().isEmpty() ? 1 : job.attempts().getFirst().number();
        // A job keeps only its newest attempts. The history has the times of the others, but not
        // their nodes.
        if (oldest > 1) {
            views.history().stream()
                    .flatMap(history -> history.attempts(job, MAX_RUNS).stream())
                    .filter(one -> one.number() < oldest)
                    .forEach(one ->
                            attempts.add(
                                    new AttemptImage(
                                            one.number(),
                                            0,
                                            List.of(),
                                            one.placedAt(),
                                            one.startedAt(),
                                            one.endedAt(),
                                            Optional.of(one.cause())
                                                    .filter(name -> !name.isEmpty())
                                                    .map(Cause::valueOf),
                                            "",
                                            0,
                                            0,
                                            Roster.NONE,
                                            0)));
        }
        attempts.addAll(job.attempts());
        SlurmWords.attempt(job).ifPresent(attempts::remove);
        List<JobImage> runs = new ArrayList<>();
        for (AttemptImage attempt : attempts) {
            runs.add(
                    asJob(
                            job,
                            attempt,
                            runs.isEmpty() ? job.submittedAt() : runs.getLast().finishedAt()));
        }
        return runs;
    }

    static String state(JobImage run) {
        return SlurmWords.ending(run).matches("NODE_FAIL|PREEMPTED")
                ? SlurmWords.ending(run)
                : "REQUEUED";
    }

    private static JobImage asJob(JobImage job, AttemptImage attempt, long queuedAt) {
        int code =
                attempt.cause().equals(Optional.of(Cause.USER_ERROR))
                        ? attempt.workers().stream()
                                .flatMap(worker -> worker.exit().stream())
                                .filter(exit -> exit.cause() == Cause.USER_ERROR)
                                .mapToInt(exit -> exit.code())
                                .findFirst()
                                .orElse(1)
                        : 0;
        return new JobImage(
                job.id(),
                job.spec(),
                JobState.FAILED,
                "",
                queuedAt,
                queuedAt,
                0,
                0,
                attempt.number() - 1,
                List.of(attempt),
                List.of(),
                attempt.placedAt(),
                attempt.endedAt(),
                attempt.cause(),
                code,
                "",
                job.account(),
                0,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                job.checkpoints(),
                0,
                job.cost(),
                job.cancelSource(),
                job.releasedAt(),
                job.measured(),
                job.age());
    }
}
