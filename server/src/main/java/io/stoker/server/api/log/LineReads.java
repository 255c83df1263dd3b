package io.stoker.server.api.log;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.Parts;
import io.stoker.api.job.LogLines;
import io.stoker.api.job.LogLinesBuilder;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.server.api.job.JobShape;
import io.stoker.server.api.job.JobWait;
import io.stoker.server.api.resource.Names;
import io.stoker.server.http.Problem;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.port.Controller;
import io.stoker.server.port.WorkerLines;
import io.stoker.server.port.WorkerLines.Question;
import io.stoker.server.view.Ranks;
import io.stoker.server.wait.Waiters.Change;
import io.stoker.spec.document.BeginTimes;
import io.stoker.spec.document.BoundedPattern;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads what a job's workers printed, line by line, all of them together in the order of time.
final class LineReads {

    static final int MOST_RANKS = 64;
    private static final int MOST_TAIL_LINES = 10_000;
    private static final int LONGEST_PATTERN = 1_000;

    /// For logs whose growth nobody reports: those of pods, and of agents before 0.5.0.
    private static final long POLL_MILLIS = 500;

    private final Controller controller;
    private final LineQuestions nodes;

    LineReads(Controller controller, LineQuestions nodes) {
        this.nodes = nodes;
        this.controller = controller;
    }

    private record Missing(String code, String message) {}

    /// What was read, and of whom something is missing.
    ///
    /// @param complete whether nothing follows it
    /// @param told whether an event or a node's report announces whatever follows it
    private record Read(
            Ranks ranks,
            MergedLines merged,
            Map<WorkerImage, Missing> missing,
            boolean complete,
            boolean told) {
        int rankCount() {
            return (int) merged.next().keySet().stream().map(ranks::rank).distinct().count();
        }

        /// A successor does not continue the last line of its predecessor.
        boolean isOpen(MergedLines.RankLine one) {
            return one.line().open() && !ranks.removed(one.rank());
        }

        List<WorkerLines.Line> lines() {
            return merged.lines().stream().map(MergedLines.RankLine::line).toList();
        }

        boolean hasNews() {
            return complete || merged.more() || !merged.lines().isEmpty();
        }
    }

    /// A page whose first questions are on their way.
    final class Begun {
        private final LogEnd end;
        private final boolean ended;
        private final RankLogs logs;
        private final Map<WorkerImage, Missing> unread;
        private final PageRead page;
        private final boolean joined;
        private final boolean follows;

        /// @param firstBytes the most that a worker's first answer may have
        private Begun(
                Request request,
                LogEnd end,
                LineCursor cursor,
                Optional<JobWait> wait,
                int firstBytes) {
            Request.Query query = request.query();
            this.end = end;
            this.ended = wait.map(JobWait::asked).orElse(true) && end.reached();
            this.joined = isJoined(request);
            this.follows = query.flag("follow");
            Ranks ranks = Ranks.of(end.job(), end.attempt());
            String named = query.value("rank").orElse("all");
            List<WorkerImage> chosen = LineReads.workers(named, end.job(), ranks);
            this.logs = RankLogs.of(ranks, named, chosen.stream().limit(MOST_RANKS).toList());
            this.unread = unread(logs, chosen);
            long sinceAt = sinceAt(query);
            String pattern = pattern(query);
            int tail = cursor.offsets().isEmpty() ? tail(query) : 0;
            boolean whole = follows && chosen.size() > 1 && !ended;
            List<Question> questions = new ArrayList<>();
            Set<Integer> silent = new HashSet<>();
            for (WorkerImage worker : logs.workers()) {
                int rank = worker.allocation().rank();
                wait.ifPresent(one -> one.subscribe(Change.NODE, worker.allocation().nodeId()));
                if (isLeftBehind(ranks, worker)) {
                    silent.add(rank);
                }
                questions.add(
                        new Question(
                                worker.allocation().nodeId(),
                                new WorkerLines.Worker(end.job().id(), end.attempt().epoch(), rank),
                                cursor.offsets().getOrDefault(rank, 0L),
                                sinceAt,
                                pattern,
                                tail,
                                Math.min(firstBytes, PageRead.share(workers())),
                                whole && !(ranks.removed(rank) && worker.exit().isPresent()),
                                wait.map(JobWait::waits).orElse(follows) && !ended,
                                joined));
            }
            this.page = new PageRead(nodes, questions, cursor.dueAt(), silent::contains);
        }

