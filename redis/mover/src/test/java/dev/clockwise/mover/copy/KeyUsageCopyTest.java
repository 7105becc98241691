package dev.clockwise.mover.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests that copies keep what a cache's eviction policy knows about each key. */
class KeyUsageCopyTest {
    private static final List<String> TYPES = List.of("string", "hash", "set", "zset", "list", "stream");

    /** Restores every key with an option such as FREQ. */
    private static void stampAll(TestClient client, String option, int value) throws IOException {
        client.send("EVAL", """
                for _, key in ipairs(redis.call('KEYS', '*')) do
                  redis.call('RESTORE', key, math.max(0, redis.call('PTTL', key)), redis.call('DUMP', key), 'REPLACE', unpack(ARGV))
                end
                return 1""", "0", option, "" + value);
        assertThat(client.readNumber()).isOne();
    }

    private static void assertCountersAreCopied(TwoServers servers) throws IOException {
        for (TestClient client : List.of(servers.atSource, servers.atTarget)) {
            TwoServers.run(client, "CONFIG SET maxmemory-policy allkeys-lfu; CONFIG SET lfu-decay-time 0");
            TwoServers.run(client, "CONFIG SET lfu-log-factor 1000000");
        }
        servers.createKeyOfEachType("small", 10);
        servers.createKeyOfEachType("big", 3000);
        servers.repeatOnSource(300, "SET k# #");
        TwoServers.run(servers.atSource, "EXPIRE k1 100000; EXPIRE smalllist 100000; EXPIRE biglist 100000");
        stampAll(servers.atSource, "FREQ", 100);
        TwoServers.run(servers.atSource, "SET cold v");

        servers.copier.copy().join();
        servers.copier.compare().join();

        for (String type : TYPES) {
            for (String key : List.of("small" + type, "big" + type, "k1", "k2")) {
                assertThat(TwoServers.number(servers.atTarget, "OBJECT FREQ " + key))
                        .as(key)
                        .isBetween(100L, 101L);
            }
        }
        assertThat(TwoServers.number(servers.atTarget, "OBJECT FREQ cold")).isLessThan(10);
        for (String key : List.of("k1", "smalllist", "biglist")) {
            assertThat(TwoServers.number(servers.atTarget, "TTL " + key)).isBetween(90_000L, 100_000L);
        }
    }

    @Nested
    class SameVersion extends TwoServers {
        SameVersion() throws IOException, InterruptedException {}

        @Test
        void keysOfEachTypeAndSizeKeepTheirCounters() throws IOException {
            assertCountersAreCopied(this);
            assertEqualServers("smallstream", "bigstream");
        }

        @Test
        void smallKeysKeepTheirIdleTimes() throws IOException {
            run(atSource, "CONFIG SET maxmemory-policy allkeys-lru");
            repeatOnSource(300, "SET k# #");
            repeatOnSource(20, "HSET h# f v");
            run(atSource, "SET expiring v EX 100000; SETRANGE long 100000 x");
            stampAll(atSource, "IDLETIME", 5000);

            copier.copy().join();

            for (String key :
                    atSource.call("KEYS *").replaceAll("[*$]\\d+\r\n", "").split("\r\n", 0)) {
                assertThat(number(atTarget, "OBJECT IDLETIME " + key)).as(key).isGreaterThan(4000);
            }
            assertEqualServers();
        }

        @Test
        void otherPoliciesCostNoCommands() throws IOException {
            repeatOnSource(300, "SET k# #");
            copier.copy().join();
            assertThat(atSource.call("INFO commandstats")).doesNotContain("cmdstat_object");
            assertThat(atTarget.call("INFO commandstats")).doesNotContain("cmdstat_restore");
        }
    }

    @Nested
    class OlderTarget extends TwoServers {
        OlderTarget() throws IOException, InterruptedException {
            super(RedisBinary.bundled());
        }

        @Test
        void keysThatAreCopiedByElementsKeepTheirCounters() throws IOException {
            assertCountersAreCopied(this);
        }
    }
}
