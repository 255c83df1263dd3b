package io.stoker.server.api.job;

import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.command.Rejection;
import io.stoker.model.image.JobImage;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Request;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Which job a path names: a number, or `ARRAY_INDEX` for a task of an array.
public final class JobNumbers {

    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    private static final Pattern TASK = Pattern.compile("(\\d{1,18})_(\\d{1,9})");

    private JobNumbers() {}

    /// {@return the number of the job in the path}
    static long of(Request request, Views views) {
        return of(request.pathValue("id"), views);
    }

    /// {@return the number of the job that a text names}
    public static long of(String text, Views views) {
        if (NUMBER.matcher(text).matches()) {
            return Long.parseLong(text);
        }
        Matcher task = TASK.matcher(text);
        if (!task.matches()) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNKNOWN_JOB,
                            "job: expected a number, found %s".formatted(text)));
        }
        long arrayId = Long.parseLong(task.group(1));
        int index = Integer.parseInt(task.group(2));
        Optional<ArrayRules> array =
                views.anyJob(arrayId).map(JobImage::spec).flatMap(spec -> spec.array());
        int place = array.map(rules -> rules.placeOf(index)).orElse(-1);
        if (place < 0) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNKNOWN_JOB,
                            array.map(rules ->
                                            "array %d has the indices %s, found %d"
                                                    .formatted(arrayId, rules.text(), index))
                                    .orElse(
                                            "job %d is not a known array; found %s"
                                                    .formatted(arrayId, text))));
        }
        return ArrayTask.numberOf(arrayId, place);
    }

    /// {@return the ids and tasks in a list such as `12,14_7`; empty for another text, or a longer
    /// list}
    public static Optional<List<String>> names(String text, int max) {
        return Optional.of(List.of(text.split(",", -1)))
                .filter(names ->
                        names.size() <= max
                                && names.stream()
                                        .allMatch(name ->
                                                NUMBER.matcher(name).matches()
                                                        || TASK.matcher(name).matches()));
    }

    /// {@return the job that the path names}
    public static JobImage job(Request request, Views views) {
        return job(of(request, views), views);
    }

    public static JobImage job(long id, Views views) {
        return views.anyJob(id)
                .orElseThrow(() -> new ProblemException(Problem.of(new Rejection.UnknownJob(id))));
    }
}
