package io.stoker.server.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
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
}
