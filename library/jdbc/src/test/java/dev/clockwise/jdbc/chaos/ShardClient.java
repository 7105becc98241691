package dev.clockwise.jdbc.chaos;

import dev.clockwise.jdbc.Shards;
import dev.clockwise.jdbc.TransactionWork;
import java.sql.Connection;
import java.sql.JDBCType;
import java.sql.SQLException;
import java.sql.ShardingKey;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs one thread's transactions through each part of the API. */
final class ShardClient {

    enum Access {
        IN_TRANSACTION,
        /** A new connection from the {@code DataSource}, with an explicit commit. */
        DATA_SOURCE,
        /** A new connection from the {@code DataSource}. The work must be a single statement. */
        AUTO_COMMIT,
        /** A connection that stays open across transactions, and follows the current key. */
        HELD_CONNECTION
    }

    private final Shards shards;
    private final DataSource dataSource;
    private @Nullable Connection heldConnection;
    private long currentUserId;

    ShardClient(Shards shards) throws SQLException {
        this.shards = shards;
        dataSource = shards.dataSource();
    }

    /** Runs the work and commits it, or rolls it back if it throws. */
    <T> T run(Access access, long userId, TransactionWork<T> work) throws SQLException {
        return switch (access) {
            case IN_TRANSACTION -> shards.inTransaction(userId, work);
            case DATA_SOURCE -> {
                try (Connection connection = connect(keyOf(userId))) {
                    yield runAndCommit(connection, work);
                }
            }
            case AUTO_COMMIT -> {
                try (Connection connection = connect(keyOf(userId))) {
                    yield work.run(connection);
                }
            }
            case HELD_CONNECTION -> runOnHeldConnection(userId, work);
        };
    }

    private <T> T runOnHeldConnection(long userId, TransactionWork<T> work) throws SQLException {
        currentUserId = userId;
        Connection connection =
                heldConnection != null ? heldConnection : connect(shards.shardingKey(() -> currentUserId));
        heldConnection = connection;
        try {
            return runAndCommit(connection, work);
        } catch (SQLException e) {
            heldConnection = null;
            try (connection) {
                throw e;
            }
        }
    }

    private static <T> T runAndCommit(Connection connection, TransactionWork<T> work) throws SQLException {
        connection.setAutoCommit(false);
        T result;
        try {
            result = work.run(connection);
        } catch (SQLException | RuntimeException e) {
            try {
                connection.rollback();
            } catch (SQLException rollbackFailure) {
                e.addSuppressed(rollbackFailure);
            }
            throw e;
        }
        connection.commit();
        return result;
    }

    private ShardingKey keyOf(long userId) throws SQLException {
        return dataSource
                .createShardingKeyBuilder()
                .subkey(userId, JDBCType.BIGINT)
                .build();
    }

    private Connection connect(ShardingKey key) throws SQLException {
        return dataSource.createConnectionBuilder().shardingKey(key).build();
    }
}
