package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AdoptionTest {

    private static final ShardSchema BY_MODULO = ShardSchema.byModulo(List.of("c", "a", "b"))
            .withTable("users", "id")
            .withTable("orders", "user_id");

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void emptyDatabasesShareTheSlotsAndRejectEachOthersRows(Product product) throws Exception {
        databases.create(product, 2, TestDatabases.TABLES);
        assertThatThrownBy(() -> Shards.open(databases.sources())).hasMessageContaining("not sharded yet");
        assertThatThrownBy(() -> TestDatabases.SCHEMA.adopt(databases.sources()))
                .hasMessageContaining("run the statements of ShardSchema.ddl");
        databases.prepare(TestDatabases.SCHEMA);

        List<Future<Shards>> processes = IntStream.range(0, 3)
                .mapToObj(i -> databases.inBackground(() -> TestDatabases.SCHEMA.adopt(databases.sources())))
                .toList();

        for (Future<Shards> process : processes) {
            assertThat(process.get().status().shards())
                    .map(ShardStatus.Shard::slots)
                    .containsExactly(2048, 2048);
        }
        assertThat(TestDatabases.SCHEMA.ddl(databases.get("a"))).isEmpty();
        assertThat(Stream.of("a", "b")
                        .map(id ->
                                catchThrowable(() -> databases.execute(id, "INSERT INTO users VALUES (1, 'Ada', 0)"))))
                .containsOnlyOnce((Throwable) null);
    }

    @Test
    void fullDatabaseKeepsAllRowsAndASecondOneIsRefused() throws Exception {
        databases.create(Product.H2, 3, TestDatabases.TABLES).prepare(TestDatabases.SCHEMA);
        databases.fill("b", LongStream.rangeClosed(1, 1200));
        databases.fill("c", LongStream.of(5000));

        assertThatThrownBy(() -> TestDatabases.SCHEMA.adopt(databases.sources()))
                .hasMessageStartingWith("several databases have rows (USERS at b, USERS at c)");
        assertThat(databases.queryAll("SELECT * FROM clockwise_shard")).isEmpty();

        assertThat(TestDatabases.SCHEMA
                        .adopt(databases.sources("a", "b"))
                        .status()
                        .toString())
                .isEqualTo("""
                    shard  slots       ORDERS        USERS
                    a          0            0            0
                    b      4,096        1,200        1,200""");
        assertThatThrownBy(Shards.open(databases.sources()).reshard(TestDatabases.evenly("b", "c"))::run)
                .hasMessageStartingWith("the new shard c has rows in USERS");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void moduloShardsAreCheckedAdoptedInPlaceAndGrownByMovingAQuarter(Product product) throws Exception {
        databases.create(product, 4, TestDatabases.TABLES);
        List<String> order = List.of("c", "a", "b");
        for (String id : order) {
            databases.fill(
                    id,
                    LongStream.range(-300, 300)
                            .filter(user -> order.get(Math.floorMod(user, 3)).equals(id)));
        }
        databases.execute("a", "INSERT INTO users VALUES (3000, 'misplaced', 0)");
        databases.prepare(BY_MODULO);
        assertThatThrownBy(() -> BY_MODULO.adopt(databases.sources()))
                .hasMessageMatching("(?i)a: 1 rows of users with clockwise_slot = 3000 belong to c: .*");
        assertThat(databases.queryAll("SELECT * FROM clockwise_shard")).isEmpty();
        databases.execute("a", "DELETE FROM users WHERE id = 3000");

        Shards shards = BY_MODULO.adopt(databases.sources());

        assertThat(shards.status().shards())
                .map(shard -> List.copyOf(shard.rows().values()).get(0))
                .containsExactly(200L, 200L, 200L, 0L);
        assertThat(shards.reshard(TestDatabases.evenly("a", "b", "c", "d"))
                        .run()
                        .movedSlots())
                .isEqualTo(4095 / 4);
        for (long user = -300; user < 300; user += 7) {
            assertThat(TestDatabases.visit(shards, user)).isOne();
        }
    }

    @Test
    void interruptedAdoptionContinues() throws Exception {
        databases.create(Product.H2, 2, TestDatabases.TABLES).prepare(TestDatabases.SCHEMA);
        Interceptor first = new Interceptor().killOn("b", "INSERT INTO clockwise_shard");
        assertThatThrownBy(() -> TestDatabases.SCHEMA.adopt(first.wrap(databases.sources())))
                .isInstanceOf(Interceptor.Killed.class);
        assertThatThrownBy(() -> Shards.open(databases.sources())).hasMessageContaining("not sharded yet");

        assertThat(TestDatabases.SCHEMA.adopt(databases.sources()).status().shards())
                .map(ShardStatus.Shard::slots)
                .containsExactly(2048, 2048);
    }

    @OnServers
    @Tag("long")
    void tableThatIsAddedLaterMovesWithTheOthers(Product product) throws Exception {
        Shards shards = databases.start(product, 2, 20);
        for (String id : List.of("a", "b")) {
            databases.execute(id, "CREATE TABLE notes (user_id BIGINT NOT NULL, note TEXT)");
        }
        databases.execute(
                "a", "INSERT INTO notes SELECT id, name FROM users", "INSERT INTO notes SELECT id, name FROM users");
        databases.prepare(TestDatabases.SMALL_SCHEMA.withTable("notes", "user_id"));

        shards.reshard(Map.of("b", 1)).run();

        assertThat(databases.count("b", "notes")).isEqualTo(40);
    }

    @Test
    void tableThatIsAddedLaterGetsNoDdlForAnotherSlotFunction() throws Exception {
        databases.startHashed(Product.H2, 2, 1);
        for (String id : List.of("a", "b")) {
            databases.execute(id, "CREATE TABLE notes (user_id BIGINT NOT NULL)");

            assertThatThrownBy(() -> BY_MODULO.withTable("notes", "user_id").ddl(databases.get(id)))
                    .hasMessageContaining("does not compute MODULO", "same byHash or byModulo");
        }
    }

    @Test
    @Tag("long")
    void controlTablesHaveThePrimaryKeysThatAPublicationNeeds() throws Exception {
        Shards shards = databases.start(Product.POSTGRESQL, 2, 20);
        databases.execute("a", "CREATE PUBLICATION everything FOR ALL TABLES");
        databases.execute("b", "CREATE PUBLICATION everything FOR ALL TABLES");

        assertThat(shards.reshard(Map.of("b", 1)).run().movedRows()).isEqualTo(40);
        assertThat(ControlTables.definitions(MariaDbDialect.INSTANCE).values())
                .allMatch(sql -> sql.contains("PRIMARY KEY"));
    }
}
