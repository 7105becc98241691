package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.hash.PositionHash;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.Talk;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What {@code clockwise move} is compared with: the fifth node of a new Redis Cluster gets a fifth of the slots. */
final class Reshard {

    private static final int SLOTS = 16_384;
    private static final int SHARE = SLOTS / 4;

    private Reshard() {}

    static Timing run(Strings strings, int pipeline) throws Exception {
        try (Site site = new Site()) {
            List<Integer> ports = site.startServers("--cluster-enabled", "yes");
            form(ports);
            for (int server = 0; server < 4; server++) {
                int owner = server;
                strings.fill(site.servers.get(server), name -> slot(name) / SHARE == owner);
            }
            List<String> command = List.of(
                    Peer.named("redis-cli").require().toString(),
                    "--cluster",
                    "reshard",
                    "127.0.0.1:" + ports.get(0),
                    "--cluster-from",
                    "all",
                    "--cluster-to",
                    Replies.flat(ask(ports.get(4), "CLUSTER MYID")).get(0),
                    "--cluster-slots",
                    "" + SLOTS / 5,
                    "--cluster-pipeline",
                    "" + pipeline,
                    "--cluster-yes");
            return Timing.of(site, () -> site.start("reshard", command), Reshard::follow);
        }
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
        try (Talk talk = new Talk(port)) {
            String reply = talk.ask(line);
            assertThat(reply).doesNotStartWith("-");
            return reply;
        }
    }
}
