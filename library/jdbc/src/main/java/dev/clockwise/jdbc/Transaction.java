package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A connection on which this module runs its own transactions. Closing it rolls back, and restores the connection's
 * settings for the pool's next user. Its exceptions name the database. Not thread-safe.
 */
final class Transaction implements AutoCloseable {

    @FunctionalInterface
    interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    private final Database database;
    private final Dialect.Settings settings;
    private final Connection connection;
    private int originalIsolation = Connection.TRANSACTION_NONE;
    private boolean isSessionChanged;
    private boolean isStarted;

    Transaction(Database database, int isolation, Dialect.Settings settings) throws SQLException {
        this.database = database;
        this.settings = settings;
        try {
            connection = database.dataSource().getConnection();
        } catch (SQLException e) {
            throw database.translate(e);
        }
        try {
            int original = connection.getTransactionIsolation();
            if (original != isolation) {
                connection.setTransactionIsolation(isolation);
                originalIsolation = original;
            }
            connection.setAutoCommit(false);
            executeSetting(settings.session());
            isSessionChanged = true;
        } catch (SQLException e) {
            close();
            throw database.translate(e);
        }
    }

    Database database() {
        return database;
    }

    Dialect dialect() {
        return database.dialect();
    }

    /** Returns the connection, within a transaction that has the settings. */
    Connection connection() throws SQLException {
        if (!isStarted) {
            executeSetting(settings.transaction());
            isStarted = true;
        }
        return connection;
    }

    private void executeSetting(String sql) throws SQLException {
        if (!sql.isEmpty()) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }
    }

    <T> List<T> query(String sql, RowMapper<T> mapper, Object... parameters) throws SQLException {
        try (Cursor cursor = open(sql, 0, parameters)) {
            return cursor.next(Integer.MAX_VALUE, mapper);
        }
    }

    /** Runs a query for entries, and returns them as a modifiable map, sorted by key. */
    <K extends Comparable<K>, V> Map<K, V> queryMap(String sql, RowMapper<K> key, RowMapper<V> value)
            throws SQLException {
        Map<K, V> map = new TreeMap<>();
        query(sql, row -> Map.entry(key.map(row), value.map(row)))
                .forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return map;
    }

    /** Runs a query, of which the driver holds at most {@code fetchSize} rows in memory, or all if it is 0. */
    Cursor open(String sql, int fetchSize, Object... parameters) throws SQLException {
        try {
            PreparedStatement statement = connection().prepareStatement(sql);
            try {
                statement.setFetchSize(fetchSize);
                bind(statement, parameters);
                return new Cursor(statement, statement.executeQuery());
            } catch (SQLException e) {
                statement.close();
                throw e;
            }
        } catch (SQLException e) {
            throw database.translate(e);
        }
    }

    /** The result of a query. */
    final class Cursor implements AutoCloseable {
        private final Statement statement;
        private final ResultSet rows;

        private Cursor(Statement statement, ResultSet rows) {
            this.statement = statement;
            this.rows = rows;
        }

        /** Returns up to {@code limit} further rows. */
        <T> List<T> next(int limit, RowMapper<T> mapper) throws SQLException {
            List<T> results = new ArrayList<>();
            try {
                while (results.size() < limit && rows.next()) {
                    results.add(mapper.map(rows));
                }
            } catch (SQLException e) {
                throw database.translate(e);
            }
            return results;
        }

        @Override
        public void close() throws SQLException {
            try (statement) {
                rows.close(); // first, or MariaDB's driver would load the remaining rows
            }
        }
    }

    /** Runs a statement, and returns the number of rows that it changed. */
    long update(String sql, @Nullable Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection().prepareStatement(sql)) {
            bind(statement, parameters);
            statement.execute();
            return statement.getLargeUpdateCount();
        } catch (SQLException e) {
            throw database.translate(e);
        }
    }

    private static void bind(PreparedStatement statement, @Nullable Object[] parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
    }

    /** Commits. The next statement begins another transaction. */
    void commit() throws SQLException {
        isStarted = false;
        try {
            connection.commit();
        } catch (SQLException e) {
            throw database.translate(e);
        }
    }

    /** Does not throw, because earlier commits remain valid. */
    @Override
    public void close() {
        try (connection) {
            try {
                restore();
            } catch (SQLException e) {
                connection.abort(Runnable::run); // keeps the pool from reusing the settings
            }
        } catch (SQLException ignored) {
            // The connection is broken, so the database rolls back.
        }
    }

    private void restore() throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.rollback();
        }
        connection.setAutoCommit(database.autoCommit());
        if (isSessionChanged) {
            executeSetting(settings.restoreSession());
        }
        if (originalIsolation != Connection.TRANSACTION_NONE) {
            connection.setTransactionIsolation(originalIsolation);
        }
    }

    static boolean isConstraintViolation(SQLException e) {
        return String.valueOf(e.getSQLState()).startsWith("23");
    }

    /** Returns {@code count} parameter markers, separated by commas. */
    static String markers(int count) {
        return String.join(",", Collections.nCopies(count, "?"));
    }

    /** Returns the slots as SQL literals, separated by commas. */
    static String literals(Collection<Integer> slots) {
        return slots.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
