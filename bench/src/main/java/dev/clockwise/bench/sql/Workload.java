package dev.clockwise.bench.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicLong;

/** The statements of a transaction for one user. Each fails if it does not find the user. */
enum Workload {
    READ("Read, one statement") {
        @Override
        long run(Connection connection, long userId) throws SQLException {
            try (PreparedStatement select = connection.prepareStatement("SELECT balance FROM users WHERE id = ?")) {
                select.setLong(1, userId);
                try (ResultSet result = select.executeQuery()) {
                    requireFound(result.next(), userId);
                    return result.getLong(1);
                }
            }
        }
    },
    WRITE("Write, two statements") {
        @Override
        long run(Connection connection, long userId) throws SQLException {
            try (PreparedStatement update =
                            connection.prepareStatement("UPDATE users SET balance = balance + 1 WHERE id = ?");
                    PreparedStatement insert = connection.prepareStatement(
                            "INSERT INTO orders (user_id, id, amount, note) VALUES (?, ?, 1, 'new')")) {
                update.setLong(1, userId);
                requireFound(update.executeUpdate() == 1, userId);
                insert.setLong(1, userId);
                insert.setLong(2, LAST_ORDER_ID.incrementAndGet());
                return insert.executeUpdate();
            }
        }
    };

    private static final AtomicLong LAST_ORDER_ID = new AtomicLong(Database.ORDERS_PER_USER);

    final String label;

    Workload(String label) {
        this.label = label;
    }

    abstract long run(Connection connection, long userId) throws SQLException;

    private static void requireFound(boolean found, long userId) {
        if (!found) {
            throw new IllegalStateException("user " + userId + " is missing");
        }
    }
}
