package io.stoker.client;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.LogLines;
import io.stoker.api.stream.FirstLines;
import java.util.Map;

/// Pages of jobs' logs. A page's `cursor` leads to the next.
public final class Logs {
    private final Endpoint jobs;
    private final Endpoint sets;
    private final Map<String, String> headers;

    Logs(Endpoint jobs, Endpoint sets, boolean joined) {
        this.jobs = jobs;
        this.sets = sets;
        this.headers = joined ? Map.of(LogLines.HEADER, LogLines.JOINED) : Map.of();
    }

    public Reply<LogLines> page(String id, Query query) {
        return Reply.of(jobs.server().read(path(id, query), headers), LogLines.class);
    }

    /// {@return the same page once it has lines or is complete, or earlier as with [Jobs#await]}
    public Reply<LogLines> await(String id, Query query, long millis) {
        return Reply.of(
                jobs.server().await(path(id, query), WaitHeaders.END, millis, headers),
                LogLines.class);
    }

    /// {@return the first pages of the `jobs` that the query names}
    public Reply<FirstLines> firstPages(Query query) {
        return Reply.of(sets.server().read(sets.with(query).path(), headers), FirstLines.class);
    }

    private String path(String id, Query query) {
        return jobs.at(id).at("lines").with(query).path();
    }
}
