package dev.clockwise.mover.copy;

import static dev.clockwise.wire.internal.reply.RespConversions.command;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** Tests on two real servers. All keys move from the first to the second, unless a test says otherwise. */
@Tag("every-redis")
abstract class TwoServers {
    /**
     * Lua script that returns a stream's metadata and consumer groups in a comparable form, independently of the
     * copier.
     */
    private static final String STREAM_STATE_SCRIPT = """
            local key = KEYS[1]
            local all = {redis.call('TYPE', key).ok}
            if all[1] == 'stream' then
              local stream = redis.call('XINFO', 'STREAM', key)
              stream[4], stream[6] = 0, 0
              all = {stream, redis.call('XINFO', 'GROUPS', key)}
              for _, group in ipairs(all[2]) do
                for _, p in ipairs(redis.call('XPENDING', key, group[2], '-', '+', 100000)) do
                  all[#all + 1] = p[1] .. p[2] .. p[4]
                end
              end
            end
            return all
            """;

    static final int DATABASES = 4;

    final RedisServer source;
    final TestClient atSource;
    final Node from;
    final RedisServer target;
    final TestClient atTarget;
    final Node to;
    final NodeClientFactory nodes;
    final Copier copier;

    TwoServers() throws IOException, InterruptedException {
        this(RedisServer.version());
    }

    TwoServers(RedisBinary binaryOfTarget) throws IOException, InterruptedException {
        this(RedisServer.version(), binaryOfTarget);
    }

    TwoServers(RedisBinary binaryOfSource, RedisBinary binaryOfTarget) throws IOException, InterruptedException {
        source = RedisServer.start(binaryOfSource, "--enable-debug-command", "yes");
        atSource = source.connect();
        from = Node.of("s").withAddress("127.0.0.1:" + source.port());
        target = RedisServer.start(binaryOfTarget, "--enable-debug-command", "yes");
        atTarget = target.connect();
        to = Node.of("t").withAddress("127.0.0.1:" + target.port());
        nodes = NodeClientFactory.open(
                List.of(from, to),
                1,
                options -> options.withConnectTimeout(Waits.TIMEOUT).withReplyTimeout(Waits.TIMEOUT));
        copier = copier(Throttle.DEFAULT, Long.MAX_VALUE);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
        atSource.close();
        atTarget.close();
        source.close();
        target.close();
    }

    final Copier copier(Throttle throttle, long memory) {
        return new Copier(
                nodes,
                MovingKeys.of(
                        Topology.of(from).withDatabases(DATABASES),
                        Topology.of(to).withDatabases(DATABASES)),
                List.of(from),
                List.of(to),
                throttle,
                memory);
    }

    /** Runs semicolon-separated commands and asserts that each succeeds. */
    static void run(TestClient client, String commands) throws IOException {
        for (String each : commands.split("; ", -1)) {
            assertThat(client.call(each)).as(each).doesNotStartWith("-");
        }
    }

    /** Runs a command {@code count} times at the source, replacing each {@code #} with the 1-based iteration number. */
    final void repeatOnSource(int count, String line) throws IOException {
        String words = "'" + line.replace(" ", "','").replace("#", "'..i..'") + "'";
        atSource.send("EVAL", "for i = 1, " + count + " do redis.call(" + words + ") end return 1", "0");
        assertThat(atSource.readNumber()).isOne();
    }

    /** Creates one key of each type at the source. Its name is the prefix followed by the type. */
    final void createKeyOfEachType(String prefix, int elements) throws IOException {
        repeatOnSource(elements, "APPEND " + prefix + "string #" + "x".repeat(100));
        repeatOnSource(elements, "HSET " + prefix + "hash f# #");
        repeatOnSource(elements, "SADD " + prefix + "set m#");
        repeatOnSource(elements, "ZADD " + prefix + "zset #.1 m#");
        repeatOnSource(elements, "RPUSH " + prefix + "list #");
        repeatOnSource(elements, "XADD " + prefix + "stream #-1 f #");
        run(
                atSource,
                "XGROUP CREATE " + prefix + "stream g 0; XREADGROUP GROUP g anna COUNT " + elements / 2 + " STREAMS "
                        + prefix + "stream >");
    }

    /**
     * Asserts that both servers have the same data. DEBUG DIGEST ignores consumer groups, so those of the given streams
     * are compared separately.
     */
    final void assertEqualServers(String... streams) throws IOException {
        assertThat(atTarget.call("DBSIZE")).isEqualTo(atSource.call("DBSIZE"));
        assertThat(atTarget.call("DEBUG DIGEST")).startsWith("+").isEqualTo(atSource.call("DEBUG DIGEST"));
        for (String stream : streams) {
            byte[][] read = command("EVAL", STREAM_STATE_SCRIPT, 1, stream);
            assertThat(new String(atTarget.call(read), UTF_8))
                    .startsWith("*")
                    .isEqualTo(new String(atSource.call(read), UTF_8));
        }
    }

    static long number(TestClient client, String line) throws IOException {
        client.send(line.split(" ", -1));
        return client.readNumber();
    }

    static MoveException failure(CompletableFuture<?> step) {
        Throwable problem = step.handle((result, thrown) -> thrown).join();
        assertThat(problem).hasCauseInstanceOf(MoveException.class);
        return (MoveException) Objects.requireNonNull(problem.getCause());
    }
}
