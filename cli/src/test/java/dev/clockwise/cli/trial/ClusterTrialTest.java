package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.mover.cluster.ClusterNodes;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node joins a real cluster, leaves and returns under checked traffic, while the mover's process is killed mid-move. */
@Tag("long")
class ClusterTrialTest {
    private static final String ADD = "--add";
    private static final String REMOVE = "--remove";
    private static final String BY_KEY = "moving slot by slot";
    private static final String ATOMIC = "moving slot ranges";

    /** Before a kill, the test waits for a random number of slots to move, up to this one. */
    private static final int MAX_SLOTS_TO_AWAIT = 20;

    /** The mover is paused once this many slots have moved during one failover, so that the move outlasts all three. */
    private static final int MAX_SLOTS_PER_FAILOVER = 800;

    private final long seed = Long.getLong("seed", System.nanoTime());
    private final Random random = new Random(seed);

    @Test
    void movesASmallShareOfSlots() throws Exception {
        trial(
                RedisServer.version(),
                RedisServer.version().isAtLeast(8, 4) ? ATOMIC : BY_KEY,
                0,
                "0.04",
                1,
                ADD,
                REMOVE,
                ADD);
    }

    @Test
    void movesASmallShareOnRedis8() throws Exception {
        trial(OtherServers.redis8(), ATOMIC, 0, "0.04", 1, ADD);
    }

    @Test
    void movesASmallShareOnValkey() throws Exception {
        trial(OtherServers.valkey(), ATOMIC, 0, "0.04", 1, ADD);
    }

    @Test
    @Tag("exhaustive")
    void movesAFullShareOfSlots() throws Exception {
        trial(
                RedisServer.version(),
                RedisServer.version().isAtLeast(8, 4) ? ATOMIC : BY_KEY,
                1,
                "1",
                8,
                ADD,
                REMOVE,
                ADD);
    }

    @Test
    @Tag("exhaustive")
    void movesAFullShareOnRedis8() throws Exception {
        trial(OtherServers.redis8(), ATOMIC, 1, "1", 8, ADD, REMOVE, ADD);
    }

    @Test
    @Tag("exhaustive")
    void movesAFullShareOnValkey() throws Exception {
        trial(OtherServers.valkey(), ATOMIC, 1, "1", 8, ADD, REMOVE, ADD);
    }

    @Test
    @Tag("exhaustive")
    void aSourceFailsOverDuringAShareOnRedis8() throws Exception {
        failOverASource(OtherServers.redis8());
    }

    @Test
    @Tag("exhaustive")
    void aSourceFailsOverDuringAShareOnValkey() throws Exception {
        failOverASource(OtherServers.valkey());
    }

    /** Each source in turn gives way to its replica, while the servers move ranges themselves. */
    private static void failOverASource(RedisBinary binary) throws Exception {
        try (Site site = new Site()) {
            LocalCluster cluster = site.own(LocalCluster.start(binary, 3, 1, "--cluster-node-timeout", "15000"));
            LocalRedis joiner = cluster.startSpare();
            ClusterTraffic traffic = site.own(new ClusterTraffic(cluster.name(), 5000));
            Program move = site.startMove(cluster.name(), ADD, ClusterNodes.server(joiner), "--throttle", "50keys/s");
            move.awaitLine(ATOMIC);
            for (LocalRedis replica : cluster.replicas()) {
                int slotsBefore = slotsOf(joiner);
                assertThat(ClusterNodes.ask(replica, "CLUSTER FAILOVER")).isEqualTo("+OK");
                ClusterNodes.until(
                        "the replica is promoted, or the move gets ahead",
                        () -> isPrimary(replica) || slotsOf(joiner) - slotsBefore > MAX_SLOTS_PER_FAILOVER);
                if (!isPrimary(replica)) {
                    move.signal("STOP");
                    ClusterNodes.until("the replica is promoted", () -> isPrimary(replica));
                    move.signal("CONT");
                }
            }
            assertThat(slotsOf(joiner)).as("the move goes on").isLessThan(ClusterView.SLOTS / 4);
            move.awaitSuccess();

            List<LocalRedis> primaries = Stream.concat(cluster.replicas().stream(), Stream.of(joiner))
                    .toList();
            ClusterNodes.assertAgree(Stream.concat(primaries.stream(), cluster.primaries().stream())
                    .toList());
            assertThat(slotsOf(joiner)).isEqualTo(ClusterView.SLOTS / 4);
            int keys = traffic.finish();
            assertThat(keysAt(primaries)).isEqualTo(keys);
        }
    }

