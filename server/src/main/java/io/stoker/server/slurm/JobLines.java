package io.stoker.server.slurm;

import io.stoker.model.JobImage;
import io.stoker.model.JobState;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Optional;

/// `squeue`: one line a job, in its user's format.
///
/// @param now epoch milliseconds
record JobLines(Views views, long now) {

    /// What `squeue` prints when it is told nothing.
    static final String USUAL = "%.18i %.9P %.8j %.8u %.2t %.10M %.6D %R";

    static final String LONG = "%.18i %.9P %.8j %.8u %.8T %.10M %.9l %.6D %R";

    /// {@return a line for each job}
    ///
    /// @param header whether a line with the fields' names comes first
    String text(String format, boolean header, List<JobImage> jobs) {
        return LineFormat.of(format)
                .text(
                        header ? Optional.of(JobLines::title) : Optional.empty(),
                        jobs,
                        (job, letter) -> value(letter, job));
    }

    private static String title(char letter) {
        return switch (letter) {
            case 'i', 'A' -> "JOBID";
            case 'F' -> "ARRAY_JOB_ID";
            case 'K' -> "ARRAY_TASK_ID";
            case 'P' -> "PARTITION";
            case 'j' -> "NAME";
            case 'u' -> "USER";
            case 't' -> "ST";
            case 'T' -> "STATE";
            case 'M' -> "TIME";
            case 'l' -> "TIME_LIMIT";
            case 'L' -> "TIME_LEFT";
            case 'D' -> "NODES";
            case 'C' -> "CPUS";
            case 'b' -> "TRES_PER_NODE";
            case 'N' -> "NODELIST";
            case 'R' -> "NODELIST(REASON)";
            case 'r' -> "REASON";
            case 'S' -> "START_TIME";
            case 'e' -> "END_TIME";
            case 'V' -> "SUBMIT_TIME";
            case 'Q', 'p' -> "PRIORITY";
            case 'a' -> "ACCOUNT";
            case 'q' -> "QOS";
            case '%' -> "%";
            default -> "?";
        };
    }

    private String value(char letter, JobImage job) {
        long limit = job.spec().time().limitMillis();
        return switch (letter) {
            case 'i' -> SlurmWords.id(job);
            case 'A' -> Long.toString(job.id());
            case 'F' ->
                    Long.toString(job.spec().task().map(task -> task.arrayId()).orElse(job.id()));
            case 'K' -> job.spec().task().map(task -> "" + task.index()).orElse("N/A");
            case 'P', 'a' -> job.spec().queue();
            case 'j' -> job.spec().name();
            case 'u' -> job.spec().user();
            case 't' -> SlurmWords.letters(job.state());
            case 'T' -> SlurmWords.word(job.state());
            case 'M' -> SlurmWords.span(SlurmWords.ranMillis(job, now));
            case 'l' -> SlurmWords.limit(job);
            case 'L' ->
                    limit == 0
                            ? "UNLIMITED"
                            : SlurmWords.span(limit - SlurmWords.ranMillis(job, now));
            case 'D' -> Integer.toString(job.spec().workers());
            case 'C' -> Integer.toString(SlurmWords.cores(job));
            case 'b' -> "gres:gpu:" + job.spec().worker().gpus().count();
            case 'N' -> SlurmWords.nodes(job, views);
            case 'R' ->
                    job.state() == JobState.PENDING
                            ? "(" + SlurmWords.reason(job, views) + ")"
                            : SlurmWords.nodes(job, views);
            case 'r' -> SlurmWords.reason(job, views);
            case 'S' -> SlurmWords.time(job.firstStartedAt());
            case 'e' -> SlurmWords.time(job.finishedAt());
            case 'V' -> SlurmWords.time(job.submittedAt());
            case 'Q', 'p' -> Integer.toString(job.spec().priority());
            case 'q' -> "normal";
            case '%' -> "%";
            default -> "?";
        };
    }
}
