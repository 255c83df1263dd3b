package io.stoker.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class SizeScanTest {

    /// Job N ends at time N. The first ten have 100 kB each, and the other 490 only their rows.
    private static long cutOffAt(long maxBytes) throws SQLException {
        try (Connection db = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            new Sql("create table jobs (id, finished_at)").run(db);
            new Sql("create table job_records (id, record, text_hash)").run(db);
            new Sql("create table job_texts (hash, spec)").run(db);
            for (int id = 1; id <= 500; id++) {
                new Sql("insert into jobs values (?, ?)", id, id).run(db);
                new Sql("insert into job_records values (?, 'r', ?)", id, id <= 10 ? "h" + id : "-")
                        .run(db);
                if (id <= 10) {
                    new Sql("insert into job_texts values (?, zeroblob(100000))", "h" + id).run(db);
                }
            }
            return new SizeScan(maxBytes, 1_000).step(db).orElseThrow();
        }
    }

    @Test
    void aFewLargeOldJobsDoNotTakeTheSmallOnesAlong() throws SQLException {
        assertThat(cutOffAt(2_000_000)).isZero();
        assertThat(cutOffAt(650_000)).isEqualTo(7);
    }
}