        int workers() {
            return logs.workers().size();
        }

        /// @param lines gets the page's items as the nodes gave them
        LogLines finish(List<WorkerLines.Line> lines) {
            Read read = collect(this);
            lines.addAll(read.lines());
            return LogLinesBuilder.builder(
                            json(end.job(), Optional.of(end.attempt()), read, false, joined))
                    .complete(read.complete())
                    .watched(follows ? read.told() : null)
                    .build();
        }
    }

    /// {@return a page of one of several jobs that are read at once}
    Begun begin(Request request, JobImage job, AttemptImage attempt, LineCursor cursor) {
        var end = new LogEnd(controller.views(), job, attempt, controller.now());
        return new Begun(request, end, cursor, Optional.empty(), PageRead.share(MOST_RANKS));
    }

    /// {@return whether the texts travel as bytes, many lines in one}
    private static boolean isJoined(Request request) {
        return request.prefers(Parts.LINES) && !request.prefers("text/plain");
    }

    /// @param lines those of all items in `pages`
    static Reply reply(Request request, Record pages, List<WorkerLines.Line> lines) {
        return isJoined(request)
                ? Reply.parts(
                        Parts.LINES, pages, lines.stream().map(WorkerLines.Line::bytes).toList())
                : Reply.json(pages);
    }

    Reply read(Request request) {
        try (var wait = new JobWait(request, controller.views())) {
            JobImage job = wait.job();
            LogReads.requireNoArray(job);
            wait.subscribe(Change.OUTPUT, job.id());
            Optional<AttemptImage> attempt = LogReads.attempt(request.query(), job);
            var cursor = LineCursor.read(request.query().value("cursor").orElse(""));
            Read read = read(request, job, attempt, cursor, wait);
            while (!read.hasNews() && wait.await(read.told() ? Long.MAX_VALUE : POLL_MILLIS)) {
                job = wait.job();
                attempt = same(attempt, job);
                cursor = new LineCursor(read.merged().next(), Map.of());
                read = read(request, job, attempt, cursor, wait);
            }
            return wait.stamp(
                    request.prefers("text/plain")
                            ? text(job, read)
                            : reply(
                                    request,
                                    json(job, attempt, read, wait.asked(), isJoined(request)),
                                    read.lines()));
        }
    }

    /// A cursor belongs to one attempt, so a request that waits does not move on to the next.
    private static Optional<AttemptImage> same(Optional<AttemptImage> before, JobImage job) {
        return job.attempts().stream()
                .filter(one -> before.isEmpty() || one.epoch() == before.get().epoch())
                .findFirst()
                .or(() -> before);
    }

    private Read read(
            Request request,
            JobImage job,
            Optional<AttemptImage> attempt,
            LineCursor cursor,
            JobWait wait) {
        if (attempt.isEmpty()) {
            var nothing = new MergedLines(List.of(), new TreeMap<>(), new TreeMap<>());
            return new Read(Ranks.of(job, 0), nothing, Map.of(), job.state().terminal(), true);
        }
        var end = new LogEnd(controller.views(), job, attempt.get(), controller.now());
        return collect(new Begun(request, end, cursor, Optional.of(wait), Integer.MAX_VALUE));
    }