    private static boolean isPrimary(LocalRedis node) {
        return ClusterNodes.ask(node, "ROLE").startsWith("master");
    }

    /** Returns the node's reports of atomic migrations. A server answers the command that it lacks with a constant error. */
    private static List<String> atomicMigrationsOf(LocalRedis node) {
        return ClusterNodes.askAll(node, List.of("CLUSTER GETSLOTMIGRATIONS", "CLUSTER MIGRATION STATUS ALL"));
    }

    private static int slotsOf(LocalRedis node) {
        return ClusterNodes.view(node).self().slotCount();
    }

    private static int keysAt(List<LocalRedis> primaries) {
        return primaries.stream()
                .mapToInt(primary -> Integer.parseInt(ClusterNodes.ask(primary, "DBSIZE")))
                .sum();
    }

    private void trial(RedisBinary binary, String driver, int replicas, String weight, int kills, String... changes)
            throws Exception {
        try (Site site = new Site()) {
            LocalCluster cluster = site.own(LocalCluster.start(binary, 3, replicas, "--cluster-node-timeout", "15000"));
            LocalRedis joiner = cluster.startSpare();
            List<LocalRedis> others = Stream.concat(cluster.primaries().stream(), cluster.replicas().stream())
                    .toList();
            List<LocalRedis> all =
                    Stream.concat(others.stream(), Stream.of(joiner)).toList();
            ClusterTraffic traffic = site.own(new ClusterTraffic(cluster.name(), replicas == 0 ? 1000 : 5000));
            byte[] library =
                    "#!lua name=lib\nredis.register_function('answer', function() return 42 end)".getBytes(UTF_8);
            for (LocalRedis primary : binary.isAtLeast(7, 0) ? cluster.primaries() : List.<LocalRedis>of()) {
                try (TestClient talk = Replies.connect(primary.port())) {
                    talk.call("FUNCTION".getBytes(UTF_8), "LOAD".getBytes(UTF_8), library);
                }
            }
            for (String change : changes) {
                boolean joins = change.equals(ADD);
                String node = ClusterNodes.server(joiner) + (joins ? "=" + weight : "");
                double share = joins ? Double.parseDouble(weight) : 0;
                double goal = ClusterView.SLOTS * share / (3 + share);
                for (int kill = 0; kill < kills; kill++) {
                    int slotsBefore = slotsOf(joiner);
                    List<String> migrationsBefore = atomicMigrationsOf(joiner);
                    // At this rate the keys that remain would take many times longer than the wait below.
                    Program move = site.startMove(
                            cluster.name(), change, node, "--throttle", replicas == 0 ? "1keys/s" : "20keys/s");
                    // Kills alternate between the middle of a transfer and the mover's first step, such as a join.
                    if (kill % 2 == 0) {
                        int slots = 1 + random.nextInt(MAX_SLOTS_TO_AWAIT);
                        move.awaitLine(driver);
                        ClusterNodes.until(
                                "slots move, or an atomic migration starts",
                                () -> Math.abs(slotsOf(joiner) - slotsBefore) >= slots
                                        || !atomicMigrationsOf(joiner).equals(migrationsBefore)
                                        || !move.isAlive());
                        assertThat(move.isAlive()).as("%s is running", move).isTrue();
                    } else {
                        move.awaitLine(".* (joins|leaves) |closing|" + driver);
                    }
                    move.kill();
                    assertThat((double) slotsOf(joiner))
                            .as("slots remain to be moved after the kill, seed %d", seed)
                            .isNotCloseTo(goal, within(1.0));
                }
                site.startMove(cluster.name(), change, node).awaitSuccess();
                ClusterNodes.assertAgree(joins ? all : others);
                assertThat((double) slotsOf(joiner)).as("seed %d", seed).isCloseTo(goal, within(1.0));
            }
            int keys = traffic.finish();
            List<LocalRedis> primaries = Stream.concat(cluster.primaries().stream(), Stream.of(joiner))
                    .toList();
            assertThat(keysAt(primaries)).isEqualTo(keys);
            if (binary.isAtLeast(7, 0)) {
                assertThat(ClusterNodes.ask(joiner, "FCALL answer 0")).isEqualTo("42");
            }
        }
    }
}
