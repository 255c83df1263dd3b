package io.stoker.server.api.log;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.job.LogLines;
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
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Reads what a job's workers printed, line by line, all of them together in the order of time.
final class LineReads {

    private static final int MOST_RANKS = 64;
    private static final int MOST_TAIL_LINES = 10_000;
    private static final int LONGEST_PATTERN = 1_000;
    private static final int LEAST_BYTES = 16 << 10;
    private static final int MOST_BYTES = 512 << 10;
    private static final int MOST_BYTES_IN_ALL = 2 << 20;
    private static final long PATIENCE_SECONDS = 8;

    /// For logs whose growth nobody reports: those of pods, and of agents before 0.5.0.
    private static final long POLL_MILLIS = 500;

    private final Controller controller;
    private final RememberedLines remembered = new RememberedLines();

    LineReads(Controller controller) {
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

        boolean hasNews() {
            return complete || merged.more() || !merged.lines().isEmpty();
        }
    }

    Reply read(Request request) {
        try (var wait = new JobWait(request, controller.views())) {
            JobImage job = wait.job();
            LogReads.requireNoArray(job);
            wait.subscribe(Change.OUTPUT, job.id());
            Optional<AttemptImage> attempt = LogReads.attempt(request.query(), job);
            SortedMap<Integer, Long> cursor = cursor(request.query().value("cursor").orElse(""));
            Read read = read(request.query(), job, attempt, cursor, wait);
            while (!read.hasNews() && wait.await(read.told() ? Long.MAX_VALUE : POLL_MILLIS)) {
                job = wait.job();
                attempt = same(attempt, job);
                read = read(request.query(), job, attempt, read.merged().next(), wait);
            }
            return wait.stamp(
                    request.prefers("text/plain")
                            ? text(job, read)
                            : json(job, attempt, read, wait.asked()));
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
            Request.Query query,
            JobImage job,
            Optional<AttemptImage> attempt,
            SortedMap<Integer, Long> cursor,
            JobWait wait) {
        if (attempt.isEmpty()) {
            var nothing = new MergedLines(List.of(), new TreeMap<>(), false);
            return new Read(Ranks.of(job, 0), nothing, Map.of(), job.state().terminal(), true);
        }
        var end = new LogEnd(controller.views(), job, attempt.get(), controller.now());
        return read(query, end, cursor, wait);
    }

    private Read read(
            Request.Query query, LogEnd end, SortedMap<Integer, Long> cursor, JobWait wait) {
        JobImage job = end.job();
        AttemptImage attempt = end.attempt();
        boolean ended = wait.asked() && end.reached();
        Ranks ranks = Ranks.of(job, attempt);
        String named = query.value("rank").orElse("all");
        List<WorkerImage> chosen = workers(named, job, ranks);
        RankLogs logs = RankLogs.of(ranks, named, chosen.stream().limit(MOST_RANKS).toList());
        List<WorkerImage> workers = logs.workers();
        long sinceAt = sinceAt(query);
        String pattern = pattern(query);
        int tail = cursor.isEmpty() ? tail(query) : 0;
        int mostBytes = Math.clamp(MOST_BYTES_IN_ALL / workers.size(), LEAST_BYTES, MOST_BYTES);
        boolean whole = query.flag("follow") && chosen.size() > 1 && !ended;
        Map<WorkerImage, Asked> asked = new LinkedHashMap<>();
        for (WorkerImage worker : workers) {
            int rank = worker.allocation().rank();
            wait.subscribe(Change.NODE, worker.allocation().nodeId());
            Question question =
                    new Question(
                            worker.allocation().nodeId(),
                            new WorkerLines.Worker(job.id(), attempt.epoch(), rank),
                            cursor.getOrDefault(rank, 0L),
                            sinceAt,
                            pattern,
                            tail,
                            mostBytes,
                            whole && !(ranks.removed(rank) && worker.exit().isPresent()),
                            wait.waits() && !ended);
            asked.put(worker, new Asked(question, controller.readLines(question)));
        }
        return collect(end, ended, ranks, asked, unread(logs, chosen));
    }

    private Read collect(
            LogEnd end,
            boolean ended,
            Ranks ranks,
            Map<WorkerImage, Asked> asked,
            Map<WorkerImage, Missing> unread) {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        Set<WorkerImage> unavailable = new HashSet<>();
        Set<WorkerImage> unwatched = new HashSet<>();
        SortedMap<Integer, WorkerLines> lines = new TreeMap<>();
        Map<WorkerImage, Missing> missing = new LinkedHashMap<>();
        asked.forEach((worker, one) -> {
            long untilNanos = isLeftBehind(ranks, worker) ? System.nanoTime() : until;
            WorkerLines answer = await(one.answer(), one.question(), untilNanos);
            lines.put(worker.allocation().rank(), answer);
            if (LogEnd.prints(worker) && !answer.watched()) {
                unwatched.add(worker);
            }
            if (!answer.problem().isEmpty()) {
                unavailable.add(worker);
                missing.put(worker, new Missing("unavailable", answer.problem()));
            } else if (!answer.deleted().isEmpty()) {
                missing.put(
                        worker,
                        new Missing(answer.dropped() ? "dropped" : "no_log", answer.deleted()));
            } else if (!answer.known() && !(ranks.replaceable() && worker.startedAt() == 0)) {
                missing.put(worker, new Missing("no_log", "its node has no log of it"));
            } else if (answer.dropped()) {
                missing.put(
                        worker,
                        new Missing(
                                "dropped", "the middle of its log was dropped; see nodeLogLimit"));
            }
        });
        missing.putAll(unread);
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

    /// A question on its way to a node.
    private record Asked(Question question, CompletableFuture<WorkerLines> answer) {}

    /// {@return one worker's lines, or why there are none}
    WorkerLines ask(Question question) {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        return await(controller.readLines(question), question, until);
    }

    private WorkerLines await(
            CompletableFuture<WorkerLines> answer, Question question, long untilNanos) {
        String problem;
        try {
            long left = Math.max(0, untilNanos - System.nanoTime());
            WorkerLines lines = answer.get(left, TimeUnit.NANOSECONDS);
            if (lines.known()) {
                remembered.keep(question, lines);
                return lines;
            }
            if (!lines.deleted().isEmpty()) {
                return lines;
            }
            problem = lines.problem();
        } catch (ExecutionException | TimeoutException late) {
            problem = "its node does not answer";
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            problem = "the server is shutting down";
        }
        WorkerLines nothing = WorkerLines.missing(question, problem);
        return problem.isEmpty()
                ? nothing
                : remembered
                        .answer(question, problem + "; this is what was read before")
                        .orElse(nothing);
    }

    static SortedMap<Integer, Long> cursor(String text) {
        SortedMap<Integer, Long> cursor = new TreeMap<>();
        for (String one : text.isEmpty() ? new String[0] : text.split("_")) {
            if (!one.matches("\\d{1,6}-\\d{1,18}")) {
                throw Problem.parameter(
                        "cursor", "expected the cursor of an earlier answer, found " + text);
            }
            int dash = one.indexOf('-');
            cursor.put(
                    Integer.parseInt(one.substring(0, dash)),
                    Long.parseLong(one.substring(dash + 1)));
        }
        return cursor;
    }

    private static String cursor(SortedMap<Integer, Long> next) {
        StringBuilder text = new StringBuilder();
        next.forEach((rank, offset) ->
                text.append(text.isEmpty() ? "" : "_").append(rank).append('-').append(offset));
        return text.toString();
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

    private Reply json(JobImage job, Optional<AttemptImage> attempt, Read read, boolean waits) {
        MergedLines merged = read.merged();
        List<LogLines.MissingRank> missing = new ArrayList<>();
        read.missing()
                .forEach((worker, why) ->
                        missing.add(missing(read.ranks(), worker.allocation(), why)));
        return Reply.json(
                new LogLines(
                        V1,
                        "LogLines",
                        job.id(),
                        attempt.map(AttemptImage::number).orElse(null),
                        merged.lines().stream().map(one -> line(read, one)).toList(),
                        missing,
                        read.rankCount(),
                        cursor(merged.next()),
                        merged.more(),
                        waits ? read.complete() : null,
                        waits && read.complete()
                                ? new JobShape(controller.views(), controller.now())
                                        .full(job)
                                        .status()
                                : null,
                        waits ? read.told() : null));
    }

    private static LogLines.Line line(Read read, MergedLines.RankLine one) {
        return new LogLines.Line(
                read.ranks().rank(one.rank()),
                Instant.ofEpochMilli(one.line().at()).toString(),
                one.line().text(),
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
