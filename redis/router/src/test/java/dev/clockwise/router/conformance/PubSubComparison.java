package dev.clockwise.router.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/** Checks that a subscriber gets the same bytes through the router as from one real Redis. */
record PubSubComparison(RedisServer redis, TestRouter router, Runnable afterPublish) {

    private static final int COMMANDS = 60;

    /** Commands that are skipped on Redis 6.2, which lacks sharded channels and words some errors differently. */
    private static final Pattern SINCE_7 =
            Pattern.compile("SSUBSCRIBE|SUNSUBSCRIBE|spublish|CLIENT ID x|NONE x|GET none|EXISTS none");

    static List<String> lines(SplittableRandom random) {
        List<String> lines = new ArrayList<>();
        while (lines.size() < COMMANDS) {
            String line = line(random);
            if (isComparable(line)) {
                lines.add(line);
            }
        }
        return lines;
    }

    private static boolean isComparable(String line) {
        // This version answers NOSUB to a client without subscriptions. The router answers as Redis does.
        if (RedisServer.version().toString().equals("Valkey 8.0.1")) {
            return !line.contains("UNSUBSCRIBE");
        }
        return RedisServer.version().isAtLeast(7, 0) || !SINCE_7.matcher(line).lookingAt();
    }

    private static String line(SplittableRandom random) {
        return switch (random.nextInt(20)) {
            case 0, 1, 2 -> "SUBSCRIBE " + names(random);
            case 3 -> "UNSUBSCRIBE " + names(random);
            case 4 -> random.nextInt(3) == 0 ? "UNSUBSCRIBE" : "UNSUBSCRIBE " + name(random);
            case 5, 6 -> "PSUBSCRIBE " + pattern(random);
            case 7 -> random.nextInt(3) == 0 ? "PUNSUBSCRIBE" : "PUNSUBSCRIBE " + pattern(random);
            case 8 -> "SSUBSCRIBE " + names(random);
            case 9 -> random.nextInt(3) == 0 ? "SUNSUBSCRIBE" : "SUNSUBSCRIBE " + name(random);
            case 10 -> "PING";
            case 11 -> "PING word";
            case 12 ->
                List.of("GET none", "CLIENT ID x", "SUBSCRIBE", "MULTI x", "EXISTS none", "NONE x")
                        .get(random.nextInt(6));
            case 13 -> random.nextInt(4) == 0 ? "RESET" : "PING";
            case 14, 15 -> "spublish " + name(random) + " m" + random.nextInt(1000);
            default -> "publish " + name(random) + " m" + random.nextInt(1000);
        };
    }

    private static String names(SplittableRandom random) {
        StringBuilder names = new StringBuilder(name(random));
        for (int more = random.nextInt(3); more > 0; more--) {
            names.append(' ').append(name(random));
        }
        return names.toString();
    }

    private static String name(SplittableRandom random) {
        return List.of("a", "b", "ab", "abc", "{t}1", "{t}2", "\u00ff\u0001", "")
                .get(random.nextInt(8));
    }

    private static String pattern(SplittableRandom random) {
        return List.of("a*", "*", "?b", "[ab]", "none*").get(random.nextInt(5));
    }

    void compare(List<String> lines, int version) {
        try (TestClient direct = new TestClient(redis.port());
                TestClient routed = router.openClient();
                TestClient publisher = new TestClient(redis.port());
                TestClient routedPublisher = router.openClient()) {
            assertThat(publisher.call("PUBSUB NUMPAT")).isEqualTo(":0\r\n");
            direct.call("HELLO " + version);
            routed.call("HELLO " + version);
            for (String line : lines) {
                boolean publishes = line.startsWith("publish") || line.startsWith("spublish");
                if (publishes) {
                    assertThat(routedPublisher.call(line)).as(line).isEqualTo(publisher.call(line));
                    afterPublish.run();
                } else {
                    direct.send(TestClient.request(TestClient.splitArguments(line)));
                    routed.send(TestClient.request(TestClient.splitArguments(line)));
                }
                compareFrames(line, direct, routed);
                if (line.equals("RESET")) {
                    direct.call("HELLO " + version);
                    routed.call("HELLO " + version);
                }
            }
            for (TestClient each : List.of(direct, routed)) {
                each.call("RESET");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Asserts that the router sends the same frames as Redis for a command. A PING marks the end of the frames. */
    private static void compareFrames(String line, TestClient direct, TestClient routed) throws IOException {
        byte[] endMarker = TestClient.request(TestClient.splitArguments("PING fence"));
        direct.send(endMarker);
        List<String> expected = new ArrayList<>();
        String frame = text(direct.read());
        for (; !frame.contains("fence"); frame = text(direct.read())) {
            expected.add(frame);
        }
        List<String> actual = new ArrayList<>();
        for (int i = 0; i < expected.size(); i++) {
            actual.add(text(routed.read()));
        }
        routed.send(endMarker);
        String markerReply = text(routed.read());
        assertThat(normalizeOrder(line, actual)).as(line).isEqualTo(normalizeOrder(line, expected));
        assertThat(markerReply).as(line).isEqualTo(frame);
    }

    /**
     * Sorts frames whose order Redis does not guarantee: pattern matches of one message, and unsubscribe-all replies.
     */
    private static List<String> normalizeOrder(String line, List<String> frames) {
        if (line.startsWith("publish")) {
            return frames.stream().sorted().toList();
        }
        if (line.endsWith("UNSUBSCRIBE")) {
            List<String> names = new ArrayList<>();
            List<String> counts = new ArrayList<>();
            for (String frame : frames) {
                int count = frame.lastIndexOf(':');
                names.add(frame.substring(0, count));
                counts.add(frame.substring(count));
            }
            names.sort(null);
            names.addAll(counts);
            return names;
        }
        return frames;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
