package dev.clockwise.example.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/** The table in one database, and all of its SQL. Ranges of positions include both bounds. */
public record Shard(DataSource database) {

    static final int BATCH_ROWS = 500;

    private static final String SELECT = "SELECT id, position, name FROM users";
    private static final String INSERT = "INSERT INTO users (id, position, name) VALUES (?, ?, ?)";
    private static final String IN_RANGE = " WHERE position BETWEEN ? AND ?";

    /** Creates the empty table. */
    public void createTable() throws SQLException {
        Sql.update(database, "CREATE TABLE users (id BIGINT PRIMARY KEY, position BIGINT NOT NULL, name VARCHAR(200))");
        Sql.update(database, "CREATE INDEX users_position ON users (position)");
    }

    /** Counts the stored rows. During a migration, they include copies that this shard does not own. */
    public long countStoredRows() throws SQLException {
        return Sql.query(database, 1, result -> result.getLong(1), "SELECT COUNT(*) FROM users")
                .get(0);
    }

    Optional<Row> find(long id) throws SQLException {
        return Sql.query(database, 1, Shard::toRow, SELECT + " WHERE id = ?", id).stream()
                .findFirst();
    }

    int insert(Row row) throws SQLException {
        return Sql.update(database, INSERT, row.id(), row.position(), row.name());
    }

    int update(long id, String name) throws SQLException {
        return Sql.update(database, "UPDATE users SET name = ? WHERE id = ?", name, id);
    }

    int delete(long id) throws SQLException {
        return Sql.update(database, "DELETE FROM users WHERE id = ?", id);
    }

    List<Row> selectRange(long from, long to) throws SQLException {
        return Sql.query(database, 0, Shard::toRow, SELECT + IN_RANGE, from, to);
    }

    int deleteRange(long from, long to) throws SQLException {
        return Sql.update(database, "DELETE FROM users" + IN_RANGE, from, to);
    }

    /** Makes the range hold exactly these rows. Unlike an upsert, this also removes rows that were deleted elsewhere. */
    void replaceRange(long from, long to, List<Row> rows) throws SQLException {
        Sql.transaction(database, connection -> {
            try (PreparedStatement delete = connection.prepareStatement("DELETE FROM users" + IN_RANGE);
                    PreparedStatement insert = connection.prepareStatement(INSERT)) {
                Sql.bind(delete, from, to).executeUpdate();
                for (Row row : rows) {
                    Sql.bind(insert, row.id(), row.position(), row.name()).addBatch();
                }
                return insert.executeBatch();
            }
        });
    }

    interface BatchAction {
        void run(long from, long to) throws SQLException;
    }

    /** Covers a range with smaller ones of about {@link #BATCH_ROWS} rows. Rows of equal position stay together. */
    void forEachBatch(long from, long to, BatchAction action) throws SQLException {
        String sql = "SELECT position FROM users" + IN_RANGE + " ORDER BY position";
        long start = from;
        while (true) {
            List<Long> positions = Sql.query(database, BATCH_ROWS, result -> result.getLong(1), sql, start, to);
            long end = positions.size() < BATCH_ROWS ? to : positions.get(BATCH_ROWS - 1);
            action.run(start, end);
            if (end == to) {
                return; // before the increment, because a range may end at Long.MAX_VALUE
            }
            start = end + 1;
        }
    }

    private static Row toRow(ResultSet result) throws SQLException {
        return new Row(result.getLong(1), result.getLong(2), result.getString(3));
    }
}
