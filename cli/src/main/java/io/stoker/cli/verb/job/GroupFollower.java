package io.stoker.cli.verb.job;

import io.stoker.api.stream.LogChanges;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.cli.verb.log.LinePages;
import io.stoker.cli.verb.log.LogSet;
import io.stoker.client.Logs;
import io.stoker.client.Query;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Prints the logs of an array's tasks or a service's replicas as they grow. The controller tells
/// which of them changed, and one request reads those.
final class GroupFollower {
    private final Reconnect reconnect;
    private final Session session;
    private final LineChoice choice;
    private final String kind;
    private final LinePages.Loss loss;
    private final JobWatch watch;

    /// The newest state of each job that had an attempt.
    private final Map<String, LogSource> known = new HashMap<>();

    private final Map<String, List<Log>> open = new LinkedHashMap<>();

    /// The jobs whose logs are to be read without another word from the controller.
    private final Set<String> due = new LinkedHashSet<>();

    private String cursor = "";

    private boolean listed;

    /// One request for the changes of the group.
    interface Changes {
        LogChanges await(Query query, long millis);
    }

    private record Log(String id, long attempt, LinePages pages) {}

    /// @param kind as in [LogSource]
    GroupFollower(
            Reconnect reconnect,
            Session session,
            LineChoice choice,
            String kind,
            LinePages.Loss loss) {
        this.loss = loss;
        this.reconnect = reconnect;
        this.session = session;
        this.choice = choice;
        this.kind = kind;
        this.watch = new JobWatch(reconnect.client(), session);
    }

    /// Returns when the group has ended and its logs are complete, or nobody reads the output.
    void follow(Changes changes, Supplier<List<LogSource>> all) throws IOException {
        boolean ended = false;
        while (!ended && !session.out().checkError()) {
            LogChanges news = await(changes);
            ended = news.ended();
            if (news.reset()) {
                replace(reconnect.read(all));
            } else {
                news.items()
                        .forEach(one ->
                                note(new LogSource(kind, one.name(), one.attempt(), one.state())));
            }
            readDue(ended);
        }
        // Workers that are told to stop go on printing.
        while (!open.isEmpty() && !session.out().checkError()) {
            due.addAll(open.keySet());
            if (!readDue(true) && !open.isEmpty()) {
                watch.pause();
            }
        }
    }

    private LogChanges await(Changes changes) throws IOException {
        long millis = due.isEmpty() ? Long.MAX_VALUE : watch.nextPauseMillis();
        Query query = Query.NONE.with("cursor", cursor.isEmpty() ? null : cursor);
        LogChanges news = reconnect.read(() -> changes.await(query, millis));
        if (listed && !news.ended() && news.items().isEmpty()) {
            watch.pauseUnlessHeld();
        }
        cursor = news.cursor();
        return news;
    }

    /// A job that is no longer listed has ended.
    private void replace(List<LogSource> sources) {
        open.keySet()
                .forEach(id ->
                        known.put(
                                id,
                                new LogSource(
                                        kind,
                                        id,
                                        Objects.requireNonNull(known.get(id)).attempt(),
                                        "")));
        due.addAll(open.keySet());
        sources.forEach(this::note);
        listed = true;
    }

    /// Opens every attempt that began while this follows, however briefly it ran.
    private void note(LogSource source) {
        String id = source.id();
        long last =
                known.containsKey(id)
                        ? known.get(id).attempt()
                        : listed ? 0 : Math.max(0, source.attempt() - 1);
        if (source.attempt() < Math.max(1, last)) {
            return;
        }
        known.put(id, source);
        for (long attempt = last + 1; attempt <= source.attempt(); attempt++) {
            var pages = new LinePages(reconnect.client(), session, id, attempt, choice);
            open.computeIfAbsent(id, _ -> new ArrayList<>())
                    .add(new Log(id, attempt, pages.labelled(kind).noting(loss)));
        }
        if (open.containsKey(id)) {
            due.add(id);
        }
    }

    /// Reads one page of a running job, so that one that prints without pause hides no others.
    ///
    /// @return whether anything was printed
    private boolean readDue(boolean ended) {
        List<Log> logs =
                due.stream().flatMap(id -> Objects.requireNonNull(open.get(id)).stream()).toList();
        List<LinePages> places = logs.stream().map(Log::pages).toList();
        due.clear();
        var set = new LogSet(reconnect.client(), session, 0, choice);
        boolean moved = false;
        int next = 0;
        while (next < logs.size() && !session.out().checkError()) {
            List<LinePages> rest = places.subList(next, places.size());
            Optional<List<Logs.Page>> pages =
                    LogFollower.read(reconnect, () -> set.nextPages(rest));
            if (pages.isEmpty()) {
                Log log = logs.get(next++);
                settle(log, isOver(log, ended), false);
            }
            for (Logs.Page page : pages.orElse(List.of())) {
                Log log = logs.get(next++);
                moved |= print(log, page, isOver(log, ended));
            }
        }
        if (moved) {
            watch.quicken();
        }
        return moved;
    }

    private boolean isOver(Log log, boolean ended) {
        LogSource job = Objects.requireNonNull(known.get(log.id()));
        return ended || !job.runs() || log.attempt() < job.attempt();
    }

    /// A long log that is over is printed to its end, before that of a later attempt.
    private boolean print(Log log, Logs.Page page, boolean over) {
        LinePages pages = log.pages();
        boolean first = pages.printNext(page);
        Optional<Boolean> more =
                LogFollower.read(reconnect, pages::watchOtherRanks).map(any -> any || first);
        boolean moved = more.orElse(first);
        while (more.orElse(false) && over && !pages.isComplete() && !session.out().checkError()) {
            more = LogFollower.read(reconnect, pages::watch);
        }
        settle(log, over, more.isPresent());
        return moved;
    }

    /// Closes the log, or notes whether to read it again without a word from the controller.
    private void settle(Log log, boolean over, boolean answered) {
        if (log.pages().isComplete() || over && !answered) {
            List<Log> logs = Objects.requireNonNull(open.get(log.id()));
            logs.remove(log);
            if (logs.isEmpty()) {
                open.remove(log.id());
            }
        } else if (over || !answered || !log.pages().isWatched()) {
            due.add(log.id());
        }
    }
}
