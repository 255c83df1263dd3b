package io.stoker.server.api.job;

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
import io.stoker.model.search.SearchProgress;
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
import io.stoker.server.view.Views;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `/api/v1/jobs/{id}/tasks`: all tasks of an array, also those without a record of their own.
public record TaskRoutes(Views views) implements ResourceApi {
    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/jobs/{id}/tasks",
                                "jobs",
                                "An array's tasks by index, with their values and last metrics",
                                this::list)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .paged()
                        .lists(TaskSummary.class));
    }

    private Reply list(Request request) {
        JobImage array = array(request);
        int count = array.spec().array().orElseThrow().count();
        Listing listing = Listing.of(request.query());
        int from = Math.min(listing.offset(), count);
        int to = Math.min(count, from + listing.limit());
        List<Integer> places = IntStream.range(from, to).boxed().toList();
        Map<Long, JobImage> records =
                records(
                        places.stream()
                                .map(place -> ArrayTask.numberOf(array.id(), place))
                                .toList());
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
        ArrayRules rules = array.spec().array().orElseThrow();
        int index = rules.indexAt(place);
        long id = ArrayTask.numberOf(array.id(), place);
        JobImage task = records.get(id);
        SearchProgress search = array.tasks().orElseThrow().search();
        JobStatus.Progress progress = CheckpointShape.progress(views.progress(id), 0);
        return new TaskSummary(
                id,
                array.id() + "_" + index,
                index,
                search.isStopped(place)
                        ? "STOPPED"
                        : task == null ? stateWithoutRecord(array, place) : task.state().name(),
                task == null ? 0 : task.attemptCount(),
                task == null ? null : JobShape.exitCode(task),
                matrix.map(one -> one.values(index)).orElse(Map.of()),
                progress == null ? null : progress.step(),
                metrics(array, search.reportOf(place), progress),
                search.best() == place);
    }

    /// The value by which a task was chosen is in the state, and so outlasts its curves.
    private static Map<String, @Nullable Double> metrics(
            JobImage array, TrialReport report, JobStatus.@Nullable Progress progress) {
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
