package io.stoker.server.api.job;

import io.stoker.api.Parts;
import io.stoker.api.job.Job;
import io.stoker.api.table.CellText;
import io.stoker.api.table.JobListColumn;
import io.stoker.model.ArrayTask;
import io.stoker.model.image.JobImage;
import io.stoker.server.history.Gap;
import io.stoker.server.history.HistoryReader;
import io.stoker.server.history.HistoryUnavailableException;
import io.stoker.server.history.JobColumn;
import io.stoker.server.history.JobQuery;
import io.stoker.server.history.SortedPage;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.Projection;
import io.stoker.server.http.Property;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.TimeRange;
import io.stoker.server.view.Views;
import io.stoker.spec.text.CsvText;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Cuts pages out of the jobs. Only the jobs of the page are turned into JSON.
public final class JobList {

    /// What [#page] reads, besides the parameters of every list.
    public static final List<Route.Parameter> PARAMETERS =
            List.of(
                    new Route.Parameter(
                            "state",
                            "string",
                            "active (with ended jobs that still hold GPUs), finished, or states separated by commas"),
                    new Route.Parameter("queue", "string", "queues separated by commas"),
                    new Route.Parameter("user", "string", "users separated by commas"),
                    new Route.Parameter("realm", "string", "real or simulated"),
                    new Route.Parameter("kind", "string", "training, batch or service"),
                    new Route.Parameter(
                            "array",
                            "integer",
                            "only tasks of this array that are tracked separately"),
                    new Route.Parameter(
                            "withoutTasks",
                            "boolean",
                            "an array is one item, and its tasks are left out"),
                    new Route.Parameter(
                            "waitingTasks",
                            "string",
                            "adds the waiting tasks of running arrays that the filters leave out: each, or grouped for one item an array; needs sort=metadata.id"),
                    new Route.Parameter(
                            "resumable",
                            "boolean",
                            "only jobs with a checkpoint from which a requeue can resume"),
                    new Route.Parameter(
                            "since",
                            "string",
                            "only jobs that had not ended before this time, such as 2026-11-01 or 7d"),
                    new Route.Parameter(
                            "until", "string", "only jobs that were submitted by this time"),
                    new Route.Parameter(
                            "zone",
                            "string",
                            "time zone for times that have none and for CSV, such as Europe/Berlin; default UTC"),
                    new Route.Parameter(
                            "fieldSelector",
                            "string",
                            "such as status.state=PENDING,spec.queue=a/b"),
                    new Route.Parameter("labelSelector", "string", "such as team=nlp,model!=llama"),
                    new Route.Parameter(
                            "offset", "integer", "how many jobs to skip, instead of `continue`"),
                    new Route.Parameter(
                            "sort",
                            "string",
                            "such as -metadata.id (default) or status.waitSeconds; activity puts running jobs before waiting and ended ones; on /api/v1/jobs, position lists only waiting jobs, in the scheduler's order"));

    private static final List<String> SORTABLE =
            List.of(
                    "metadata.id",
                    "metadata.name",
                    "spec.priority",
                    "spec.queue",
                    "spec.user",
                    "status.state",
                    "status.waitSeconds",
                    "status.runSeconds",
                    "status.submittedAt",
                    "status.finishedAt");

    private final Views views;
    private final long now;

    /// The time zone of a page that is wanted as CSV.
    private Optional<TimeZone> csvZone = Optional.empty();

    /// A list that is CSV if the request prefers that.
    JobList(Views views, long now, Request request) {
        this(views, now);
        if (request.prefers(Parts.CSV)) {
            csvZone = Optional.of(TimeZone.getTimeZone(TimeRange.of(request.query(), now).zone()));
        }
    }

    public JobList(Views views, long now) {
        this.views = views;
        this.now = now;
    }

    /// {@return the page that the query asks for, of the state's jobs that `also` lets through}
    public Reply page(Request.Query query, Predicate<JobImage> also) {
        JobFilter filter = JobFilter.of(query, TimeRange.of(query, now), views);
        return page(
                query,
                new Source(
                        job -> filter.wants(job) && also.test(job),
                        Optional.empty(),
                        JobQuery.ALL,
                        Optional.empty()));
    }

    /// {@return the page that the query asks for, of the jobs of the state and the history}
    Reply page(Request.Query query) {
        TimeRange time = TimeRange.of(query, now);
        JobFilter filter = JobFilter.of(query, time, views);
        Optional<HistoryReader> history =
                views.olderJobs().filter(_ -> filter.stored().isPresent());
        try {
            Optional<String> gaps =
                    history.flatMap(one -> Gap.describe(one.gaps(time.sinceAt(), time.untilAt())));
            return page(
                    query,
                    new Source(filter::wants, history, filter.stored().orElse(JobQuery.ALL), gaps));
        } catch (HistoryUnavailableException away) {
            return page(
                    query,
                    new Source(
                            filter::wants,
                            Optional.empty(),
                            JobQuery.ALL,
                            Optional.of("older jobs are missing, because " + away.getMessage())));
        }
    }

