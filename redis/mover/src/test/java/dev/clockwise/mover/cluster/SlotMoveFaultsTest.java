package dev.clockwise.mover.cluster;

import static dev.clockwise.mover.cluster.SlotMoveFixture.SLOT;
import static dev.clockwise.mover.cluster.SlotMoveFixture.address;
import static dev.clockwise.mover.cluster.SlotMoveFixture.run;
import static dev.clockwise.mover.cluster.SlotMoveFixture.statistic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.TestClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests slot moves on real servers whose configuration or data can make a migration fail. The arguments of {@code fill}
 * are the database, the number of keys and the bytes per key.
 */
@Tag("long")
class SlotMoveFaultsTest {
    private static final Path CERTIFICATES =
            Path.of("../server/src/test/resources/tls").toAbsolutePath();
    private static final String FAILED_MIGRATES = "cmdstat_migrate:.*failed_calls=";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    /** Returns a server without atomic migration. */
    private static RedisBinary redis7() throws Exception {
        RedisBinary binary = RedisBinary.selected();
        assumeTrue(binary.isAtLeast(7, 0) && !binary.isAtLeast(8, 4), "needs a Redis from 7.0 to 8.2");
        return binary;
    }

    private static RedisBinary binary(String name) throws Exception {
        return switch (name) {
            case "valkey" -> OtherServers.valkey();
            case "redis8" -> OtherServers.redis8();
            default -> redis7();
        };
    }

    private SlotMoveFixture cluster(RedisBinary binary, String... options) throws Exception {
        LocalCluster cluster = fleet.startCluster(binary, 2, 0, options);
        fleet.add(cluster);
        return new SlotMoveFixture(cluster.primaries());
    }

    private SlotMoveFixture valkeyWithDatabases() throws Exception {
        return cluster(OtherServers.valkey(), "--cluster-databases", "4");
    }

    /** Starts a source that owns all slots, and a target that has yet to join. */
    private SlotMoveFixture withNewTarget(RedisBinary binary, List<String> source, List<String> target)
            throws Exception {
        List<LocalRedis> servers = new ArrayList<>();
        for (List<String> serverOptions : List.of(source, target)) {
            List<String> options = new ArrayList<>(serverOptions);
            options.addAll(List.of("--cluster-enabled", "yes", "--cluster-node-timeout", "2000"));
            options.addAll(List.of("--cluster-port", "" + FreePorts.take()));
            LocalRedis server = LocalRedis.start(binary, options.toArray(String[]::new));
            fleet.add(server);
            servers.add(server);
        }
        run(servers.get(0), "CLUSTER ADDSLOTSRANGE 0 16383");
        await().until(() -> run(servers.get(0), "CLUSTER INFO").contains("cluster_state:ok"));
        return new SlotMoveFixture(servers);
    }

    private SlotMoveFixture withPlainAndTlsPorts(RedisBinary binary, String tlsCluster) throws Exception {
        SlotMoveFixture move = withNewTarget(binary, tlsOptions(tlsCluster), tlsOptions(tlsCluster));
        move.fill(0, 10, 1);
        return move;
    }

    private static List<String> tlsOptions(String tlsCluster) throws Exception {
        String certificate = CERTIFICATES.resolve("server.crt").toString();
        return List.of(
                "--tls-port", "" + FreePorts.take(),
                "--tls-cluster", tlsCluster,
                "--tls-cert-file", certificate,
                "--tls-key-file", CERTIFICATES.resolve("server.key").toString(),
                "--tls-ca-cert-file", certificate);
    }

    @Test
    void preflightAndAtomicMigrationCountEveryDatabase() throws Exception {
        SlotMoveFixture move = valkeyWithDatabases();
        move.fill(0, 10, 1);
        move.fill(1, 700, 9000);
        run(move.target, "CONFIG SET maxmemory 6mb maxmemory-policy allkeys-lru");

        assertThat(move.preflight().keys()).isEqualTo(710);
        assertThat(move.findings())
                .satisfiesExactly(
                        firstFinding -> assertThat(firstFinding).startsWith("RISK memory"),
                        secondFinding -> assertThat(secondFinding).startsWith("WARNING eviction"));

        run(move.target, "CONFIG SET maxmemory 0");
        assertThat(move.move().keys()).isEqualTo(710);
        move.assertAllAt(move.target, 1, 700);
    }

