package io.stoker.server.history;

import io.stoker.model.LaunchRules;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.protocol.SnapshotCodec;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Turns entries into rows, and writes them in the caller's transaction.
final class Tables {

    /// In the order of a backup.
    static final List<String> NAMES =
            List.of(
                    "progress",
                    "jobs",
                    "job_records",
                    "attempts",
                    "faults",
                    "removed_nodes",
                    "usage_sums",
                    "gaps",
                    "job_texts");

    private static final String KEEP = "on conflict do nothing";
    private static final int DELETED_AT_ONCE = 5_000;

    private final Map<Long, JobImage> jobs = new LinkedHashMap<>();
    private final List<List<Object>> attempts = new ArrayList<>();
    private final Map<Long, List<Object>> faults = new LinkedHashMap<>();
    private final List<List<Object>> nodes = new ArrayList<>();
    private final List<List<Object>> gaps = new ArrayList<>();
    private final UsageSums usage = new UsageSums();
    private final Position stored;

    /// @param stored how far the database is
    Tables(Position stored) {
        this.stored = stored;
    }

    /// A command of the journal.
    record Position(long index, long at) {}

    /// The row of the table `progress`.
    record Progress(String cluster, Position position) {}

    static Progress progress(Connection connection) throws SQLException {
        return new Sql("select cluster, journal_index, journal_at from progress")
                .rows(
                        connection,
                        row ->
                                new Progress(
                                        row.getString(1),
                                        new Position(row.getLong(2), row.getLong(3))))
                .getFirst();
    }

    /// {@return the progress, which no other writer changes until the transaction ends}
    static Progress lock(Connection connection) throws SQLException {
        new Sql("update progress set journal_index = journal_index").run(connection);
        return progress(connection);
    }

    void add(Entry entry) {
        switch (entry) {
            case Entry.Booked e -> usage.add(e.booking(), e.prices());
            case Entry.Measured e -> usage.add(e.booking());
            case Entry.JobOver(JobImage job) -> jobs.put(job.id(), job);
            case Entry.AttemptEnded(long jobId, AttemptImage one) ->
                    attempts.add(
                            List.of(
                                    jobId,
                                    one.number(),
                                    one.size(),
                                    one.placedAt(),
                                    one.startedAt(),
                                    one.endedAt(),
                                    one.cause().map(Enum::name).orElse(""),
                                    one.message()));
            case Entry.FaultChanged(FaultImage fault) ->
                    faults.put(
                            fault.id(),
                            List.of(
                                    fault.id(),
                                    fault.nodeId(),
                                    fault.openedAt(),
                                    fault.closedAt(),
                                    SnapshotCodec.encodeFault(fault)));
            case Entry.NodeRemoved e -> nodes.add(List.of(e.id(), e.name()));
            case Entry.WholeState(StateImage image) ->
                    new CatchUp(image, stored, this::add, usage)
                            .run()
                            .ifPresent(gap -> gaps.add(List.of(gap.fromAt(), gap.untilAt())));
        }
    }

    void write(Connection connection, String cluster, Position until) throws SQLException {
        writeJobs(connection);
        Sql.insert(connection, "attempts", KEEP, attempts);
        Sql.insert(
                connection,
                "faults",
                "on conflict (id) do update set closed_at = excluded.closed_at, record = excluded.record",
                List.copyOf(faults.values()));
        Sql.insert(connection, "removed_nodes", KEEP, nodes);
        Sql.insert(connection, "gaps", "", gaps);
        usage.write(connection);
        new Sql(
                        "update progress set cluster = ?, journal_index = ?, journal_at = ?",
                        cluster,
                        until.index(),
                        Math.max(stored.at(), until.at()))
                .run(connection);
    }

    private void writeJobs(Connection connection) throws SQLException {
        var records = new JobRecords();
        for (JobImage job : jobs.values()) {
            records.add(job);
            // Such a job may have ended before.
            if (job.requeues() > 0
                    && job.spec().launch().launcher() == LaunchRules.Launcher.BATCH) {
                new Sql("delete from job_records where id = ?", job.id()).run(connection);
                new Sql("delete from jobs where id = ?", job.id()).run(connection);
            }
        }
        Sql.insert(connection, "jobs", KEEP, jobs.values().stream().map(JobColumn::row).toList());
        records.write(connection, KEEP);
    }

    /// Deletes some of what ended before a time.
    ///
    /// @return whether more is left
    static boolean prune(Connection connection, long beforeAt, long jobsBeforeAt)
            throws SQLException {
        Sql old =
                new Sql(
                        "in (select id from jobs where finished_at < ? order by finished_at, id limit ?)",
                        Math.max(beforeAt, jobsBeforeAt),
                        DELETED_AT_ONCE);
        new Sql("delete from attempts where job_id").then(old).run(connection);
        new Sql("delete from job_records where id").then(old).run(connection);
        int deleted = new Sql("delete from jobs where id").then(old).run(connection);
        new Sql("delete from faults where closed_at between 1 and ?", beforeAt).run(connection);
        new Sql(
                        // The range includes the hours of LabelRows.
                        "delete from usage_sums where span >= 'HOUR' and span < 'HOUS' and start_at < ?",
                        Span.DAY.floor(beforeAt))
                .run(connection);
        if (deleted > 0) {
            JobRecords.deleteUnusedTexts(connection);
        }
        return deleted == DELETED_AT_ONCE;
    }
}