    /// {@return a page of the waiting jobs in the scheduler's order} An array stands where its next
    /// task does. Jobs that are not in line, such as held ones, come last.
    ///
    /// @param line ids of jobs and tasks, the next one first
    Reply inLine(Request.Query query, List<Long> line) {
        List<JobImage> all = views.jobs().stream().filter(JobShape::waits).toList();
        Set<Long> recorded = all.stream().map(JobImage::id).collect(Collectors.toSet());
        NavigableMap<Long, Long> lastTasks = new TreeMap<>();
        for (JobImage job : all) {
            if (job.tasks().isPresent()) {
                int count = job.spec().array().orElseThrow().count();
                lastTasks.put(job.id(), ArrayTask.numberOf(job.id(), count - 1));
            }
        }
        Map<Long, Integer> places = new HashMap<>();
        line.forEach(id ->
                places.putIfAbsent(
                        recorded.contains(id) ? id : arrayOf(id, lastTasks), places.size()));
        JobFilter filter = JobFilter.of(query, TimeRange.of(query, now), views);
        List<JobImage> waiting =
                all.stream()
                        .filter(filter::wants)
                        .sorted(
                                Comparator.comparingInt((JobImage job) ->
                                                places.getOrDefault(job.id(), Integer.MAX_VALUE))
                                        .thenComparingLong(JobImage::id))
                        .toList();
        Listing listing = Listing.of(query);
        return listing.page("JobList", views.index(), waiting, shape(listing)::apply);
    }

    /// A task that has never started has no record, and is listed as its array.
    ///
    /// @param lastTasks the id of each waiting array's last task, by the array's id
    private static long arrayOf(long id, NavigableMap<Long, Long> lastTasks) {
        Map.Entry<Long, Long> array = lastTasks.floorEntry(id);
        return array != null && id <= array.getValue() ? array.getKey() : id;
    }

    private Reply page(Request.Query query, Source source) {
        Listing listing = Listing.of(query).warning(source.warning());
        var tasks = UnstartedTasks.of(query, views, source.wanted());
        String sort = query.value("sort").orElse("-metadata.id");
        if (query.value("continue").isEmpty()
                && query.number("offset").orElse(null) instanceof Long offset) {
            if (offset < 0 || offset > Integer.MAX_VALUE - listing.limit() - 1) {
                throw Problem.parameter("offset", "expected 0 to 2 billion, found " + offset);
            }
            return sorted(listing, source, sort, offset.intValue());
        }
        return switch (sort) {
            case "-metadata.id" -> byId(listing, source, true, tasks);
            case "metadata.id" -> byId(listing, source, false, tasks);
            default -> sorted(listing, source, sort, listing.offset());
        };
    }

    /// Where the jobs of a list come from.
    ///
    /// @param stored the same conditions as `wanted`, for the history
    /// @param warning what the list lacks
    private record Source(
            Predicate<JobImage> wanted,
            Optional<HistoryReader> history,
            JobQuery stored,
            Optional<String> warning) {

        /// {@return jobs of the state with the first ones of the history, by id} The state is read
        /// first, so a job that leaves it meanwhile is not lost.
        NavigableMap<Long, JobImage> merged(
                Stream<JobImage> ofState, Function<HistoryReader, List<JobImage>> older) {
            NavigableMap<Long, JobImage> all = new TreeMap<>();
            ofState.forEach(job -> all.put(job.id(), job));
            history.map(older).orElse(List.of()).forEach(job -> all.putIfAbsent(job.id(), job));
            return all;
        }

        long countStored(JobQuery query) {
            return history.map(one -> one.count(query)).orElse(0L);
        }

        boolean onlyInState(JobImage job) {
            return wanted.test(job) && history.filter(one -> one.stores(job)).isEmpty();
        }
    }

    private Reply byId(Listing listing, Source source, boolean descending, UnstartedTasks tasks) {
        long start = descending ? Long.MAX_VALUE : 0;
        long after = listing.afterId(start);
        int size = listing.limit() + 1;
        JobQuery rest = source.stored().after(after, descending);
        NavigableMap<Long, JobImage> merged =
                source.merged(
                        Stream.concat(
                                views.jobsAfter(after, descending)
                                        .filter(source.wanted())
                                        .limit(size),
                                tasks.after(after, size)),
                        history -> history.jobs(rest, JobColumn.ID, descending, size));
        List<JobImage> found = List.copyOf((descending ? merged.descendingMap() : merged).values());
        List<JobImage> page = found.subList(0, Math.min(found.size(), listing.limit()));
        boolean more = found.size() > page.size();
        Listing.Counts counts =
                after == start && !more
                        ? new Listing.Counts(0, page.size())
                        : listing.counts()
                                .orElseGet(() ->
                                        tasks.addTo(
                                                count(source, after, descending, after == start),
                                                after));
        // Jobs come and go after they were counted, so only `found` tells whether the list ends.
        long remaining = more ? Math.max(1, counts.after() - page.size()) : 0;
        var passed = new Listing.Counts(counts.before() + page.size(), remaining);
        Optional<String> next =
                remaining == 0
                        ? Optional.empty()
                        : Optional.of(Listing.idToken(page.getLast().id(), passed));
        var beyond = new Listing.Rest(next, remaining, passed.total());
        return tasks.marksAny()
                ? listing.envelope(
                        "JobList",
                        views.index(),
                        page,
                        shape(listing).andThen(tasks::marked)::apply,
                        beyond)
                : envelope(listing, page, beyond);
    }

