package dev.clockwise.hash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares computed Redis Cluster slots with those of a real server. */
@Tag("long")
class RedisClusterSlotTest {

    private static final int KEYS = 100_000;
    /** Small enough for one batch to fit in the socket buffers. */
    private static final int PIPELINE_SIZE = 1_000;

    private static final PositionHash HASH = PositionHash.REDIS_CLUSTER;

    @Test
    void slotsMatchRealServer() throws Exception {
        SplittableRandom random = new SplittableRandom(16_384);
        List<String> mismatches = new ArrayList<>();
        BitSet slots = new BitSet();
        int taggedKeyCount = 0;
        try (RedisServer server = RedisServer.start("--cluster-enabled", "yes");
                TestClient connection = server.connect()) {
            for (int keysChecked = 0; keysChecked < KEYS; keysChecked += PIPELINE_SIZE) {
                List<byte[]> keys = keys(random);
                List<Long> serverSlots = querySlots(connection, keys);
                for (int i = 0; i < PIPELINE_SIZE; i++) {
                    byte[] key = keys.get(i);
                    long slot = HASH.positionAsLong(key, 0, key.length);
                    if (slot != serverSlots.get(i)) {
                        mismatches.add(
                                HexFormat.of().formatHex(key) + " is in " + serverSlots.get(i) + ", not " + slot);
                    }
                    slots.set((int) slot);
                    taggedKeyCount += HASH.hashedPart(key, 0, key.length).length() < key.length ? 1 : 0;
                }
            }
        }
        assertThat(mismatches).isEmpty();
        assertThat(taggedKeyCount).as("keys with a hash tag").isBetween(KEYS / 4, KEYS / 4 * 3);
        assertThat(slots.cardinality()).as("slots met").isGreaterThan(16_000);
    }

    private static List<Long> querySlots(TestClient connection, List<byte[]> keys) throws IOException {
        for (byte[] key : keys) {
            connection.send(TestClient.request(ascii("CLUSTER"), ascii("KEYSLOT"), key));
        }
        List<Long> serverSlots = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            serverSlots.add(connection.readNumber());
        }
        return serverSlots;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static List<byte[]> keys(SplittableRandom random) {
        List<byte[]> keys = new ArrayList<>();
        while (keys.size() < PIPELINE_SIZE) {
            keys.add(key(random));
        }
        return keys;
    }

    /** Returns up to 23 bytes. The density of braces varies per key, from none to almost all. */
    private static byte[] key(SplittableRandom random) {
        byte[] key = new byte[random.nextInt(24)];
        random.nextBytes(key);
        int nonBraceWeight = 1 + random.nextInt(12);
        for (int i = 0; i < key.length; i++) {
            switch (random.nextInt(nonBraceWeight + 2)) {
                case 0 -> key[i] = '{';
                case 1 -> key[i] = '}';
                default -> {}
            }
        }
        return key;
    }
}
