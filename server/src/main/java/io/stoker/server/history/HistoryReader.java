package io.stoker.server.history;

import io.stoker.model.image.FaultImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.measure.WorkerTotal;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.SnapshotCodec;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Reads the history for one caller, on the caller's thread. Every method may throw
/// [HistoryUnavailableException].
public final class HistoryReader {

    private final History history;
    private final List<String> queues;
    private final UnaryOperator<JobImage> shown;

    HistoryReader(History history, List<String> queues, UnaryOperator<JobImage> shown) {
        this.shown = shown;
        this.history = history;
        this.queues = queues;
    }

    /// One ended attempt.
    public record Attempt(
            int number,
            int workers,
            long placedAt,
            long startedAt,
            long endedAt,
            String cause,
            String message) {}

    /// {@return a reader that sees these queues and those below them; all queues if there are none}
    public HistoryReader within(List<String> visible) {
        return new HistoryReader(history, visible, shown);
    }

    /// {@return a reader that passes each job through a filter of private fields}
    public HistoryReader showing(UnaryOperator<JobImage> filter) {
        return new HistoryReader(history, queues, filter);
    }

    static boolean within(List<String> queues, String queue) {
        return queues.isEmpty()
                || queues.stream().anyMatch(own -> (queue + "/").startsWith(own + "/"));
    }

    /// {@return whether the last write succeeded}
    public boolean up() {
        return history.up();
    }

    /// {@return entries that wait to be written}
    public int backlogSize() {
        return history.backlog().size();
    }

    /// {@return whether the history may have jobs that the state has not}
    public boolean hasMoreJobs() {
        return history.recorder().stateIsFull();
    }

    /// {@return whether a job of the state is in the database too}
    public boolean stores(JobImage job) {
        return History.isOver(job) && !history.backlog().unwritten().containsKey(job.id());
    }

    public Optional<JobImage> job(long id) {
        return Optional.ofNullable(history.backlog().unwritten().get(id))
                .or(() ->
                        history
                                .read(connection ->
                                        new Sql(
                                                        "select record, text_hash from job_records where id = ?",
                                                        id)
                                                .rows(connection, JobRecords.whole(connection)))
                                .stream()
                                .findFirst())
                .filter(job -> within(queues, job.spec().queue()))
                .map(shown);
    }

    /// {@return the newest ended job that a submitter's own id names}
    public Optional<JobImage> jobByTaskId(String id) {
        return jobs(JobQuery.ALL.taskId(id), JobColumn.ID, true, 1).stream().findFirst();
    }

    /// {@return the first jobs in an order; equal ones by ascending id}
    public List<JobImage> jobs(JobQuery query, JobColumn order, boolean descending, int limit) {
        return jobs(query, order, descending, limit, JobRecords::whole);
    }

    /// {@return the same without programs and variables}
    public List<JobImage> summaries(
            JobQuery query, JobColumn order, boolean descending, int limit) {
        return jobs(query, order, descending, limit, _ -> JobRecords::summary);
    }

    private List<JobImage> jobs(
            JobQuery query,
            JobColumn order,
            boolean descending,
            int limit,
            Function<Connection, Sql.Row<JobImage>> reader) {
        history.awaitJobs();
        String sorted =
                "order by "
                        + order
                        + (descending ? " desc" : "")
                        + (order == JobColumn.ID ? "" : ", id");
        Sql sql =
                new Sql(
                                "select record, text_hash from job_records join (select id"
                                        + (order == JobColumn.ID ? "" : ", " + order)
                                        + " from jobs where")
                        .then(query.within(queues).where())
                        .then(sorted + " limit ?) page using (id) " + sorted, limit);
        return history.read(connection -> sql.rows(connection, reader.apply(connection))).stream()
                .map(shown)
                .toList();
    }

    /// {@return the ids on a page of the state's jobs and those that the query finds}
    public List<Long> ids(JobQuery query, SortedPage page) {
        history.awaitJobs();
        return history.read(
                connection -> page.ids(connection, query.within(queues), history.byteOrder()));
    }

