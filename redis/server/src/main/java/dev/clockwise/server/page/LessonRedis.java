package dev.clockwise.server.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.topology.json.Json;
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
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A real Redis that plays the lesson's node D. It starts with the first run, and no router sends it a key. Runs take
 * turns, and each begins with an empty server. A run returns a writer of what Redis answered. Thread-safe.
 */
public final class LessonRedis implements AutoCloseable {

    /** The keys that fill the memory, the oldest first. D owns all keys of this class on the lesson's ring. */
    public static final List<String> KEYS = List.of("ant", "bat", "cow", "emu", "fox");

    private static final String NEW_KEY = "owl";
    private static final String MISSED_KEY = "user:42";

    /** So large that Redis' own buffers do not decide how many keys fit. */
    private static final int VALUE_BYTES = 1_000_000;

    /** Redis counts idle time in whole seconds. These steps are far wider. */
    private static final int SECONDS_BETWEEN_KEYS = 10;

    /** There is no database. The page says that this time is assumed. */
    private static final int DATABASE_MICROS = 50_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private record Step(String command, @Nullable String reply, long micros) {}

    /** The lesson needs CONFIG SET, so it has a user of its own. */
    private final String password = UUID.randomUUID().toString();

    private @Nullable LocalRedis server;
    private boolean closed;

    /** Misses a key, stores it, and finds it. */
    public Consumer<Json> miss() throws IOException, InterruptedException {
        return run(redis -> {
            List<Step> steps = List.of(
                    timed(redis, "GET", MISSED_KEY),
                    timed(redis, "SET", MISSED_KEY, "Ada"),
                    timed(redis, "GET", MISSED_KEY));
            return json -> json.text("key", MISSED_KEY)
                    .number("databaseMicros", DATABASE_MICROS)
                    .array(
                            "steps",
                            steps,
                            step -> json.object(() -> json.text("command", step.command())
                                    .text("reply", step.reply())
                                    .number("micros", step.micros())));
        });
    }

    private static Step timed(BlockingNodeClient redis, String... words) {
        long start = System.nanoTime();
        Value reply = redis.ask((Object[]) words);
        long micros = (System.nanoTime() - start) / 1_000;
        return new Step(String.join(" ", words), reply instanceof Value.Nothing ? null : reply.toString(), micros);
    }

    /** Fills the memory, reads the key at this index of {@link #KEYS}, and adds one key more. */
    public Consumer<Json> full(int read) throws IOException, InterruptedException {
        return run(redis -> {
            fill(redis);
            Map<String, Long> before = idleSeconds(redis);
            redis.ask("GET", KEYS.get(read));
            addLarge(redis, NEW_KEY);
            Map<String, Long> after = idleSeconds(redis); // Redis evicts before it runs the next command
            return json -> json.text("read", KEYS.get(read))
                    .text("added", NEW_KEY)
                    .object("before", () -> before.forEach(json::count))
                    .object("after", () -> after.forEach(json::count));
        });
    }

    /** RESTORE gives each key its age, so that nobody waits for Redis' clock. Half a value of room is left. */
    private static void fill(BlockingNodeClient redis) {
        addLarge(redis, KEYS.get(0));
        Value value = redis.ask("DUMP", KEYS.get(0));
        for (int i = 0; i < KEYS.size(); i++) {
            int idle = (KEYS.size() - i) * SECONDS_BETWEEN_KEYS;
            redis.ask("RESTORE", KEYS.get(i), 0, value, "REPLACE", "IDLETIME", idle);
        }
        long used = Long.parseLong(redis.field("memory", "used_memory"));
        redis.ask("CONFIG", "SET", "maxmemory", used + VALUE_BYTES / 2);
    }

    /** A large SET would itself take memory while it arrives. */
    private static void addLarge(BlockingNodeClient redis, String key) {
        redis.ask("SETRANGE", key, VALUE_BYTES - 1, "x");
    }

    /** The keys that are there. Asking for the idle time does not count as a use. */
    private static Map<String, Long> idleSeconds(BlockingNodeClient redis) {
        List<String> keys = new ArrayList<>(KEYS);
        keys.add(NEW_KEY);
        Map<String, Long> idle = new LinkedHashMap<>();
        for (String key : keys) {
            if (redis.ask("OBJECT", "IDLETIME", key) instanceof Value.Number seconds) {
                idle.put(key, seconds.number());
            }
        }
        return idle;
    }

    private synchronized Consumer<Json> run(Function<BlockingNodeClient, Consumer<Json>> script)
            throws IOException, InterruptedException {
        if (closed) {
            throw new IOException("the router is about to end");
        }
        if (server == null) {
            // Redis evicts the oldest key of a sample. This sample is larger than the number of keys.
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
        @SuppressWarnings("AddressSelection") // the server listens at this one address
        InetSocketAddress address = new InetSocketAddress(LocalRedis.HOST, port);
        try (BlockingNodeClient redis = BlockingNodeClient.open(address, TIMEOUT)) {
            redis.ask("AUTH", "lesson", password);
            redis.ask("FLUSHALL", "SYNC");
            redis.ask("CONFIG", "SET", "maxmemory", 0);
            return script.apply(redis).andThen(json -> json.number("port", port));
        } catch (MoveException e) {
            stop(); // the next run starts another
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Everybody can read a command line, so it gets only the hash. */
    private String passwordHash() {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    private void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    /** Ends the server, if one was started. */
    @Override
    public synchronized void close() {
        closed = true;
        stop();
    }
}
