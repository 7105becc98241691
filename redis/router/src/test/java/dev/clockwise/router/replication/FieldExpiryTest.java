package dev.clockwise.router.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How {@code node.lua} copies the expiry of hash fields. A delayed put stands for a replica whose clock is ahead. */
@Tag("long")
class FieldExpiryTest {

    @ParameterizedTest
    @CsvSource({"false, 1", "false, 100", "true, 1"})
    void aCopiedFieldKeepsItsTimeLeftWhenTheReplicasClockIsAhead(boolean valkey, int length) throws Exception {
        try (RedisServer server = RedisServer.start(valkey ? OtherServers.valkey() : OtherServers.redis8());
                TestClient node = server.connect()) {
            prepare(node, length);
            Value taken = take(node);
            long left = fieldTime(node, "HPTTL h");
            await().until(() -> fieldTime(node, "HPTTL h") < left - 1100);

            String payload = new String(((Value.Text) at(taken, 2)).bytes(), ISO_8859_1);
            assertThat(step(node, "put", "a", "1", "0", "copy", at(taken, 1).toString(), "-1", payload))
                    .hasToString("0");

            assertThat(fieldTime(node, "HPEXPIRETIME copy")).isGreaterThan(fieldTime(node, "HPEXPIRETIME h") + 1000);
            assertThat(node.call("HMGET copy expiring lasting")).isEqualTo(node.call("HMGET h expiring lasting"));
            assertThat(node.call("HPTTL copy FIELDS 1 lasting")).isEqualTo("*1\r\n:-1\r\n");
        }
    }

    @Test
    void aReplicaWhoseClockIsBehindShortensTheExpiryUnlessItsAclForbidsThat() throws Exception {
        try (RedisServer server = RedisServer.start(OtherServers.redis8());
                TestClient node = server.connect()) {
            prepare(node, 1);
            String payload = new String(((Value.Text) at(take(node), 2)).bytes(), ISO_8859_1);
            long expiry = fieldTime(node, "HPEXPIRETIME h");
            String kind = "dump " + (expiry - 100_000); // by the source's clock, 100 s are left

            assertThat(step(node, "put", "a", "1", "0", "copy", kind, "-1", payload))
                    .hasToString("0");
            assertThat(fieldTime(node, "HPTTL copy")).isBetween(1L, 100_000L);

            node.call("ACL SETUSER default -hkeys");
            assertThat(step(node, "put", "a", "2", "0", "copy", kind, "-1", payload))
                    .hasToString("0");
            assertThat(fieldTime(node, "HPEXPIRETIME copy")).isEqualTo(expiry);
        }
    }

    private static void prepare(TestClient node, int length) throws IOException {
        step(node, "claim");
        node.call("HSET h lasting v expiring " + "x".repeat(length));
        node.call("HEXPIRE h 600 FIELDS 1 expiring");
    }

    /** Returns the hash's TTL, its kind of payload, and the payload. */
    private static Value take(TestClient node) throws IOException {
        return at(step(node, "take", "0", "h"), 1);
    }

    private static Value step(TestClient node, String name, String... arguments) throws IOException {
        return parse(node.call(Stream.concat(
                        Stream.of(
                                "EVAL",
                                ReplicationScript.source(),
                                "0",
                                name,
                                "incarnation",
                                "0".repeat(18) + "1",
                                "0"),
                        Stream.of(arguments))
                .map(word -> word.getBytes(ISO_8859_1))
                .toArray(byte[][]::new)));
    }

    private static long fieldTime(TestClient node, String command) throws IOException {
        return ((Value.Number) at(parse(node.call(TestClient.splitArguments(command + " FIELDS 1 expiring"))), 0))
                .number();
    }

    private static Value parse(byte[] reply) {
        return ValueParser.parse(Unpooled.wrappedBuffer(reply));
    }

    private static Value at(Value array, int index) {
        return ((Value.Values) array).values().get(index);
    }
}
