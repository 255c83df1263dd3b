package io.stoker.server.http;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.ListMetadata;
import io.stoker.api.Page;
import io.stoker.api.Parts;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One page of a list: reads the parameters, writes the envelope.
public final class Listing {

    static final int DEFAULT_LIMIT = 100;
    static final int MAX_LIMIT = 1_000;

    /// A longer list is counted on its first page only, and its tokens carry the counts.
    private static final int MAX_RECOUNTED = 10_000;

    private final int limit;
    private final Optional<String> position;
    private final Optional<Projection> projection;
    private Optional<String> warning = Optional.empty();

    private Listing(int limit, Optional<String> position, Optional<Projection> projection) {
        this.limit = limit;
        this.position = position;
        this.projection = projection;
    }

    public static Listing of(Request.Query query) {
        return new Listing(
                limit(query), query.value("continue").map(Listing::decoded), Projection.of(query));
    }

    /// {@return the listing of a route that has no `continue`}
    public static Listing unpaged(Request.Query query) {
        return new Listing(limit(query), Optional.empty(), Projection.of(query));
    }

    /// {@return the listing of a route that has no `limit` either}
    public static Listing whole(Request.Query query) {
        return new Listing(MAX_LIMIT, Optional.empty(), Projection.of(query));
    }

    /// {@return the page size that the query asks for}
    public static int limit(Request.Query query) {
        long wanted = query.number("limit").orElse((long) DEFAULT_LIMIT);
        if (wanted < 1) {
            throw Problem.parameter(
                    "limit", "expected 1 to %d, found %d".formatted(MAX_LIMIT, wanted));
        }
        return (int) Math.min(MAX_LIMIT, wanted);
    }

    private static String decoded(String token) {
        try {
            String text = new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
            if (text.matches("at:\\d{1,18}|id:\\d{1,18}(:\\d{1,18}:\\d{1,18})?")) {
                return text;
            }
        } catch (IllegalArgumentException notBase64) {
            throw Problem.parameter(
                    "continue", "expected the token from the previous page, found " + token);
        }
        throw Problem.parameter(
                "continue", "expected the token from the previous page, found " + token);
    }

    /// Says in the reply what the list lacks.
    public Listing warning(Optional<String> text) {
        warning = text;
        return this;
    }

    public int limit() {
        return limit;
    }

    public Optional<Projection> projection() {
        return projection;
    }

    /// {@return the id after which the page begins, `otherwise` on the first page}
    public long afterId(long otherwise) {
        return after("id:", otherwise);
    }

    /// {@return how many entries the pages before held}
    public int offset() {
        return (int) Math.min(Integer.MAX_VALUE, after("at:", 0));
    }

    private long after(String kind, long otherwise) {
        if (position.isEmpty()) {
            return otherwise;
        }
        if (!position.get().startsWith(kind)) {
            throw Problem.parameter("continue", "the token belongs to a list with another sort");
        }
        return Long.parseLong(position.get().split(":")[1]);
    }

    /// How many entries of a list lie before and after a position.
    public record Counts(long before, long after) {
        public long total() {
            return before + after;
        }
    }

    /// {@return the counts that the token carries; without them the caller counts}
    public Optional<Counts> counts() {
        return position.map(text -> text.split(":"))
                .filter(parts -> parts.length == 4)
                .map(parts -> new Counts(Long.parseLong(parts[2]), Long.parseLong(parts[3])));
    }

    /// {@return the token of the page that begins after `id`}
    public static String idToken(long id, Counts counts) {
        return token(
                "id:"
                        + id
                        + (counts.total() > MAX_RECOUNTED
                                ? ":" + counts.before() + ":" + counts.after()
                                : ""));
    }

    private static String token(String text) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /// {@return the page of a list that is there as a whole}
    public <T> Reply page(String kind, long index, List<T> all, Function<T, Record> shape) {
        int total = all.size();
        int from = Math.min(offset(), all.size());
        int to = Math.min(all.size(), from + limit);
        Optional<String> next = to < all.size() ? Optional.of(offsetToken(to)) : Optional.empty();
        return envelope(
                kind, index, all.subList(from, to), shape, new Rest(next, total - to, total));
    }

    /// {@return the token of the page that begins at this position}
    public static String offsetToken(long position) {
        return token("at:" + position);
    }

    /// What lies beyond a page.
    ///
    /// @param next token of the next page
    /// @param remaining entries after this page
    /// @param total entries that the filters let through
    public record Rest(Optional<String> next, long remaining, long total) {}

    /// {@return a page that somebody else cut out}
    public <T> Reply envelope(
            String kind, long index, List<T> page, Function<T, Record> shape, Rest rest) {
        return reply(new Page<>(V1, kind, metadata(index, rest), shaped(page, shape)));
    }

    /// {@return the same where `getters` cover the `fields` that are asked for} No item's record is
    /// made.
    ///
    /// @param getters by path, such as `spec.queue`; each gives what a record of `type` would have
    ///   there
    public <T> Optional<Reply> envelope(
            String kind,
            long index,
            List<T> page,
            Class<?> type,
            Map<String, Function<T, @Nullable Object>> getters,
            Rest rest) {
        return projection
                .flatMap(fields -> fields.direct(type, "", getters))
                .map(writer ->
                        Reply.json(
                                new Page<>(
                                        V1,
                                        kind,
                                        metadata(index, rest),
                                        shaped(page, item -> Projection.written(item, writer)))));
    }

    /// {@return a page as [Parts#CSV]}
    ///
    /// @param lines the header, and then the rows
    public Reply csv(String kind, long index, Stream<String> lines, Rest rest) {
        return Reply.parts(
                Parts.CSV,
                new Page<>(V1, kind, metadata(index, rest), List.of()),
                lines.map(line -> line.getBytes(StandardCharsets.UTF_8)).toList());
    }

    private ListMetadata metadata(long index, Rest rest) {
        return new ListMetadata(
                rest.next().orElse(null),
                rest.remaining(),
                rest.total(),
                Long.toString(index),
                warning.orElse(null));
    }

    /// Each item is shaped when it is written, so that only one is in memory.
    private static <T, R> List<R> shaped(List<T> page, Function<T, R> shape) {
        return new AbstractList<>() {
            @Override
            public R get(int at) {
                return shape.apply(page.get(at));
            }

            @Override
            public int size() {
                return page.size();
            }
        };
    }

    /// {@return the reply for a list, whose `items` have only the fields that the query asks for}
    public Reply reply(Record list) {
        if (projection.isEmpty()) {
            return Reply.json(list);
        }
        return Reply.json(200, projection.get().ofItemsIn(list).applyTo(list));
    }

    /// {@return the items whose name contains the query's `q`, in any case}
    public static <T> List<T> search(Request request, Collection<T> all, Function<T, String> name) {
        String text = request.query().value("q").orElse("").toLowerCase(Locale.ROOT);
        return all.stream()
                .filter(one -> name.apply(one).toLowerCase(Locale.ROOT).contains(text))
                .toList();
    }

    /// {@return the reply for one object, with only the fields that the query asks for}
    public static Reply one(Request request, Record value) {
        Optional<Projection> projection = Projection.of(request.query());
        return Reply.json(200, projection.isPresent() ? projection.get().applyTo(value) : value);
    }
}