    @Test
    @Tag("exhaustive")
    void targetWithoutTheSourcesDatabaseIsRefused() throws Exception {
        SlotMoveFixture move = withNewTarget(OtherServers.valkey(), List.of("--cluster-databases", "4"), List.of());
        move.fill(0, 5, 1);
        move.fill(3, 10, 1);

        assertThat(move.findings()).singleElement().asString().contains("REFUSED databases", "cluster-databases");
        assertThat(move.move().problem()).contains("cluster-databases");
        move.assertAllAt(move.source, 0, 5);
        move.assertAllAt(move.source, 3, 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void cancelClosesASlotWithKeysInSeveralDatabases(int splitDatabase) throws Exception {
        SlotMoveFixture move = valkeyWithDatabases();
        move.fill(0, 5, 1);
        move.fill(2, 150, 1);
        move.openSlot(splitDatabase);
        try (TestClient client = new TestClient(move.source.port())) {
            // The mover drains one database after another, so no key may change its database meanwhile.
            assertThat(client.call("MOVE {b}1 3")).startsWith("-TRYAGAIN");
            assertThat(client.call("COPY {b}1 {b}1 DB 3")).startsWith("-TRYAGAIN");
        }

        assertThat(move.cancel().problem()).isNull();
        move.assertAllAt(move.target, 0, 5);
        move.assertAllAt(move.target, 2, 150);
    }

    @Test
    void failingAtomicMigrationFallsBackToMigrateForEveryDatabase() throws Exception {
        SlotMoveFixture move = valkeyWithDatabases();
        move.fill(0, 5, 1);
        move.fill(1, 150, 1);
        run(move.target, "ACL SETUSER replication on >secret +psync +replconf +ping +cluster|syncslots");
        run(move.source, "CONFIG SET primaryuser replication primaryauth secret");

        assertThat(move.move().problem()).isNull();
        assertThat(statistic(move.source, "total_forks:")).isBetween(1L, 3L);
        assertThat(move.notes).anyMatch(note -> note.contains("falling back to MIGRATE"));
        move.assertAllAt(move.target, 0, 5);
        move.assertAllAt(move.target, 1, 150);
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @CsvSource({
        "valkey, cluster|migrateslots",
        "valkey, cluster|getslotmigrations",
        "redis8, cluster|migration",
        "redis8, command"
    })
    void forbiddenAtomicMigrationIsReplacedByMigrate(String server, String command) throws Exception {
        SlotMoveFixture move = cluster(binary(server));
        move.fill(0, 5, 1);
        run(move.source, "ACL SETUSER default -" + command);
        run(move.target, "ACL SETUSER default -" + command);

        assertThat(move.findings()).isEmpty();
        assertThat(move.move().problem()).isNull();
        move.assertAllAt(move.target, 0, 5);
    }

    @Test
    void oversizedKeyStopsTheMoveBeforeItsSlotOpens() throws Exception {
        SlotMoveFixture move = cluster(redis7());
        move.fill(0, 600, 1);
        move.growList("{b}list");
        for (String limit : List.of("proto-max-bulk-len", "client-query-buffer-limit")) {
            run(move.target, "CONFIG SET " + limit + " 1mb");
            assertThat(move.findings())
                    .satisfiesExactly(
                            firstFinding -> assertThat(firstFinding).contains("RISK key-size", "{b}list", limit),
                            secondFinding -> assertThat(secondFinding).contains("WARNING settings", limit));
            assertThat(move.move().problem()).contains("{b}list", limit);

            run(move.target, "ACL SETUSER default -config");
            assertThat(move.findings())
                    .satisfiesExactly(
                            firstFinding -> assertThat(firstFinding).startsWith("WARNING key-size"),
                            secondFinding -> assertThat(secondFinding).startsWith("WARNING unchecked"));
            assertThat(move.move().problem()).contains("{b}list", limit);
            run(move.target, "ACL SETUSER default +config", "CONFIG SET " + limit + " 512mb");
        }
        assertThat(statistic(move.source, "cmdstat_cluster.setslot:.*failed_calls="))
                .as("only the rights check has sent SETSLOT")
                .isEqualTo(statistic(move.source, "cmdstat_cluster.setslot:calls="));
        move.assertAllAt(move.source, 0, 601);

        run(move.target, "ACL SETUSER default -config");
        assertThat(move.move().problem()).isNull();
        move.assertAllAt(move.target, 0, 601);
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @ValueSource(strings = {"valkey", "redis8"})
    void atomicMigrationMovesAKeyAboveTheBulkLimit(String server) throws Exception {
        SlotMoveFixture move = cluster(binary(server), "--proto-max-bulk-len", "1mb");
        move.fill(0, 5, 1);
        move.growList("{b}list");

        assertThat(move.findings()).singleElement().asString().startsWith("WARNING key-size");
        assertThat(move.move().problem()).isNull();
        move.assertAllAt(move.target, 0, 6);
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @ValueSource(strings = {"connecting", "wait-stream-eof"})
    void failingImportOfRedis8FallsBackToMigrate(String failingState) throws Exception {
        SlotMoveFixture move = cluster(OtherServers.redis8(), "--enable-debug-command", "yes");
        move.fill(0, 1000, 1);
        run(move.target, "DEBUG ASM-FAILPOINT import-main-channel " + failingState);
        // The target deletes the keys of a failed import gradually.
        run(move.target, "DEBUG ASM-TRIM-METHOD active 1000");

        assertThat(move.move().problem()).isNull();
        assertThat(move.notes).anyMatch(note -> note.contains("falling back to MIGRATE"));
        move.assertAllAt(move.target, 0, 1000);
    }

    @Test
    void keyThatOutgrowsTheLimitInAnOpenSlotIsNamedAndNoKeyIsDuplicated() throws Exception {
        SlotMoveFixture move = cluster(redis7(), "--proto-max-bulk-len", "1mb");
        move.fill(0, 25, 1);
        run(move.source, "RPUSH {b}list small", "MSET {b}x 1 {b}y 1");
        move.openSlot(0);
        move.growList("{b}list");

        assertThat(move.cancel().problem()).contains("{b}list", "proto-max-bulk-len");
        assertThat(statistic(move.source, FAILED_MIGRATES)).isEqualTo(1);
        // The 25 keys from fill, plus the list, x and y.
        assertThat(statistic(move.source, "db0:keys=") + statistic(move.target, "db0:keys="))
                .isEqualTo(28);

        run(move.target, "CONFIG SET proto-max-bulk-len 4mb");
        assertThat(move.cancel().problem()).isNull();
        move.assertAllAt(move.target, 0, 28);
    }

    @Test
    void slotThatDoesNotFitIntoTheTargetStaysClosed() throws Exception {
        SlotMoveFixture move = cluster(redis7());
        move.fill(0, 700, 9000);
        run(move.target, "CONFIG SET maxmemory 6mb");

        assertThat(move.move().problem()).contains("maxmemory");
        move.assertAllAt(move.source, 0, 700);
    }

    @Test
    @Tag("exhaustive")
    void migrateThatKeepsFailingBacksOff() throws Exception {
        SlotMoveFixture move = cluster(redis7());
        move.fill(0, 150, 1);
        move.onProgress = () -> run(move.target, "CONFIG SET min-replicas-to-write 1");

        assertThat(move.move().problem()).contains("NOREPLICAS");
        assertThat(statistic(move.source, FAILED_MIGRATES)).isBetween(3L, 12L);
    }

    @Test
    void migrateUsesTheTlsPortUnderTlsCluster() throws Exception {
        migrateFindsThePortOfTheClustersTransport("redis7", "yes", "+config");
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @CsvSource({
        "redis7, yes, -config",
        "redis8, yes, +config",
        "redis8, no, -config -command",
        "valkey, yes, -config -command",
        "valkey, no, -command"
    })
    void migrateFindsThePortOfTheClustersTransport(String server, String tlsCluster, String acl) throws Exception {
        SlotMoveFixture move = withPlainAndTlsPorts(binary(server), tlsCluster);
        run(move.source, "ACL SETUSER default " + acl);

        assertThat(move.move().problem()).isNull();
        move.assertAllAt(move.target, 0, 10);
    }

    @Test
    @Tag("exhaustive")
    void targetThatMigrateCannotReachStopsTheMoveBeforeASlotOpens() throws Exception {
        SlotMoveFixture move = withPlainAndTlsPorts(redis7(), "yes");
        run(move.target, "ACL SETUSER default -cluster|shards");

        assertThat(move.move().problem()).contains("tls-cluster");
        assertThat(statistic(move.source, FAILED_MIGRATES)).isBetween(1L, 12L);
        move.assertAllAt(move.source, 0, 10);
    }

    @Test
    void forbiddenCommandIsRefusedAndLeavesNoSlotOpen() throws Exception {
        SlotMoveFixture move = cluster(redis7());
        move.fill(0, 5, 1);
        assertThat(move.findings()).isEmpty();
        for (String command :
                List.of("MIGRATE", "CLUSTER SETSLOT", "ROLE", "FUNCTION LIST", "RESTORE-ASKING", "SELECT")) {
            LocalRedis server = command.matches("RESTORE-ASKING|SELECT") ? move.target : move.source;
            run(server, "ACL SETUSER default -" + command.replace(' ', '|'));
            assertThat(move.findings()).singleElement().asString().contains("REFUSED rights", address(server), command);
            assertThat(move.move().problem()).contains("NOPERM");
            run(server, "ACL SETUSER default +@all");
            move.assertAllAt(move.source, 0, 5);
            assertThat(run(move.target, "CLUSTER COUNTKEYSINSLOT " + SLOT)).isEqualTo(":0");
        }
    }

    @Test
    void renamedCommandIsRefusedUnlessAtomicMigrationReplacesIt() throws Exception {
        SlotMoveFixture move = cluster(OtherServers.valkey(), "--rename-command", "MIGRATE", "hidden");
        assertThat(move.findings()).singleElement().asString().contains("WARNING rights", "MIGRATE");

        run(move.source, "ACL SETUSER default -cluster|migrateslots");
        assertThat(move.findings()).singleElement().asString().contains("REFUSED rights", "MIGRATE");
    }
}
