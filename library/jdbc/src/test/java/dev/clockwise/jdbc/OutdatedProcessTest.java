package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Processes whose configuration or cache no longer matches the databases. */
class OutdatedProcessTest {

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @Test
    void processWithoutTheNewShardServesTheOtherKeysAndNamesTheShard() throws Exception {
        Shards shards = databases.start(Product.H2, 2, 50);
        Shards outdated = Shards.open(databases.sources("a"));
        shards.reshard(TestDatabases.evenly("a", "b")).run();
        long stayed =
                Long.parseLong(databases.query("a", "SELECT id FROM users").get(0));
        long moved = Long.parseLong(databases.query("b", "SELECT id FROM users").get(0));

        assertThat(TestDatabases.visit(outdated, stayed)).isOne();
        assertThat(List.of(
                        catchThrowable(() -> TestDatabases.visit(outdated, moved)),
                        catchThrowable(() -> TestDatabases.countOnEveryShard(outdated, "users")),
                        catchThrowable(() -> Shards.open(databases.sources("a")))))
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(ShardingException.class)
                        .hasMessageStartingWith("this process has no DataSource for the shard b (it has a)"));
    }

    @Test
    void processFindsTheNewOwnerAfterTheCachedOneHasBeenShutDown() throws Exception {
        Shards shards = databases.start(Product.H2, 3, 50);
        Shards querying = Shards.open(databases.sources());
        Shards.open(databases.sources()).reshard(TestDatabases.evenly("b", "c")).run();
        databases.get("a").close();

        // A pool can use up the whole timeout before it reports that its database is down.
        Shards withoutTimeLeft = shards.withTimeout(Duration.ZERO);
        for (long user = 1; user <= 50; user++) {
            assertThat(TestDatabases.visit(withoutTimeLeft, user)).isOne();
        }
        assertThat(TestDatabases.countOnEveryShard(querying, "users")).isEqualTo(50);
    }

    @Test
    void queryOnEveryShardLeavesOutOneThatHasLostAllSlots() throws Exception {
        databases.start(Product.H2, 2, 1).reshard(Map.of("a", 63, "b", 1)).run();
        Shards outdated = Shards.open(databases.sources());
        Shards.open(databases.sources()).reshard(Map.of("a", 1)).run();

        assertThat(outdated.<List<String>>onEveryShard(
                        connection -> TestDatabases.query(connection, "SELECT shard_id FROM clockwise_shard")))
                .containsExactly(List.of("a"));
    }

    @Test
    void ownerThatIsDownFailsItsOwnKeysAndQueriesWithItsName() throws Exception {
        Shards shards = databases.start(Product.H2, 2, 50);
        shards.reshard(TestDatabases.evenly("a", "b")).run();
        long atA = Long.parseLong(databases.query("a", "SELECT id FROM users").get(0));
        long atB = Long.parseLong(databases.query("b", "SELECT id FROM users").get(0));
        databases.get("b").close();

        assertThat(TestDatabases.visit(shards, atA)).isOne();
        assertThatThrownBy(() -> TestDatabases.visit(shards, atB)).hasMessageStartingWith("b: ");
        assertThatThrownBy(() -> TestDatabases.countOnEveryShard(shards, "users"))
                .hasMessageStartingWith("b: ");
    }

    @Test
    void missingOrEmptiedShardIsNamedAlthoughOthersStillPointToARemovedOne() throws Exception {
        databases
                .start(Product.H2, 4, 1)
                .reshard(TestDatabases.evenly("b", "c"))
                .run();

        assertThatThrownBy(() -> Shards.open(databases.sources("b")))
                .hasMessageContaining("no DataSource for the shard c");
        assertThatThrownBy(() -> Shards.open(Map.of("b", databases.get("b"), "c", databases.get("d"))))
                .hasMessageStartingWith("c lacks slot");
    }

    @Test
    void swappedDuplicatedAndForeignDatabasesAreRefused() throws Exception {
        databases.create(Product.H2, 3, TestDatabases.TABLES).prepare(TestDatabases.SCHEMA);
        TestDatabases.SCHEMA.adopt(databases.sources("a", "b"));
        TestDatabases.SCHEMA.adopt(Map.of("b", databases.get("c")));

        assertThatThrownBy(() -> Shards.open(Map.of("a", databases.get("b"), "b", databases.get("a"))))
                .hasMessageStartingWith("the DataSource of a leads to the shard b");
        assertThatThrownBy(() ->
                        Shards.open(Map.of("a", databases.get("a"), "b", databases.get("b"), "c", databases.get("a"))))
                .hasMessageStartingWith("the DataSource of c leads to the shard a");
        assertThatThrownBy(() -> Shards.open(Map.of("a", databases.get("a"), "b", databases.get("c"))))
                .hasMessageStartingWith("a and b were adopted separately");
    }

    @ParameterizedTest
    @CsvSource({"a, a has an outdated copy of slot", "b, b lacks slot"})
    void databaseRestoredFromBeforeAReshardingIsRefused(String id, String message, @TempDir Path folder)
            throws Exception {
        Shards shards = databases.start(Product.H2, 2, 50);
        Path backup = folder.resolve("backup.sql");
        databases.execute(id, "SCRIPT TO '" + backup + "'");
        shards.reshard(TestDatabases.evenly("a", "b")).run();
        databases.execute(id, "DROP ALL OBJECTS", "RUNSCRIPT FROM '" + backup + "'");
        List<String> rows = databases.queryAll("SELECT id FROM users");

        assertThat(List.of(
                        catchThrowable(() -> Shards.open(databases.sources())),
                        catchThrowable(() -> TestDatabases.SMALL_SCHEMA.adopt(databases.sources())),
                        catchThrowable(shards::status),
                        catchThrowable(shards.reshard(Map.of("a", 1))::run)))
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(ShardingException.class)
                        .hasMessageStartingWith(message));
        assertThat(databases.queryAll("SELECT id FROM users")).isEqualTo(rows);
    }
}
