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
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What {@code clockwise move} is compared with: the fifth node of a new Redis Cluster gets a fifth of the slots. */
final class Reshard {

    private static final int SLOTS = 16_384;
    private static final int SHARE = SLOTS / 4;

    private Reshard() {}

    /** With {@code redis-cli --cluster reshard}. */
    static Timing byRedisCli(Strings strings, int pipeline) throws Exception {
        try (Site site = new Site()) {
            List<Integer> ports = start(site, RedisServer.version(), strings);
            List<String> command = List.of(
                    Peer.named("redis-cli").require().toString(),
                    "--cluster",
                    "reshard",
                    "127.0.0.1:" + ports.get(0),
                    "--cluster-from",
                    "all",
                    "--cluster-to",
                    id(ports.get(4)),
                    "--cluster-slots",
                    "" + SLOTS / 5,
                    "--cluster-pipeline",
                    "" + pipeline,
                    "--cluster-yes");
            return Timing.of(site, () -> follow(site.start("reshard", command)));
        }
    }

    /** With {@code CLUSTER MIGRATESLOTS} of Valkey 9, from all four sources at once. */
    static Timing byValkey(Strings strings) throws Exception {
        try (Site site = new Site()) {
            List<Integer> ports = start(site, OtherServers.valkey(), strings);
            String target = id(ports.get(4));
            return Timing.of(site, () -> {
                long begin = System.nanoTime();
                for (int server = 0; server < 4; server++) {
                    int first = server * SHARE;
                    ask(
                            ports.get(server),
                            "CLUSTER MIGRATESLOTS SLOTSRANGE " + first + " " + (first + SHARE / 5 - 1) + " NODE "
                                    + target);
                }
                for (int port : ports.subList(0, 4)) {
                    Program.until(
                            "the slots have moved",
                            () -> Replies.flat(ask(port, "CLUSTER GETSLOTMIGRATIONS"))
                                    .contains("success"));
                }
                return new Probe.Span(begin, System.nanoTime());
            });
        }
    }

    /** A cluster of five, of which four have the slots and the keys. Returns the ports. */
    private static List<Integer> start(Site site, RedisBinary binary, Strings strings) throws Exception {
        List<Integer> ports = site.startServers(binary, "--cluster-enabled", "yes");
        form(ports);
        for (int server = 0; server < 4; server++) {
            int owner = server;
            strings.fill(site.servers.get(server), name -> slot(name) / SHARE == owner);
        }
        return ports;
    }

    private static String id(int port) throws IOException {
        return Replies.flat(ask(port, "CLUSTER MYID")).get(0);
    }

    private static Probe.Span follow(Program reshard) throws InterruptedException {
        reshard.awaitLine("Moving slot");
        long begin = System.nanoTime();
        reshard.awaitSuccess();
        return new Probe.Span(begin, System.nanoTime());
    }

    private static void form(List<Integer> ports) throws IOException {
        for (int server = 0; server < 4; server++) {
            String slots = IntStream.range(server * SHARE, (server + 1) * SHARE)
                    .mapToObj(slot -> " " + slot)
                    .collect(Collectors.joining());
            ask(ports.get(server), "CLUSTER ADDSLOTS" + slots);
            ask(ports.get(server), "CLUSTER SET-CONFIG-EPOCH " + (server + 1));
        }
        for (int server = 0; server < ports.size(); server++) {
            for (int other : ports.subList(0, server)) {
                ask(ports.get(server), "CLUSTER MEET 127.0.0.1 " + other);
            }
        }
        for (int port : ports) {
            Program.until(
                    "the cluster is whole",
                    () -> Replies.flat(ask(port, "CLUSTER INFO"))
                            .containsAll(List.of("cluster_state:ok", "cluster_known_nodes:5")));
        }
    }

    private static int slot(String name) {
        PositionHash hash = PositionHash.REDIS_CLUSTER;
        return hash.number(hash.position(name.getBytes(UTF_8), 0, name.length()))
                .intValue();
    }

    private static String ask(int port, String line) throws IOException {
        try (TestClient talk = new TestClient(port)) {
            String reply = talk.call(line);
            assertThat(reply).doesNotStartWith("-");
            return reply;
        }
    }
}
