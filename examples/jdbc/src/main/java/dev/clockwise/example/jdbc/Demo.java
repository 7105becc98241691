package dev.clockwise.example.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import dev.clockwise.jdbc.Resharding;
import dev.clockwise.jdbc.ShardSchema;
import dev.clockwise.jdbc.Shards;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;

/** Shards users and their orders over three databases, and then adds one and removes one while orders arrive. */
public final class Demo {

    private static final int USERS = 1000;
    private static final String H2_URLS = "jdbc:h2:mem:db-1 jdbc:h2:mem:db-2 jdbc:h2:mem:db-3 jdbc:h2:mem:db-4";
    private static final List<String> TABLES = List.of(
            "CREATE TABLE users (id BIGINT PRIMARY KEY, spent BIGINT NOT NULL)",
            "CREATE TABLE orders (id BIGINT PRIMARY KEY, user_id BIGINT NOT NULL, price BIGINT NOT NULL,"
                    + " FOREIGN KEY (user_id) REFERENCES users (id))");

    /** A user and the user's orders have the same key, so they are always in the same database. */
    private static final ShardSchema SCHEMA =
            ShardSchema.byHash().withTable("users", "id").withTable("orders", "user_id");

    private final Shards shards;
    private final PrintStream out;
    private final AtomicLong lastOrderId = new AtomicLong();
    private final Map<Long, Long> acknowledgedSpending = new ConcurrentHashMap<>();

    private Demo(Shards shards, PrintStream out) {
        this.shards = shards;
        this.out = out;
    }

    /** Runs on H2, or on the four databases whose JDBC URLs are in the property {@code urls}, separated by spaces. */
    public static void main(String[] arguments) throws Exception {
        String urls = System.getProperty("urls", "").strip();
        run(List.of((urls.isEmpty() ? H2_URLS : urls).split("\\s+")), System.out);
    }

    static void run(List<String> urls, PrintStream out) throws Exception {
        if (urls.size() != 4 || urls.stream().distinct().count() != 4) {
            throw new IllegalArgumentException("the demo needs four different JDBC URLs; nothing was changed");
        }
        Map<String, HikariDataSource> databases = new TreeMap<>();
        try {
            for (String url : urls) {
                String id = "db-" + (databases.size() + 1);
                HikariDataSource pool = new HikariDataSource();
                pool.setJdbcUrl(url);
                databases.put(id, pool);
                requireNoDemoTables(id, pool);
            }
            for (DataSource database : databases.values()) {
                createTables(database);
            }
            Map<String, DataSource> firstThree = new TreeMap<>(databases);
            firstThree.remove("db-4");
            SCHEMA.adopt(firstThree); // only once; an application calls open at each start
            Demo demo = new Demo(Shards.open(databases), out);

            out.println("Start with db-1, db-2 and db-3");
            demo.createUsers();
            out.println("\nAdd db-4");
            demo.reshardUnderTraffic(Map.of("db-1", 1, "db-2", 1, "db-3", 1, "db-4", 1));
            out.println("\nRemove db-2");
            demo.reshardUnderTraffic(Map.of("db-1", 1, "db-3", 1, "db-4", 1));
        } finally {
            databases.values().forEach(HikariDataSource::close);
        }
    }

    private static void createTables(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            for (String sql : TABLES) {
                update(connection, sql);
            }
            for (String sql : SCHEMA.ddl(database)) { // adds the library's tables, and a slot column to ours
                update(connection, sql);
            }
        }
    }

    private void createUsers() throws SQLException {
        for (long id = 0; id < USERS; id++) {
            long userId = id;
            shards.inTransaction(userId, c -> update(c, "INSERT INTO users (id, spent) VALUES (?, 0)", userId));
            placeOrder(userId);
        }
        checkRows();
    }

    /** The application's code, which is the same before, during and after a resharding. */
    private void placeOrder(long userId) throws SQLException {
        long orderId = lastOrderId.incrementAndGet(); // unique in all shards, unlike a database's own sequence
        long price = ThreadLocalRandom.current().nextLong(1, 100);
        shards.inTransaction(userId, c -> {
            update(c, "UPDATE users SET spent = spent + ? WHERE id = ?", price, userId);
            return update(c, "INSERT INTO orders (id, user_id, price) VALUES (?, ?, ?)", orderId, userId, price);
        });
        acknowledgedSpending.merge(userId, price, Long::sum);
    }

    private void reshardUnderTraffic(Map<String, Integer> weights) throws Exception {
        Resharding resharding = shards.reshard(weights);
        Resharding.Preview preview = resharding.preview();
        print("preview %,d rows in %,d slots will move", preview.rows(), preview.slots());

        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Integer> traffic = new FutureTask<>(() -> {
            int orders = 0;
            do {
                placeOrder(ThreadLocalRandom.current().nextLong(USERS));
                orders++;
            } while (!isDone.get());
            return orders;
        });
        new Thread(traffic).start();
        try {
            Resharding.Progress progress = resharding.run();
            long pauseMillis = progress.longestPause().toMillis();
            print("moved   %,d rows, and paused no slot for more than %,d ms", progress.movedRows(), pauseMillis);
        } finally {
            isDone.set(true);
        }
        print("served  %,d orders meanwhile, without an error", traffic.get());
        checkRows();
    }

    private void checkRows() throws SQLException {
        shards.status().toString().lines().forEach(line -> print("%s", line));
        if (!sumByUser("SELECT id, spent FROM users").equals(acknowledgedSpending)
                || !sumByUser("SELECT user_id, price FROM orders").equals(acknowledgedSpending)) {
            throw new IllegalStateException("the stored rows differ from the acknowledged writes");
        }
        print("check   %,d users and %,d orders match the acknowledged writes", USERS, lastOrderId.get());
    }

    /** Runs a query for user IDs and amounts on every shard, and adds up each user's amounts. */
    private Map<Long, Long> sumByUser(String sql) throws SQLException {
        List<List<long[]>> rowsByShard = shards.onEveryShard(connection -> {
            List<long[]> rows = new ArrayList<>();
            try (PreparedStatement query = connection.prepareStatement(sql);
                    ResultSet result = query.executeQuery()) {
                while (result.next()) {
                    rows.add(new long[] {result.getLong(1), result.getLong(2)});
                }
            }
            return rows;
        });
        Map<Long, Long> sums = new HashMap<>();
        rowsByShard.forEach(rows -> rows.forEach(row -> sums.merge(row[0], row[1], Long::sum)));
        return sums;
    }

    private static void requireNoDemoTables(String id, DataSource database) throws SQLException {
        try (Connection c = database.getConnection();
                ResultSet tables = c.getMetaData().getTables(c.getCatalog(), c.getSchema(), "%", null)) {
            while (tables.next()) {
                String name = tables.getString("TABLE_NAME").toLowerCase(Locale.ROOT);
                if (name.matches("users|orders|clockwise_.*")) {
                    throw new IllegalArgumentException(
                            id + " already has the table " + name + ": use empty databases; nothing was changed");
                }
            }
        }
    }

    private static int update(Connection connection, String sql, long... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setLong(i + 1, parameters[i]);
            }
            return statement.executeUpdate();
        }
    }

    private void print(String format, Object... values) {
        out.println("  " + String.format(Locale.ROOT, format, values));
    }
}
