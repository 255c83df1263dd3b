package io.stoker.cli.verb.log;

import io.stoker.api.job.LogLines;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Session;
import io.stoker.client.Logs;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Prints the logs of many jobs, one after the other, each line behind its job's id. Only a long
/// log takes requests of its own.
///
/// @param attempt its number, 0 for the newest
public record LogSet(StokerClient client, Session session, long attempt, LineChoice choice) {
    /// How many ids a controller takes at once.
    public static final int MAX_JOBS = 200;

    /// A controller takes a request line of 4 KiB.
    private static final int MAX_QUERY_CHARS = 4_000;

    /// {@return the newest logs of these jobs by their ids, as far as they have ended and each fits
    /// one page}
    Map<String, Logs.Page> endedLogs(List<String> ids) {
        Map<String, Logs.Page> logs = new HashMap<>();
        for (Logs.JobPage one :
                read(choice.firstQuery(attempt).with("jobs", String.join(",", ids))).items()) {
            LogLines lines = one.page().lines();
            if (Boolean.TRUE.equals(lines.complete()) && lines.missing().isEmpty()) {
                logs.put(id(one), one.page());
            }
        }
        return logs;
    }

    /// {@return the next page of each of the first of these logs} Their nodes report what follows.
    /// It fails where the very first one cannot be read.
    public List<Logs.Page> nextPages(List<LinePages> logs) {
        var places = new StringJoiner(",");
        int chars = choice.firstQuery(0).text().length();
        boolean unread = false;
        for (LinePages log : logs.subList(0, Math.min(logs.size(), MAX_JOBS))) {
            chars += log.place().length() + "%2C".length();
            if (chars > MAX_QUERY_CHARS && places.length() > 0) {
                break;
            }
            places.add(log.place());
            unread |= log.isUnread();
        }
        // With a tail, the controller reads one log at a time.
        Query query = unread ? choice.firstQuery(0) : choice.query(0);
        try {
            return read(query.with("jobs", places.toString()).flag("follow")).items().stream()
                    .map(Logs.JobPage::page)
                    .toList();
        } catch (ClientException refused) {
            // A follower passes over a log that is not found, but must not pass over all.
            throw refused.code().equals("unknown_path") ? CliFailure.of(refused) : refused;
        }
    }

    private Logs.JobPages read(Query query) {
        return client.logs(choice.isJoined()).pages(query);
    }

    private static String id(Logs.JobPage one) {
        return one.task() == null ? Long.toString(one.job()) : one.task();
    }

    /// {@return whether any of them has a log}
    ///
    /// @param jobs ids with commas between them, or a workflow's run
    /// @param tasks the indices of an array's tasks; null for all
    /// @param before gets the id of a job or its array before each log
    public boolean print(String jobs, @Nullable String tasks, LongConsumer before) {
        Query query = choice.firstQuery(attempt).with("jobs", jobs).with("tasks", tasks);
        boolean known = false;
        String cursor = null;
        do {
            Logs.JobPages reply = read(query.with("cursor", cursor));
            for (int at = 0; at < reply.items().size() && !session.out().checkError(); at++) {
                Logs.JobPage one = reply.items().get(at);
                before.accept(one.job());
                LinePages pages =
                        new LinePages(client, session, id(one), attempt, choice)
                                .labelled(one.task() == null ? "job" : "task");
                pages.printPast(one.page());
                known |= pages.known();
            }
            cursor = reply.cursor();
        } while (cursor != null && !session.out().checkError());
        return known;
    }
}
