package dev.clockwise.jdbc.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;

/** The rows of all databases, read without Clockwise. */
record StoredRows(Map<Long, Long> countersByUser, Map<Long, Long> revisionsByOrder, Set<String> shardsWithRows) {

    /**
     * Reads databases that no process is changing.
     *
     * @throws AssertionError if a row is in two of them
     */
    static StoredRows read(Map<String, ? extends DataSource> databases) throws SQLException {
        StoredRows stored = new StoredRows(new HashMap<>(), new HashMap<>(), new HashSet<>());
        for (Map.Entry<String, ? extends DataSource> database : databases.entrySet()) {
            try (Connection connection = database.getValue().getConnection()) {
                String shardId = database.getKey();
                stored.add(
                        shardId,
                        "user",
                        Tables.select(connection, "SELECT id, counter FROM users"),
                        stored.countersByUser);
                stored.add(
                        shardId,
                        "order",
                        Tables.select(connection, "SELECT id, revision FROM orders"),
                        stored.revisionsByOrder);
            }
        }
        return stored;
    }

    private void add(String shardId, String entity, List<long[]> rows, Map<Long, Long> valuesById) {
        for (long[] row : rows) {
            shardsWithRows.add(shardId);
            assertThat(valuesById.put(row[0], row[1]))
                    .as("another copy of %s %d of %s", entity, row[0], shardId)
                    .isNull();
        }
    }
}
