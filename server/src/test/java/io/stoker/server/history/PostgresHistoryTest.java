package io.stoker.server.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.control.state.ClusterState;
import io.stoker.model.JobSpec;
import io.stoker.model.StateImage;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

@EnabledIfEnvironmentVariable(
        named = "STOKER_TEST_POSTGRES",
        matches = ".+",
        disabledReason = "needs PostgreSQL: ./verify --system postgres")
class PostgresHistoryTest extends HistoryContract {

    private final String server = System.getenv("STOKER_TEST_POSTGRES");
    private final String prefix = "t" + UUID.randomUUID().toString().replace("-", "");

    @Override
    String url(String name) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server)) {
            new Sql("create schema if not exists " + prefix + name).run(connection);
        }
        return server + "&currentSchema=" + prefix + name;
    }

    @Test
    void aWrongPasswordIsNamedAndNotShown() {
        HistoryConfig config =
                HistoryConfig.of(
                        server.replaceAll("password=[^&]*", "password=hunter2"), data, YEAR);
        try (Replica replica = new Replica(config).apply(JOURNAL, END)) {
            assertThatThrownBy(replica::usage)
                    .hasMessageContaining("check the user and password")
                    .hasMessageNotContaining("hunter2");
            assertThat(config.toString()).doesNotContain("hunter2");
        }
    }

    @Test
    void anEmptyDatabaseTakesOverTheSqliteHistory() throws SQLException {
        StateImage image;
        try (Replica before =
                new Replica(HistoryConfig.of("", data.resolve("a"), YEAR))
                        .apply(JOURNAL, END)
                        .written()) {
            image = before.state.image();
        }
        try (Replica after = new Replica(config("a"), new ClusterState().image())) {
            assertThat(stored(after)).isEqualTo(image.jobs());
            assertAgreesWithState(after.apply(JOURNAL, END).written());
        }
    }

    @Test
    void textOutsideTheEncodingIsStoredAndFound() throws SQLException {
        try (Connection connection = DriverManager.getConnection(server)) {
            new Sql(
                            "create database %s encoding 'LATIN1' locale 'C' template template0"
                                    .formatted(prefix))
                    .run(connection);
        }
        try (Replica replica =
                new Replica(
                                HistoryConfig.of(
                                        server.replace("/postgres?", "/" + prefix + "?"),
                                        data,
                                        YEAR))
                        .apply(cancelled(JobSpec.named("训练 é"), 1, 1_000), 2)
                        .written()) {
            assertThat(
                            replica.history
                                    .reader()
                                    .jobs(
                                            JobQuery.ALL.in(JobColumn.NAME, List.of("训练 é")),
                                            JobColumn.ID,
                                            false,
                                            1))
                    .isEqualTo(replica.state.image().jobs())
                    .hasSize(1);
        }
    }

    @Test
    void lockedAndSilentConnectionsHaveTimeouts() throws SQLException {
        var database = new Database(config("a"));
        try (Connection connection = database.connect()) {
            database.limitRead(connection);
            assertThat(connection.getNetworkTimeout()).isEqualTo(15_000);
            assertThat(
                            new Sql(
                                            "select setting from pg_settings where name in ('lock_timeout', 'idle_in_transaction_session_timeout')")
                                    .rows(connection, row -> row.getString(1)))
                    .containsOnly("10000", "30000");
        }
    }
}
