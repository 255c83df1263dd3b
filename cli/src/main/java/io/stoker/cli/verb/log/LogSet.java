package io.stoker.cli.verb.log;

import io.stoker.api.stream.FirstLines;
import io.stoker.cli.core.Session;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.spec.json.Json;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Prints the logs of many jobs, one after the other, each line behind its job's id. Only a long
/// log takes requests of its own.
///
/// @param attempt its number, 0 for the newest
public record LogSet(StokerClient client, Session session, long attempt, LineChoice choice) {
    /// How many ids a controller takes at once.
    public static final int MAX_JOBS = 200;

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
            Reply<FirstLines> reply =
                    client.logs(choice.isJoined()).firstPages(query.with("cursor", cursor));
            List<Json> sent = reply.json().at("items").items();
            for (int at = 0; at < sent.size() && !session.out().checkError(); at++) {
                FirstLines.FirstPage one = reply.value().items().get(at);
                before.accept(one.job());
                String id = one.task() == null ? Long.toString(one.job()) : one.task();
                LinePages pages =
                        new LinePages(client, session, id, attempt, choice)
                                .labelled(one.task() == null ? "job" : "task");
                pages.printPast(
                        new Reply<>(one.page(), sent.get(at).at("page"), reply.status(), false));
                known |= pages.known();
            }
            cursor = reply.value().cursor();
        } while (cursor != null && !session.out().checkError());
        return known;
    }
}
