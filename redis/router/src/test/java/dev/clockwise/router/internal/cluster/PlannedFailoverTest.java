package dev.clockwise.router.internal.cluster;

import static dev.clockwise.router.internal.cluster.FailoverTraffic.pipeline;
import static dev.clockwise.router.internal.cluster.Slots.ask;
import static dev.clockwise.testkit.Waits.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.router.testing.TransactionPipeline;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every family of commands runs through a router with {@code wait=}, while the shards fail over and back. In commands
 * and expected replies, {@code %} stands for the round number.
 */
@Tag("long")
class PlannedFailoverTest {
    /** One hash tag for each shard, in the order of their slots. */
    private static final List<String> TAGS = List.of("{b}", "{c}", "{a}");

    private static final int ELEMENTS = 40;
    private static final String INCR_SCRIPT = "\"return redis.call('incr',KEYS[1])\"";

    /** A long node timeout slows gossip, so that the nodes disagree for longer. The rest makes LOADING visible. */
    private static final String COMMON_OPTIONS = "--cluster-node-timeout 15000 --enable-debug-command yes"
            + " --hash-max-listpack-entries 0 --key-load-delay 2000 --loading-process-events-interval-bytes 1024";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    enum Settings {
        DEFAULT("", false),
        STRICT(" --replica-serve-stale-data no --min-replicas-to-write 1", true),
        LENIENT(" --cluster-allow-reads-when-down yes --cluster-require-full-coverage no", true);

        final String options;
        final boolean fullSync;

        Settings(String options, boolean fullSync) {
            this.options = options;
            this.fullSync = fullSync;
        }
    }

