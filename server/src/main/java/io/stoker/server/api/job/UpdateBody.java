package io.stoker.server.api.job;

import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.image.JobImage;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.QueueChoice;
import io.stoker.server.view.Views;
import io.stoker.spec.document.BareNumbers;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.jobfile.JobFile;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Reads a request to change a job's time limit, priority or queue.
record UpdateBody(Optional<String> time, OptionalInt priority, Optional<String> queue) {
    private static final String TIME =
            "a duration of up to 3650d such as 8h, +30m for a job that has a limit, or none";

    /// @param limitMillis of the job; of any job with a limit, where the body is for several
    static UpdateBody read(Fields fields, long limitMillis) {
        Optional<String> time =
                fields.parsed(
                        "time",
                        TIME,
                        text ->
                                Optional.of(text)
                                        .filter(_ -> limitMillis(text, limitMillis).isPresent()));
        BareNumbers.requireTimeUnit(fields, "time");
        OptionalInt priority =
                fields.has("priority")
                        ? OptionalInt.of(JobFile.priority(fields, "priority"))
                        : OptionalInt.empty();
        Optional<String> queue =
                fields.text("queue")
                        .map(name -> fields.made("queue", name, () -> JobSpec.requireQueue(name)));
        if (Stream.of("time", "priority", "queue").noneMatch(fields::has)) {
            fields.missing("time", "expected time, priority or queue");
        }
        return new UpdateBody(time, priority, queue);
    }

    LongFunction<Command> command(JobImage job, String by, Views views) {
        OptionalLong limit =
                time.map(text -> limitMillis(text, job.spec().time().limitMillis()))
                        .orElse(OptionalLong.empty());
        if (time.isPresent() && limit.isEmpty()) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.INVALID_FIELD,
                            "time: expected %s, found %s".formatted(TIME, time.get())));
        }
        return new QueueChoice(views, _ -> {})
                .update(
                        job.spec(),
                        new Command.UpdateJob(0, job.id(), limit, priority, queue, by),
                        Collections.emptySortedMap());
    }

    private static OptionalLong limitMillis(String text, long before) {
        if (text.equals("none")) {
            return OptionalLong.of(0);
        }
        boolean adds = text.startsWith("+");
        return Quantities.durationMillis(text.substring(adds ? 1 : 0)).stream()
                .filter(millis -> millis > 0 && (!adds || before > 0))
                .map(millis -> adds ? before + millis : millis)
                .filter(millis -> millis <= QueueAdmission.MAX_TIME_MILLIS)
                .findAny();
    }
}
