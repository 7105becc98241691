package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.testkit.Waits;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Interferes with a resharding from a to b, usually in the first handover that has rows. */
@Tag("long")
class HandoverFaultTest {

    private static final int USERS = 200;
    private static final String COPY = "INSERT INTO users";

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    private final Interceptor mover = new Interceptor();

    enum CrashPoint {
        DURING_THE_COPY("b", "INSERT INTO orders", 0),
        BEFORE_THE_TARGET_COMMITS("b", Interceptor.COMMIT, 0),
        BEFORE_THE_SOURCE_COMMITS("a", Interceptor.COMMIT, 1),
        BEFORE_ACTIVATION("a", Interceptor.COMMITTED, 1);

        private final String database;
        private final String event;
        private final int handovers;

        CrashPoint(String database, String event, int handovers) {
            this.database = database;
            this.event = event;
            this.handovers = handovers;
        }
    }

    static Stream<Arguments> crashes() {
        return Stream.of(Product.POSTGRESQL, Product.MARIADB)
                .flatMap(product -> Stream.of(CrashPoint.values()).map(point -> Arguments.of(product, point)));
    }

    @ParameterizedTest
    @MethodSource("crashes")
    void allRowsStayAvailableAfterTheMoverDiesAndAnotherProcessResumes(Product product, CrashPoint point)
            throws Exception {
        Shards shards = databases.start(product, 2, USERS);
        crashAt(point);

        ShardStatus status = shards.status();
        assertThat(status.handovers())
                .hasSize(point.handovers)
                .allMatch(handover -> handover.source().equals("a")
                        && handover.target().equals("b")
                        && handover.committed() == (point == CrashPoint.BEFORE_ACTIVATION));
        assertThat(status.toString()).contains("resharding unfinished");
        assertThat(status.shards().stream()
                        .flatMap(shard -> shard.rows().values().stream())
                        .mapToLong(rows -> rows)
                        .sum())
                .isEqualTo(2 * USERS);
        visitAll(shards);

        shards.unfinishedResharding().orElseThrow().run();

        assertThat(databases.query("b", "SELECT visits FROM users"))
                .hasSize(USERS)
                .containsOnly("1");
        assertThat(databases.count("a", "users")).isZero();
        assertThat(shards.unfinishedResharding()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, BEFORE_THE_SOURCE_COMMITS", "MARIADB, BEFORE_ACTIVATION", "H2, BEFORE_THE_SOURCE_COMMITS"})
    void queryOnEveryShardSeesEachRowOnceAfterTheMoverDies(Product product, CrashPoint point) throws Exception {
        Shards shards = databases.start(product, 2, USERS);
        crashAt(point);

        assertThat(TestDatabases.countOnEveryShard(Shards.open(databases.sources()), "orders"))
                .isEqualTo(USERS);
        assertThat(TestDatabases.countOnEveryShard(shards, "users")).isEqualTo(USERS);
    }

    @OnServers
    void cancellationDiscardsAnUncommittedCopy(Product product) throws Exception {
        Shards shards = databases.start(product, 2, USERS);
        crashAt(CrashPoint.BEFORE_THE_SOURCE_COMMITS);
        assertThat(databases.queryAll("SELECT id FROM users")).hasSizeGreaterThan(USERS);

        shards.cancelResharding();

        assertThat(databases.queryAll("SELECT id FROM users")).hasSize(USERS).doesNotHaveDuplicates();
        assertThat(shards.unfinishedResharding()).isEmpty();
    }

    @OnServers
    void copyThatSomeoneHasWrittenToIsKeptUntilTheOperatorDeletesIt(Product product) throws Exception {
        Shards shards = databases.start(product, 2, USERS);
        crashAt(CrashPoint.BEFORE_THE_SOURCE_COMMITS);
        String incoming = " WHERE clockwise_slot IN (SELECT slot FROM clockwise_slot WHERE state = 'INCOMING')";
        databases.execute("b", "UPDATE orders SET item = 'only here'" + incoming);

        assertThatThrownBy(() -> shards.unfinishedResharding().orElseThrow().run())
                .isInstanceOf(ShardingException.class)
                .hasMessageContaining("b has a copy from an interrupted handover, which something has changed");
        assertThat(databases.query("b", "SELECT item FROM orders")).contains("only here");
        visitAll(shards);

        databases.execute("b", "DELETE FROM users" + incoming);
        shards.unfinishedResharding().orElseThrow().run();
        assertThat(databases.query("b", "SELECT visits FROM users"))
                .hasSize(USERS)
                .containsOnly("1");
    }

    @OnServers
    void copyIsDiscardedAfterAProcessThatDidNotKnowItsShardHasRemovedTheSource(Product product) throws Exception {
        databases.start(product, 3, USERS);
        mover.after("b", "INSERT INTO clockwise_present_slot VALUES").killOn("a", Interceptor.COMMIT);
        assertThatThrownBy(this::moveAllToB).isInstanceOf(Interceptor.Killed.class);
        Shards.open(databases.sources("a", "c")).reshard(Map.of("c", 1)).run();
        assertThat(databases.count("b", "clockwise_slot WHERE state = 'INCOMING'"))
                .isPositive();

        Shards.open(databases.sources("b", "c"))
                .reshard(TestDatabases.evenly("b", "c"))
                .run();

        assertThat(databases.queryAll("SELECT id FROM users")).hasSize(USERS).doesNotHaveDuplicates();
    }

    @OnServers
    void outdatedCopyOfAMoverThatHasLostItsSourceConnectionIsDiscarded(Product product) throws Exception {
        Shards shards = databases.start(product, 2, USERS);
        mover.after("b", COPY).on("b", Interceptor.COMMIT, () -> {
            mover.connection("a").abort(Runnable::run);
            visitAll(shards); // the copy that is about to commit is now outdated
        });

        assertThatThrownBy(this::moveAllToB).isInstanceOf(SQLException.class).hasMessageStartingWith("a: ");
        shards.reshard(Map.of("b", 1)).run();

        assertThat(databases.query("b", "SELECT visits FROM users"))
                .hasSize(USERS)
                .containsOnly("1");
    }

    @OnServers
    void staleMoverCannotRefillARemovedShard(Product product) throws Exception {
        Shards shards = databases.start(product, 2, USERS);
        Resharding stale = shards.reshard(Map.of("b", 1)).withProgress(progress -> {
            try {
                shards.reshard(Map.of("a", 1)).run();
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
        });

        assertThatThrownBy(stale::run)
                .isInstanceOf(ShardingException.class)
                .hasMessageContaining("replaced this resharding");

        assertThat(shards.status().shards()).map(ShardStatus.Shard::slots).containsExactly(TestDatabases.SLOTS, 0);
        assertThat(databases.count("b", "users")).isZero();
    }

    @OnServers
    void databaseEndsTheTransactionsOfAFrozenMover(Product product) throws Exception {
        Shards shards = databases.start(product, 2, USERS);
        mover.on("b", COPY, () -> visitAll(shards)); // waits for the locks of the thread that runs it

        assertThatThrownBy(this::moveAllToB).isInstanceOf(SQLException.class);
        shards.reshard(Map.of("b", 1)).run();

        assertThat(databases.query("b", "SELECT visits FROM users"))
                .hasSize(USERS)
                .containsOnly("1");
    }

    @OnServers
    void frozenClientKeepsOnlyItsOwnSlotAndDoesNotBlockItsOtherClients(Product product) throws Exception {
        Shards shards = databases.start(product, 2, USERS);
        try (Connection frozen = TestDatabases.connect(shards, 7)) {
            frozen.setAutoCommit(false);
            TestDatabases.query(frozen, "SELECT 1");
            Future<?> move = databases.inBackground(() -> shards.withTimeout(Duration.ofSeconds(4))
                    .reshard(Map.of("b", 1))
                    .run());
            while (!move.isDone()) {
                assertThat(TestDatabases.visit(shards, 7)).isOne();
                Thread.sleep(20);
            }

            assertThatThrownBy(move::get)
                    .cause()
                    .isInstanceOf(SQLTransientException.class)
                    .hasMessageContaining("could not be locked");
            assertThat(databases.query("a", "SELECT id FROM users"))
                    .contains("7")
                    .hasSizeLessThan(USERS / 10);
        }
        shards.unfinishedResharding().orElseThrow().run();
        assertThat(databases.count("b", "users")).isEqualTo(USERS);
    }

    @OnServers
    void openTransactionOfAKeyThatStaysDoesNotMeetTheMover(Product product) throws Exception {
        Shards shards = databases.startHashed(product, 2, 30);
        Map<String, Integer> weights = Map.of("a", 1, "b", 4095);
        // A table of only keys, which the slot's index covers, and few remaining slots both invite a scan.
        databases.execute(
                "a", "CREATE TABLE flags (user_id BIGINT PRIMARY KEY)", "INSERT INTO flags SELECT id FROM users");
        databases.execute("b", "CREATE TABLE flags (user_id BIGINT PRIMARY KEY)");
        databases.prepare(TestDatabases.SCHEMA.withTable("flags", "user_id"));
        int stayingSlot = MovePlan.of(new Fleet(databases.sources()), weights, Duration.ofSeconds(2))
                .goal()
                .owners()
                .indexOf("a");
        long user = userInSlot(TestDatabases.FUNCTION, stayingSlot);

        shards.inTransaction(user, connection -> {
            TestDatabases.update(connection, "INSERT INTO users (id, name) VALUES (" + user + ", 'stays')");
            TestDatabases.update(connection, "INSERT INTO orders (id, user_id) VALUES (0, " + user + ")");
            TestDatabases.update(connection, "INSERT INTO flags VALUES (" + user + ")");
            return assertThat(shards.reshard(weights).run().movedSlots()).isEqualTo(4095);
        });

        assertThat(databases.query("a", "SELECT name FROM users")).contains("stays");
    }

    @OnServers
    void clientGivesUpWithoutRunningAStatementWhenItsSlotMovesForTooLong(Product product) throws Exception {
        Shards shards = databases.start(product, 2, 1);
        mover.on(
                "b",
                COPY,
                () -> assertThatThrownBy(() -> TestDatabases.visit(shards.withTimeout(Duration.ofMillis(50)), 1))
                        .isInstanceOf(SQLTransientException.class)
                        .hasMessageContaining("is being moved at a; no statement has run"));

        moveAllToB();

        assertThat(mover.isDone()).isTrue();
        assertThat(databases.query("b", "SELECT visits FROM users")).containsExactly("0");
    }

    /** Direct connections stand for transactions of other keys, which do not hold the slot's lock either. */
    @OnServers
    void writeWithoutTheSlotLockAfterTheCopyFindsNoRowOrFails(Product product) throws Exception {
        databases.start(product, 2, 1);
        List<Future<Integer>> writes = new ArrayList<>();
        mover.after("b", COPY).on("a", "DELETE FROM orders", () -> {
            writes.add(writeAtA("UPDATE users SET visits = 5"));
            writes.add(writeAtA("INSERT INTO users (id, name) VALUES (" + userInSlot(TestDatabases.SMALL_FUNCTION, 1)
                    + ", 'late')"));
            awaitBlockedWriters(product, 2);
        });

        moveAllToB();

        assertThat(writes.get(0).get()).isZero();
        assertThatThrownBy(writes.get(1)::get)
                .cause()
                .isInstanceOf(SQLException.class); // a foreign key error or a deadlock
        assertThat(databases.queryAll("SELECT id, visits FROM users")).containsExactly("1|0");
    }

    @OnServers
    void writeWithoutTheSlotLockBeforeTheCopyIsCopied(Product product) throws Exception {
        Shards shards = databases.start(product, 2, 1);
        try (Connection writer = databases.get("a").getConnection()) {
            writer.setAutoCommit(false);
            TestDatabases.update(writer, "UPDATE users SET visits = 5 WHERE id = 1");
            TestDatabases.update(writer, "INSERT INTO orders (id, user_id) VALUES (2, 1)");
            Future<?> move =
                    databases.inBackground(() -> shards.reshard(Map.of("b", 1)).run());
            awaitBlockedWriters(product, 1);
            writer.commit();
            move.get();
        }

        assertThat(databases.query("b", "SELECT visits FROM users")).containsExactly("5");
        assertThat(databases.query("b", "SELECT id FROM orders")).containsExactlyInAnyOrder("1", "2");
    }

    @OnServers
    void schemaChangeDuringAReshardingStopsItBeforeAColumnIsLost(Product product) throws Exception {
        Shards shards = databases.start(product, 2, USERS);
        mover.after("b", "UPDATE clockwise_slot SET state = 'OWNED'").on("b", Interceptor.COMMITTED, () -> {
            for (String id : List.of("a", "b")) {
                databases.execute(id, "ALTER TABLE users ADD email VARCHAR(20)", "UPDATE users SET email = 'set'");
            }
        });

        assertThatThrownBy(this::moveAllToB)
                .isInstanceOf(ShardingException.class)
                .hasMessageContaining("has changed during the resharding");
        shards.reshard(Map.of("b", 1)).run();

        assertThat(databases.query("b", "SELECT email FROM users"))
                .hasSize(USERS)
                .containsOnly("set");
    }

    @OnServers
    void batchThatOverrunsThePauseLimitIsRolledBack(Product product) throws Exception {
        databases.start(product, 2, 1);
        for (int i = 0; i < 30; i++) {
            mover.on("b", COPY, () -> Thread.sleep(120));
        }
        Resharding resharding = mover.open(databases.sources()).reshard(Map.of("b", 1));

        assertThatThrownBy(resharding.withMaxPause(Duration.ofMillis(100))::run)
                .isInstanceOf(ShardingException.class)
                .hasMessageContaining("stays at a", "longer than 100 ms");

        assertThat(databases.count("a", "orders")).isOne();
        assertThat(databases.count("b", "orders")).isZero();
    }

    @Test
    void reshardingStopsSoonIfEveryBatchOverruns() throws Exception {
        databases.startHashed(Product.H2, 2, 1);
        for (int i = 0; i < 30; i++) {
            mover.on("a", "DELETE FROM clockwise_present_slot", () -> Thread.sleep(120));
        }
        Resharding resharding = mover.open(databases.sources()).reshard(Map.of("b", 1));

        assertThatThrownBy(resharding.withMaxPause(Duration.ofMillis(100))::run)
                .hasMessageContaining("longer than 100 ms");

        assertThat(mover.count("DELETE FROM clockwise_present_slot WHERE slot IN ("))
                .isLessThan(15);
    }

    private void crashAt(CrashPoint point) {
        mover.after("b", COPY).killOn(point.database, point.event);
        assertThatThrownBy(this::moveAllToB).isInstanceOf(Interceptor.Killed.class);
    }

    private void moveAllToB() throws SQLException {
        mover.open(databases.sources())
                .reshard(Map.of("b", 1))
                .withMaxPause(Duration.ofSeconds(3))
                .run();
    }

    private static void visitAll(Shards shards) throws SQLException {
        for (long user = 1; user <= USERS; user++) {
            assertThat(TestDatabases.visit(shards, user)).isOne();
        }
    }

    /** Returns a user that does not exist yet. */
    private static long userInSlot(SlotFunction function, int slot) throws SQLException {
        long user = USERS + 1;
        while (function.slotOf(user) != slot) {
            user++;
        }
        return user;
    }

    private Future<Integer> writeAtA(String sql) {
        return databases.inBackground(() -> {
            try (Connection connection = databases.get("a").getConnection()) {
                return TestDatabases.update(connection, sql);
            }
        });
    }

    private void awaitBlockedWriters(Product product, int count) {
        String blocked = product.choose(
                "pg_locks WHERE NOT granted",
                "information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'INNODB_ROW_LOCK_CURRENT_WAITS' AND VARIABLE_VALUE >= "
                        + count);
        Waits.until(() -> databases.count("a", blocked) >= (product == Product.MARIADB ? 1 : count));
    }
}
