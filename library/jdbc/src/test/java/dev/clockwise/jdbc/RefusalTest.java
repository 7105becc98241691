package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.clockwise.testkit.SqlServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Schemas and settings that could lose rows are refused, with the table and the remedy, before anything changes. */
@Tag("long")
class RefusalTest {

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        POSTGRESQL | b | ALTER TABLE users ADD email TEXT | only b has users.email text
        MARIADB    | a | ALTER TABLE users ADD email TEXT | only a has users.email text
        H2         | a | ALTER TABLE users ADD email INT | only a has USERS.EMAIL INTEGER
        POSTGRESQL | b | ALTER TABLE users ALTER name TYPE VARCHAR(5) | only a has users.name character varying(100)
        MARIADB    | b | ALTER TABLE users MODIFY name VARCHAR(100) CHARSET latin1 NOT NULL | only a has users.name varchar(100) utf8mb4
        POSTGRESQL | b | CREATE UNIQUE INDEX ON orders (item) | only b has orders UNIQUE (item)
        MARIADB    | b | CREATE UNIQUE INDEX i ON orders (item) | only b has orders UNIQUE (item)
        POSTGRESQL | b | DROP TABLE orders | only a has orders
        POSTGRESQL | a | CREATE TABLE logins (u BIGINT REFERENCES users ON DELETE CASCADE) | the unsharded table logins references the sharded table users
        MARIADB    | a | CREATE TABLE logins (u BIGINT REFERENCES users (id) ON DELETE CASCADE) | the unsharded table logins references the sharded table users
        H2         | a | CREATE TABLE logins (u BIGINT REFERENCES users (id) ON DELETE CASCADE) | the unsharded table LOGINS references the sharded table USERS
        POSTGRESQL | a | CREATE SCHEMA x; CREATE TABLE x.logins (u BIGINT REFERENCES users) | the unsharded table x.logins references
        POSTGRESQL | a | ALTER TABLE orders ADD gift_to BIGINT REFERENCES users | orders_gift_to_fkey of orders can reference a row of another key
        MARIADB    | a | ALTER TABLE orders ADD gift_to BIGINT REFERENCES users (id) | of orders can reference a row of another key
        POSTGRESQL | b | CREATE TRIGGER t BEFORE INSERT ON users FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger() | the table users has the trigger or rule t
        POSTGRESQL | a | CREATE RULE keep AS ON DELETE TO orders DO INSTEAD NOTHING | the table orders has the trigger or rule keep
        MARIADB    | a | CREATE TRIGGER t AFTER DELETE ON orders FOR EACH ROW SET @deleted = 1 | the table orders has the trigger or rule t
        POSTGRESQL | a | ALTER TABLE orders ADD invoice OID | the column orders.invoice has the type oid, which cannot be copied exactly
        POSTGRESQL | a | CREATE DOMAIN lo AS OID; CREATE TYPE file AS (body lo); ALTER TABLE orders ADD files file[] | orders.files has the type file[], which cannot
        POSTGRESQL | b | ALTER TABLE orders SET UNLOGGED | the table orders uses UNLOGGED
        POSTGRESQL | a | CREATE TABLE old_orders () INHERITS (orders) | uses inheritance
        MARIADB    | a | ALTER TABLE orders ADD SYSTEM VERSIONING | the table orders uses InnoDB SYSTEM VERSIONED
        POSTGRESQL | a | ALTER TABLE orders DROP CONSTRAINT orders_clockwise_slot_fkey | the table orders lacks a foreign key to clockwise_present_slot
        POSTGRESQL | b | ALTER TABLE orders DROP clockwise_slot, ADD clockwise_slot SMALLINT GENERATED ALWAYS AS (user_id % 4096) STORED REFERENCES clockwise_present_slot | orders.clockwise_slot does not compute MD5 of INTEGER keys
        """)
    void unsafeSchemaIsRefusedBeforeAResharding(Product product, String id, String change, String message)
            throws Exception {
        Shards shards = databases.startHashed(product, 2, 1);
        databases.execute(id, change);

        assertRefused(shards.reshard(Map.of("b", 1)), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        POSTGRESQL | (k BIGINT) | the key t.k can be NULL
        POSTGRESQL | (k BIGSERIAL) | the database generates the key t.k
        MARIADB    | (k BIGINT AUTO_INCREMENT PRIMARY KEY) | the database generates the key t.k
        POSTGRESQL | (k CHAR(8) NOT NULL) | the key t.k has the type character(8)
        POSTGRESQL | (k NUMERIC NOT NULL) | the key t.k has the type numeric
        POSTGRESQL | (k TEXT COLLATE ignoring_case NOT NULL) | the key t.k has the type text COLLATE ignoring_case
        MARIADB    | (k VARCHAR(20) NOT NULL) | utf8mb4_nopad_bin
        MARIADB    | (k VARCHAR(20) COLLATE utf8mb4_bin NOT NULL) | the key t.k has the type varchar(20) utf8mb4_bin
        MARIADB    | (k INT(5) ZEROFILL NOT NULL) | zerofill
        MARIADB    | (k BINARY(16) NOT NULL) | the key t.k has the type binary(16)
        MARIADB    | (k INT PRIMARY KEY, CONSTRAINT f FOREIGN KEY (k) REFERENCES t (k) ON UPDATE CASCADE) | the foreign key f can update the key t.k
        MARIADB    | (k INT NOT NULL) ENGINE = MyISAM | the table t uses MyISAM
        POSTGRESQL | (id INT) | the table t has no column k
        POSTGRESQL | (k INT, id INT, up INT, PRIMARY KEY (k, id), FOREIGN KEY (k, up) REFERENCES t) | the foreign keys among t form a cycle
        """)
    void unsafeTableGetsNoDdl(Product product, String definition, String message) throws Exception {
        databases.create(product, 1);
        if (definition.contains("ignoring_case")) {
            databases.execute(
                    "a",
                    "CREATE COLLATION ignoring_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false)");
        }
        databases.execute("a", "CREATE TABLE t " + definition);

        assertThatThrownBy(() -> ShardSchema.byHash().withTable("t", "k").ddl(databases.get("a")))
                .isInstanceOf(ShardingException.class)
                .hasMessageContaining(message);
    }

    @Test
    void mariaDbTableOfAnotherDatabaseThatReferencesAShardedOneIsRefused() throws Exception {
        Shards shards = databases.start(Product.MARIADB, 2, 1);
        databases.create(
                Product.MARIADB,
                1,
                "CREATE TABLE logins (u BIGINT REFERENCES "
                        + databases.query("a", "SELECT DATABASE()").get(0) + ".users (id) ON DELETE CASCADE)");

        assertRefused(shards.reshard(Map.of("b", 1)), ".logins of another database references the sharded table users");
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, --fsync=off, fsync is off",
        "MARIADB, --innodb-flush-log-at-trx-commit=2, innodb_flush_log_at_trx_commit is 2",
        "MARIADB, --log-bin, sync_binlog = 0"
    })
    void serverThatAcknowledgesBeforeWritingIsRefused(Product product, String option, String message) throws Exception {
        databases.create(product, 1, TestDatabases.TABLES);
        databases.create(databases.closeLater(SqlServer.start(product.serverKind(), option)), TestDatabases.TABLES);

        assertRefused(databases.adoptFirst(TestDatabases.SMALL_SCHEMA).reshard(Map.of("b", 1)), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        CREATE TABLE notes (k INT REFERENCES part ON DELETE CASCADE) | the unsharded table notes references the sharded table t
        ALTER TABLE part SET UNLOGGED | the table t uses UNLOGGED
        """)
    void unsafePostgresPartitionIsRefused(String change, String message) throws Exception {
        databases.create(
                Product.POSTGRESQL,
                1,
                "CREATE TABLE t (k INT PRIMARY KEY) PARTITION BY RANGE (k)",
                "CREATE TABLE part PARTITION OF t DEFAULT",
                change);

        assertThatThrownBy(() -> ShardSchema.byHash().withTable("t", "k").ddl(databases.get("a")))
                .hasMessageContaining(message);
    }

    @OnServers
    void emptyDatabasesWithTheSameSequenceAreNotAdopted(Product product) throws Exception {
        ShardSchema schema = ShardSchema.byHash().withTable("t", "k");
        databases
                .create(
                        product,
                        2,
                        "CREATE SEQUENCE ids",
                        "CREATE TABLE t (k INT NOT NULL, id BIGINT DEFAULT "
                                + product.choose("nextval('ids')", "NEXTVAL(ids)") + ")")
                .prepare(schema);

        assertThatThrownBy(() -> schema.adopt(databases.sources()))
                .hasMessageContaining("will generate values of t.id");
        assertThat(databases.queryAll("SELECT * FROM clockwise_shard")).isEmpty();
    }

    @Test
    void missingRowOfAnUnshardedTableStopsTheMoveAlsoWithADeferredForeignKey() throws Exception {
        Shards shards = databases.start(Product.POSTGRESQL, 2, 1);
        for (String id : List.of("a", "b")) {
            databases.execute(
                    id,
                    "CREATE TABLE countries (id INT PRIMARY KEY)",
                    "ALTER TABLE users ADD country INT REFERENCES countries INITIALLY DEFERRED");
        }
        databases.execute("a", "INSERT INTO countries VALUES (1)", "UPDATE users SET country = 1");

        assertThatThrownBy(shards.reshard(Map.of("b", 1))::run)
                .isInstanceOf(ShardingException.class)
                .hasMessageContaining("cannot leave a");
        assertThat(databases.count("a", "users")).isOne();
    }

    @Test
    void asynchronousCommitOfAPostgresSessionIsOverridden() throws Exception {
        databases.create(Product.POSTGRESQL, 1);
        DataSource asynchronous = databases.pool(
                databases.get("a").getJdbcUrl(), pool -> pool.setConnectionInitSql("SET synchronous_commit = off"));

        try (Transaction transaction = Database.connect("a", asynchronous).beginWrite()) {
            for (int i = 0; i < 2; i++) {
                assertThat(TestDatabases.query(transaction.connection(), "SHOW synchronous_commit"))
                        .containsExactly("on");
                transaction.commit();
            }
        }
    }

    @OnServers
    void slotThatWouldPauseLongerThanAllowedIsRefused(Product product) throws Exception {
        Shards shards = databases.startHashed(product, 2, 1);
        databases.execute("a", "INSERT INTO orders (id, user_id) SELECT slot + 2, 1 FROM clockwise_slot");

        assertRefused(
                shards.reshard(Map.of("b", 1)).withMaxPause(Duration.ofMillis(20)),
                "at a has 4,098 rows in users, orders, and would pause");

        // The estimate depends only on the rows, and the same one decides the refusal.
        Resharding resharding = shards.reshard(Map.of("b", 1));
        Duration expected = resharding.preview().expectedPause();
        assertRefused(resharding.withMaxPause(expected.minusMillis(1)), "about " + expected.toMillis() + " ms");
        assertThat(resharding.withMaxPause(expected.plusMillis(1)).preview().expectedPause())
                .isEqualTo(expected);
    }

    @OnServers
    void sequencesThatOverlapAreRefusedUntilTheyAreInterleaved(Product product) throws Exception {
        databases.create(
                product,
                2,
                "CREATE TABLE t (k INT NOT NULL, id BIGINT "
                        + product.choose("GENERATED ALWAYS AS IDENTITY", "AUTO_INCREMENT") + " PRIMARY KEY)");
        databases.execute("a", "INSERT INTO t (k) VALUES (1), (2), (3), (4)");
        Resharding overlapping = databases
                .adoptFirst(
                        ShardSchema.byModulo(List.of("a"), TestDatabases.SLOTS).withTable("t", "k"))
                .reshard(Map.of("b", 1));
        assertRefused(overlapping, "will generate values of t.id");

        Map<String, DataSource> interleaved =
                Map.of("a", interleave(product, "a", 101), "b", interleave(product, "b", 2));
        assertRefused(
                Shards.open(interleaved).reshard(Map.of("b", 1)), "b will generate values of t.id that a also has");

        interleave(product, "b", 102);
        Shards shards = Shards.open(interleaved);
        shards.reshard(Map.of("b", 1)).run();
        shards.inTransaction(1, connection -> TestDatabases.update(connection, "INSERT INTO t (k) VALUES (1)"));
        assertThat(databases.query("b", "SELECT id FROM t ORDER BY id")).containsExactly("1", "2", "3", "4", "102");
    }

    private DataSource interleave(Product product, String id, int next) throws SQLException {
        databases.execute(
                id,
                product.choose(
                                "ALTER TABLE t ALTER id SET INCREMENT BY 100 RESTART WITH ",
                                "ALTER TABLE t AUTO_INCREMENT = ")
                        + next);
        String variables = "&sessionVariables=auto_increment_increment=100,auto_increment_offset=" + next % 100;
        return databases.pool(databases.get(id).getJdbcUrl() + product.choose("", variables), pool -> {});
    }

    @OnServers
    void primaryKeyThatCollidesAtTheTargetStopsTheMoveAndLosesNothing(Product product) throws Exception {
        Shards shards = databases.start(product, 2, 20);
        shards.reshard(TestDatabases.evenly("a", "b")).run();
        String taken = databases.query("a", "SELECT id FROM orders").get(0);
        databases.execute("b", "INSERT INTO orders (id, user_id) SELECT " + taken + ", MIN(id) FROM users");
        List<String> orders = databases.queryAll("SELECT id, user_id FROM orders");

        assertThatThrownBy(shards.reshard(Map.of("b", 1))::run)
                .isInstanceOf(ShardingException.class)
                .hasMessageStartingWith("rows of orders cannot leave a, which keeps them")
                .hasMessageNotContaining("\n");

        assertThat(databases.queryAll("SELECT id, user_id FROM orders")).isEqualTo(orders);
        assertThat(TestDatabases.visit(shards, Long.parseLong(taken))).isOne();
    }

    private void assertRefused(Resharding resharding, String message) throws SQLException {
        List<String> before = databases.query("a", "SELECT * FROM clockwise_shard");

        assertThat(List.of(catchThrowable(resharding::preview), catchThrowable(resharding::run)))
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(ShardingException.class)
                        .hasMessageContaining(message));

        assertThat(databases.query("a", "SELECT * FROM clockwise_shard")).isEqualTo(before);
        assertThat(databases.count("b", "clockwise_shard")).isZero();
    }
}
