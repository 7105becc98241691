package dev.clockwise.example.jdbc;

import dev.clockwise.HashRing;
import dev.clockwise.placement.SlotsRule;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/** Four shards and a catalog, which outlive the application's processes. Tests can intercept the JDBC calls. */
final class Databases implements AutoCloseable {

    static final Set<String> THREE = Set.of("a", "b", "c");
    static final Set<String> FOUR = Set.of("a", "b", "c", "d");

    private static final String CATALOG = "catalog";
    private static final Logger DUAL_WRITE_LOG = Logger.getLogger(MovingRange.class.getName());

    /** The two migrations. Shrinking removes one of the original shards. */
    enum Change {
        GROW(THREE, FOUR),
        SHRINK(FOUR, Set.of("a", "c", "d"));

        @SuppressWarnings("ImmutableEnumChecker") // from Set.of
        final Set<String> before;

        @SuppressWarnings("ImmutableEnumChecker")
        final Set<String> after;

        Change(Set<String> before, Set<String> after) {
            this.before = before;
            this.after = after;
        }
    }

    /** The moments at which a JDBC call can be intercepted. */
    enum Point {
        BEFORE_STATEMENT,
        BEFORE_COMMIT,
        AFTER_COMMIT
    }

    interface Interceptor {
        Interceptor NONE = (database, point) -> {};

        void reach(String database, Point point) throws SQLException;
    }

    private final Map<String, JdbcConnectionPool> pools = new HashMap<>();
    private final int slotBits;

    Databases(int slotBits, UnaryOperator<String> urlOfName) {
        DUAL_WRITE_LOG.setLevel(Level.OFF);
        this.slotBits = slotBits;
        for (String name : List.of("a", "b", "c", "d", CATALOG)) {
            pools.put(name, JdbcConnectionPool.create(urlOfName.apply(name), "", ""));
        }
    }

    /** Has 16 slots, so that a migration has few steps. */
    static Databases inMemory() {
        return new Databases(4, name -> "jdbc:h2:mem:" + UUID.randomUUID());
    }

    /** Creates empty tables, and drops any earlier ones. */
    void reset(Set<String> members) throws SQLException {
        for (String id : FOUR) {
            Sql.update(database(id), "DROP TABLE IF EXISTS users");
            shard(id).createTable();
        }
        Sql.update(database(CATALOG), "DROP TABLE IF EXISTS ring_state");
        catalog().create(members);
    }

    Resharder startProcess(Interceptor interceptor) throws SQLException {
        Map<String, Shard> shards = new HashMap<>();
        FOUR.forEach(id -> shards.put(id, shard(id, interceptor)));
        return new Resharder(new Catalog(intercept(CATALOG, interceptor)), shards, this::ring);
    }

    HashRing<Shard> ring(Map<String, Shard> members) {
        return HashRing.of(SlotsRule.ofBits(slotBits), members);
    }

    Catalog catalog() {
        return new Catalog(database(CATALOG));
    }

    Map<String, Shard> shards(Set<String> ids) {
        Map<String, Shard> shards = new HashMap<>();
        ids.forEach(id -> shards.put(id, shard(id)));
        return shards;
    }

    Shard shard(String id) {
        return new Shard(database(id));
    }

    Shard shard(String id, Interceptor interceptor) {
        return new Shard(intercept(id, interceptor));
    }

    List<Row> storedRows(String id) throws SQLException {
        return shard(id).selectRange(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /** Does what an operator would: finishes the migration, and starts it first if its intent was lost. */
    static void migrate(Resharder resharder, Set<String> members) throws SQLException {
        finish(resharder);
        resharder.start(members);
        finish(resharder);
    }

    static void finish(Resharder resharder) throws SQLException {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = resharder.step();
        }
    }

    private DataSource database(String name) {
        return Objects.requireNonNull(pools.get(name));
    }

    private DataSource intercept(String name, Interceptor interceptor) {
        return proxy(DataSource.class, database(name), name, interceptor);
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    private static <T> T proxy(Class<T> type, Object delegate, String name, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                Databases.class.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    boolean isCommit = method.getName().equals("commit");
                    if (isCommit || method.getName().startsWith("execute")) {
                        interceptor.reach(name, isCommit ? Point.BEFORE_COMMIT : Point.BEFORE_STATEMENT);
                    } else if (method.getName().equals("equals")) {
                        return self == arguments[0];
                    }
                    Object result;
                    try {
                        result = method.invoke(delegate, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    if (isCommit) {
                        interceptor.reach(name, Point.AFTER_COMMIT);
                    }
                    Class<?> returned = method.getReturnType();
                    return returned == Connection.class || returned == PreparedStatement.class
                            ? proxy(returned, result, name, interceptor)
                            : result;
                }));
    }

    @Override
    public void close() {
        pools.values().forEach(JdbcConnectionPool::dispose);
    }
}
