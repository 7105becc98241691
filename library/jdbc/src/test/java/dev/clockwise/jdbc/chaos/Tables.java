package dev.clockwise.jdbc.chaos;

import static dev.clockwise.jdbc.chaos.OrderChange.ABSENT;

import dev.clockwise.jdbc.ShardSchema;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/** The application's schema and statements. A statement that misses its row throws an {@link AssertionError}. */
final class Tables {
    /** Enough that most handovers have rows. */
    static final List<Long> USER_IDS = LongStream.rangeClosed(1, 200).boxed().toList();

    /** The users of most transactions, which therefore often wait for each other. */
    static final List<Long> HOT_USER_IDS = USER_IDS.subList(0, 12);

    static final List<String> DDL = List.of(
            "CREATE TABLE users (id BIGINT PRIMARY KEY, counter BIGINT NOT NULL)",
            "CREATE TABLE orders (id BIGINT PRIMARY KEY, user_id BIGINT NOT NULL, revision BIGINT NOT NULL,"
                    + " FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE)",
            "CREATE INDEX orders_of_user ON orders (user_id, id)");

    static final ShardSchema SCHEMA =
            ShardSchema.byHash().withTable("users", "id").withTable("orders", "user_id");

    private Tables() {}

    static void insertUser(Connection connection, long userId) throws SQLException {
        updateOneRow(connection, "INSERT INTO users (id, counter) VALUES (?, 0)", userId);
    }

    static void apply(Connection connection, OrderChange change) throws SQLException {
        if (change.amount() != 0) {
            updateOneRow(
                    connection,
                    "UPDATE users SET counter = counter + ? WHERE id = ?",
                    change.amount(),
                    change.userId());
        }
        String sql;
        if (change.from() == ABSENT) {
            sql = "INSERT INTO orders (id, user_id, revision) VALUES (?, ?, ? + 1)";
        } else if (change.to() == ABSENT) {
            sql = "DELETE FROM orders WHERE id = ? AND user_id = ? AND revision = ?";
        } else {
            sql = "UPDATE orders SET revision = revision + 1 WHERE id = ? AND user_id = ? AND revision = ?";
        }
        updateOneRow(connection, sql, change.orderId(), change.userId(), change.from());
    }

    static List<Long> selectUserIds(Connection connection) throws SQLException {
        return select(connection, "SELECT id FROM users").stream()
                .map(row -> row[0])
                .toList();
    }

    /** Returns the rows of a query whose columns are all integers. */
    static List<long[]> select(Connection connection, String sql, long... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            try (ResultSet result = statement.executeQuery()) {
                List<long[]> rows = new ArrayList<>();
                while (result.next()) {
                    long[] row = new long[result.getMetaData().getColumnCount()];
                    for (int column = 0; column < row.length; column++) {
                        row[column] = result.getLong(column + 1);
                    }
                    rows.add(row);
                }
                return rows;
            }
        }
    }

    private static void updateOneRow(Connection connection, String sql, long... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            int rows = statement.executeUpdate();
            if (rows != 1) {
                throw new AssertionError(sql + " with " + Arrays.toString(parameters) + " found " + rows + " rows");
            }
        }
    }

    private static void bind(PreparedStatement statement, long... parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setLong(i + 1, parameters[i]);
        }
    }
}
