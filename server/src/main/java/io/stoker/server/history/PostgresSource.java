package io.stoker.server.history;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbcurlresolver.PgPassParser;

/// Connections to the primary of a PostgreSQL. They keep nothing in their session, because a pool
/// such as PgBouncer gives each transaction another one. The URL's parameters override these.
final class PostgresSource extends PGSimpleDataSource {
    private final String timeouts;

    /// @param statementSeconds 0 for no limit
    /// @param idleSeconds until the server ends a transaction of a lost connection, which would
    ///   otherwise keep its locks for hours; 0 for never
    PostgresSource(String url, int statementSeconds, int idleSeconds) throws SQLException {
        timeouts =
                "set local lock_timeout = '10s'; set local statement_timeout = '%ds'; set local idle_in_transaction_session_timeout = '%ds'"
                        .formatted(statementSeconds, idleSeconds);
        setConnectTimeout(5);
        setSocketTimeout(statementSeconds);
        setTcpKeepAlive(true);
        setTargetServerType("primary");
        setPrepareThreshold(0);
        setReWriteBatchedInserts(true);
        setApplicationName("stoker");
        // Each host that is down may take the connect timeout.
        setLoginTimeout(5 + 5 * url.split("\\?")[0].split(",").length);
        try {
            setUrl(url);
        } catch (IllegalArgumentException withPassword) {
            throw new SQLException(
                    "expected a URL such as jdbc:postgresql://HOST/DATABASE?user=NAME");
        }
        // The driver looks for one line of .pgpass that names all hosts.
        String[] hosts = getServerNames();
        for (int i = 0; i < hosts.length && hosts.length > 1 && getPassword() == null; i++) {
            setPassword(
                    PgPassParser.getPassword(
                            hosts[i],
                            Integer.toString(getPortNumbers()[i]),
                            getDatabaseName(),
                            getUser()));
        }
    }

    @Override
    public Connection getConnection() throws SQLException {
        return (Connection)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Connection.class},
                        new Timeouts(super.getConnection(), timeouts));
    }

    /// Sets the timeouts before the first statement of each transaction, also of Flyway's.
    private static final class Timeouts implements InvocationHandler {
        private final Connection connection;
        private final String timeouts;
        private boolean set;

        Timeouts(Connection connection, String timeouts) {
            this.connection = connection;
            this.timeouts = timeouts;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
                throws Throwable {
            switch (method.getName()) {
                case "commit", "rollback", "setAutoCommit" -> set = false;
                case "prepareStatement", "createStatement" -> begin();
                default -> {}
            }
            try {
                return method.invoke(connection, arguments);
            } catch (InvocationTargetException failed) {
                throw failed.getTargetException();
            }
        }

        private void begin() throws SQLException {
            if (!set && !connection.getAutoCommit()) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(timeouts);
                }
                set = true;
            }
        }
    }
}
