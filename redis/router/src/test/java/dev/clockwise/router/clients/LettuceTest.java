package dev.clockwise.router.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.Waits;
import io.lettuce.core.KeyValue;
import io.lettuce.core.LettuceFutures;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.ScoredValue;
import io.lettuce.core.SetArgs;
import io.lettuce.core.TransactionResult;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the router with Lettuce in its default configuration, which uses RESP3. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LettuceTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private TestRouter router;
    private RedisClient client;
    private StatefulRedisConnection<String, String> connection;
    private RedisCommands<String, String> redis;

    @BeforeAll
    void start() throws Exception {
        router = fleet.startRouter(fleet.startNodes(4));
        client = RedisClient.create(RedisURI.create("127.0.0.1", router.port()));
        connection = client.connect();
        redis = connection.sync();
    }

    @AfterAll
    void close() throws Exception {
        if (client != null) {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(2));
        }
    }

    @BeforeEach
    void deleteAllKeys() {
        assertThat(redis.flushall()).isEqualTo("OK");
    }

    @Test
    void readsAndWritesEveryDataType() {
        assertThat(redis.set("s", "größe")).isEqualTo("OK");
        assertThat(redis.get("s")).isEqualTo("größe");
        assertThat(redis.get("absent")).isNull();
        assertThat(redis.hset("h", Map.of("a", "1", "b", "2"))).isEqualTo(2);
        assertThat(redis.hgetall("h")).isEqualTo(Map.of("a", "1", "b", "2"));
        assertThat(redis.rpush("l", "x", "y", "z")).isEqualTo(3);
        assertThat(redis.lrange("l", 0, -1)).containsExactly("x", "y", "z");
        assertThat(redis.zadd("z", 2.5, "b")).isEqualTo(1);
        assertThat(redis.zadd("z", 1, "a")).isEqualTo(1);
        assertThat(redis.zrangeWithScores("z", 0, -1))
                .containsExactly(ScoredValue.just(1, "a"), ScoredValue.just(2.5, "b"));
        assertThat(redis.sadd("set", "m")).isEqualTo(1);
        assertThat(redis.smembers("set")).containsExactly("m");
        assertThat(redis.incrbyfloat("f", 0.5)).isEqualTo(0.5);
    }

    @Test
    void multiKeyCommandsSpanNodes() {
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < 300; i++) {
            values.put("key:" + i, "value " + i);
        }
        assertThat(redis.mset(values)).isEqualTo("OK");
        List<KeyValue<String, String>> mgetReply = redis.mget(values.keySet().toArray(new String[0]));
        List<KeyValue<String, String>> expected = new ArrayList<>();
        values.forEach((key, value) -> expected.add(KeyValue.just(key, value)));
        assertThat(mgetReply).isEqualTo(expected);
        assertThat(redis.exists("key:1", "key:2", "absent")).isEqualTo(2);
        assertThat(redis.dbsize()).isEqualTo(300);
        assertThat(redis.del("key:1", "key:2", "key:3", "absent")).isEqualTo(3);
    }

    @Test
    void pipelineOfTenThousandCommandsSucceeds() {
        RedisAsyncCommands<String, String> async = connection.async();
        List<RedisFuture<String>> setReplies = new ArrayList<>();
        List<RedisFuture<String>> getReplies = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            setReplies.add(async.set("p" + i, "v" + i));
            getReplies.add(async.get("p" + i));
        }
        assertThat(LettuceFutures.awaitAll(Duration.ofSeconds(30), getReplies.toArray(RedisFuture[]::new)))
                .isTrue();
        for (int i = 0; i < getReplies.size(); i++) {
            assertThat(setReplies.get(i).toCompletableFuture().join()).isEqualTo("OK");
            assertThat(getReplies.get(i).toCompletableFuture().join()).isEqualTo("v" + i);
        }
    }

    @Test
    void keysExpire() {
        redis.set("e", "v", SetArgs.Builder.px(50));
        await().until(() -> redis.get("e") == null);
        redis.set("e", "v", SetArgs.Builder.ex(100));
        assertThat(redis.ttl("e")).isBetween(1L, 100L);
        assertThat(redis.persist("e")).isTrue();
        assertThat(redis.ttl("e")).isEqualTo(-1);
    }

    @Test
    void transactionsAreExecuted() {
        assertThat(redis.multi()).isEqualTo("OK");
        redis.set("{t}a", "1");
        redis.incr("{t}a");
        redis.rpush("{t}l", "x");
        TransactionResult result = redis.exec();
        assertThat(result.wasDiscarded()).isFalse();
        assertThat(result.stream().toList()).isEqualTo(List.of("OK", 2L, 1L));
        redis.watch("{t}a");
        try (StatefulRedisConnection<String, String> otherConnection = client.connect()) {
            otherConnection.sync().set("{t}a", "5");
        }
        redis.multi();
        redis.set("{t}a", "6");
        assertThat(redis.exec().wasDiscarded()).isTrue();
        assertThat(redis.get("{t}a")).isEqualTo("5");
        redis.multi();
        redis.set("{t}a", "7");
        assertThat(redis.discard()).isEqualTo("OK");
        assertThat(redis.get("{t}a")).isEqualTo("5");
    }

    @Test
    void blockingPopReceivesAnElement() throws Exception {
        try (StatefulRedisConnection<String, String> blockedConnection = client.connect()) {
            RedisFuture<KeyValue<String, String>> popReply =
                    blockedConnection.async().blpop(20, "queue");
            RedisFuture<String> queuedGet = blockedConnection.async().get("s");
            assertThat(redis.rpush("queue", "job")).isEqualTo(1);
            assertThat(popReply.get(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                    .isEqualTo(KeyValue.just("queue", "job"));
            assertThat(queuedGet.get(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                    .isNull();
            assertThat(blockedConnection.sync().blpop(0.05, "queue")).isNull();
        }
    }

    @Test
    void scanCoversAllNodes() {
        Set<String> expected = new TreeSet<>();
        for (int i = 0; i < 1_000; i++) {
            redis.set("scan:" + i, "");
            expected.add("scan:" + i);
        }
        redis.set("other", "");
        Set<String> scannedKeys = new TreeSet<>();
        ScanIterator<String> scan =
                ScanIterator.scan(redis, ScanArgs.Builder.matches("scan:*").limit(100));
        scan.forEachRemaining(scannedKeys::add);
        assertThat(scannedKeys).isEqualTo(expected);
    }

    @Test
    void binaryKeysAndValuesRoundTrip() {
        byte[] allByteValues = new byte[256];
        for (int i = 0; i < allByteValues.length; i++) {
            allByteValues[i] = (byte) i;
        }
        try (StatefulRedisConnection<byte[], byte[]> binaryConnection = client.connect(ByteArrayCodec.INSTANCE)) {
            assertThat(binaryConnection.sync().set(allByteValues, allByteValues))
                    .isEqualTo("OK");
            assertThat(binaryConnection.sync().get(allByteValues)).isEqualTo(allByteValues);
            assertThat(binaryConnection.sync().append(allByteValues, new byte[0]))
                    .isEqualTo(256);
        }
    }

    @Test
    void errorsReachTheClient() {
        List<String> crossNodeKeys = router.keysWithDifferentOwners();
        assertThatThrownBy(() -> redis.rename(crossNodeKeys.get(0), crossNodeKeys.get(1)))
                .isInstanceOf(RedisCommandExecutionException.class)
                .hasMessageStartingWith("CROSSNODE keys of 'rename' are on different nodes");
        redis.set("s", "text");
        assertThatThrownBy(() -> redis.incr("s")).hasMessage("ERR value is not an integer or out of range");
        assertThatThrownBy(() -> redis.lpush("s", "x")).hasMessageStartingWith("WRONGTYPE");
        redis.multi();
        redis.set(crossNodeKeys.get(0), "1");
        RedisFuture<String> crossNodeSet = connection.async().set(crossNodeKeys.get(1), "1");
        assertThatThrownBy(redis::exec).hasMessageStartingWith("EXECABORT");
        assertThat(crossNodeSet.toCompletableFuture()).isCompletedExceptionally();
        assertThat(redis.exists(crossNodeKeys.get(0))).isZero();
    }
}
