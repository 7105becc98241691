package dev.clockwise.server.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.server.json.Inline;
import dev.clockwise.wire.resp.Value;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A real Redis server that acts as node D in the lesson (the web UI's interactive tutorial). It is started on first use
 * and receives no router traffic. Demonstrations run one at a time, each on an empty server. Thread-safe.
 */
public final class LessonRedis implements AutoCloseable {

    /**
     * The keys that fill the server's memory, oldest first. All keys in this class belong to D on the lesson's ring.
     */
    public static final List<String> KEYS = List.of("ant", "bat", "cow", "emu", "fox");

    private static final String NEW_KEY = "owl";
    private static final String MISSED_KEY = "user:42";

    /** Size of each value, large enough that Redis's own overhead does not affect how many keys fit. */
    private static final int VALUE_BYTES = 1_000_000;

    /** Difference in idle time between consecutive keys, well above Redis's resolution of one second. */
    private static final int SECONDS_BETWEEN_KEYS = 10;

    /** The assumed latency of a database query. There is no real database, as the page points out. */
    private static final int DATABASE_MICROS = 50_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private record Step(String command, @Nullable String reply, long micros) {}

    private record CacheMiss(String key, int databaseMicros, List<Step> steps) {}

    /** The keys' idle seconds before and after one key was read and another was added. */
    private record Eviction(String read, String added, Map<String, Long> before, Map<String, Long> after) {}

    /** The result of a demonstration, and the port at which the server can be watched. */
    public record Run(@Inline Record result, int port) {}

    /**
     * The password of the {@code lesson} user, which is needed because the default user has no permission to run CONFIG
     * SET.
     */
    private final String password = UUID.randomUUID().toString();

    private @Nullable LocalRedis server;
    private boolean closed;

    /** Demonstrates a cache miss, followed by a write and a hit. */
    public Run runCacheMiss() throws IOException, InterruptedException {
        return run(redis -> {
            List<Step> steps = List.of(
                    executeTimed(redis, "GET", MISSED_KEY),
                    executeTimed(redis, "SET", MISSED_KEY, "Ada"),
                    executeTimed(redis, "GET", MISSED_KEY));
            return new CacheMiss(MISSED_KEY, DATABASE_MICROS, steps);
        });
    }

    private static Step executeTimed(BlockingNodeClient redis, String... arguments) {
        long start = System.nanoTime();
        Value reply = redis.call((Object[]) arguments);
        long micros = (System.nanoTime() - start) / 1_000;
        return new Step(String.join(" ", arguments), reply instanceof Value.Nothing ? null : reply.toString(), micros);
    }

    /**
     * Demonstrates LRU eviction: fills the memory, reads the key at the given index of {@link #KEYS}, and adds another
     * key.
     */
    public Run runEviction(int readIndex) throws IOException, InterruptedException {
        return run(redis -> {
            fillMemory(redis);
            Map<String, Long> before = idleSeconds(redis);
            redis.call("GET", KEYS.get(readIndex));
            addLargeValue(redis, NEW_KEY);
            Map<String, Long> after = idleSeconds(redis); // Redis evicts before it runs the next command
            return new Eviction(KEYS.get(readIndex), NEW_KEY, before, after);
        });
    }

    /**
     * Fills the memory, leaving space for half a value. RESTORE sets each key's idle time, which avoids waiting for the
     * keys to age.
     */
    private static void fillMemory(BlockingNodeClient redis) {
        addLargeValue(redis, KEYS.get(0));
        Value value = redis.call("DUMP", KEYS.get(0));
        for (int i = 0; i < KEYS.size(); i++) {
            int idle = (KEYS.size() - i) * SECONDS_BETWEEN_KEYS;
            redis.call("RESTORE", KEYS.get(i), 0, value, "REPLACE", "IDLETIME", idle);
        }
        long used = Long.parseLong(redis.infoField("memory", "used_memory"));
        redis.call("CONFIG", "SET", "maxmemory", used + VALUE_BYTES / 2);
    }

    /** Creates a large value with SETRANGE, because a large SET would also use memory for its query buffer. */
    private static void addLargeValue(BlockingNodeClient redis, String key) {
        redis.call("SETRANGE", key, VALUE_BYTES - 1, "x");
    }

    /** Returns the idle time of each existing key. OBJECT IDLETIME does not count as an access. */
    private static Map<String, Long> idleSeconds(BlockingNodeClient redis) {
        List<String> keys = new ArrayList<>(KEYS);
        keys.add(NEW_KEY);
        Map<String, Long> idle = new LinkedHashMap<>();
        for (String key : keys) {
            if (redis.call("OBJECT", "IDLETIME", key) instanceof Value.Number seconds) {
                idle.put(key, seconds.number());
            }
        }
        return idle;
    }

    private synchronized Run run(Function<BlockingNodeClient, Record> script) throws IOException, InterruptedException {
        if (closed) {
            throw new IOException("the router is shutting down");
        }
        if (server == null) {
            // Redis approximates LRU by sampling. A sample larger than the key count makes it exact.
            server = LocalRedis.startRestricted(
                    "--maxmemory-policy",
                    "allkeys-lru",
                    "--maxmemory-samples",
                    "10",
                    "--user",
                    "lesson",
                    "on",
                    "#" + passwordHash(),
                    "~*",
                    "+@all");
        }
        int port = server.port();
        @SuppressWarnings("AddressSelection") // the server binds only this address
        InetSocketAddress address = new InetSocketAddress(LocalRedis.HOST, port);
        try (BlockingNodeClient redis = BlockingNodeClient.open(address, TIMEOUT)) {
            redis.call("AUTH", "lesson", password);
            redis.call("FLUSHALL", "SYNC");
            redis.call("CONFIG", "SET", "maxmemory", 0);
            return new Run(script.apply(redis), port);
        } catch (MoveException e) {
            stop(); // the next run starts a new server
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Hashes the password, because the server's command line is visible to all users. */
    private String passwordHash() {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    private void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    /** Stops the server if it was started. */
    @Override
    public synchronized void close() {
        closed = true;
        stop();
    }
}
