package io.stoker.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stoker.api.cluster.Health;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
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

    /// Reads where a list goes on, from a token as it is and from one that holds this text.
    public static Object cursor(String text) {
        String wrapped = Base64.getUrlEncoder().encodeToString(text.getBytes(UTF_8));
        List<Object> read = new ArrayList<>();
        for (String token : List.of(text, wrapped)) {
            try {
                Listing listing =
                        Listing.of(
                                Request.Query.parse("continue=" + URLEncoder.encode(token, UTF_8)));
                read.add(
                        text.startsWith("id")
                                ? listing.afterId(0)
                                : listing.page("List", 1, List.of(1, 2, 3), _ -> new Health("ok")));
            } catch (ProblemException refused) {
                read.add(refused.problem());
            }
        }
        return read;
    }
}
