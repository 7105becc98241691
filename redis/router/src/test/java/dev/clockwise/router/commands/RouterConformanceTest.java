package dev.clockwise.router.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.Property;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.CommandTable;
import dev.clockwise.wire.command.KeyPositions;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random commands get the same replies, byte for byte, from one real Redis and through the router from four: once with
 * keys at several nodes, where commands of several keys may be refused, and once with keys that one tag holds together.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Tag("every-redis")
class RouterConformanceTest {

    /** CI has time for four sequences. {@code -Dclockwise.cases=N} runs 12 times N. */
    private static final int CASES = Integer.getInteger("clockwise.cases") == null ? 4 : 12;

    private static final int COMMANDS = 100;

    /** A key, as the forms of commands are given them. */
    private static final Pattern KEY = Pattern.compile("(?<= )k[0-9]+(?= |$)");

    private static final boolean BEFORE_7 = !RedisServer.version().isAtLeast(7, 0);

    /** Commands that Redis 6.2 does not have. */
    private static final Set<String> SINCE_7 = Set.of("lmpop", "zmpop", "sintercard", "zintercard");

    /** Two errors of Redis 6.2 that the router gives itself, in the words of 7.0. */
    private static final Pattern REWORDED_IN_7 =
            Pattern.compile("-ERR (wrong number of arguments for MSET|at least 1 input key is needed for z[a-z]+)\r\n");

    private RedisServer redis;
    private TestFleet fleet;
    private TestClient direct;
    private TestClient routed;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        redis = RedisServer.start();
        fleet = fleet(folder);
        direct = new TestClient(redis.port());
        routed = fleet.talk();
    }

    TestFleet fleet(Path folder) throws Exception {
        return TestFleet.ofServers(folder, 4);
    }

    /** How a reply begins that refuses keys which are apart. */
    String refusal() {
        return "-CROSSNODE";
    }

    int cases() {
        return CASES;
    }

    @AfterAll
    void close() throws Exception {
        direct.close();
        routed.close();
        fleet.close();
        redis.close();
    }

    @ParameterizedTest
    @EnumSource
    void repliesAreThoseOfOneRedis(CommandFamily family) {
        for (int version = 2; version <= 3; version++) {
            for (boolean together : new boolean[] {false, true}) {
                int resp = version;
                Property.checkSequence(
                        family + " in RESP" + version + (together ? ", keys together" : ""),
                        cases(),
                        random -> lines(family, together, random),
                        lines -> compare(lines, resp, together));
            }
        }
    }

    private static List<String> lines(CommandFamily family, boolean together, SplittableRandom random) {
        List<String> lines = new ArrayList<>();
        while (lines.size() < COMMANDS) {
            String line = family.line(random);
            if (!BEFORE_7 || !SINCE_7.contains(line.split(" ", 2)[0].toLowerCase(Locale.ROOT))) {
                lines.add(together ? KEY.matcher(line).replaceAll("{t}$0") : line);
            }
        }
        return lines;
    }

    private void compare(List<String> lines, int version, boolean together) {
        try {
            for (TestClient talk : List.of(direct, routed)) {
                talk.ask("HELLO " + version);
                talk.ask("FLUSHALL");
            }
            for (String line : lines) {
                String expected = direct.ask(line);
                if (BEFORE_7 && REWORDED_IN_7.matcher(expected).matches()) {
                    continue;
                }
                String actual = routed.ask(line);
                if (actual.startsWith(refusal()) && !(together && hasOneTag(line))) {
                    undo(line);
                } else {
                    assertThat(actual).as(line).isEqualTo(expected);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether all that the command takes for keys, which chance may have put there, have the tag. */
    private static boolean hasOneTag(String line) {
        Request request = RequestReader.request(UnpooledByteBufAllocator.DEFAULT, TestClient.words(line));
        try {
            CommandSpec spec = Objects.requireNonNull(CommandTable.redis7().find(request), line);
            KeyPositions keys = new KeyPositions();
            int count = spec.keys(request, keys);
            return IntStream.range(0, count)
                    .allMatch(i -> request.argument(keys.argument(i))
                            .toString(StandardCharsets.ISO_8859_1)
                            .startsWith("{t}"));
        } finally {
            request.release();
        }
    }

    /** The router refused what one Redis does: both begin anew. */
    private void undo(String line) throws IOException {
        assertThat(line.split(" ").length).as(line).isGreaterThan(2);
        direct.ask("FLUSHALL");
        routed.ask("FLUSHALL");
    }
}
