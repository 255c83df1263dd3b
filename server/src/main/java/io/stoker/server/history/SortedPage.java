package io.stoker.server.history;

import io.stoker.model.JobState;
import io.stoker.model.image.JobImage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Finds the ids on one page of a sorted list. The database sorts its jobs by one column, and the
/// state's jobs are merged into that stream, so memory does not grow with the offset.
public final class SortedPage {

    /// A column has text or a number.
    private record Key(long id, long number, String text) {

        static Key of(long id, Object value) {
            return value instanceof Number number
                    ? new Key(id, number.longValue(), "")
                    : new Key(id, 0, value.toString());
        }
    }

    private static final int GROUP_SHIFT = 60;

    private final JobColumn column;
    private final boolean descending;
    private final long from;
    private final long until;
    private final Comparator<Key> order;
    private final List<Key> ofState;

    /// Equal jobs are in the order of their ids.
    public SortedPage(
            List<JobImage> ofState,
            JobColumn column,
            boolean descending,
            long now,
            int offset,
            int limit) {
        this(ofState, job -> column.value(job, now), column, descending, offset, limit);
    }

    /// {@return a page with the jobs that hold resources first, then waiting ones, then ended ones}
    /// Within each group, the newest comes first.
    public static SortedPage byActivity(List<JobImage> ofState, int offset, int limit) {
        return new SortedPage(ofState, SortedPage::activity, JobColumn.ID, true, offset, limit);
    }

    /// The history has only ended jobs, whose key is their id alone.
    private static long activity(JobImage job) {
        long group =
                job.state() == JobState.PENDING
                        ? 1
                        : job.state().terminal() && !job.stopping() ? 0 : 2;
        return group << GROUP_SHIFT | job.id();
    }

    private SortedPage(
            List<JobImage> ofState,
            Function<JobImage, Object> value,
            JobColumn column,
            boolean descending,
            int offset,
            int limit) {
        this.column = column;
        this.descending = descending;
        this.from = offset;
        this.until = from + limit;
        Comparator<Key> up = Comparator.comparingLong(Key::number).thenComparing(Key::text);
        this.order = (descending ? up.reversed() : up).thenComparingLong(Key::id);
        this.ofState =
                ofState.stream()
                        .map(job -> Key.of(job.id(), value.apply(job)))
                        .sorted(order)
                        .toList();
    }

    /// {@return the page of the state's jobs alone}
    public List<Long> ids() {
        return new Merge().finish();
    }

    List<Long> ids(Connection connection, JobQuery query, String collation) throws SQLException {
        Set<Long> known = ofState.stream().map(Key::id).collect(Collectors.toSet());
        var merge = new Merge();
        new Sql("select id, %s from jobs where".formatted(column))
                .then(query.where())
                .then(
                        "order by %s %s %s, id limit ?"
                                .formatted(
                                        column,
                                        column.isText() ? collation : "",
                                        descending ? "desc" : "asc"),
                        until + known.size())
                .forEach(
                        connection,
                        row -> Key.of(row.getLong(1), row.getObject(2)),
                        key -> {
                            if (!known.contains(key.id())) {
                                merge.add(key);
                            }
                        });
        return merge.finish();
    }

    private final class Merge {
        private final Deque<Key> waiting = new ArrayDeque<>(ofState);
        private final List<Long> page = new ArrayList<>();
        private long position;

        void add(Key stored) {
            while (!waiting.isEmpty() && order.compare(waiting.element(), stored) < 0) {
                pass(waiting.remove());
            }
            pass(stored);
        }

        List<Long> finish() {
            waiting.forEach(this::pass);
            return page;
        }

        private void pass(Key key) {
            if (position >= from && position < until) {
                page.add(key.id());
            }
            position++;
        }
    }
}
