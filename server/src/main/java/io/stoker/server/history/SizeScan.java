package io.stoker.server.history;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/// Measures the history in short queries, between which the writer goes on. It counts rows, because
/// a database's files do not shrink.
final class SizeScan {

    /// What a job takes in the tables `jobs` and `attempts` and in indexes (assumed).
    private static final int ROW_BYTES = 400;

    private static final String RECORDS =
            "select count(*), sum(length(record)), max(id) from (select id, record from job_records where id > ? order by id limit ?) part";
    private static final String TEXTS =
            "select count(*), sum(length(spec)), max(hash) from (select hash, spec from job_texts where hash > ? order by hash limit ?) part";
    private static final String OLDEST =
            "select length(record), text_hash, coalesce(length(spec), 0) from (select id, finished_at from jobs order by finished_at limit ?) oldest join job_records on job_records.id = oldest.id left join job_texts on hash = text_hash order by finished_at";

    private final long maxBytes;
    private final int rowsAtOnce;
    private Object lastId = -1L;
    private Object lastHash = "";
    private long jobs;
    private long bytes;

    private record Part(long rows, long bytes, Object last) {}

    private record Job(long bytes, String text, long textBytes) {}

    SizeScan(long maxBytes, int rowsAtOnce) {
        this.maxBytes = maxBytes;
        this.rowsAtOnce = rowsAtOnce;
    }

    /// {@return the time before which jobs must go for the rest to fit, or 0 when all fit; empty
    /// while rows are left to read}
    OptionalLong step(Connection connection) throws SQLException {
        Part records = part(connection, RECORDS, lastId);
        Part texts = part(connection, TEXTS, lastHash);
        lastId = records.last();
        lastHash = texts.last();
        jobs += records.rows();
        bytes += records.rows() * ROW_BYTES + records.bytes() + texts.bytes();
        if (records.rows() == rowsAtOnce || texts.rows() == rowsAtOnce) {
            return OptionalLong.empty();
        }
        if (bytes <= maxBytes) {
            return OptionalLong.of(0);
        }
        long surplus = surplus(connection);
        return OptionalLong.of(
                1
                        + new Sql(
                                        "select max(finished_at) from (select finished_at from jobs order by finished_at limit ?) oldest",
                                        surplus)
                                .number(connection));
    }

    /// {@return how many of the oldest jobs must go} They may be far larger than the average. If
    /// too few go, the next scan finds that.
    private long surplus(Connection connection) throws SQLException {
        long excessBytes = bytes - maxBytes;
        long byAverage = (long) Math.ceil(jobs * ((double) excessBytes / bytes));
        List<Job> oldest =
                new Sql(OLDEST, Math.min(byAverage, rowsAtOnce))
                        .rows(
                                connection,
                                row -> new Job(row.getLong(1), row.getString(2), row.getLong(3)));
        Set<String> texts = new HashSet<>();
        long freedBytes = 0;
        for (int i = 0; i < oldest.size(); i++) {
            Job job = oldest.get(i);
            freedBytes += ROW_BYTES + job.bytes() + (texts.add(job.text()) ? job.textBytes() : 0);
            if (freedBytes >= excessBytes) {
                return i + 1;
            }
        }
        double perJobBytes = (double) freedBytes / Math.max(1, oldest.size());
        return Math.min(byAverage, (long) Math.ceil(excessBytes / perJobBytes));
    }

    private Part part(Connection connection, String query, Object after) throws SQLException {
        return new Sql(query, List.of(after, rowsAtOnce))
                .rows(
                        connection,
                        row ->
                                new Part(
                                        row.getLong(1),
                                        row.getLong(2),
                                        row.getLong(1) == 0 ? after : row.getObject(3)))
                .getFirst();
    }
}