    private static Read collect(Begun begun) {
        LogEnd end = begun.end;
        boolean ended = begun.ended;
        Ranks ranks = Ranks.of(end.job(), end.attempt());
        Set<WorkerImage> unavailable = new HashSet<>();
        Set<WorkerImage> unwatched = new HashSet<>();
        SortedMap<Integer, WorkerLines> lines = begun.page.finish();
        Map<WorkerImage, Missing> missing = new LinkedHashMap<>();
        begun.logs
                .workers()
                .forEach(worker -> {
                    WorkerLines answer =
                            Objects.requireNonNull(lines.get(worker.allocation().rank()));
                    if (LogEnd.prints(worker) && !answer.watched()) {
                        unwatched.add(worker);
                    }
                    if (!answer.problem().isEmpty()) {
                        unavailable.add(worker);
                        missing.put(worker, new Missing("unavailable", answer.problem()));
                    } else if (!answer.deleted().isEmpty()) {
                        missing.put(
                                worker,
                                new Missing(
                                        answer.dropped() ? "dropped" : "no_log", answer.deleted()));
                    } else if (!answer.known()
                            && !(ranks.replaceable() && worker.startedAt() == 0)) {
                        missing.put(worker, new Missing("no_log", "its node has no log of it"));
                    } else if (answer.dropped()) {
                        missing.put(
                                worker,
                                new Missing(
                                        "dropped",
                                        "the middle of its log was dropped; see nodeLogLimit"));
                    }
                });
        missing.putAll(begun.unread);
        MergedLines merged = MergedLines.of(lines);
        return new Read(
                ranks,
                merged,
                missing,
                ended && !merged.more() && unavailable.stream().noneMatch(end::mayReturn),
                !ended && unavailable.isEmpty() && unwatched.isEmpty());
    }

    private static Map<WorkerImage, Missing> unread(RankLogs logs, List<WorkerImage> chosen) {
        Map<WorkerImage, Missing> missing = new LinkedHashMap<>();
        logs.omitted()
                .ifPresent(one -> missing.put(one, new Missing("omitted", RankLogs.note(one))));
        if (chosen.size() > MOST_RANKS) {
            missing.put(
                    chosen.get(MOST_RANKS),
                    new Missing(
                            "too_many_ranks",
                            "at most %d ranks are read at once; name others, such as %d-%d"
                                    .formatted(
                                            MOST_RANKS,
                                            MOST_RANKS,
                                            Math.min(chosen.size(), 2 * MOST_RANKS) - 1)));
        }
        return missing;
    }

    /// The silent node of a replaced worker must not delay the lines of the others.
    private boolean isLeftBehind(Ranks ranks, WorkerImage worker) {
        return ranks.removed(worker.allocation().rank())
                && LogEnd.isOnSilentNode(controller.views(), worker);
    }

    private static List<WorkerImage> workers(String asked, JobImage job, Ranks ranks) {
        List<WorkerImage> workers = ranks.current();
        if (!ranks.ofRole(asked).isEmpty()) {
            workers = ranks.ofRole(asked);
        } else if (asked.matches("m\\d+")) {
            workers = ranks.find(asked).stream().toList();
        } else if (!asked.equals("all")) {
            RankSet named =
                    RankSet.read(asked)
                            .orElseThrow(() ->
                                    Problem.parameter(
                                            "rank",
                                            "expected all, or ranks such as 3 or 0-7,12%s, found %s"
                                                    .formatted(ranks.orRoles(), asked)));
            workers = workers.stream().filter(one -> named.has(ranks.rank(one))).toList();
        }
        if (workers.isEmpty()) {
            throw Problem.parameter(
                    "rank",
                    "job %d has the ranks 0 to %d, found %s"
                            .formatted(job.id(), ranks.current().size() - 1, asked));
        }
        if (workers.size() > MOST_RANKS && !asked.equals("all")) {
            throw Problem.parameter(
                    "rank",
                    "job %d has %d ranks and at most %d are read at once; name them, such as rank=0-%d"
                            .formatted(job.id(), workers.size(), MOST_RANKS, MOST_RANKS - 1));
        }
        return workers;
    }

