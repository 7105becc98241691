package consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.clockwise.Placement;
import dev.clockwise.jdbc.ShardSchema;
import dev.clockwise.jdbc.Shards;
import dev.clockwise.router.Router;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Test;

class LibraryTest {

    @Test
    void theReadmeRuns() {
        assertEquals(Boolean.getBoolean("named"), Placement.class.getModule().isNamed());
        assertEquals("db-1", Readme.run());
    }

    @Test
    void theRouterReadsAKey() {
        try (TopologySource source = TopologySource.open(System.getProperty("topology"));
                Router router = Router.connect(source)) {
            assertEquals(Optional.of("2"), router.get("1").join());
        }
    }

    @Test
    void aShardStoresARow() throws SQLException {
        DataSource database = JdbcConnectionPool.create("jdbc:h2:mem:shard", "", "");
        ShardSchema schema = ShardSchema.byHash().withTable("users", "id");
        try (Connection connection = database.getConnection()) {
            connection.createStatement().execute("CREATE TABLE users (id BIGINT PRIMARY KEY)");
            for (String sql : schema.ddl(database)) {
                connection.createStatement().execute(sql);
            }
        }
        Shards shards = schema.adopt(Map.of("db-1", database));
        int rows = shards.inTransaction(42L, c -> c.createStatement().executeUpdate("INSERT INTO users (id) VALUES (42)"));
        assertEquals(1, rows);
    }

    /** The port is the router's, so the client gets no answer. testing/consumers reads from a real ZooKeeper. */
    @Test
    void theZooKeeperClientLoads() {
        String name = "zk://127.0.0.1:" + System.getProperty("port") + "/site";
        String error = assertThrows(DocumentException.class, () -> TopologySource.open(name))
                .getMessage();
        assertTrue(error.startsWith(name + ": the store did not respond"), error);
    }
}
