package io.stoker.server.slurm;

import io.stoker.control.forecast.StartEstimate;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.FailureRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.Workload;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.text.HostList;
import io.stoker.server.view.MemoryKills;
import io.stoker.server.view.Ranks;
import io.stoker.server.view.Views;
import io.stoker.server.view.WorkerUse;
import io.stoker.spec.sbatch.OptionVariables;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Jobs in the words that Slurm's commands print.
final class SlurmWords {

    /// Stands for every user and group id: those of the nodes are not known here.
    static final int NOBODY = 65_534;

    private SlurmWords() {}

    /// {@return how people call a job: `12`, a task `12_7`, tasks that wait together `12_[0-9]`}
    static String id(JobImage job) {
        if (job.spec().task().isPresent()) {
            ArrayTask task = job.spec().task().get();
            return task.arrayId() + "_" + task.index();
        }
        return job.id() + indices(job).map(text -> "_[" + text + "]").orElse("");
    }

    /// {@return whether it stands for itself: an array does until all its tasks have started}
    static boolean stillOne(JobImage job) {
        // The tasks of an array that was cancelled before it began have no rows of their own.
        if (job.state() == JobState.CANCELLED && job.firstStartedAt() == 0) {
            return true;
        }
        return job.spec()
                .array()
                .flatMap(array -> job.tasks().map(tasks -> tasks.left().size() < array.count()))
                .orElse(true);
    }

    /// {@return the state in Slurm's letters}
    static String letters(JobImage job) {
        if (job.stopping()) {
            return "CG";
        }
        return switch (state(job)) {
            case PENDING -> "PD";
            case SCHEDULED -> "CF";
            case RUNNING -> "R";
            case COMPLETED -> "CD";
            case FAILED, REJECTED ->
                    switch (ending(job)) {
                        case "OUT_OF_MEMORY" -> "OOM";
                        case "NODE_FAIL" -> "NF";
                        case "PREEMPTED" -> "PR";
                        default -> "F";
                    };
            case CANCELLED -> "CA";
            case TIMED_OUT -> "TO";
            case DEADLINE_MISSED -> "DL";
        };
    }

