package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * A database that is, was or may become a shard.
 *
 * @param autoCommit the mode in which the data source hands out connections
 */
record Database(String id, DataSource dataSource, Dialect dialect, boolean autoCommit) {

    private static final Pattern ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /** The time limit for a statement that changes the control tables. */
    private static final Duration CONTROL_TIMEOUT = Duration.ofSeconds(2);

    /** Connects once, to find out which product the database is. */
    static Database connect(String id, DataSource dataSource) throws SQLException {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException("a shard ID must have 1 to 64 letters, digits, dots, hyphens or"
                    + " underscores (was \"" + id + "\"): choose a name such as db-1");
        }
        try (Connection connection = dataSource.getConnection()) {
            return new Database(id, dataSource, Dialect.of(connection.getMetaData()), connection.getAutoCommit());
        } catch (ShardingException e) {
            throw new ShardingException(describe(id, e), e);
        } catch (SQLException e) {
            throw withMessage(describe(id, e), e);
        }
    }

    /** Begins a transaction for reading, with exact text conversions and no time limit. */
    Transaction beginRead() throws SQLException {
        return new Transaction(this, Connection.TRANSACTION_READ_COMMITTED, dialect.readSettings());
    }

    /** Begins a read-only transaction whose statements all see the snapshot of the first. */
    Transaction beginSnapshot() throws SQLException {
        return new Transaction(this, dialect.snapshotIsolation(), dialect.readOnlySettings());
    }

    /** Begins a short, durable transaction that changes the control tables. */
    Transaction beginWrite() throws SQLException {
        return beginWrite(CONTROL_TIMEOUT);
    }

    /**
     * Begins a durable transaction. The database ends it soon after the timeout if this process stops responding. It is
     * READ COMMITTED, so that each statement sees what the previous one waited for, and MariaDB takes no gap locks.
     */
    Transaction beginWrite(Duration statementTimeout) throws SQLException {
        long millis = Math.max(statementTimeout.toMillis(), CONTROL_TIMEOUT.toMillis());
        return new Transaction(this, Connection.TRANSACTION_READ_COMMITTED, dialect.writeSettings(millis));
    }

    /** Returns a driver's exception with this database's ID, as a {@link ConflictException} if a retry may succeed. */
    SQLException translate(SQLException e) {
        return dialect.isConflict(e) ? new ConflictException(describe(id, e), e) : withMessage(describe(id, e), e);
    }

    /** Keeps the types by which callers recognize a connection failure. A pool's timeout has no SQL state. */
    static SQLException withMessage(String message, SQLException e) {
        if (e instanceof SQLTransientConnectionException) {
            return new SQLTransientConnectionException(message, e.getSQLState(), e.getErrorCode(), e);
        }
        if (e instanceof SQLNonTransientConnectionException) {
            return new SQLNonTransientConnectionException(message, e.getSQLState(), e.getErrorCode(), e);
        }
        return new SQLException(message, e.getSQLState(), e.getErrorCode(), e);
    }

    private static String describe(String id, SQLException e) {
        return id + ": " + String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
    }

    @Override
    public String toString() {
        return id;
    }
}
