package io.stoker.server.api.job;

import io.stoker.api.array.TaskMetric;
import io.stoker.api.array.TaskSummary;
import io.stoker.api.job.JobStatus;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobState;
import io.stoker.model.access.AccessRole;
import io.stoker.model.array.ArrayImage;
import io.stoker.model.command.Rejection;
import io.stoker.model.feature.Matrix;
import io.stoker.model.image.JobImage;
import io.stoker.model.search.SearchRules;
import io.stoker.model.search.TrialReport;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.history.JobColumn;
import io.stoker.server.history.JobQuery;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.pace.ServedRequest;
import io.stoker.server.view.Views;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `/api/v1/jobs/{id}/tasks`: all tasks of an array, also those without a record of their own.
public record TaskRoutes(Views views) implements ResourceApi {
    private static final int MAX_RECORDS_PER_READ = 1_000;
    private static final Pattern NUMBER =
            Pattern.compile("[-+]?(\\d+(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d+)?");

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/jobs/{id}/tasks",
                                "jobs",
                                "An array's tasks, with their values and last metrics",
                                this::list)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .paged()
                        .query(
                                "sort",
                                "string",
                                "index (default), state, exitCode, step, values.NAME or metrics.NAME, with - before it for descending; NaN and then tasks without a value come last")
                        .lists(TaskSummary.class),
                Route.get(
                                "/api/v1/jobs/{id}/task-metrics",
                                "jobs",
                                "The metrics of all tasks of an array, by name",
                                this::metricCounts)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .paged()
                        .lists(TaskMetric.class));
    }

    /// {@return the array that the path names}
    public JobImage array(Request request) {
        JobImage array = views.shown(JobNumbers.job(request, views));
        if (array.tasks().isEmpty()) {
            throw new ProblemException(
                    Problem.of(
                            new Rejection.WrongState(
                                    array.id(),
                                    array.state(),
                                    "it is no array; submit one with `array` or `matrix`")));
        }
        return array;
    }

    private static int count(JobImage array) {
        return array.spec().array().orElseThrow().count();
    }

    private static Stream<Integer> places(JobImage array) {
        return IntStream.range(0, count(array)).boxed().map(ServedRequest::step);
    }

    private Reply list(Request request) {
        JobImage array = array(request);
        int count = count(array);
        Listing listing = Listing.of(request.query());
        int from = Math.min(listing.offset(), count);
        int to = Math.min(count, from + listing.limit());
        String sort = request.query().value("sort").orElse("index");
        List<Integer> places =
                sort.equals("index")
                        ? IntStream.range(from, to).boxed().toList()
                        : first(array, sort, to).subList(from, to);
        Map<Long, JobImage> records = records(array, places);
        Optional<Matrix> matrix = Matrix.of(array.spec());
        Optional<String> next =
                to < count ? Optional.of(Listing.offsetToken(to)) : Optional.empty();
        return listing.envelope(
                "TaskSummaryList",
                views.index(),
                places,
                place -> summary(array, place, matrix, records),
                new Listing.Rest(next, count - to, count));
    }

    private Reply metricCounts(Request request) {
        JobImage array = array(request);
        Map<String, TaskMetric> all = new TreeMap<>();
        places(array)
                .flatMap(place -> metrics(array, place).entrySet().stream())
                .map(one -> new TaskMetric(one.getKey(), 1, one.getValue() == null ? 1 : 0))
                .forEach(one -> all.merge(one.name(), one, TaskRoutes::sum));
        return Listing.of(request.query())
                .page(
                        "TaskMetricList",
                        views.index(),
                        Listing.search(request, all.values(), TaskMetric::name),
                        metric -> metric);
    }

    private static TaskMetric sum(TaskMetric one, TaskMetric other) {
        return new TaskMetric(
                one.name(), one.tasks() + other.tasks(), one.notFinite() + other.notFinite());
    }

    /// What a task is sorted by. Numbers come before texts.
    ///
    /// @param group 0 with a value, 1 for NaN, 2 without a value
    private record Key(int place, int group, double number, String text) {
        static Key of(int place, @Nullable Object value) {
            return switch (value) {
                case null -> new Key(place, 2, 0, "");
                case Number number -> new Key(place, 0, number.doubleValue(), "");
                case String text when NUMBER.matcher(text).matches() ->
                        new Key(place, 0, Double.parseDouble(text), "");
                default -> new Key(place, 0, Double.POSITIVE_INFINITY, value.toString());
            };
        }
    }

    /// {@return the first places in an order} Only those are kept, because an array can be large.
    private List<Integer> first(JobImage array, String sort, int size) {
        boolean down = sort.startsWith("-");
        Comparator<Key> byValue = Comparator.comparingDouble(Key::number).thenComparing(Key::text);
        Comparator<Key> order =
                Comparator.comparingInt(Key::group)
                        .thenComparing(down ? byValue.reversed() : byValue)
                        .thenComparingInt(Key::place);
        var kept = new PriorityQueue<>(order.reversed());
        keys(array, down ? sort.substring(1) : sort)
                .forEach(key -> {
                    kept.add(key);
                    if (kept.size() > size) {
                        kept.remove();
                    }
                });
        return kept.stream().sorted(order).map(Key::place).toList();
    }

    private Stream<Key> keys(JobImage array, String field) {
        ArrayRules rules = array.spec().array().orElseThrow();
        Optional<Matrix> matrix = Matrix.of(array.spec());
        String name = field.substring(field.indexOf('.') + 1);
        Stream<Integer> places = places(array);
        return switch (field.contains(".") ? field.substring(0, field.indexOf('.') + 1) : field) {
            case "index" -> places.map(place -> Key.of(place, rules.indexAt(place)));
            case "state" -> recordKeys(array, (place, task) -> state(array, place, task));
            case "exitCode" ->
                    recordKeys(array, (_, task) -> task.map(JobShape::exitCode).orElse(null));
            case "step" -> places.map(place -> Key.of(place, step(array, place)));
            case "values." ->
                    places.map(place ->
                            Key.of(
                                    place,
                                    matrix.map(one -> one.values(rules.indexAt(place)).get(name))
                                            .orElse(null)));
            case "metrics." -> places.map(place -> metricKey(array, place, name));
            default ->
                    throw Problem.parameter(
                            "sort",
                            "expected index, state, exitCode, step, values.NAME or metrics.NAME, with - before it for descending, found "
                                    + field);
        };
    }

    private Key metricKey(JobImage array, int place, String name) {
        Map<String, @Nullable Double> metrics = metrics(array, place);
        return metrics.containsKey(name) && metrics.get(name) == null
                ? new Key(place, 1, 0, "")
                : Key.of(place, metrics.get(name));
    }

    private interface RecordField {
        @Nullable Object of(int place, Optional<JobImage> task);
    }

    private Stream<Key> recordKeys(JobImage array, RecordField field) {
        return places(array)
                .gather(Gatherers.windowFixed(MAX_RECORDS_PER_READ))
                .flatMap(places -> {
                    Map<Long, JobImage> records = records(array, places);
                    return places.stream()
                            .map(place ->
                                    Key.of(place, field.of(place, task(array, place, records))));
                });
    }

    private static Optional<JobImage> task(JobImage array, int place, Map<Long, JobImage> records) {
        return Optional.ofNullable(records.get(ArrayTask.numberOf(array.id(), place)));
    }

    private Map<Long, JobImage> records(JobImage array, List<Integer> places) {
        return records(
                places.stream().map(place -> ArrayTask.numberOf(array.id(), place)).toList());
    }

    /// {@return the jobs that have a record, with one query of the history}
    public Map<Long, JobImage> records(List<Long> ids) {
        Map<Long, JobImage> records = new HashMap<>();
        ids.forEach(id -> views.job(id).ifPresent(job -> records.put(id, job)));
        List<Long> older = ids.stream().filter(id -> !records.containsKey(id)).toList();
        views.olderJobs()
                .filter(_ -> !older.isEmpty())
                .map(history ->
                        history.jobs(
                                JobQuery.ALL.in(JobColumn.ID, older),
                                JobColumn.ID,
                                false,
                                older.size()))
                .orElse(List.of())
                .forEach(job -> records.put(job.id(), job));
        return records;
    }

    private TaskSummary summary(
            JobImage array, int place, Optional<Matrix> matrix, Map<Long, JobImage> records) {
        int index = array.spec().array().orElseThrow().indexAt(place);
        Optional<JobImage> task = task(array, place, records);
        return new TaskSummary(
                ArrayTask.numberOf(array.id(), place),
                array.id() + "_" + index,
                index,
                state(array, place, task),
                task.map(JobImage::attemptCount).orElse(0),
                task.map(JobShape::exitCode).orElse(null),
                matrix.map(one -> one.values(index)).orElse(Map.of()),
                step(array, place),
                metrics(array, place),
                array.tasks().orElseThrow().search().best() == place);
    }

    private static String state(JobImage array, int place, Optional<JobImage> task) {
        return array.tasks().orElseThrow().search().isStopped(place)
                ? "STOPPED"
                : task.map(one -> one.state().name())
                        .orElseGet(() -> stateWithoutRecord(array, place));
    }

    private JobStatus.@Nullable Progress progress(JobImage array, int place) {
        return CheckpointShape.progress(views.progress(ArrayTask.numberOf(array.id(), place)), 0);
    }

    private @Nullable Long step(JobImage array, int place) {
        JobStatus.Progress progress = progress(array, place);
        return progress == null ? null : progress.step();
    }

    /// The value by which a task was chosen is in the state, and so outlasts its curves.
    private Map<String, @Nullable Double> metrics(JobImage array, int place) {
        TrialReport report = array.tasks().orElseThrow().search().reportOf(place);
        JobStatus.Progress progress = progress(array, place);
        Map<String, @Nullable Double> metrics = new TreeMap<>();
        if (progress != null) {
            metrics.putAll(progress.scalars());
        }
        String name = array.spec().search().map(SearchRules::metric).orElse("");
        if (report.last().isPresent() || !report.rungs().isEmpty() && !metrics.containsKey(name)) {
            metrics.put(name, Double.isFinite(report.value()) ? report.value() : null);
        }
        return metrics;
    }

    /// An array remembers which tasks succeeded, and only counts the other ends.
    private static String stateWithoutRecord(JobImage array, int place) {
        ArrayImage tasks = array.tasks().orElseThrow();
        if (tasks.succeeded().contains(place)) {
            return JobState.COMPLETED.name();
        }
        int stopped = tasks.search().stoppedCount();
        List<JobState> ends =
                Stream.of(JobState.values())
                        .filter(state -> state != JobState.COMPLETED)
                        .filter(state ->
                                tasks.ended(state) > (state == JobState.CANCELLED ? stopped : 0))
                        .toList();
        return ends.size() == 1 ? ends.getFirst().name() : "UNKNOWN";
    }
}
