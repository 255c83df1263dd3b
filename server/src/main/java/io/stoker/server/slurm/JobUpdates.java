package io.stoker.server.slurm;

import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.command.Command;
import io.stoker.model.command.JobChanges;
import io.stoker.model.image.JobImage;
import io.stoker.server.http.QueueChoice;
import io.stoker.server.view.Views;
import io.stoker.spec.sbatch.SlurmTimes;
import java.time.ZoneId;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/// The keys of `scontrol update` that change a job's fields. Operators may give them for any job.
final class JobUpdates {

    static final String KEYS =
            "TimeLimit, Partition, Account, QOS, Priority, Nice, Dependency, JobName, Comment, WCKey, StartTime, Deadline, ArrayTaskThrottle, ReservationName, Features, ReqNodeList, ExcNodeList, NumNodes, NumTasks, NumCPUs, CPUsPerTask, MinCPUsNode, MinMemoryNode, MinMemoryCPU, Gres";

    /// What the asker should know of the changes that were made.
    final Set<String> warnings = new LinkedHashSet<>();

    private final long now;
    private final ZoneId zone;
    private final SortedMap<String, String> fields = new TreeMap<>();
    private final SizeUpdates sizes = new SizeUpdates();
    private Optional<LongUnaryOperator> limit = Optional.empty();
    private OptionalInt priority = OptionalInt.empty();
    private Optional<String> queue = Optional.empty();

    JobUpdates(long now, ZoneId zone) {
        this.now = now;
        this.zone = zone;
    }

    /// {@return whether the key is one of these} `Priority=0` is not: it holds the job.
    boolean take(String key, String value) {
        switch (key) {
            case "time", "timelimit" -> limit = Optional.of(limit(value));
            case "timelimit+", "timelimit-" ->
                    limit = Optional.of(limit(key.charAt(key.length() - 1) + value));
            case "partition" -> queue = Optional.of(value);
            case "nice" -> priority = OptionalInt.of(JobSpec.NORMAL_PRIORITY - number(key, value));
            case String _ when key.equals("priority") && number(key, value) != 0 ->
                    priority = OptionalInt.of(number(key, value));
            case "name", "jobname" -> fields.put(JobChanges.NAME, value);
            case "comment", "wckey" -> fields.put(JobChanges.LABEL + key, value);
            case "account", "qos" -> {
                fields.put(JobChanges.LABEL + key, value);
                fields.put(
                        JobChanges.VARIABLE + "SLURM_JOB_" + key.toUpperCase(Locale.ROOT), value);
            }
            case "starttime", "eligibletime" -> fields.put(JobChanges.BEGIN_AT, time(key, value));
            case "deadline" -> fields.put(JobChanges.DEADLINE_AT, time(key, value));
            case "arraytaskthrottle" -> fields.put(JobChanges.THROTTLE, "" + number(key, value));
            case "reservation", "reservationname" -> {
                fields.put(JobChanges.RESERVATION, value);
                fields.put(JobChanges.VARIABLE + "SLURM_JOB_RESERVATION", value);
            }
            default -> {
                return sizes.take(key, value);
            }
        }
        return true;
    }

    boolean isEmpty() {
        return limit.isEmpty()
                && priority.isEmpty()
                && queue.isEmpty()
                && fields.isEmpty()
                && sizes.isEmpty();
    }

    Optional<Command> command(JobImage job, Views views, String by) {
        var changes = new TreeMap<>(fields);
        changes.putAll(sizes.changes(job.spec()));
        if (limit.isEmpty() && queue.isEmpty() && changes.isEmpty()) {
            return priority.stream()
                    .<Command>mapToObj(value -> new Command.SetPriority(0, job.id(), value, by))
                    .findAny();
        }
        OptionalLong millis =
                limit.stream()
                        .mapToLong(change -> change.applyAsLong(job.spec().time().limitMillis()))
                        .findAny();
        var choice = new QueueChoice(views, warnings::add);
        return Optional.of(
                choice.update(
                                job.spec(),
                                new Command.UpdateJob(0, job.id(), millis, priority, queue, by),
                                changes)
                        .apply(0));
    }

    private String time(String key, String value) {
        return Long.toString(
                SlurmTimes.at(value, now, zone)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "%s: expected %s, found %s"
                                                .formatted(key, SlurmTimes.POINT, value))));
    }

    static int number(String key, String value) {
        if (!value.matches("-?\\d{1,6}")) {
            throw new IllegalArgumentException(
                    "%s: expected a whole number, found %s".formatted(key, value));
        }
        return Integer.parseInt(value);
    }

    private static LongUnaryOperator limit(String text) {
        int sign = text.startsWith("+") ? 1 : text.startsWith("-") ? -1 : 0;
        long millis =
                1_000
                        * SlurmTimes.limitSeconds(text.substring(Math.abs(sign)))
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "TimeLimit: expected a time such as 90, 12:00:00, 2-00, +30 or UNLIMITED, found "
                                                        + text));
        return before -> {
            if (sign != 0 && (before == 0 || before + sign * millis <= 0)) {
                throw new IllegalArgumentException(
                        "TimeLimit: %s cannot be added to the limit %s; give the whole time"
                                .formatted(text, TimeRules.limitText(before)));
            }
            return sign == 0 ? millis : before + sign * millis;
        };
    }
}