    /// {@return the state in Slurm's word}
    private static String word(JobState state) {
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
            case PREEMPTED -> "PREEMPTED";
            default -> word(state(job));
        };
    }

    /// {@return the state as `squeue` and `scontrol` show it}
    static String current(JobImage job) {
        return job.stopping() ? "COMPLETING" : ending(job);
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

    /// {@return what `sbatch` had to say of it}
    static String notes(JobImage job) {
        return MemoryKills.after(job.spec().environment().getOrDefault(Sbatch.NOTES, ""), job);
    }

    /// {@return the limit of its run time, as Slurm writes it}
    static String limit(JobImage job) {
        long limitMillis = job.spec().time().limitMillis();
        return limitMillis == 0 ? "UNLIMITED" : span(limitMillis);
    }

    /// {@return how long its newest attempt has run, ms}
    static long ranMillis(JobImage job, long now) {
        return attempt(job)
                .filter(attempt -> attempt.startedAt() > 0)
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
                attempt(job).stream()
                        .flatMap(attempt -> Ranks.of(job, attempt).placed().stream())
                        .map(worker -> views.node(worker.allocation().nodeId()))
                        .flatMap(Optional::stream)
                        .map(node -> node.spec().name())
                        .distinct()
                        .toList();
        return HostList.of(names);
    }

    /// {@return why it waits, in Slurm's word where there is one; `None` when it does not}
    static String reason(JobImage job, Views views) {
        return switch (state(job)) {
            case PENDING ->
                    switch (views.reason(job).code()) {
                        case "NotEvaluated" -> "None";
                        case "QueuePaused" -> "PartitionDown";
                        case String code -> code;
                    };
            case FAILED, REJECTED ->
                    ending(job).equals("OUT_OF_MEMORY") ? "OutOfMemory" : "NonZeroExitCode";
            case COMPLETED -> MemoryKills.of(job).isPresent() ? "OutOfMemory" : "None";
            case TIMED_OUT -> "TimeLimit";
            default -> "None";
        };
    }

    /// {@return its state; the row of an unfinished array stands for the tasks that still wait}
    static JobState state(JobImage job) {
        return job.spec().array().isPresent() && !job.state().terminal()
                ? JobState.PENDING
                : job.state();
    }

    /// {@return the attempt that Slurm would show: none while a job waits, also after a requeue}
    static Optional<AttemptImage> attempt(JobImage job) {
        return job.attempts().isEmpty() || job.state() == JobState.PENDING
                ? Optional.empty()
                : Optional.of(job.attempts().getLast());
    }

    static long arrayId(JobImage job) {
        return job.spec().task().map(ArrayTask::arrayId).orElse(job.id());
    }

    /// {@return the places in an array of the tasks that have no record of their own}
    static IntStream waitingPlaces(JobImage array) {
        return IntStream.range(0, array.spec().array().map(ArrayRules::count).orElse(0))
                .filter(place ->
                        array.tasks().map(tasks -> !tasks.left().contains(place)).orElse(true));
    }

    /// {@return the index of a task, or the indices that an array's row stands for, such as
    /// `3-9%2`}
    static Optional<String> indices(JobImage job) {
        if (job.spec().array().isEmpty()) {
            return job.spec().task().map(task -> "" + task.index());
        }
        ArrayRules array = job.spec().array().get();
        int[] waiting = waitingPlaces(job).map(array::indexAt).toArray();
        if (waiting.length == 0 || waiting.length == array.count()) {
            return Optional.of(array.text());
        }
        return Optional.of(ranges(waiting) + (array.throttle() > 0 ? "%" + array.throttle() : ""));
    }

    /// {@return when it started, or is expected to; 0 when that is not known}
    static long startAt(JobImage job, Views views, long now) {
        if (job.state() == JobState.PENDING) {
            views.wantEstimates();
            return views.estimate(job.id())
                    .map(estimate -> StartEstimate.notBefore(estimate.p50At(), now))
                    .orElse(0L);
        }
        return attempt(job)
                .map(one -> one.startedAt() == 0 ? one.placedAt() : one.startedAt())
                .orElse(job.firstStartedAt());
    }

    /// {@return when it ended, or reaches its limit; 0 when that is not known}
    static long endAt(JobImage job, Views views, long now) {
        long start = startAt(job, views, now);
        long limit = job.spec().time().limitMillis();
        return job.state().terminal()
                ? job.finishedAt()
                : start == 0 || limit == 0 ? 0 : start + limit;
    }

    /// {@return from when on it could start; 0 while a hold or a dependency leaves that open}
    static long eligibleAt(JobImage job) {
        boolean open = attempt(job).isEmpty() && JobImage.blocked(job.spec(), job.heldBy(), 0);
        return open ? 0 : Math.max(job.queuedAt(), job.pausedUntil());
    }

    /// {@return the time that its ageing counts from}
    static long accrueAt(JobImage job) {
        return eligibleAt(job) == 0 ? 0 : job.age().since(eligibleAt(job));
    }

    static long waitedMillis(JobImage job, long now) {
        long until =
                attempt(job)
                        .map(AttemptImage::placedAt)
                        .orElse(job.state().terminal() ? job.finishedAt() : now);
        long from = eligibleAt(job);
        return from == 0 ? 0 : Math.max(0, until - from);
    }

    /// {@return a duration as `sacct` and `scontrol` write it: `00:10:00` or `1-02:03:04`}
    static String clock(long millis) {
        long seconds = Math.max(0, millis) / 1_000;
        String clock =
                "%02d:%02d:%02d".formatted(seconds / 3_600 % 24, seconds / 60 % 60, seconds % 60);
        return seconds < 86_400 ? clock : seconds / 86_400 + "-" + clock;
    }

    static String clockLimit(JobImage job) {
        long limit = job.spec().time().limitMillis();
        return limit == 0 ? "UNLIMITED" : clock(limit);
    }

    static String memory(long mib) {
        return mib == 0 ? "0" : mib % 1_024 == 0 ? mib / 1_024 + "G" : mib + "M";
    }

    static int tasks(JobImage job) {
        return tasks(job.spec());
    }

    static int tasks(JobSpec job) {
        String uneven = job.environment().getOrDefault("SLURM_NTASKS", "");
        if (uneven.matches("[1-9]\\d{0,6}")) {
            return Integer.parseInt(uneven);
        }
        return job.workers() * job.launch().ranks(job.worker().gpus().count());
    }

    static int coresPerTask(JobImage job) {
        return Math.max(
                1,
                cores(job)
                        / job.spec().workers()
                        / job.spec().launch().ranks(job.spec().worker().gpus().count()));
    }

    static String gres(JobImage job) {
        int count = job.spec().worker().gpus().count();
        return count == 0 ? "N/A" : "gres/gpu:" + count;
    }

    static String resources(JobImage job) {
        return resources(job, SlurmWords::memory);
    }

    /// `billing` counts cores, as it does in Slurm without `TRESBillingWeights`.
    static String resources(JobImage job, LongFunction<String> memory) {
        JobSpec spec = job.spec();
        long gpus = (long) spec.worker().gpus().count() * spec.workers();
        long mib = spec.worker().memoryMib() * spec.workers();
        return "billing=%1$d,cpu=%1$d,%2$s%3$snode=%4$d"
                .formatted(
                        cores(job),
                        gpus == 0 ? "" : "gres/gpu=" + gpus + ",",
                        mib == 0 ? "" : "mem=" + memory.apply(mib) + ",",
                        spec.workers());
    }

    static Optional<String> batchHost(JobImage job, Views views) {
        return attempt(job)
                .map(one -> Ranks.of(job, one).current().getFirst())
                .flatMap(first -> views.node(first.allocation().nodeId()))
                .map(node -> node.spec().name());
    }

    static String label(JobImage job, String name) {
        return job.spec().labels().getOrDefault(name, "(null)");
    }

    static String partition(JobImage job) {
        return JobQueues.partition(job.spec());
    }

    static String account(JobImage job) {
        return job.spec().labels().getOrDefault("account", job.spec().queue());
    }

    static String qos(JobImage job) {
        return JobQueues.qosName(job.spec());
    }

    static String dependency(JobImage job) {
        return job.spec().dependencies().isNone() ? "(null)" : job.spec().dependencies().text();
    }

    /// {@return whether a lost node starts it again, which `--no-requeue` forbids}
    static boolean requeues(JobImage job) {
        return job.spec().failures().rules().stream()
                .noneMatch(rule ->
                        rule.causes().contains(Cause.NODE)
                                && rule.action() == FailureRules.Action.FAIL);
    }

    /// {@return its program, or the file that `sbatch` read}
    static String command(JobImage job) {
        return job.spec().workload() instanceof Workload.Exec exec
                ? String.join(" ", exec.argv())
                : job.spec().environment().getOrDefault(Sbatch.SCRIPT, "(null)");
    }

    /// {@return its output file, with the patterns filled in that are known before it starts}
    static String output(JobImage job) {
        return filled(job, job.spec().output().file());
    }

    static String errorFile(JobImage job) {
        return filled(
                job,
                job.spec()
                        .environment()
                        .getOrDefault(OptionVariables.ERROR_FILE, job.spec().output().file()));
    }

    private static String filled(JobImage job, String file) {
        if (file.isEmpty()) {
            return "(null)";
        }
        String name =
                Pattern.compile("%(\\d?)([%AajJux])")
                        .matcher(file)
                        .replaceAll(found -> {
                            String value =
                                    switch (found.group(2)) {
                                        case "%" -> "%";
                                        case "A" -> "" + arrayId(job);
                                        case "a" -> indices(job).orElse("4294967294");
                                        case "u" -> job.spec().user();
                                        case "x" -> job.spec().name().replace('/', '_');
                                        default -> "" + job.id();
                                    };
                            int zeros =
                                    found.group(1).isEmpty() || !value.matches("\\d+")
                                            ? 0
                                            : Integer.parseInt(found.group(1)) - value.length();
                            return Matcher.quoteReplacement("0".repeat(Math.max(0, zeros)) + value);
                        });
        return name.startsWith("/")
                ? name
                : job.spec().workingDirectory().map(folder -> folder + "/").orElse("") + name;
    }

    /// {@return users' text without what a terminal would obey, or a script take for another line}
    static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }

    static String spanOr(long millis, String unset) {
        return millis == 0 ? unset : span(millis);
    }

    /// {@return a measure over the workers of the newest attempt}
    static LongSummaryStatistics use(JobImage job, Views views, ToLongFunction<WorkerUse> measure) {
        long epoch = job.attempts().isEmpty() ? -1 : job.attempts().getLast().epoch();
        return views.use(job.id()).stream()
                .filter(one -> one.epoch() == epoch)
                .mapToLong(measure)
                .summaryStatistics();
    }

    /// {@return ascending numbers in short form, such as `0-2,5`}
    static String ranges(int[] numbers) {
        List<String> runs = new ArrayList<>();
        int first = 0;
        for (int i = 1; i <= numbers.length; i++) {
            if (i == numbers.length || numbers[i] != numbers[i - 1] + 1) {
                runs.add(numbers[first] + (i - 1 == first ? "" : "-" + numbers[i - 1]));
                first = i;
            }
        }
        return String.join(",", runs);
    }
}
