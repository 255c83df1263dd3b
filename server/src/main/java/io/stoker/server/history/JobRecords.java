package io.stoker.server.history;

import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.image.JobImage;
import io.stoker.model.interactive.Notification;
import io.stoker.protocol.MalformedException;
import io.stoker.protocol.SnapshotCodec;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.secret.PrivateNames;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Stores jobs apart from their text, which is the program with its variables. The tasks of an
/// array share one text, and lists read none. Of private variables, only the names are stored. An
/// instance collects the rows of one transaction.
final class JobRecords {

    private static final String INLINE = "-";
    private static final int MAX_INLINE_BYTES = 256;
    private static final int SPLIT_AT_ONCE = 50;
    private static final JobSpec BLANK = JobSpec.named("text");

    private final List<List<Object>> records = new ArrayList<>();
    private final Map<String, List<Object>> texts = new LinkedHashMap<>();
    private JobSpec lastText = BLANK;
    private String lastHash = INLINE;

    void add(JobImage whole) {
        JobImage job = withoutPrivateValues(whole);
        if (!job.spec().privateVariables().equals(lastText.privateVariables())
                || !job.spec().workload().equals(lastText.workload())
                || !job.spec().environment().equals(lastText.environment())) {
            lastText = withText(BLANK, job.spec());
            byte[] bytes = SnapshotCodec.encodeSpec(lastText);
            lastHash = bytes.length <= MAX_INLINE_BYTES ? INLINE : UploadStore.hash(bytes);
            if (!lastHash.equals(INLINE)) {
                texts.put(lastHash, List.of(lastHash, bytes));
            }
        }
        records.add(
                List.of(
                        job.id(),
                        SnapshotCodec.encodeJob(lastHash.equals(INLINE) ? job : withoutText(job)),
                        lastHash));
    }

    /// A webhook's values stay, encrypted: its notification may be sent after the job has left the
    /// state.
    private static JobImage withoutPrivateValues(JobImage job) {
        JobSpec spec = job.spec();
        if (spec.privateVariables().isEmpty()) {
            return job;
        }
        var kept = new TreeMap<>(spec.privateVariables().encrypted());
        kept.replaceAll((name, value) ->
                name.equals(Notification.WEBHOOK) || name.equals(PrivateNames.WEBHOOK_KEY)
                        ? value
                        : "");
        return job.withSpec(spec.withPrivateVariables(new PrivateVariables(kept)));
    }

    void write(Connection connection, String onConflict) throws SQLException {
        Sql.insert(connection, "job_texts", "on conflict do nothing", List.copyOf(texts.values()));
        Sql.insert(connection, "job_records", onConflict, records);
    }

    /// Splits some records of version 1.
    ///
    /// @return whether more are left
    static boolean splitOld(Connection connection) throws SQLException {
        var split = new JobRecords();
        new Sql(
                        "select record from job_records where text_hash <> '-' and text_hash = '' limit ?",
                        SPLIT_AT_ONCE)
                .rows(connection, JobRecords::decode)
                .forEach(split::add);
        split.write(
                connection,
                "on conflict (id) do update set record = excluded.record, text_hash = excluded.text_hash");
        return split.records.size() == SPLIT_AT_ONCE;
    }

    static void deleteUnusedTexts(Connection connection) throws SQLException {
        new Sql(
                        "delete from job_texts where not exists (select 1 from job_records where text_hash <> '-' and text_hash = hash)")
                .run(connection);
    }

    /// {@return a reader of the columns `record, text_hash`}
    static Sql.Row<JobImage> whole(Connection connection) {
        Map<String, JobSpec> known = new HashMap<>();
        return row -> {
            JobImage job = decode(row);
            String hash = row.getString(2);
            if (hash.length() > INLINE.length() && !known.containsKey(hash)) {
                new Sql("select spec from job_texts where hash = ?", hash)
                        .rows(connection, JobRecords::decodeText)
                        .forEach(text -> known.put(hash, text));
            }
            return known.get(hash) instanceof JobSpec text
                    ? job.withSpec(withText(job.spec(), text))
                    : job;
        };
    }

    static JobImage summary(ResultSet row) throws SQLException {
        return withoutText(decode(row));
    }

    private static JobImage withoutText(JobImage job) {
        return job.withSpec(
                withText(
                        job.spec(),
                        BLANK.withWorkload(job.spec().workload().blankedAs(BLANK.workload()))));
    }

    private static JobSpec withText(JobSpec job, JobSpec text) {
        return job.toBuilder()
                .workload(text.workload())
                .environment(text.environment())
                .privateVariables(text.privateVariables())
                .build();
    }

    private static JobImage decode(ResultSet row) throws SQLException {
        try {
            return SnapshotCodec.decodeJob(row.getBytes(1));
        } catch (MalformedException damaged) {
            throw new SQLException(damaged.getMessage(), damaged);
        }
    }

    private static JobSpec decodeText(ResultSet row) throws SQLException {
        try {
            return SnapshotCodec.decodeSpec(row.getBytes(1));
        } catch (MalformedException damaged) {
            throw new SQLException(damaged.getMessage(), damaged);
        }
    }
}
