package dev.clockwise.bench.sql;

import com.zaxxer.hikari.HikariDataSource;
import dev.clockwise.jdbc.ShardSchema;
import dev.clockwise.testkit.SqlServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;

/** A new database with sharded tables of users and orders, and its connection pool. Closing it drops the database. */
final class Database implements AutoCloseable {

    static final List<String> TABLES = List.of("users", "orders");
    static final ShardSchema SCHEMA =
            ShardSchema.byHash().withTable("users", "id").withTable("orders", "user_id");
    static final int ORDERS_PER_USER = 4;

    private final SqlServer server;
    private final String url;
    private final HikariDataSource pool = new HikariDataSource();

    Database(SqlServer server) throws SQLException {
        this.server = server;
        url = server.createDatabase();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(16);
        // Otherwise, each plain transaction on MariaDB would spend two round trips on switching the mode.
        pool.setAutoCommit(false);
        execute(List.of(
                "CREATE TABLE users (id bigint PRIMARY KEY, name varchar(64) NOT NULL, balance bigint NOT NULL)",
                "CREATE TABLE orders (user_id bigint NOT NULL, id bigint NOT NULL, amount decimal(12, 2) NOT NULL,"
                        + " note varchar(100) NOT NULL, PRIMARY KEY (user_id, id),"
                        + " FOREIGN KEY (user_id) REFERENCES users (id))"));
        execute(SCHEMA.ddl(pool));
    }

    String url() {
        return url;
    }

    DataSource pool() {
        return pool;
    }

    /** Inserts those of the users from 1 to {@code users} that this shard owns, and their orders. */
    void fill(int users) throws SQLException {
        boolean postgresql = server.kind() == SqlServer.Kind.POSTGRESQL;
        String slotOfId = queryText("SELECT generation_expression FROM information_schema.columns"
                + " WHERE table_name = 'users' AND column_name = 'clockwise_slot' AND table_schema = "
                + (postgresql ? "current_schema()" : "database()"));
        // The rows are valid by construction, and checking their foreign keys would take most of the time.
        execute(List.of(
                postgresql ? "SET session_replication_role = replica" : "SET foreign_key_checks = 0",
                "INSERT INTO users (id, name, balance) SELECT id, md5(concat(id)), 0 FROM " + series(users) + " ids"
                        + " WHERE (" + slotOfId + ") IN (SELECT slot FROM clockwise_present_slot) ORDER BY 1",
                "INSERT INTO orders (user_id, id, amount, note) SELECT users.id, numbers.id, users.id % 1000,"
                        + " concat(name, md5(concat(users.id, '/', numbers.id)))"
                        + " FROM users, " + series(ORDERS_PER_USER) + " numbers ORDER BY 1, 2",
                postgresql ? "RESET session_replication_role" : "SET foreign_key_checks = 1"));
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(true);
            statement.execute(postgresql ? "VACUUM ANALYZE" : "ANALYZE TABLE users, orders");
        }
    }

    private String series(int last) {
        return server.kind() == SqlServer.Kind.POSTGRESQL
                ? "(SELECT generate_series(1::bigint, " + last + ") AS id)"
                : "(SELECT seq AS id FROM seq_1_to_" + last + ")";
    }

    long countRows() throws SQLException {
        return Long.parseLong(queryText("SELECT (SELECT count(*) FROM users) + (SELECT count(*) FROM orders)"));
    }

    private String queryText(String query) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            if (!result.next()) {
                throw new IllegalStateException("no result: " + query);
            }
            return result.getString(1);
        }
    }

    private void execute(List<String> statements) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
            connection.commit();
        }
    }

    @Override
    public void close() {
        pool.close();
        server.dropDatabase(url);
    }
}
