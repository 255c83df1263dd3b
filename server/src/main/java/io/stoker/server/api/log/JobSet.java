package io.stoker.server.api.log;

import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.image.JobImage;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.server.api.job.JobNumbers;
import io.stoker.server.api.job.TaskRoutes;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Request;
import io.stoker.server.view.Views;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Goes through the jobs that a request names, with an array's tasks in the array's place.
final class JobSet {
    private static final int MAX_JOBS = 200;
    private static final Pattern ENTRY = Pattern.compile("([^.]+)(?:\\.(\\d{1,9})\\.([^.]*))?");

    /// Tasks whose records are looked up together.
    private static final int BATCH_TASKS = 1_000;

    /// @param named the job's own id, or its array's
    /// @param cursor leads to this job
    record Member(long named, JobImage job, Place place, String cursor) {}

    /// One entry of `jobs`: a job, and where its log is to be read.
    record Place(String name, Optional<Long> attempt, LineCursor cursor) {
        Place(String name) {
            this(name, Optional.empty(), LineCursor.read(""));
        }
    }

    private final Views views;
    private final List<Place> ids;
    private final boolean onlyEnded;
    private final Optional<ArrayRules> tasks;
    private final ArrayDeque<Member> found = new ArrayDeque<>();

    /// Which of `ids`, and which of its tasks, is looked up next.
    private int position;

    private int place;
    private @Nullable Long unfinished;

    JobSet(Request.Query query, Views views) {
        this.views = views;
        this.ids = ids(query.value("jobs").orElse(""), views);
        this.onlyEnded = query.flag("ended");
        this.tasks = query.value("tasks").map(JobSet::indices);
        String cursor = query.value("cursor").orElse("0-0");
        if (!cursor.matches("\\d{1,7}-\\d{1,7}")) {
            throw Problem.parameter(
                    "cursor", "expected the cursor of an earlier answer, found " + cursor);
        }
        this.position = Integer.parseInt(cursor.split("-")[0]);
        this.place = Integer.parseInt(cursor.split("-")[1]);
    }

    private static List<Place> ids(String text, Views views) {
        if (text.matches("w[1-9]\\d{0,17}")) {
            return views
                    .resource(WorkflowRun.KIND, text.substring(1), WorkflowRun.class)
                    .orElseThrow(() ->
                            new ProblemException(
                                    Problem.of(
                                            ProblemCode.UNKNOWN_WORKFLOW,
                                            "jobs: expected a workflow's run that is known here, found "
                                                    + text)))
                    .steps()
                    .stream()
                    .map(step -> new Place(Long.toString(step.jobId())))
                    .toList();
        }
        String[] entries = text.split(",", -1);
        List<Place> places = new ArrayList<>();
        for (String one : entries) {
            Matcher entry = ENTRY.matcher(one);
            if (entries.length > MAX_JOBS
                    || !entry.matches()
                    || JobNumbers.names(entry.group(1), 1).isEmpty()) {
                throw Problem.parameter(
                        "jobs",
                        "expected 1 to %d ids such as 12,14_7, each alone or as ID.ATTEMPT.CURSOR, or a workflow's run such as w12, found '%.200s'"
                                .formatted(MAX_JOBS, text));
            }
            places.add(
                    entry.group(2) == null
                            ? new Place(one)
                            : new Place(
                                    entry.group(1),
                                    Optional.of(Long.valueOf(entry.group(2))),
                                    LineCursor.read(entry.group(3))));
        }
        return places;
    }

    private static ArrayRules indices(String text) {
        try {
            return ArrayRules.parse(text);
        } catch (IllegalArgumentException malformed) {
            throw Problem.parameter(
                    "tasks", "expected indices such as 0-99 or 1,3,7, found " + text);
        }
    }

    boolean hasMore() {
        return !found.isEmpty() || position < ids.size();
    }

    /// {@return the job before which the set has stopped, because only ended ones are wanted}
    @Nullable Long unfinished() {
        return unfinished;
    }

    /// {@return what leads to the jobs that were not passed yet}
    String cursor() {
        return found.isEmpty() ? position + "-" + place : found.element().cursor();
    }

    /// {@return the next job; empty where some tasks have no record, so ask again}
    Optional<Member> peek() {
        if (found.isEmpty()) {
            lookUp();
        }
        return Optional.ofNullable(found.peek());
    }

    /// Passes the job of [#peek].
    void pass() {
        found.poll();
    }

    private void lookUp() {
        Place from = ids.get(position);
        JobImage named = JobNumbers.job(JobNumbers.of(from.name(), views), views);
        if (onlyEnded && !named.state().terminal()) {
            unfinished = named.id();
            position = ids.size();
            return;
        }
        if (named.tasks().isEmpty()) {
            found.add(
                    new Member(
                            named.spec().task().map(ArrayTask::arrayId).orElse(named.id()),
                            named,
                            from,
                            position++ + "-0"));
            place = 0;
            return;
        }
        if (from.attempt().isPresent()) {
            LogReads.requireNoArray(named);
        }
        ArrayRules array = named.spec().array().orElseThrow();
        int end = Math.min(array.count(), place + BATCH_TASKS);
        List<Long> wanted =
                IntStream.range(place, end)
                        .filter(at ->
                                tasks.isEmpty() || tasks.get().placeOf(array.indexAt(at)) >= 0)
                        .mapToObj(at -> ArrayTask.numberOf(named.id(), at))
                        .toList();
        Map<Long, JobImage> records = new TaskRoutes(views).records(wanted);
        for (long id : wanted) {
            if (records.get(id) instanceof JobImage task) {
                found.add(
                        new Member(
                                named.id(),
                                task,
                                from,
                                position + "-" + ArrayTask.placeOf(named.id(), id)));
            }
        }
        place = end < array.count() ? end : 0;
        position += place == 0 ? 1 : 0;
    }
}