    @ParameterizedTest
    @CsvSource("redis, STRICT")
    void clientsSeeNoErrorDuringPlannedFailovers(String server, Settings settings) throws Exception {
        RedisBinary binary = switch (server) {
            case "redis8" -> OtherServers.redis8();
            case "valkey" -> OtherServers.valkey();
            default -> RedisBinary.selected();
        };
        LocalCluster cluster = fleet.startCluster(binary, 3, 1, (COMMON_OPTIONS + settings.options).split(" ", -1));
        TestRouter router = fleet.newClusterRouter(cluster.name() + "?wait=25s").start();
        TestClient client = router.openClient();
        try (FailoverTraffic traffic = new FailoverTraffic(router)) {
            pipeline(
                    client,
                    "FUNCTION LOAD \"#!lua name=counters\\nredis.register_function('incr',"
                            + " function(keys) return redis.call('incr',keys[1]) end)\"");
            String sha = pipeline(client, "SCRIPT LOAD " + INCR_SCRIPT).substring("$40 ".length());
            for (String tag : TAGS) {
                for (int i = 0; i < ELEMENTS; i++) {
                    pipeline(client, "HSET " + tag + "hash item" + i + " 1;SET item" + tag + i + " 1");
                }
            }
            for (String tag : TAGS) {
                startKeyCommands(traffic, tag, sha);
                startSubscribers(traffic, router, tag);
            }
            startClusterWideCommands(traffic);
            failOver(cluster.primaries(), cluster.replicas(), settings, traffic);
        }
        // FLUSHALL would disturb the other clients' checks.
        try (FailoverTraffic traffic = new FailoverTraffic(router)) {
            traffic.repeat("FLUSHALL;INCR a;INCR b;INCR c;DBSIZE", "+OK :1 :1 :1 :3");
            failOver(cluster.replicas(), cluster.primaries(), settings, traffic);
        }
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @CsvSource({
        "redis, DEFAULT",
        "redis, LENIENT",
        "redis8, DEFAULT",
        "redis8, STRICT",
        "redis8, LENIENT",
        "valkey, DEFAULT",
        "valkey, STRICT",
        "valkey, LENIENT"
    })
    void clientsSeeNoErrorWithOtherServersAndSettings(String server, Settings settings) throws Exception {
        clientsSeeNoErrorDuringPlannedFailovers(server, settings);
    }

    /** Starts clients that increment counters, so that a lost, repeated or reordered write shows in the replies. */
    private static void startKeyCommands(FailoverTraffic traffic, String tag, String sha) {
        for (String commands : List.of(
                "INCR @single",
                "INCRBY @piped 3;GET @piped;DECRBY @piped 2",
                "APPEND @text x;STRLEN @text",
                "MULTI;INCR @multi;EXEC",
                "EVAL \"return 0+redis.call('incr',KEYS[1])\" 1 @eval",
                "EVALSHA " + sha + " 1 @sha;INCRBY @sha 0",
                "MULTI;INCR @other;EVALSHA " + sha + " 1 @queued;EXEC",
                "FCALL incr 1 @fcall")) {
            traffic.repeat(commands.replace("@", tag), ":%");
        }
        TransactionPipeline transactions = new TransactionPipeline(tag);
        traffic.repeat("pipelined transactions " + tag, (client, round) -> transactions.run(client));
        traffic.repeat("RPUSH @jobs %;BLPOP @jobs 0".replace("@", tag), " %");
        traffic.repeat("BLPOP " + tag + "empty 0.1", "*-1");
        traffic.repeat("XREAD BLOCK 100 STREAMS " + tag + "stream $", "*-1");
        traffic.repeat("WATCH " + tag, (client, round) -> {
            String replies;
            do {
                replies = pipeline(client, "WATCH @watched;MULTI;INCR @watched;EXEC".replace("@", tag));
            } while (replies.endsWith("*-1"));
            assertThat(replies).endsWith(":" + round);
        });
        traffic.repeat(
                "HSCAN " + tag,
                (client, round) ->
                        assertThat(scan(client, "HSCAN " + tag + "hash")).isEqualTo(ELEMENTS));
    }

    private static void startSubscribers(FailoverTraffic traffic, TestRouter router, String tag) {
        for (String prefix : List.of("", "P", "S")) {
            String channel = tag + prefix + "news";
            traffic.repeat(prefix + "SUBSCRIBE " + tag + "brief;" + prefix + "UNSUBSCRIBE", ":0");
            traffic.repeat("subscriber of " + channel, (subscriber, round) -> {
                if (round == 1) {
                    pipeline(subscriber, prefix + "SUBSCRIBE " + channel);
                }
                try (TestClient publisher = router.openClient()) {
                    if (prefix.equals("S")) {
                        // Servers end shard subscriptions in a failover, so a message can be lost until the renewal.
                        until(() -> {
                            pipeline(publisher, "SPUBLISH " + channel + " round" + round);
                            return drain(subscriber).contains("round" + round);
                        });
                    } else {
                        pipeline(publisher, "PUBLISH " + channel + " " + round);
                        assertThat(new String(subscriber.read(), UTF_8)).endsWith("\n" + round + "\r\n");
                    }
                }
            });
        }
    }

    /** Returns the messages that a subscriber has been sent so far. */
    private static String drain(TestClient subscriber) throws IOException {
        StringBuilder messages = new StringBuilder(subscriber.call("PING"));
        while (messages.indexOf("pong") < 0) {
            messages.append(new String(subscriber.read(), UTF_8));
        }
        return messages.toString();
    }

    private static void startClusterWideCommands(FailoverTraffic traffic) {
        traffic.repeat("MSET a % b % c %;MGET a b c;EXISTS a b c;DEL a b c", " % :3 :3");
        traffic.repeat(
                "FUNCTION LOAD \"#!lua name=brief\\nredis.register_function('one', function() return 1 end)\""
                        + ";FCALL one 0;FUNCTION DELETE brief",
                "brief :1 +OK");
        traffic.repeat("EVAL \"return %\" 0", ":%");
        traffic.repeat("MULTI;PUBLISH nobody %;EXEC", ":0");
        for (String command : List.of(
                "DBSIZE",
                "INFO server",
                "RANDOMKEY",
                "FUNCTION LIST",
                "PUBSUB CHANNELS",
                "CONFIG GET maxmemory",
                "SCRIPT LOAD return")) {
            traffic.repeat(command, (client, round) -> pipeline(client, command));
        }
        int keys = TAGS.size() * ELEMENTS;
        traffic.repeat(
                "KEYS",
                (client, round) -> assertThat(pipeline(client, "KEYS item*").split(" ", 2)[0])
                        .isEqualTo("*" + keys));
        traffic.repeat(
                "SCAN", (client, round) -> assertThat(scan(client, "SCAN")).isEqualTo(keys));
    }

    /** Returns the number of distinct items in a full scan. */
    private static int scan(TestClient client, String command) throws IOException {
        Set<String> items = new HashSet<>();
        String cursor = "0";
        do {
            List<String> words = List.of(
                    pipeline(client, command + " " + cursor + " COUNT 25").split(" ", -1));
            cursor = words.get(2);
            words.stream().filter(word -> word.startsWith("item")).forEach(items::add);
        } while (!cursor.equals("0"));
        return items.size();
    }

    private static void failOver(
            List<LocalRedis> primaries, List<LocalRedis> replicas, Settings settings, FailoverTraffic traffic)
            throws Exception {
        traffic.awaitProgress();
        for (int i = 0; i < primaries.size(); i++) {
            LocalRedis primary = primaries.get(i);
            LocalRedis replica = replicas.get(i);
            // A primary votes only for a node that it knows as a replica. MEET is faster than gossip.
            for (int shard = 0; shard < primaries.size(); shard++) {
                LocalRedis voter = (shard < i ? replicas : primaries).get(shard);
                Callable<Boolean> voterKnowsReplica =
                        () -> ask(voter, "CLUSTER NODES").matches("(?s).*:" + replica.port() + "@\\S+ slave .*");
                if (!voterKnowsReplica.call()) {
                    ask(replica, "CLUSTER MEET 127.0.0.1 " + voter.port());
                    until(voterKnowsReplica);
                }
                // It also denies its vote to a replica that has not seen its epoch.
                until(() -> currentEpoch(replica) >= currentEpoch(voter));
            }
            until(() -> !ask(replica, "CLUSTER NODES").matches("(?s).*(handshake|disconnected).*"));
            if (settings.fullSync) {
                // A new replication ID forces a full sync when this primary becomes a replica.
                assertThat(ask(primary, "DEBUG CHANGE-REPL-ID")).isEqualTo("+OK\r\n");
            }
            assertThat(ask(replica, "CLUSTER FAILOVER")).isEqualTo("+OK\r\n");
            until(() -> ask(primary, "INFO replication").contains("master_link_status:up"));
            traffic.awaitProgress();
        }
    }

    private static long currentEpoch(LocalRedis server) throws IOException {
        return Slots.number(server, "CLUSTER INFO", "cluster_current_epoch:");
    }
}
