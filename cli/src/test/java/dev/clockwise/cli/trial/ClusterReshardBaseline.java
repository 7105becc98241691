package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.hash.PositionHash;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Times native Redis Cluster resharding, as the baseline for {@code clockwise move}. Each run starts a cluster, and
 * moves a fifth of the slots from four nodes to an empty fifth node.
 */
final class ClusterReshardBaseline {

    private static final int SLOTS = 16_384;
    private static final int SLOTS_PER_SOURCE = SLOTS / 4;

    private ClusterReshardBaseline() {}

    /** Reshards with {@code redis-cli --cluster reshard}. */
    static MoveTiming timeRedisCli(StringDataset dataset, int pipelineDepth) throws Exception {
        try (Deployment deployment = new Deployment()) {
            List<Integer> ports = startCluster(deployment, RedisServer.version(), dataset);
            List<String> command = List.of(
                    Peer.named("redis-cli").require().toString(),
                    "--cluster",
                    "reshard",
                    "127.0.0.1:" + ports.get(0),
                    "--cluster-from",
                    "all",
                    "--cluster-to",
                    nodeId(ports.get(4)),
                    "--cluster-slots",
                    "" + SLOTS / 5,
                    "--cluster-pipeline",
                    "" + pipelineDepth,
                    "--cluster-yes");
            return MoveTiming.measure(deployment, () -> awaitReshard(deployment.startProcess("reshard", command)));
        }
    }

    /** Reshards with Valkey 9's {@code CLUSTER MIGRATESLOTS}, from all four sources concurrently. */
    static MoveTiming timeValkeyMigration(StringDataset dataset) throws Exception {
        try (Deployment deployment = new Deployment()) {
            List<Integer> ports = startCluster(deployment, OtherServers.valkey(), dataset);
            return migrateToFifthNode(deployment, ports);
        }
    }

    /** Like {@link #timeValkeyMigration}, but then also moves the slots back. Returns the timings of both moves. */
    static List<MoveTiming> timeValkeyAddAndRemove(StringDataset dataset) throws Exception {
        try (Deployment deployment = new Deployment()) {
            List<Integer> ports = startCluster(deployment, OtherServers.valkey(), dataset);
            MoveTiming added = migrateToFifthNode(deployment, ports);
            Thread.sleep(2_000); // lets the servers free memory and agree on the owners
            return List.of(added, migrateFromFifthNode(deployment, ports));
        }
    }

    private static MoveTiming migrateToFifthNode(Deployment deployment, List<Integer> ports) throws Exception {
        String targetId = nodeId(ports.get(4));
        return MoveTiming.measure(deployment, () -> {
            long startNanos = System.nanoTime();
            for (int server = 0; server < 4; server++) {
                call(ports.get(server), "CLUSTER MIGRATESLOTS" + movingSlots(server, targetId));
            }
            for (int port : ports.subList(0, 4)) {
                awaitMigrations(port, 1);
            }
            return new LatencyProbe.Interval(startNanos, System.nanoTime());
        });
    }

    private static MoveTiming migrateFromFifthNode(Deployment deployment, List<Integer> ports) throws Exception {
        StringBuilder command = new StringBuilder("CLUSTER MIGRATESLOTS");
        for (int server = 0; server < 4; server++) {
            command.append(movingSlots(server, nodeId(ports.get(server))));
        }
        return MoveTiming.measure(deployment, () -> {
            long startNanos = System.nanoTime();
            call(ports.get(4), command.toString());
            awaitMigrations(ports.get(4), 8); // the four imports and the four exports
            return new LatencyProbe.Interval(startNanos, System.nanoTime());
        });
    }

    /** Returns the arguments that move a fifth of a server's initial slots to a target. */
    private static String movingSlots(int server, String targetId) {
        int firstSlot = server * SLOTS_PER_SOURCE;
        return " SLOTSRANGE " + firstSlot + " " + (firstSlot + SLOTS_PER_SOURCE / 5 - 1) + " NODE " + targetId;
    }

    private static void awaitMigrations(int port, int count) {
        ChildProcess.waitUntil(
                "the slots have moved",
                () -> Collections.frequency(RespCalls.flatten(call(port, "CLUSTER GETSLOTMIGRATIONS")), "success")
                        == count);
    }

    /** Starts a five-node cluster in which four nodes own all slots and keys. Returns the ports. */
    private static List<Integer> startCluster(Deployment deployment, RedisBinary binary, StringDataset dataset)
            throws Exception {
        List<Integer> ports =
                deployment.startServers(binary, "--cluster-enabled", "yes", "--cluster-allow-replica-migration", "no");
        formCluster(ports);
        for (int server = 0; server < 4; server++) {
            int owner = server;
            dataset.populate(deployment.servers.get(server), name -> slot(name) / SLOTS_PER_SOURCE == owner);
        }
        return ports;
    }

    private static String nodeId(int port) throws IOException {
        return RespCalls.flatten(call(port, "CLUSTER MYID")).get(0);
    }

    private static LatencyProbe.Interval awaitReshard(ChildProcess reshard) throws InterruptedException {
        reshard.awaitLine("Moving slot");
        long startNanos = System.nanoTime();
        reshard.awaitSuccess();
        return new LatencyProbe.Interval(startNanos, System.nanoTime());
    }

    private static void formCluster(List<Integer> ports) throws IOException {
        for (int server = 0; server < 4; server++) {
            String slots = IntStream.range(server * SLOTS_PER_SOURCE, (server + 1) * SLOTS_PER_SOURCE)
                    .mapToObj(slot -> " " + slot)
                    .collect(Collectors.joining());
            call(ports.get(server), "CLUSTER ADDSLOTS" + slots);
            call(ports.get(server), "CLUSTER SET-CONFIG-EPOCH " + (server + 1));
        }
        for (int server = 0; server < ports.size(); server++) {
            for (int other : ports.subList(0, server)) {
                call(ports.get(server), "CLUSTER MEET 127.0.0.1 " + other);
            }
        }
        for (int port : ports) {
            ChildProcess.waitUntil(
                    "all nodes have joined the cluster",
                    () -> RespCalls.flatten(call(port, "CLUSTER INFO"))
                            .containsAll(List.of("cluster_state:ok", "cluster_known_nodes:5")));
        }
    }

    private static int slot(String name) {
        PositionHash hash = PositionHash.REDIS_CLUSTER;
        return hash.number(hash.position(name.getBytes(UTF_8), 0, name.length()))
                .intValue();
    }

    private static String call(int port, String command) throws IOException {
        try (TestClient client = new TestClient(port)) {
            String reply = client.call(command);
            assertThat(reply).doesNotStartWith("-");
            return reply;
        }
    }
}
