package dev.clockwise.example.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/** JDBC boilerplate. Each call is one transaction. If it throws, the transaction may still have been committed. */
final class Sql {

    interface Function<A, R> {
        R apply(A argument) throws SQLException;
    }

    interface Action {
        void run() throws SQLException;
    }

    private Sql() {}

    static int update(DataSource database, String sql, Object... parameters) throws SQLException {
        return transaction(database, connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                return bind(statement, parameters).executeUpdate();
            }
        });
    }

    /** Returns at most {@code maxRows} rows, or all if that is 0. */
    static <T> List<T> query(
            DataSource database, int maxRows, Function<ResultSet, T> mapper, String sql, Object... parameters)
            throws SQLException {
        return transaction(database, connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                statement.setMaxRows(maxRows);
                ResultSet result = bind(statement, parameters).executeQuery();
                List<T> rows = new ArrayList<>();
                while (result.next()) {
                    rows.add(mapper.apply(result));
                }
                return rows;
            }
        });
    }

    static <T> T transaction(DataSource database, Function<Connection, T> work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            try {
                T result = work.apply(connection);
                connection.commit();
                return result;
            } catch (SQLException | RuntimeException e) {
                try {
                    connection.rollback();
                } catch (SQLException rollbackFailure) {
                    e.addSuppressed(rollbackFailure);
                }
                throw e;
            }
        }
    }

    static PreparedStatement bind(PreparedStatement statement, Object... parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }
}
