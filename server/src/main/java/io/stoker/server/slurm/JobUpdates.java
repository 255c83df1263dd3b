package io.stoker.server.slurm;

import io.stoker.model.Command;
import io.stoker.model.FeatureLevel;
import io.stoker.model.JobImage;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.server.http.Asking;
import io.stoker.spec.sbatch.SlurmTimes;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;

/// The keys of `scontrol update` that change a job's time limit, partition and priority. Operators
/// may give them for any job.
final class JobUpdates {

    private Optional<LongUnaryOperator> limit = Optional.empty();
    private OptionalInt priority = OptionalInt.empty();
    private Optional<String> queue = Optional.empty();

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
            default -> {
                return false;
            }
        }
        return true;
    }

    boolean isEmpty() {
        return limit.isEmpty() && priority.isEmpty() && queue.isEmpty();
    }

    void apply(JobImage job, JobActions actions) {
        String by = actions.question().user();
        if (limit.isEmpty() && queue.isEmpty()) {
            priority.ifPresent(
                    value -> actions.await(at -> new Command.SetPriority(at, job.id(), value, by)));
            return;
        }
        new Asking(actions.controller()).requireFeatureLevel(FeatureLevel.TEAMS, "updates of jobs");
        OptionalLong millis =
                limit.stream()
                        .mapToLong(change -> change.applyAsLong(job.spec().time().limitMillis()))
                        .findAny();
        actions.await(at -> new Command.UpdateJob(at, job.id(), millis, priority, queue, by));
    }

    private static int number(String key, String value) {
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
                        * SlurmTimes.seconds(text.substring(Math.abs(sign)))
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
