package io.stoker.client;

import io.stoker.api.Parts;
import io.stoker.api.WaitHeaders;
import io.stoker.api.job.LogLines;
import io.stoker.api.stream.LogPages;
import io.stoker.client.wire.ServerClient;
import io.stoker.spec.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Pages of jobs' logs. A page's `cursor` leads to the next.
public final class Logs {
    private final Endpoint jobs;
    private final Endpoint sets;
    private final Map<String, String> headers;

    /// @param json what the server sent for `lines`
    /// @param texts what the worker wrote, for each item of `lines`
    public record Page(LogLines lines, Json json, List<byte[]> texts) {}

    /// @param job the job, or the array of this task
    /// @param task such as `12_7`
    public record JobPage(long job, @Nullable String task, Page page) {}

    /// @param cursor leads to the next jobs; null after the last
    public record JobPages(List<JobPage> items, @Nullable String cursor) {}

    /// @param asBytes whether an item may hold many lines, which are then only in a page's `texts`
    Logs(Endpoint jobs, Endpoint sets, boolean asBytes) {
        this.jobs = jobs;
        this.sets = sets;
        this.headers = asBytes ? Map.of("Accept", Parts.LINES + ", application/json") : Map.of();
    }

    public Page page(String id, Query query) {
        return page(jobs.server().read(path(id, query), headers));
    }

    /// {@return the same page once it has lines or is complete, or earlier as with [Jobs#await]}
    public Page await(String id, Query query, long millis) {
        return page(jobs.server().await(path(id, query), WaitHeaders.END, millis, headers));
    }

    /// {@return a page of each of the first `jobs` that the query names}
    public JobPages pages(Query query) {
        ServerClient.Reply reply = sets.server().read(sets.with(query).path(), headers);
        LogPages set = RecordJson.read(reply.body(), LogPages.class);
        Iterator<Json> json = reply.body().at("items").items().iterator();
        Iterator<byte[]> parts = reply.parts().iterator();
        List<JobPage> items = new ArrayList<>();
        for (LogPages.JobPage one : set.items()) {
            Page page = page(one.page(), json.next().at("page"), parts);
            items.add(new JobPage(one.job(), one.task(), page));
        }
        return new JobPages(items, set.cursor());
    }

    private static Page page(ServerClient.Reply reply) {
        LogLines lines = RecordJson.read(reply.body(), LogLines.class);
        return page(lines, reply.body(), reply.parts().iterator());
    }

    private static Page page(LogLines lines, Json json, Iterator<byte[]> parts) {
        List<byte[]> texts = new ArrayList<>();
        for (LogLines.Line line : lines.items()) {
            texts.add(
                    parts.hasNext() ? parts.next() : line.text().getBytes(StandardCharsets.UTF_8));
        }
        return new Page(lines, json, texts);
    }

    private String path(String id, Query query) {
        return jobs.at(id).at("lines").with(query).path();
    }
}
