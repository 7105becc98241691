package dev.clockwise.bench.sql;

import dev.clockwise.jdbc.Resharding;
import dev.clockwise.jdbc.Shards;
import dev.clockwise.testkit.SqlServer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;

/** Filled shards and one spare database, all on one server. Closing it drops them. */
final class Fleet implements AutoCloseable {

    private final List<Database> databases = new ArrayList<>();
    private final Map<String, DataSource> pools = new TreeMap<>();
    private final Shards shards;
    private final int users;

    Fleet(SqlServer server, int shardCount, int rows) throws SQLException {
        users = rows / (1 + Database.ORDERS_PER_USER);
        for (int i = 0; i < shardCount; i++) {
            addDatabase(server);
        }
        Database.SCHEMA.adopt(pools);
        for (Database database : databases) {
            database.fill(users);
        }
        addDatabase(server);
        shards = Shards.open(pools);
        checkRowCount(0);
    }

    private void addDatabase(SqlServer server) throws SQLException {
        Database database = new Database(server);
        databases.add(database);
        pools.put("db-" + databases.size(), database.pool());
    }

    Shards shards() {
        return shards;
    }

    /** Returns the number of users, whose IDs start at 1. */
    int users() {
        return users;
    }

    Database first() {
        return databases.get(0);
    }

    Database spare() {
        return databases.get(databases.size() - 1);
    }

    /** Returns the resharding that gives the spare database an equal share. */
    Resharding addingSpare() throws SQLException {
        Map<String, Integer> weights = new TreeMap<>();
        pools.keySet().forEach(id -> weights.put(id, 1));
        return shards.reshard(weights);
    }

    /** Fails unless the databases together have the initial rows, and the given number of further ones. */
    void checkRowCount(long insertedRows) throws SQLException {
        long expected = users * (1L + Database.ORDERS_PER_USER) + insertedRows;
        long actual = 0;
        for (Database database : databases) {
            actual += database.countRows();
        }
        if (actual != expected) {
            throw new IllegalStateException("expected " + expected + " rows but found " + actual);
        }
    }

    @Override
    public void close() {
        databases.forEach(Database::close);
    }
}
