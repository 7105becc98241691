package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One node goes from Redis 8 to Valkey and then to an older Redis, while clients check every reply. None reads the DUMP before. */
@Tag("long")
class OtherServersTrialTest {

    private static final String FAR_FUTURE = "4102444800000";

    private final Model model = new Model(4000);
    private int delivered;

    @Test
    void noAcknowledgedWriteIsLost() throws Exception {
        List<RedisBinary> binaries = List.of(OtherServers.redis8(), OtherServers.valkey(), RedisServer.version());
        try (Site site = new Site()) {
            for (RedisBinary binary : binaries) {
                site.servers.add(site.own(RedisServer.start(binary)));
            }
            String source = Files.writeString(
                            site.file("topology.yaml"),
                            "clockwise: 1\nnodes: [{ id: a, address: '" + address(site.servers.get(0)) + "' }]\n")
                    .toString();
            model.addBigKeys(4000, name -> true);
            model.fill(site.servers.get(0), name -> true);
            int port = FreePorts.take();
            site.startRouter("router", port, source, ", timeouts: { connect: 60s, reply: 60s }")
                    .program()
                    .awaitLine("serving");
            TestClient consumer = site.own(Replies.connect(port));
            consumer.call("XGROUP CREATE jobs workers 0 MKSTREAM");
            consumer.call("PEXPIREAT jobs " + FAR_FUTURE);
            model.mayRemain("jobs");

            for (RedisServer target : site.servers.subList(1, 3)) {
                Traffic traffic = new Traffic(model, port, 2000);
                try (traffic) {
                    Traffic.awaitService(List.of(traffic));
                    Program move = site.startMove(source, "--patience", "10", "--replace", "a=" + address(target));
                    while (move.isAlive()) {
                        consume(consumer);
                        Thread.sleep(50);
                    }
                    move.awaitSuccess();
                    Traffic.awaitService(List.of(traffic));
                }
                assertThat(traffic.wrongs()).isEmpty();
                assertThat(traffic.errors()).isEmpty();
                for (RedisServer server : site.servers) {
                    assertThat(model.differences(server, name -> server.equals(target)))
                            .isEmpty();
                }
                consume(consumer);
                consumer.send("PTTL", "jobs");
                assertThat(consumer.readNumber()).isPositive();
            }
        }
    }

    private static String address(RedisServer server) {
        return "redis://127.0.0.1:" + server.port();
    }

    /** The group must deliver exactly the new entry. Every second one stays pending. */
    private void consume(TestClient talk) throws IOException {
        String id = ++delivered + "-1";
        talk.call("XADD jobs " + id + " f v");
        assertThat(Replies.flat(talk.call("XREADGROUP GROUP workers anna STREAMS jobs >")))
                .containsExactly("jobs", id, "f", "v");
        if (delivered % 2 == 0) {
            assertThat(talk.call("XACK jobs workers " + id)).isEqualTo(":1\r\n");
        }
        assertThat(Replies.flat(talk.call("XPENDING jobs workers"))).endsWith("anna", "" + (delivered + 1) / 2);
    }
}