    /// A table's few fields cost much less than whole jobs.
    private Reply envelope(Listing listing, List<JobImage> page, Listing.Rest rest) {
        if (csvZone.isPresent()) {
            return listing.csv("JobList", views.index(), csv(page, csvZone.get()), rest);
        }
        return listing.projection()
                .filter(fields -> !asksWhole(fields))
                .flatMap(fields ->
                        listing.envelope(
                                "JobList",
                                views.index(),
                                page.stream().map(views::shown).toList(),
                                Job.class,
                                new JobShape(views, now)
                                        .columns(fields.names("status", "reason", "message")),
                                rest))
                .orElseGet(() ->
                        listing.envelope(
                                "JobList", views.index(), page, shape(listing)::apply, rest));
    }

    private Stream<String> csv(List<JobImage> page, TimeZone zone) {
        var columns = List.of(JobListColumn.values());
        Function<JobImage, Job> shape =
                Property.partial(Job.class, "", new JobShape(views, now).columns(false));
        Instant today = Instant.ofEpochMilli(now);
        UnaryOperator<String> time =
                text -> CellText.instant(text).map(at -> CellText.time(at, today, zone)).orElse("");
        return Stream.concat(
                Stream.of(CsvText.header(columns, JobListColumn::title)),
                page.stream()
                        .map(views::shown)
                        .map(shape)
                        .map(job -> CsvText.row(columns, column -> column.cell(job, time))));
    }

    private Listing.Counts count(Source source, long id, boolean descending, boolean first) {
        long total = 0;
        long after = 0;
        for (JobImage job : views.jobs()) {
            if (source.onlyInState(job)) {
                total++;
                if (descending ? job.id() < id : job.id() > id) {
                    after++;
                }
            }
        }
        long stored = source.countStored(source.stored());
        after += first ? stored : source.countStored(source.stored().after(id, descending));
        return new Listing.Counts(Math.max(0, total + stored - after), after);
    }

    private SortedPage cut(List<JobImage> ofState, String sort, int offset, int limit) {
        if (sort.equals("activity")) {
            return SortedPage.byActivity(ofState, offset, limit);
        }
        boolean down = sort.startsWith("-");
        String field = down ? sort.substring(1) : sort;
        if (!SORTABLE.contains(field)) {
            throw Problem.parameter(
                    "sort",
                    "expected activity or one of %s, with - before it for descending, found %s"
                            .formatted(String.join(", ", SORTABLE), sort));
        }
        JobColumn column =
                field.equals("status.state") ? JobColumn.STATE_ORDER : JobFilter.column(field);
        return new SortedPage(ofState, column, down, now, offset, limit);
    }

    private Reply sorted(Listing listing, Source source, String sort, int offset) {
        List<JobImage> ofState = views.jobs().stream().filter(source.wanted()).toList();
        SortedPage cut = cut(ofState, sort, offset, listing.limit() + 1);
        List<Long> found =
                source.history().map(one -> one.ids(source.stored(), cut)).orElseGet(cut::ids);
        List<Long> ids = found.subList(0, Math.min(found.size(), listing.limit()));
        Set<Long> onPage = Set.copyOf(ids);
        Map<Long, JobImage> jobs =
                source.merged(
                        ofState.stream().filter(job -> onPage.contains(job.id())),
                        history ->
                                history.jobs(
                                        JobQuery.ALL.in(JobColumn.ID, ids),
                                        JobColumn.ID,
                                        false,
                                        ids.size()));
        long end = (long) offset + ids.size();
        long total =
                source.history().isEmpty()
                        ? ofState.size()
                        : Math.max(ofState.size(), count(source, 0, false, true).total());
        long remaining = found.size() > ids.size() ? Math.max(1, total - end) : 0;
        // A list by id continues after an id, however its first page was chosen.
        Optional<String> next =
                remaining == 0
                        ? Optional.empty()
                        : Optional.of(
                                sort.endsWith("metadata.id")
                                        ? Listing.idToken(
                                                ids.getLast(), new Listing.Counts(end, remaining))
                                        : Listing.offsetToken(end));
        return envelope(
                listing,
                ids.stream().map(jobs::get).filter(Objects::nonNull).toList(),
                new Listing.Rest(next, remaining, ids.isEmpty() ? total : end + remaining));
    }

    private Function<JobImage, Job> shape(Listing listing) {
        JobShape shape = new JobShape(views, now);
        return listing.projection().filter(JobList::asksWhole).isPresent()
                ? shape::full
                : shape::brief;
    }

    private static boolean asksWhole(Projection fields) {
        return Stream.of("workers", "attempts", "progress", "checkpoint")
                .anyMatch(name -> fields.names("status", name));
    }
}
