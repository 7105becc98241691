package dev.clockwise.router.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.resps.ScanResult;
import redis.clients.jedis.resps.Tuple;

/** Tests the router with Jedis in its default configuration, which uses a connection pool. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JedisClientTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private TestRouter router;
    private RedisClient redis;

    @BeforeAll
    void start() throws Exception {
        router = fleet.startRouter(fleet.startNodes(4));
        redis = RedisClient.create("127.0.0.1", router.port());
    }

    @AfterAll
    void close() throws Exception {
        if (redis != null) {
            redis.close();
        }
    }

    @BeforeEach
    void deleteAllKeys() {
        assertThat(redis.flushAll()).isEqualTo("OK");
    }

    @Test
    void readsAndWritesEveryDataType() {
        assertThat(redis.set("s", "größe")).isEqualTo("OK");
        assertThat(redis.get("s")).isEqualTo("größe");
        assertThat(redis.get("absent")).isNull();
        assertThat(redis.hset("h", Map.of("a", "1", "b", "2"))).isEqualTo(2);
        assertThat(redis.hgetAll("h")).isEqualTo(Map.of("a", "1", "b", "2"));
        assertThat(redis.rpush("l", "x", "y", "z")).isEqualTo(3);
        assertThat(redis.lrange("l", 0, -1)).containsExactly("x", "y", "z");
        assertThat(redis.zadd("z", Map.of("b", 2.5, "a", 1.0))).isEqualTo(2);
        assertThat(redis.zrangeWithScores("z", 0, -1)).containsExactly(new Tuple("a", 1.0), new Tuple("b", 2.5));
        assertThat(redis.sadd("set", "m")).isEqualTo(1);
        assertThat(redis.smembers("set")).containsExactly("m");
    }

    @Test
    void multiKeyCommandsSpanNodes() {
        List<String> pairs = new ArrayList<>();
        List<String> keys = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            pairs.addAll(List.of("key:" + i, "value " + i));
            keys.add("key:" + i);
            values.add("value " + i);
        }
        assertThat(redis.mset(pairs.toArray(new String[0]))).isEqualTo("OK");
        assertThat(redis.mget(keys.toArray(new String[0]))).isEqualTo(values);
        assertThat(redis.exists("key:1", "key:2", "absent")).isEqualTo(2);
        assertThat(redis.dbSize()).isEqualTo(300);
        assertThat(redis.del("key:1", "key:2", "key:3", "absent")).isEqualTo(3);
    }

    @Test
    void pipelineOfTenThousandCommandsSucceeds() {
        List<Response<String>> getReplies = new ArrayList<>();
        try (AbstractPipeline pipeline = redis.pipelined()) {
            for (int i = 0; i < 10_000; i++) {
                pipeline.set("p" + i, "v" + i);
                getReplies.add(pipeline.get("p" + i));
            }
            pipeline.sync();
        }
        for (int i = 0; i < getReplies.size(); i++) {
            assertThat(getReplies.get(i).get()).isEqualTo("v" + i);
        }
    }

    @Test
    void keysExpire() {
        redis.set("e", "v", SetParams.setParams().px(50));
        await().until(() -> redis.get("e") == null);
        redis.set("e", "v", SetParams.setParams().ex(100));
        assertThat(redis.ttl("e")).isBetween(1L, 100L);
        assertThat(redis.persist("e")).isEqualTo(1);
        assertThat(redis.ttl("e")).isEqualTo(-1);
    }

    @Test
    void transactionsAreExecuted() {
        try (AbstractTransaction transaction = redis.multi()) {
            transaction.set("{t}a", "1");
            Response<Long> incrReply = transaction.incr("{t}a");
            transaction.rpush("{t}l", "x");
            assertThat(transaction.exec()).isEqualTo(List.of("OK", 2L, 1L));
            assertThat(incrReply.get()).isEqualTo(2);
        }
        try (AbstractTransaction watchedTransaction = redis.transaction(false)) {
            watchedTransaction.watch("{t}a");
            redis.set("{t}a", "5");
            watchedTransaction.multi();
            watchedTransaction.set("{t}a", "6");
            assertThat(watchedTransaction.exec()).isNull();
        }
        assertThat(redis.get("{t}a")).isEqualTo("5");
        try (AbstractTransaction discardedTransaction = redis.multi()) {
            discardedTransaction.set("{t}a", "7");
            assertThat(discardedTransaction.discard()).isEqualTo("OK");
        }
        assertThat(redis.get("{t}a")).isEqualTo("5");
    }

    @Test
    void blockingPopReceivesAnElement() throws Exception {
        CompletableFuture<List<String>> popReply = CompletableFuture.supplyAsync(() -> redis.blpop(20, "queue"));
        assertThat(redis.rpush("queue", "job")).isEqualTo(1);
        assertThat(popReply.get(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).containsExactly("queue", "job");
        assertThat(redis.blpop(0.05, "queue")).isNull();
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
        String cursor = ScanParams.SCAN_POINTER_START;
        do {
            ScanResult<String> page =
                    redis.scan(cursor, new ScanParams().match("scan:*").count(100));
            scannedKeys.addAll(page.getResult());
            cursor = page.getCursor();
        } while (!cursor.equals(ScanParams.SCAN_POINTER_START));
        assertThat(scannedKeys).isEqualTo(expected);
    }

    @Test
    void binaryKeysAndValuesRoundTrip() {
        byte[] allByteValues = new byte[256];
        for (int i = 0; i < allByteValues.length; i++) {
            allByteValues[i] = (byte) i;
        }
        assertThat(redis.set(allByteValues, allByteValues)).isEqualTo("OK");
        assertThat(redis.get(allByteValues)).isEqualTo(allByteValues);
        assertThat(redis.append(allByteValues, new byte[0])).isEqualTo(256);
    }

    @Test
    void errorsReachTheClient() {
        List<String> crossNodeKeys = router.keysWithDifferentOwners();
        assertThatThrownBy(() -> redis.rename(crossNodeKeys.get(0), crossNodeKeys.get(1)))
                .isInstanceOf(JedisDataException.class)
                .hasMessageStartingWith("CROSSNODE keys of 'rename' are on different nodes");
        redis.set("s", "text");
        assertThatThrownBy(() -> redis.incr("s")).hasMessage("ERR value is not an integer or out of range");
        assertThatThrownBy(() -> redis.lpush("s", "x")).hasMessageStartingWith("WRONGTYPE");
        try (AbstractTransaction transaction = redis.multi()) {
            transaction.set(crossNodeKeys.get(0), "1");
            transaction.set(crossNodeKeys.get(1), "1");
            assertThatThrownBy(transaction::exec).hasMessageStartingWith("EXECABORT");
        }
        assertThat(redis.exists(crossNodeKeys.get(0))).isFalse();
    }
}
