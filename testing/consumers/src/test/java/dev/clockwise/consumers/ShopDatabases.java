package dev.clockwise.consumers;

import com.zaxxer.hikari.HikariDataSource;
import dev.clockwise.jdbc.ShardSchema;
import dev.clockwise.jdbc.Shards;
import dev.clockwise.testkit.SqlServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;

/** The three databases of {@code jpa-application}. At first, only db-1 and db-2 are shards. */
final class ShopDatabases implements AutoCloseable {

    private static final ShardSchema SCHEMA =
            ShardSchema.byHash().withTable("users", "id").withTable("orders", "user_id");

    private final Map<String, HikariDataSource> pools = new TreeMap<>();
    private final Shards shards;

    ShopDatabases(SqlServer server) throws SQLException {
        for (String id : List.of("db-1", "db-2", "db-3")) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(server.createDatabase());
            pool.setMinimumIdle(0);
            pools.put(id, pool);
            createTables(pool);
        }
        Map<String, DataSource> firstTwo = new TreeMap<>(pools);
        firstTwo.remove("db-3");
        SCHEMA.adopt(firstTwo);
        shards = Shards.open(pools);
    }

    private static void createTables(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE users (id BIGINT PRIMARY KEY, order_count INT NOT NULL, visits INT NOT NULL DEFAULT 0)");
            statement.execute("CREATE TABLE orders (id UUID PRIMARY KEY, user_id BIGINT NOT NULL,"
                    + " FOREIGN KEY (user_id) REFERENCES users (id))");
            for (String sql : SCHEMA.ddl(database)) {
                statement.execute(sql);
            }
        }
    }

    Shards shards() {
        return shards;
    }

    /** Returns the application's {@code NAME=VALUE} properties for its pools. */
    List<String> properties() {
        return pools.entrySet().stream()
                .map(pool -> "app.shards." + pool.getKey() + ".jdbc-url="
                        + pool.getValue().getJdbcUrl())
                .toList();
    }

    /** Runs a query for user IDs and numbers on every shard, and adds up each user's numbers. */
    Map<Long, Long> sumByUser(String sql) throws SQLException {
        List<Map<Long, Long>> results = shards.onEveryShard(connection -> {
            Map<Long, Long> sums = new TreeMap<>();
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(sql)) {
                while (rows.next()) {
                    sums.merge(rows.getLong(1), rows.getLong(2), Long::sum);
                }
            }
            return sums;
        });
        Map<Long, Long> sums = new TreeMap<>();
        results.forEach(result -> result.forEach((user, sum) -> sums.merge(user, sum, Long::sum)));
        return sums;
    }

    @Override
    public void close() {
        pools.values().forEach(HikariDataSource::close);
    }
}
