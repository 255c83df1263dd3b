package io.stoker.server.slurm;

import io.stoker.model.ArrayTask;
import io.stoker.model.AttemptImage;
import io.stoker.model.Cause;
import io.stoker.model.HostList;
import io.stoker.model.JobImage;
import io.stoker.model.JobState;
import io.stoker.server.view.Views;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/// Jobs in the words that Slurm's commands print.
final class SlurmWords {

    private SlurmWords() {}

    /// {@return how people call a job: `12`, a task `12_7`, tasks that wait together `12_[0-9]`}
    static String id(JobImage job) {
        if (job.spec().task().isPresent()) {
            ArrayTask task = job.spec().task().get();
            return task.arrayId() + "_" + task.index();
        }
        return job.id() + job.spec().array().map(array -> "_[" + array.text() + "]").orElse("");
    }

    /// {@return whether it stands for itself: an array does until all its tasks have started}
    static boolean stillOne(JobImage job) {
        return job.spec()
                .array()
                .flatMap(array -> job.tasks().map(tasks -> tasks.left().size() < array.count()))
                .orElse(true);
    }

    /// {@return the state in Slurm's letters}
    static String letters(JobState state) {
        return switch (state) {
            case PENDING -> "PD";
            case SCHEDULED -> "CF";
            case RUNNING -> "R";
            case COMPLETED -> "CD";
            case FAILED, REJECTED -> "F";
            case CANCELLED -> "CA";
            case TIMED_OUT -> "TO";
            case DEADLINE_MISSED -> "DL";
        };
    }

    /// {@return the state in Slurm's word}
    static String word(JobState state) {
        return switch (state) {
            case PENDING -> "PENDING";
            case SCHEDULED -> "CONFIGURING";
            case RUNNING -> "RUNNING";
            case COMPLETED -> "COMPLETED";
            case FAILED, REJECTED -> "FAILED";
            case CANCELLED -> "CANCELLED";
            case TIMED_OUT -> "TIMEOUT";
            case DEADLINE_MISSED -> "DEADLINE";
        };
    }

    /// {@return the state in Slurm's word, which also tells why a job failed}
    static String ending(JobImage job) {
        boolean failed = job.state() == JobState.FAILED;
        Cause cause = failed ? job.cause().orElse(Cause.USER_ERROR) : Cause.SUCCESS;
        return switch (cause) {
            case OUT_OF_MEMORY -> "OUT_OF_MEMORY";
            case NODE, GPU, NETWORK -> "NODE_FAIL";
            default -> word(job.state());
        };
    }

    /// {@return a span as `1-02:03:04` or `2:03`}
    static String span(long millis) {
        long seconds = Math.max(0, millis) / 1_000;
        long days = seconds / 86_400;
        long hours = seconds / 3_600 % 24;
        long minutes = seconds / 60 % 60;
        if (days > 0) {
            return "%d-%02d:%02d:%02d".formatted(days, hours, minutes, seconds % 60);
        }
        return hours > 0
                ? "%d:%02d:%02d".formatted(hours, minutes, seconds % 60)
                : "%d:%02d".formatted(minutes, seconds % 60);
    }

    /// {@return a time in the controller's zone, `Unknown` for none}
    static String time(long at) {
        return at == 0
                ? "Unknown"
                : LocalDateTime.ofInstant(Instant.ofEpochMilli(at), ZoneId.systemDefault())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
    }

    /// {@return the limit of its run time, as Slurm writes it}
    static String limit(JobImage job) {
        long limitMillis = job.spec().time().limitMillis();
        return limitMillis == 0 ? "UNLIMITED" : span(limitMillis);
    }

    /// {@return how long its newest attempt has run, ms}
    static long ranMillis(JobImage job, long now) {
        Optional<AttemptImage> last =
                job.attempts().isEmpty() ? Optional.empty() : Optional.of(job.attempts().getLast());
        return last.filter(attempt -> attempt.startedAt() > 0)
                .map(attempt ->
                        (attempt.endedAt() == 0 ? now : attempt.endedAt()) - attempt.startedAt())
                .orElse(0L);
    }

    /// {@return cores of all its workers, at least one each, as Slurm counts them}
    static int cores(JobImage job) {
        return Math.max(1, job.spec().worker().cpuMilli() / 1_000) * job.spec().workers();
    }

    /// {@return its nodes in short form, such as `n[1-4]`; empty while it has none}
    static String nodes(JobImage job, Views views) {
        List<String> names =
                job.attempts().isEmpty()
                        ? List.of()
                        : job.attempts().getLast().workers().stream()
                                .map(worker -> views.node(worker.allocation().nodeId()))
                                .flatMap(Optional::stream)
                                .map(node -> node.spec().name())
                                .distinct()
                                .toList();
        return HostList.of(names);
    }

    /// {@return why it waits, in Slurm's word where there is one; `None` when it does not}
    static String reason(JobImage job, Views views) {
        return job.state() == JobState.PENDING ? views.reason(job).code() : "None";
    }
}
