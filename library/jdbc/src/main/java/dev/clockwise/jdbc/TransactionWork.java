package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The statements of one transaction.
 *
 * @param <T> the result
 */
@FunctionalInterface
public interface TransactionWork<T extends @Nullable Object> {

    /** Runs the statements. The caller commits and closes the connection. */
    T run(Connection connection) throws SQLException;
}