    private long sinceAt(Request.Query query) {
        Optional<String> since = query.value("since");
        if (since.isEmpty()) {
            return 0;
        }
        OptionalLong at = BeginTimes.pastMillis(since.get(), controller.now(), ZoneOffset.UTC);
        return Math.max(
                1,
                at.orElseThrow(() ->
                        Problem.parameter(
                                "since",
                                "expected how long ago, such as 10m, or a time such as 2026-12-24T08:00:00Z, found "
                                        + since.get())));
    }

    private static String pattern(Request.Query query) {
        String pattern = query.value("grep").orElse("");
        if (pattern.length() > LONGEST_PATTERN) {
            throw Problem.parameter(
                    "grep",
                    "expected at most %d characters, found %d"
                            .formatted(LONGEST_PATTERN, pattern.length()));
        }
        try {
            BoundedPattern.of(pattern);
        } catch (IllegalArgumentException malformed) {
            throw Problem.parameter(
                    "grep",
                    malformed.getMessage() + "; \\ before a character takes its meaning away");
        }
        return pattern;
    }

    private static int tail(Request.Query query) {
        long tail = query.number("tail").orElse(0L);
        if (tail < 0 || tail > MOST_TAIL_LINES) {
            throw Problem.parameter(
                    "tail", "expected 0 to %d lines, found %d".formatted(MOST_TAIL_LINES, tail));
        }
        return (int) tail;
    }

    private Reply text(JobImage job, Read read) {
        boolean prefixed = job.spec().workers() > 1 && read.rankCount() > 1;
        StringBuilder text = new StringBuilder();
        for (MergedLines.RankLine one : read.merged().lines()) {
            text.append(prefixed ? "[" + read.ranks().rank(one.rank()) + "] " : "")
                    .append(one.line().text())
                    .append(read.isOpen(one) && !prefixed ? "" : "\n");
        }
        Reply.Full reply = Reply.text("text/plain; charset=utf-8", text.toString());
        return read.missing().isEmpty()
                ? reply
                : reply.with(
                        "X-Stoker-Note",
                        String.join(
                                        "; ",
                                        read.missing().values().stream()
                                                .map(Missing::message)
                                                .toList())
                                .replaceAll("[^ -~]", "?"));
    }

    private LogLines json(
            JobImage job,
            Optional<AttemptImage> attempt,
            Read read,
            boolean waits,
            boolean joined) {
        MergedLines merged = read.merged();
        // Other clients may come back to a controller before 0.6.0, which refuses the times.
        Map<Integer, Long> dueAt = joined && merged.next().size() > 1 ? merged.dueAt() : Map.of();
        List<LogLines.MissingRank> missing = new ArrayList<>();
        read.missing()
                .forEach((worker, why) ->
                        missing.add(missing(read.ranks(), worker.allocation(), why)));
        return new LogLines(
                V1,
                "LogLines",
                job.id(),
                attempt.map(AttemptImage::number).orElse(null),
                merged.lines().stream().map(one -> line(read, one, joined)).toList(),
                missing,
                read.rankCount(),
                new LineCursor(merged.next(), dueAt).text(),
                merged.more(),
                waits ? read.complete() : null,
                waits && read.complete()
                        ? new JobShape(controller.views(), controller.now()).full(job).status()
                        : null,
                waits ? read.told() : null);
    }

    private static LogLines.Line line(Read read, MergedLines.RankLine one, boolean joined) {
        return new LogLines.Line(
                read.ranks().rank(one.rank()),
                Instant.ofEpochMilli(one.line().at()).toString(),
                joined ? "" : one.line().text(),
                read.isOpen(one),
                read.ranks().member(one.rank()),
                read.ranks().programs() ? read.ranks().role(one.rank()) : null);
    }

    private LogLines.MissingRank missing(Ranks ranks, Allocation worker, Missing why) {
        return new LogLines.MissingRank(
                ranks.rank(worker.rank()),
                Names.node(controller.views(), worker.nodeId()),
                ranks.removed(worker.rank())
                        ? "former member %d: %s".formatted(worker.rank(), why.message())
                        : why.message(),
                why.code());
    }
}
