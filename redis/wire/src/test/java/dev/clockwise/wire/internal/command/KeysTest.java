package dev.clockwise.wire.internal.command;

import static dev.clockwise.wire.internal.command.RedisClient.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Property;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.resp.Value;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeysTest {

    private static final String[] NUMBERS = {"1", "2", "3", "0", "-1", "7", "x", "", "01", "+1", "99999999999"};
    private static final String[] VALUES = {"0", "1", "#", "w_*"};
    private static final Set<String> COMMANDS_WITH_REFUSED_OPTIONS = Set.of("sort", "sort_ro", "copy");
    private static final String LIBRARY = "#!lua name=library\n"
            + "redis.register_function{function_name='f',callback=function() return 1 end,flags={'no-writes'}}";

    private final KeyPositions positions = new KeyPositions();

    /** Returns the keys of a request, or its error message if it is refused. */
    private List<String> keys(String... words) {
        Request request = request(words);
        try {
            CommandSpec spec = CommandTable.redis7().find(request);
            assertThat(spec).as(words[0]).isNotNull();
            int count = spec.findKeys(request, positions);
            if (count == CommandSpec.REFUSED) {
                return List.of(String.valueOf(positions.error()));
            }
            List<String> keys = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                keys.add(request.argument(positions.argumentIndex(i)).toString(StandardCharsets.UTF_8));
            }
            return keys;
        } finally {
            request.release();
        }
    }

    @Test
    void keyPositionsMatchRealServer() throws IOException, InterruptedException {
        try (RedisServer server = RedisServer.start();
                RedisClient client = new RedisClient(server)) {
            assertThat(client.assumeRedis70().ask("FUNCTION", "LOAD", LIBRARY)).hasToString("library");
            for (CommandSpec spec : CommandTable.redis7().specs()) {
                if (!spec.keySpecs().isEmpty() && spec.routingMode() != RoutingMode.REFUSED) {
                    Property.check("keys of " + spec.name(), 40, random -> compare(spec, random, client));
                }
            }
        }
    }

    private void compare(CommandSpec spec, SplittableRandom random, RedisClient client) {
        String[] words = randomRequest(spec, random);
        String description = Arrays.toString(words);
        List<String> actual = keys(words);
        String[] getKeysCommand = new String[words.length + 2];
        System.arraycopy(new String[] {"COMMAND", "GETKEYS"}, 0, getKeysCommand, 0, 2);
        System.arraycopy(words, 0, getKeysCommand, 2, words.length);
        Value serverReply = client.ask(getKeysCommand);
        if (positions.error() != null) {
            if (actual.get(0).contains("is refused")) {
                assertThat(COMMANDS_WITH_REFUSED_OPTIONS).as(description).contains(spec.name());
            } else {
                assertThat(client.ask(words)).as(description).isEqualTo(new Value.Error(actual.get(0)));
            }
        } else if (serverReply instanceof Value.Values values) {
            List<String> keys = values.values().stream().map(Object::toString).toList();
            if (spec.name().startsWith("georadius")) {
                assertThat(actual).as(description).containsAll(keys);
            } else {
                assertThat(actual).as(description).containsExactlyInAnyOrderElementsOf(keys);
            }
        } else if (!actual.isEmpty()) {
            assertThat(client.ask(words)).as("%s: %s", description, serverReply).isInstanceOf(Value.Error.class);
        }
    }

    private static String[] randomRequest(CommandSpec spec, SplittableRandom random) {
        List<String> words = new ArrayList<>(List.of(spec.name().split("[|]", -1)));
        int minLength = Math.abs(spec.arity());
        int targetLength = spec.arity() < 0 ? minLength + random.nextInt(7) : minLength;
        if (spec.name().startsWith("xread")) {
            return randomStreamRead(spec, random);
        }
        if (spec.name().equals("pfmerge")) {
            targetLength++; // Redis reports no keys for PFMERGE without sources, but still runs it.
        }
        while (words.size() < minLength) {
            words.add("a" + words.size());
        }
        String[] options = options(spec.name());
        while (words.size() < targetLength) {
            if (options.length > 0) {
                words.add(options[random.nextInt(options.length)]);
            }
            words.add(random.nextInt(4) > 0 ? "a" + words.size() : VALUES[random.nextInt(VALUES.length)]);
        }
        for (KeySpec keys : spec.keySpecs()) {
            if (keys.find() == KeySpec.Find.KEYNUM) {
                words.set(keys.from() + keys.parameters().get(0), NUMBERS[random.nextInt(NUMBERS.length)]);
            }
        }
        switch (spec.name()) {
            case "fcall", "fcall_ro" -> words.set(1, "f");
            case "evalsha", "evalsha_ro" -> words.set(1, "e".repeat(40));
            case "blmpop", "bzmpop" -> words.set(1, "0.01");
            default ->
                words.set(0, random.nextBoolean() ? words.get(0) : words.get(0).toUpperCase(Locale.ROOT));
        }
        return words.toArray(String[]::new);
    }

    private static String[] options(String name) {
        return switch (name) {
            case "sort", "sort_ro" -> new String[] {"STORE", "store", "BY", "GET", "LIMIT", "ALPHA"};
            case "georadius", "georadiusbymember" -> new String[] {"STORE", "StoreDist", "COUNT", "ANY"};
            case "copy" -> new String[] {"DB", "REPLACE"};
            default -> new String[0];
        };
    }

    private static String[] randomStreamRead(CommandSpec spec, SplittableRandom random) {
        List<String> words = new ArrayList<>(List.of(spec.name()));
        if (random.nextBoolean()) {
            words.addAll(List.of("count", "5"));
        }
        if (random.nextBoolean()) {
            words.addAll(List.of("BLOCK", "1"));
        }
        if (spec.name().equals("xreadgroup")) {
            words.addAll(List.of("GROUP", "group", "consumer"));
        }
        words.add("STREAMS");
        for (int remainingArguments = 2 + random.nextInt(6); remainingArguments > 0; remainingArguments--) {
            words.add("a" + words.size());
        }
        return words.toArray(String[]::new);
    }

    @Test
    void optionsAreParsedAsRedisParsesThem() {
        assertThat(keys("XREADGROUP", "GROUP", "g", "c", "CLAIM", "100", "STREAMS", "s", ">"))
                .containsExactly("s");
        assertThat(keys("XREAD", "MAXCOUNT", "5", "MAXSIZE", "9", "NEWER", "STREAMS", "s", "0"))
                .containsExactly("s");
        assertThat(keys("XREADGROUP", "NOACK", "GROUP", "g", "streams", "STREAMS", "k", ">"))
                .containsExactly("k");
        assertThat(keys("XREAD", "COUNT", "2", "STREAMS", "a", "b", "0", "0")).containsExactly("a", "b");
        assertThat(keys("SORT", "k", "LIMIT", "0", "1", "STORE", "x", "STORE", "store"))
                .containsExactly("k", "store");
        assertThat(keys("SORT", "k", "BY", "nosort", "GET", "#")).containsExactly("k");
        assertThat(keys("GEORADIUS", "k", "1", "1", "1", "m", "STORE", "a", "STOREDIST", "b", "STORE", "c"))
                .containsExactly("k", "a", "b", "c");
        assertThat(keys("COPY", "a", "b", "DB", "0")).containsExactly("a", "b");
        assertThat(keys("COPY", "a", "b", "DB", "1")).containsExactly("a", "b");
        assertThat(keys("MOVE", "a", "1")).containsExactly("a");
        assertThat(keys("PFMERGE", "a")).containsExactly("a");
        assertThat(keys("EVAL", "return 1", "0", "x")).isEmpty();
        assertThat(keys("MSET", "a", "1", "b", "2")).containsExactly("a", "b");
        assertThat(keys("BLPOP", "a", "b", "0")).containsExactly("a", "b");
        assertThat(keys("ZUNIONSTORE", "d", "2", "a", "b", "WEIGHTS", "1", "2")).containsExactly("d", "a", "b");
    }

    @Test
    void unsupportedRequestReportsReason() {
        assertThat(keys("SORT", "k", "GET", "w_*"))
                .containsExactly(
                        "ERR sort with a BY or GET pattern is refused: the keys that the pattern refers to may"
                                + " be on other nodes; read them with separate commands, or see docs/reference/choosing-keys.md");
    }

    @Test
    void findsChannelArguments() {
        assertThat(channels("SUBSCRIBE", "a", "b")).isEqualTo(2);
        assertThat(channels("UNSUBSCRIBE")).isZero();
        assertThat(channels("PUBLISH", "a", "text")).isEqualTo(1);
        assertThat(channels("SPUBLISH", "a", "text")).isEqualTo(1);
        assertThat(channels("GET", "a")).isZero();
        assertThat(keys("SPUBLISH", "a", "text")).isEmpty();
    }

    private int channels(String... words) {
        Request request = request(words);
        CommandSpec spec = CommandTable.redis7().find(request);
        assertThat(spec).isNotNull();
        int count = spec.findChannels(request, positions);
        request.release();
        return count;
    }
}
