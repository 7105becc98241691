package dev.clockwise.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Position;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.Property;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares with Debian's Redis: the slot of each key, and the slots that redis-cli assigns in a new cluster. */
@Tag("long")
class RedisClusterTest {

    private static final int SERVERS = 12;
    private static final int MIN_MASTERS = 3;
    private static final int TOPOLOGIES = 20;
    private static final int KEYS = 1000;

    @Test
    void slotOwnersMatchRealCluster() throws Exception {
        List<RedisServer> servers = new ArrayList<>();
        try {
            for (int i = 0; i < SERVERS; i++) {
                servers.add(RedisServer.start("--cluster-enabled", "yes"));
            }
            try (TestClient connection = servers.get(0).connect()) {
                Property.check("redis-cluster", TOPOLOGIES, random -> {
                    Draw draw = new Draw(random);
                    List<Server> masters = draw.listed(servers.subList(0, draw.from(MIN_MASTERS, SERVERS)).stream()
                            .map(server -> "127.0.0.1:" + server.port())
                            .toList());
                    compare(draw, masters, connection);
                });
            }
        } finally {
            for (RedisServer server : servers) {
                server.close();
            }
        }
    }

    /** The slots that a new cluster would give a master. */
    private record SlotRange(Server master, long first, long last) {

        static SlotRange of(Server master, String plan) {
            Matcher slots = Pattern.compile("M: \\w+ " + Pattern.quote(master.text()) + "\\s+slots:\\[(\\d+)-(\\d+)]")
                    .matcher(plan);
            assertThat(slots.find()).as("slots of %s in: %s", master, plan).isTrue();
            return new SlotRange(master, Long.parseLong(slots.group(1)), Long.parseLong(slots.group(2)));
        }

        Server masterWithSlots() {
            return master.withPoints(
                    LongStream.rangeClosed(first, last).mapToObj(Position::of).toList());
        }
    }

    private static void compare(Draw draw, List<Server> masters, TestClient connection) {
        List<String> keys = draw.keys(KEYS);
        try {
            String plan = redisCliPlan(masters);
            List<SlotRange> ranges =
                    masters.stream().map(master -> SlotRange.of(master, plan)).toList();
            List<String> owners = new ArrayList<>();
            for (long slot : slots(connection, keys)) {
                ranges.stream()
                        .filter(range -> range.first <= slot && slot <= range.last)
                        .forEach(range -> owners.add(range.master.id()));
            }
            List<Server> mastersWithSlots =
                    ranges.stream().map(SlotRange::masterWithSlots).toList();
            Owners.assertSame(Owners.rule("redis-cluster-create", Map.of()), masters, keys, owners);
            Owners.assertSame(Owners.rule("redis-cluster", Map.of()), mastersWithSlots, keys, owners);
        } catch (IOException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    private static List<Long> slots(TestClient connection, List<String> keys) throws IOException {
        for (String key : keys) {
            connection.send("CLUSTER", "KEYSLOT", key);
        }
        List<Long> slots = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            slots.add(connection.readNumber());
        }
        return slots;
    }

    /** Returns the plan that redis-cli prints. Its prompt is never confirmed, so no cluster is created. */
    private static String redisCliPlan(List<Server> masters) throws IOException, InterruptedException {
        Path redisCli = Peer.named("redis-cli").require();
        List<String> command = new ArrayList<>(List.of(redisCli.toString(), "--cluster", "create"));
        masters.forEach(master -> command.add(master.text()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            process.getOutputStream().close();
            String plan = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                    .isTrue();
            return plan;
        } finally {
            process.destroyForcibly();
        }
    }
}