    public long count(JobQuery query) {
        JobQuery visible = query.within(queues);
        // SQLite counts faster without any condition.
        Sql sql =
                visible == JobQuery.ALL
                        ? new Sql("select count(*) from jobs")
                        : new Sql("select count(*) from jobs where").then(visible.where());
        return history.read(sql::number);
    }

    /// {@return the newest ended attempts of a job that the caller has found, oldest first}
    public List<Attempt> attempts(JobImage job, int limit) {
        history.flush();
        Sql sql =
                new Sql(
                        "select number, workers, placed_at, started_at, ended_at, cause, message from attempts where job_id = ? order by number desc limit ?",
                        job.id(),
                        limit);
        return history.read(connection ->
                        sql.rows(
                                connection,
                                row ->
                                        new Attempt(
                                                row.getInt(1),
                                                row.getInt(2),
                                                row.getLong(3),
                                                row.getLong(4),
                                                row.getLong(5),
                                                row.getString(6),
                                                row.getString(7))))
                .reversed();
    }

    /// {@return the newest faults that were open at some time between two times}
    public List<FaultImage> faults(long sinceAt, long untilAt, OptionalInt nodeId, int limit) {
        return faults(
                new Sql(
                        "opened_at <= ? and (closed_at = 0 or closed_at >= ?) and ? in (-1, node_id) order by id desc limit ?",
                        untilAt,
                        sinceAt,
                        nodeId.orElse(-1),
                        limit));
    }

    /// A fault that is over, without its report.
    public record ClosedFault(long id, int nodeId, long openMillis) {}

    /// {@return all closed faults that were open between two times}
    public List<ClosedFault> closedFaults(long sinceAt, long untilAt) {
        return history.read(connection ->
                new Sql(
                                "select id, node_id, closed_at - opened_at from faults where closed_at <> 0 and closed_at >= ? and opened_at <= ?",
                                sinceAt,
                                untilAt)
                        .rows(
                                connection,
                                row ->
                                        new ClosedFault(
                                                row.getLong(1), row.getInt(2), row.getLong(3))));
    }

    private List<FaultImage> faults(Sql where) {
        return history.read(connection ->
                new Sql("select record from faults where")
                        .then(where)
                        .rows(
                                connection,
                                row -> {
                                    try {
                                        return SnapshotCodec.decodeFault(row.getBytes(1));
                                    } catch (MalformedException damaged) {
                                        throw new SQLException(damaged.getMessage(), damaged);
                                    }
                                }));
    }

    public Optional<FaultImage> fault(long id) {
        return faults(new Sql("id = ?", id)).stream().findFirst();
    }

    /// {@return the gaps that touch the time between two times}
    public List<Gap> gaps(long sinceAt, long untilAt) {
        return history.read(connection -> gaps(connection, sinceAt, untilAt));
    }

    static List<Gap> gaps(Connection connection, long sinceAt, long untilAt) throws SQLException {
        return new Sql(
                        "select from_at, until_at from gaps where until_at >= ? and from_at <= ? order by from_at",
                        sinceAt,
                        untilAt)
                .rows(connection, row -> new Gap(row.getLong(1), row.getLong(2)));
    }

    public List<Gap> allGaps() {
        return history.read(connection -> gaps(connection, 0, Long.MAX_VALUE));
    }

    /// {@return the name of a node that was removed} Never asks the database.
    public Optional<String> removedNode(int id) {
        return Optional.ofNullable(history.removedNodes().get(id));
    }

    /// {@return what ended and running workers have used, as of one moment}
    ///
    /// @throws IllegalArgumentException when there are too many groups
    public UsageQuery.Report usage(UsageQuery query) {
        return usage(query, Map.of());
    }

    /// @param totals what each node has measured, which may be more than is booked
    public UsageQuery.Report usage(UsageQuery query, Map<Integer, List<WorkerTotal>> totals) {
        return history.usage(query, queues, totals);
    }

    /// {@return the state with the history of the same moment} The caller closes it.
    public HistoryDump dump() {
        return history.dump();
    }
}
