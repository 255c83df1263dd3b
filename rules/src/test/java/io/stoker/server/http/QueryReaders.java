package io.stoker.server.http;

import java.util.List;

/// Lets the fuzz test reach readers that are not public.
public final class QueryReaders {

    private QueryReaders() {}

    public static Object query(String text) {
        var job = Json.object();
        job.putObject("status").putArray("attempts").addObject().put("epoch", 1);
        try {
            Request.Query query = Request.Query.parse(text);
            return List.of(
                    Projection.of(query).map(fields -> fields.of(job)),
                    query.flag("quick"),
                    query.number("limit"));
        } catch (ProblemException refused) {
            return refused.problem();
        }
    }

    public static Object ranks(String text) {
        return RankSet.read(text).map(ranks -> ranks.has(3));
    }
}
