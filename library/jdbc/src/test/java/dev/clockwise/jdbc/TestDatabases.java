package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.clockwise.testkit.SqlServer;
import dev.clockwise.testkit.Waits;
import java.sql.Connection;
import java.sql.JDBCType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.ShardingKey;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Creates databases with users and orders for one test, behind pools with stock settings, and drops them afterward. */
final class TestDatabases implements AfterEachCallback {

    static final ShardSchema SCHEMA =
            ShardSchema.byHash().withTable("users", "id").withTable("orders", "user_id");

    static final String[] TABLES = {
        "CREATE TABLE users (id BIGINT PRIMARY KEY, name VARCHAR(100) NOT NULL, visits INT NOT NULL DEFAULT 0)",
        "CREATE TABLE orders (id BIGINT PRIMARY KEY, user_id BIGINT NOT NULL, item VARCHAR(100),"
                + " FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE)",
        "CREATE INDEX orders_by_user ON orders (user_id)"
    };

    /** The slot function of {@link #SCHEMA}. */
    static final SlotFunction FUNCTION = new SlotFunction(SlotFunction.Kind.MD5, 4096, KeyType.INTEGER);

    /** The slots after {@link #start}. They need several handovers, but move much sooner than 4,096. */
    static final int SLOTS = 128;

    /** The slot function after {@link #start}. */
    static final SlotFunction SMALL_FUNCTION = new SlotFunction(SlotFunction.Kind.MODULO, SLOTS, KeyType.INTEGER);

    /** The schema after {@link #start}. */
    static final ShardSchema SMALL_SCHEMA =
            ShardSchema.byModulo(List.of("a"), SLOTS).withTable("users", "id").withTable("orders", "user_id");

    private final Map<String, HikariDataSource> pools = new TreeMap<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Creates the databases a, b and so on, and runs the statements on each. */
    TestDatabases create(Product product, int count, String... statements) throws Exception {
        for (int i = 0; i < count; i++) {
            if (product == Product.H2) {
                add("jdbc:h2:mem:" + UUID.randomUUID(), statements);
            } else {
                create(SqlServer.shared(product.serverKind()), statements);
            }
        }
        return this;
    }

    void create(SqlServer server, String... statements) throws Exception {
        String url = server.createDatabase();
        resources.push(() -> server.dropDatabase(url));
        add(url, statements);
    }

    /** Adds the database at a URL under the next ID. */
    void add(String url, String... statements) throws SQLException {
        String id = String.valueOf((char) ('a' + pools.size()));
        pools.put(id, pool(url, config -> {}));
        execute(id, statements);
    }

    /** Opens another pool, which is closed after the test. */
    HikariDataSource pool(String url, Consumer<HikariConfig> settings) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMinimumIdle(1);
        settings.accept(config);
        return closeLater(new HikariDataSource(config));
    }

    <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    HikariDataSource get(String id) {
        return Objects.requireNonNull(pools.get(id));
    }

    /** Returns a modifiable map of all databases, or of the named ones. */
    Map<String, DataSource> sources(String... ids) {
        Map<String, DataSource> sources = new TreeMap<>(pools);
        sources.keySet().removeIf(id -> ids.length > 0 && !List.of(ids).contains(id));
        return sources;
    }

    /** Runs the schema's DDL on all databases. */
    void prepare(ShardSchema schema) throws SQLException {
        for (String id : pools.keySet()) {
            execute(id, schema.ddl(get(id)).toArray(String[]::new));
        }
    }

    /** Prepares all databases, adopts only a, and opens all. */
    Shards adoptFirst(ShardSchema schema) throws SQLException {
        prepare(schema);
        schema.adopt(sources("a"));
        return Shards.open(sources());
    }

    /**
     * Creates databases, of which a is the only shard, with {@link #SLOTS} slots. It has the users from 1, each with an
     * order of the same ID.
     */
    Shards start(Product product, int count, int users) throws Exception {
        return start(product, count, users, SMALL_SCHEMA);
    }

    /** Like {@link #start(Product, int, int)}, with the 4,096 slots of {@link #SCHEMA}. */
    Shards startHashed(Product product, int count, int users) throws Exception {
        return start(product, count, users, SCHEMA);
    }

    private Shards start(Product product, int count, int users, ShardSchema schema) throws Exception {
        create(product, count, TABLES);
        fill("a", LongStream.rangeClosed(1, users));
        return adoptFirst(schema);
    }

    void fill(String id, LongStream userIds) throws SQLException {
        execute(
                id,
                userIds.mapToObj(user -> "(" + user + ", 'user " + user + "')")
                        .collect(Collectors.joining(",", "INSERT INTO users (id, name) VALUES ", "")),
                "INSERT INTO orders (id, user_id, item) SELECT id, id, 'book' FROM users");
    }

    void execute(String id, String... statements) throws SQLException {
        try (Connection connection = get(id).getConnection()) {
            for (String sql : statements) {
                update(connection, sql);
            }
        }
    }

    List<String> query(String id, String sql) throws SQLException {
        try (Connection connection = get(id).getConnection()) {
            return query(connection, sql);
        }
    }

    long count(String id, String from) throws SQLException {
        return Long.parseLong(query(id, "SELECT COUNT(*) FROM " + from).get(0));
    }

    /** Returns the rows of a query in all databases, sorted. */
    List<String> queryAll(String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        for (String id : pools.keySet()) {
            rows.addAll(query(id, sql));
        }
        return rows.stream().sorted().toList();
    }

    static int update(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
            return statement.getUpdateCount();
        }
    }

    /** Returns each row as its values, separated by bars. */
    static List<String> query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> results = new ArrayList<>();
            while (rows.next()) {
                StringJoiner row = new StringJoiner("|");
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    row.add(rows.getString(i));
                }
                results.add(row.toString());
            }
            return results;
        }
    }

    static int visit(Shards shards, long user) throws SQLException {
        return shards.inTransaction(
                user, connection -> update(connection, "UPDATE users SET visits = visits + 1 WHERE id = " + user));
    }

    static long countOnEveryShard(Shards shards, String table) throws SQLException {
        return shards
                .onEveryShard(connection ->
                        query(connection, "SELECT COUNT(*) FROM " + table).get(0))
                .stream()
                .mapToLong(Long::parseLong)
                .sum();
    }

    static Connection connect(Shards shards, Object key) throws SQLException {
        DataSource dataSource = shards.dataSource();
        ShardingKey shardingKey = dataSource
                .createShardingKeyBuilder()
                .subkey(key, JDBCType.OTHER)
                .build();
        return dataSource.createConnectionBuilder().shardingKey(shardingKey).build();
    }

    /** Returns the weight 1 for each ID. */
    static Map<String, Integer> evenly(String... ids) {
        return Stream.of(ids).collect(Collectors.toMap(id -> id, id -> 1));
    }

    <T> Future<T> inBackground(Callable<T> task) {
        return threads.submit(task);
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        threads.shutdownNow();
        assertThat(threads.awaitTermination(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                .isTrue();
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }
}
