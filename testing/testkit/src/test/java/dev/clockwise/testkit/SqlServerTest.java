package dev.clockwise.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class SqlServerTest {

    @ParameterizedTest
    @EnumSource
    void killedServerRestartsWithItsCommittedRows(SqlServer.Kind kind) throws SQLException {
        try (SqlServer server = SqlServer.start(kind, "--max_connections=77")) {
            String url = server.createDatabase();
            try (Connection connection = DriverManager.getConnection(url)) {
                execute(connection, "CREATE TABLE notes (note VARCHAR(1))");
                execute(connection, "INSERT INTO notes VALUES ('😀')");
                connection.setAutoCommit(false);
                execute(connection, "DELETE FROM notes");

                server.kill();

                assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
            }
            assertThatThrownBy(() -> query(url, "SELECT 1")).isInstanceOf(SQLException.class);

            server.restart();

            assertThat(query(url, "SELECT note FROM notes")).isEqualTo("😀");
            String settings = kind == SqlServer.Kind.POSTGRESQL
                    ? "SELECT concat(current_setting('max_connections'), ' ', current_setting('fsync')::boolean::int)"
                    : "SELECT concat(@@max_connections, ' ', @@innodb_flush_log_at_trx_commit)";
            assertThat(query(url, settings)).isEqualTo("77 1");
        }
    }

    @ParameterizedTest
    @EnumSource
    void pausedServerRepliesOnlyAfterItResumes(SqlServer.Kind kind) throws SQLException {
        try (SqlServer server = SqlServer.start(kind)) {
            String url = server.createDatabase();
            try (Connection connection = DriverManager.getConnection(url)) {
                connection.setNetworkTimeout(Runnable::run, 300);

                server.pause();

                assertThatThrownBy(() -> execute(connection, "SELECT 1"))
                        .hasRootCauseInstanceOf(SocketTimeoutException.class);
            }

            server.resume();

            assertThat(query(url, "SELECT 1")).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @EnumSource
    void databaseIsDroppedDespiteAnOpenTransaction(SqlServer.Kind kind) throws SQLException {
        SqlServer server = SqlServer.shared(kind);
        String url = server.createDatabase();
        String otherUrl = server.createDatabase();
        try (Connection connection = DriverManager.getConnection(url)) {
            execute(connection, "CREATE TABLE notes (id INT)");
            connection.setAutoCommit(false);
            execute(connection, "INSERT INTO notes VALUES (1)");

            SqlServer.shared(kind).dropDatabase(url);
        }

        assertThatThrownBy(() -> query(url, "SELECT 1")).isInstanceOf(SQLException.class);
        assertThat(query(otherUrl, "SELECT 1")).isEqualTo("1");
    }

    @ParameterizedTest
    @EnumSource
    void failedStartReportsTheLog(SqlServer.Kind kind) {
        assertThatThrownBy(() -> SqlServer.start(kind, "--misspelled=1"))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("misspelled");
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String query(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(1);
        }
    }
}
