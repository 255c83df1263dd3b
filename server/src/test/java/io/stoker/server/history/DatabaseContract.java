package io.stoker.server.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How every kind of database is opened, and which contents are refused.
abstract class DatabaseContract {

    static final long YEAR = 365 * 86_400_000L;
    static final List<Command> JOURNAL = SeededJournal.of(7, 700);
    static final int END = JOURNAL.size();

    @TempDir Path data;

    /// {@return an empty database, or the one that this name was given before}
    abstract String url(String name) throws SQLException;

    HistoryConfig config(String name) throws SQLException {
        return HistoryConfig.of(url(name), data.resolve(name), YEAR);
    }

    static List<Command> cancelled(JobSpec job, int count, long at) {
        var journal = new ArrayList<Command>();
        for (int id = 1; id <= count; id++) {
            journal.add(new Command.SubmitJob(at + id, job, Optional.empty()));
            journal.add(new Command.CancelJob(at + id, id, "ada", ""));
        }
        return journal;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table invoices (id bigint)",
                "create table flyway_schema_history as select '7' as version, 'V7__invoices.sql' as script"
            })
    void anotherProgramsTablesAreLeftAloneAndNamed(String statement) throws Exception {
        Files.createDirectories(config("a").directory());
        try (Connection connection = new Database(config("a")).connect()) {
            new Sql(statement).run(connection);
            connection.commit();
        }
        try (Replica replica = new Replica(config("a")).apply(JOURNAL, END)) {
            assertThatThrownBy(replica::usage)
                    .hasMessageContaining("another program's tables; name an empty");
            assertThat(replica.history.up()).isFalse();
        }
    }

    @Test
    void aDatabaseThatIsNewerThanTheJournalIsKeptAndNamed() throws SQLException {
        new Replica(config("a"))
                .apply(cancelled(JobSpec.named("before"), 5, 1_000), 10)
                .written()
                .close();
        try (Replica older =
                new Replica(config("a")).apply(cancelled(JobSpec.named("after"), 1, 9_000), 2)) {
            assertThatThrownBy(older::usage).hasMessageContaining("older copy");
        }
        try (Connection connection = new Database(config("a")).connect()) {
            assertThat(
                            new Sql("select count(*) from jobs where name = 'before'")
                                    .number(connection))
                    .isEqualTo(5);
        }
    }
}
