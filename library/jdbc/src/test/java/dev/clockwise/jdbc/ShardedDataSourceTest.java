package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransientConnectionException;
import java.sql.SQLTransientException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShardedDataSourceTest {

    private static final String VISIT = "UPDATE users SET visits = visits + 1 WHERE id = ?";

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @ParameterizedTest
    @EnumSource
    void transactionCommitsAllTablesOrNone(Product product) throws Exception {
        Shards shards = databases.start(product, 1, 1);
        TransactionWork<Integer> order =
                connection -> TestDatabases.update(connection, "UPDATE users SET visits = visits + 1")
                        + TestDatabases.update(connection, "INSERT INTO orders (id, user_id) VALUES (2, 1)");

        assertThat(shards.inTransaction(1, order)).isEqualTo(2);
        assertThatThrownBy(() -> shards.inTransaction(1, order)).isInstanceOf(SQLException.class);

        assertThat(databases.query("a", "SELECT visits FROM users")).containsExactly("1");
        assertThat(databases.count("a", "orders")).isEqualTo(2);
        assertThat(databases.get("a").getHikariPoolMXBean().getActiveConnections())
                .isZero();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void autoCommitChecksAndCommitsEachStatement(Product product) throws Exception {
        Shards shards = databases.start(product, 2, 50);
        try (Connection connection = TestDatabases.connect(shards, 1);
                PreparedStatement visit = connection.prepareStatement(VISIT);
                Statement all = connection.createStatement()) {
            visit.setLong(1, 1);
            assertThat(visit.executeUpdate()).isOne();
            assertThat(databases.query("a", "SELECT visits FROM users WHERE id = 1"))
                    .containsExactly("1");
            assertThatThrownBy(() -> TestDatabases.update(connection, "no SQL")).isInstanceOf(SQLException.class);
            all.setFetchSize(2);
            ResultSet openAcrossTheMove = all.executeQuery("SELECT id FROM users");

            shards.reshard(Map.of("b", 1)).run();

            assertThatThrownBy(visit::executeUpdate)
                    .isInstanceOf(SQLTransientException.class)
                    .hasMessageContaining("prepare it again");
            visit.setLong(1, 1);
            assertThat(visit.executeUpdate()).isOne();
            int rows = 0;
            while (openAcrossTheMove.next()) {
                rows++;
            }
            assertThat(rows).isEqualTo(50);
        }
        assertThat(databases.query("b", "SELECT visits FROM users WHERE id = 1"))
                .containsExactly("2");
        assertThat(databases.get("a").getHikariPoolMXBean().getActiveConnections())
                .isZero();
    }

    @OnServers
    @Tag("long")
    void statementAfterACommitIsCheckedAgainAndAPendingBatchIsNotDropped(Product product) throws Exception {
        Shards shards = databases.start(product, 2, 1);
        try (Connection connection = TestDatabases.connect(shards, 1);
                PreparedStatement batch = connection.prepareStatement(VISIT)) {
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            connection.setAutoCommit(false);
            batch.setLong(1, 1);
            batch.addBatch();
            connection.commit();

            shards.reshard(Map.of("b", 1)).run();

            assertThat(TestDatabases.update(connection, "UPDATE users SET visits = 7"))
                    .isOne();
            assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
            assertThatThrownBy(() -> batch.setLong(1, 1)).isInstanceOf(SQLTransientException.class);
            assertThatThrownBy(batch::executeBatch).isInstanceOf(SQLTransientException.class);
            connection.setAutoCommit(true);
        }
        assertThat(databases.query("b", "SELECT visits FROM users")).containsExactly("7");
    }

    @OnServers
    @Tag("long")
    void readOnlyTransactionsAndSavepointsKeepTheSlotFromMovingAtEachIsolationLevel(Product product) throws Exception {
        Shards shards = databases.start(product, 2, 1);
        Database a = Database.connect("a", databases.get("a"));
        List<Integer> slot = List.of(TestDatabases.SMALL_FUNCTION.slotOf(1));
        for (int isolation : new int[] {1, 2, 4, 8}) {
            shards.inTransaction(1, connection -> {
                connection.setReadOnly(true);
                connection.setTransactionIsolation(isolation);
                Savepoint start = connection.setSavepoint();
                assertThat(TestDatabases.query(connection, "SELECT name FROM users"))
                        .containsExactly("user 1");
                connection.rollback(start);
                try (Transaction mover = a.beginWrite()) {
                    return assertThatThrownBy(() -> a.dialect().lockSlots(mover, slot, 20))
                            .isInstanceOf(ConflictException.class);
                }
            });
        }
    }

    /** The snapshot precedes the lock by microseconds. An earlier query in the transaction widens that gap. */
    @ParameterizedTest
    @ValueSource(strings = {"UPDATE users SET visits = 1", "INSERT INTO orders (id, user_id) VALUES (2, 1)"})
    @Tag("long")
    void postgresSnapshotFromBeforeAHandoverReadsTheRowAndCannotWrite(String write) throws Exception {
        Shards shards = databases.start(Product.POSTGRESQL, 2, 1);
        Interceptor client = new Interceptor();
        client.on("a", "SELECT pg_try_advisory_xact_lock_shared", () -> {
            TestDatabases.query(client.connection("a"), "SELECT 1");
            shards.reshard(Map.of("b", 1)).run();
        });
        try (Connection connection = TestDatabases.connect(client.open(databases.sources()), 1)) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);

            assertThat(TestDatabases.query(connection, "SELECT name FROM users"))
                    .containsExactly("user 1");
            assertThat(databases.count("a", "users")).isZero();
            assertThatThrownBy(() -> TestDatabases.update(connection, write))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"));
        }
    }

    @Test
    void swallowedPostgresErrorIsNotAcknowledgedAsACommit() throws Exception {
        Shards shards = databases.start(Product.POSTGRESQL, 1, 1);

        assertThatThrownBy(() -> shards.inTransaction(1, connection -> {
                    TestDatabases.update(connection, "UPDATE users SET visits = 1");
                    return catchThrowable(() -> TestDatabases.update(connection, "no SQL"));
                }))
                .hasMessageContaining("transaction is aborted");
        assertThatThrownBy(() -> shards.inTransaction(1, connection -> {
                    TestDatabases.update(connection, "UPDATE users SET visits = 1");
                    Statement statement = connection.createStatement();
                    statement.setFetchSize(1);
                    ResultSet rows = statement.executeQuery("SELECT 1 / (2 - i) FROM generate_series(1, 2) i");
                    assertThat(rows.next()).isTrue();
                    return assertThatThrownBy(rows::next).hasMessageContaining("division by zero");
                }))
                .hasMessageContaining("transaction is aborted");
    }

    @Test
    @Tag("long")
    void swallowedMariaDbDeadlockIsNotAcknowledgedAsACommit() throws Exception {
        Shards shards = databases.start(Product.MARIADB, 1, 1);

        assertThatThrownBy(() -> shards.inTransaction(1, connection -> {
                    TestDatabases.update(connection, "UPDATE users SET visits = 1");
                    return catchThrowable(() -> TestDatabases.update(
                            connection, "BEGIN NOT ATOMIC ROLLBACK; SIGNAL SQLSTATE '40001'; END"));
                }))
                .hasMessageContaining("has aborted this transaction");
    }

    @Test
    @Tag("long")
    void metadataQueryBetweenStatementsBeginsNoTransaction() throws Exception {
        try (Connection connection = TestDatabases.connect(databases.start(Product.POSTGRESQL, 1, 1), 1)) {
            TestDatabases.query(connection, "SELECT 1");
            connection.getMetaData().getTables(null, null, "users", null).close();

            assertThat(databases.count(
                            "a",
                            "pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction'"))
                    .isZero();
        }
    }

    /** A lock wait timeout can end the transaction in the same way. */
    @Test
    @Tag("long")
    void statementAfterMariaDbHasRolledBackDoesNotRunAtTheFormerOwner() throws Exception {
        Shards shards = databases.start(Product.MARIADB, 2, 1);
        try (Connection connection = TestDatabases.connect(shards, 1)) {
            connection.setAutoCommit(false);
            assertThatThrownBy(() ->
                            TestDatabases.update(connection, "BEGIN NOT ATOMIC ROLLBACK; SIGNAL SQLSTATE '45000'; END"))
                    .isInstanceOf(SQLException.class);

            shards.reshard(Map.of("b", 1)).run();

            assertThatThrownBy(() -> TestDatabases.update(connection, "UPDATE users SET visits = 1"))
                    .hasMessageContaining("roll back and try again");
            connection.rollback();
            assertThat(TestDatabases.update(connection, "UPDATE users SET visits = 1"))
                    .isOne();
        }
    }

    @Test
    void connectionFollowsTheCurrentKeyBetweenTransactionsOnly() throws Exception {
        Shards shards = databases.start(Product.H2, 2, 50);
        shards.reshard(TestDatabases.evenly("a", "b")).run();
        AtomicReference<Long> current = new AtomicReference<>();
        try (Connection connection = shards.dataSource()
                .createConnectionBuilder()
                .shardingKey(shards.shardingKey(current::get))
                .build()) {
            assertThat(connection.getMetaData().getDatabaseProductName()).isEqualTo("H2");
            assertThatThrownBy(() -> TestDatabases.query(connection, "SELECT 1"))
                    .hasMessageContaining("has no sharding key");
            for (long user = 1; user <= 50; user++) {
                current.set(user);
                assertThat(TestDatabases.query(connection, "SELECT id FROM users WHERE id = " + user))
                        .hasSize(1);
            }
            assertThat(Stream.of("a", "b")
                            .map(id -> databases.get(id).getHikariPoolMXBean().getActiveConnections()))
                    .containsExactlyInAnyOrder(0, 1);

            connection.setAutoCommit(false);
            TestDatabases.query(connection, "SELECT 1");
            current.set(1L);
            assertThatThrownBy(() -> TestDatabases.query(connection, "SELECT 1"))
                    .hasMessageContaining("changed within a transaction");
        }
    }

    @Test
    void callsThatWouldBypassTheCheckAreRefused() throws Exception {
        Shards shards = databases.start(Product.H2, 1, 1);
        try (Connection connection = TestDatabases.connect(shards, 1)) {
            assertThatThrownBy(() -> connection.unwrap(JdbcConnection.class))
                    .hasMessageContaining("needs a transaction");
            assertThatThrownBy(
                            () -> connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE))
                    .isInstanceOf(SQLFeatureNotSupportedException.class);
            assertThatThrownBy(() -> connection.setSchema("other")).isInstanceOf(SQLFeatureNotSupportedException.class);
            assertThat(connection.createStatement().getConnection()).isSameAs(connection);
        }
    }

    @ParameterizedTest
    @EnumSource
    void resultsAndMetadataLeadBackToTheCheckedConnection(Product product) throws Exception {
        Shards shards = databases.start(product, 1, 1);
        try (Connection connection = TestDatabases.connect(shards, 1);
                Statement statement = connection.createStatement()) {
            assertThat(connection.getMetaData().getConnection()).isSameAs(connection);
            assertThat(connection.getMetaData().getTableTypes().getStatement()).isNull();
            statement.executeUpdate("UPDATE users SET visits = 1", Statement.RETURN_GENERATED_KEYS);
            assertThat(statement.getGeneratedKeys().getStatement()).isSameAs(statement);
            statement.execute("SELECT id FROM users");
            assertThat(statement.getResultSet().getStatement()).isSameAs(statement);
            assertThat(statement.getResultSet()).isEqualTo(statement.getResultSet());

            ResultSet rows = statement.executeQuery("SELECT id FROM users");
            assertThat(rows.getStatement()).isSameAs(statement);
            statement.closeOnCompletion();
            rows.close();
            assertThat(statement.isClosed()).isTrue();
        }
    }

    @Test
    void metadataWithoutAKeyAllowsQueriesThatDetectTheDialect() throws Exception {
        Shards shards = databases.start(Product.H2, 1, 1);
        try (Connection connection = shards.dataSource().getConnection()) {
            assertThat(TestDatabases.query(connection.getMetaData().getConnection(), "SELECT 1"))
                    .containsExactly("1");
            assertThatThrownBy(() -> TestDatabases.query(connection, "SELECT 1"))
                    .hasMessageContaining("no sharding key");
        }
    }

    @ParameterizedTest
    @EnumSource
    void metadataWithoutAKeyRefusesUpdates(Product product) throws Exception {
        Shards shards = databases.start(product, 1, 1);
        String delete = "DELETE FROM users";
        try (Connection connection = shards.dataSource().getConnection();
                Statement statement = connection.getMetaData().getConnection().createStatement()) {
            assertThatThrownBy(() -> statement.executeUpdate(delete)).hasMessageContaining("no sharding key");
            assertThatThrownBy(() -> statement.execute(delete)).hasMessageContaining("no sharding key");
            assertThatThrownBy(() ->
                            statement.getConnection().prepareStatement(delete).executeUpdate())
                    .hasMessageContaining("no sharding key");
            assertThatThrownBy(() -> connection
                            .getMetaData()
                            .getConnection()
                            .prepareStatement(delete)
                            .executeUpdate())
                    .hasMessageContaining("no sharding key");
            assertThat(statement.executeQuery("SELECT 1").getStatement()).isSameAs(statement);
            assertThat(connection.getMetaData().getTableTypes().getStatement()).isNull();
        }
        assertThat(databases.count("a", "users")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void failedBatchInAutoCommitModeReportsNoRowAsWritten(Product product) throws Exception {
        Shards shards = databases.start(product, 1, 1);
        try (Connection connection = TestDatabases.connect(shards, 1);
                Statement batch = connection.createStatement()) {
            for (int id : List.of(2, 1, 3)) {
                batch.addBatch("INSERT INTO orders (id, user_id) VALUES (" + id + ", 1)");
            }

            assertThatThrownBy(batch::executeBatch).isInstanceOfSatisfying(BatchUpdateException.class, e -> {
                assertThat(e.getUpdateCounts()).hasSize(3).containsOnly(Statement.EXECUTE_FAILED);
                assertThat(e.getSQLState()).startsWith("23");
            });
        }
        assertThat(databases.count("a", "orders")).isOne();
    }

    @Test
    void statementThatWaitsForItsSlotDoesNotRunAfterAnAbort() throws Exception {
        databases.start(Product.H2, 1, 1);
        Interceptor client = new Interceptor();
        try (Connection connection = TestDatabases.connect(client.open(databases.sources()), 1);
                Connection mover = databases.get("a").getConnection()) {
            mover.setAutoCommit(false);
            TestDatabases.update(mover, "UPDATE clockwise_slot SET epoch = 1");
            client.after("a", SlotRecord.SELECT).on("a", SlotRecord.SELECT, () -> {
                connection.abort(Runnable::run);
                mover.rollback();
            });

            assertThatThrownBy(() -> TestDatabases.update(connection, "UPDATE users SET visits = 1"))
                    .hasMessageContaining("aborted");
        }
        assertThat(databases.query("a", "SELECT visits FROM users")).containsExactly("0");
    }

    @Test
    void timeoutOfAPoolKeepsItsTypeAndNamesTheShard() throws Exception {
        databases.start(Product.H2, 1, 1);
        HikariDataSource pool = databases.pool(databases.get("a").getJdbcUrl(), config -> {
            config.setMaximumPoolSize(1);
            config.setConnectionTimeout(250);
        });
        Shards shards = Shards.open(Map.of("a", pool));
        databases.closeLater(pool.getConnection());

        assertThatThrownBy(() -> TestDatabases.visit(shards, 1))
                .isInstanceOf(SQLTransientConnectionException.class)
                .hasMessageStartingWith("a: ");
    }

    @Test
    void connectionHasTheAutoCommitDefaultOfThePools() throws Exception {
        databases.start(Product.H2, 1, 1);
        Shards shards = Shards.open(
                Map.of("a", databases.pool(databases.get("a").getJdbcUrl(), pool -> pool.setAutoCommit(false))));
        try (Connection connection = TestDatabases.connect(shards, 1)) {
            TestDatabases.update(connection, "UPDATE users SET visits = 1");
            connection.rollback();
        }
        assertThat(databases.query("a", "SELECT visits FROM users")).containsExactly("0");
    }

    @OnServers
    @Tag("long")
    void reshardingNeedsOneConnectionPerShardAndLeavesItsSettingsAsTheyWere(Product product) throws Exception {
        databases.start(product, 2, 10);
        Map<String, DataSource> single = new TreeMap<>();
        for (String id : List.of("a", "b")) {
            single.put(id, databases.pool(databases.get(id).getJdbcUrl(), pool -> pool.setMaximumPoolSize(1)));
        }
        Shards shards = Shards.open(single);
        TransactionWork<List<String>> settings = connection -> TestDatabases.query(
                connection,
                product.choose(
                        "SELECT name, setting FROM pg_settings",
                        "SELECT @@sql_mode, @@time_zone, @@max_statement_time, @@idle_transaction_timeout, @@tx_isolation, @@tx_read_only"));
        List<String> before = shards.inTransaction(1, settings);

        shards.reshard(Map.of("b", 1)).run();
        assertThatThrownBy(
                        () -> shards.onEveryShard(connection -> TestDatabases.update(connection, "DELETE FROM orders")))
                .hasMessageMatching("(?is).*read.only.*");

        assertThat(shards.inTransaction(1, settings)).isEqualTo(before);
        assertThat(TestDatabases.visit(shards, 1)).isOne();
    }
}
