package io.stoker.server.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.model.image.StateImage;
import io.stoker.server.history.UsageQuery.Group;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SqliteHistoryTest extends HistoryContract {

    @Override
    String url(String name) {
        return "";
    }

    @Test
    void aControllerThatJoinsFromASnapshotCopiesTheHistoryAndGoesOn() throws SQLException {
        try (Replica whole = new Replica(config("whole")).apply(JOURNAL, END / 2).written()) {
            StateImage start = whole.state.image();
            try (Replica joined = new Replica(config("joined"), start).written()) {
                assertThat(joined.usage(Group.HOUR).rows())
                        .isNotEqualTo(whole.usage(Group.HOUR).rows());
                joined.history.copyFrom((gaps, _, file) -> {
                    try (HistoryDump dump = whole.history.dump();
                            OutputStream out = Files.newOutputStream(file)) {
                        dump.write(out);
                    }
                    return HistoryCopy.improves(whole.history.reader().allGaps(), gaps);
                });
                joined.until(() ->
                        joined.usage(Group.HOUR).rows().equals(whole.usage(Group.HOUR).rows()));

                assertAgreesWithState(joined.apply(JOURNAL, END).written());
            }
        }
    }

    @Test
    void aDamagedFileIsKeptAndItsReplacementIsFilled() throws SQLException, IOException {
        HistoryConfig config = config("a b?c");
        Path file = Files.createDirectories(config.directory()).resolve("history.db");
        Files.writeString(file, "no database ".repeat(500));
        try (Replica replica = new Replica(config).apply(JOURNAL, END)) {
            assertThatThrownBy(replica::usage).hasMessageContaining("the file is damaged");
            assertThat(file).content().startsWith("no database");
            Files.delete(file);
            assertAgreesWithState(replica.written());
        }
    }

    @Test
    void aFullDatabaseIsReportedWithItsRemedy() throws SQLException, IOException {
        Database database = new Database(config("a"));
        try (java.sql.Connection connection = database.migrate()) {
            new Sql("pragma max_page_count = 1").number(connection);
            assertThatThrownBy(() ->
                            Sql.insert(
                                    connection,
                                    "job_records",
                                    "",
                                    List.of(List.of(1L, new byte[1 << 20], "-"))))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            full -> assertThat(database.explain(full)).contains("free space"));
        }
    }

    @Test
    void aFileElsewhereIsClosedToOtherAccounts() throws IOException {
        try (var _ =
                new Replica(HistoryConfig.of("jdbc:sqlite:" + data.resolve("own.db"), data, YEAR))
                        .apply(JOURNAL, 100)
                        .written()) {
            for (String name : List.of("own.db", "own.db-wal")) {
                assertThat(
                                PosixFilePermissions.toString(
                                        Files.getPosixFilePermissions(data.resolve(name))))
                        .isEqualTo("rw-------");
            }
        }
    }
}
