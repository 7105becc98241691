package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The keys of the benchmark. Their values are random bytes, which do not compress.
 *
 * @param bytes of each value
 */
record Strings(int count, int bytes) {

    private static final int BATCH = 200;

    Stream<String> names() {
        return IntStream.range(0, count).mapToObj(i -> "key:" + i);
    }

    /** Commands that overwrite some of them. */
    List<String> writes(Predicate<String> which) {
        return names().filter(which)
                .limit(100_000)
                .map(name -> "SET " + name + " " + "v".repeat(bytes))
                .toList();
    }

    void fill(RedisServer server, Predicate<String> owns) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        byte[] value = new byte[bytes];
        List<String> names = names().filter(owns).toList();
        send(server, names.size(), i -> {
            random.nextBytes(value);
            return TestClient.request("SETNX".getBytes(UTF_8), names.get(i).getBytes(UTF_8), value);
        });
    }

    /** Sends {@code count} requests, and throws if any reply is an error. */
    static void send(RedisServer server, int count, IntFunction<byte[]> request) throws IOException {
        try (TestClient talk = server.connect()) {
            ByteArrayOutputStream batch = new ByteArrayOutputStream();
            for (int from = 0; from < count; from += BATCH) {
                int to = Math.min(count, from + BATCH);
                batch.reset();
                IntStream.range(from, to).mapToObj(request).forEach(batch::writeBytes);
                talk.send(batch.toByteArray());
                for (int i = from; i < to; i++) {
                    byte[] reply = talk.read();
                    if (reply[0] == '-') {
                        throw new IOException(new String(reply, UTF_8));
                    }
                }
            }
        }
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%,d of %,d B", count, bytes);
    }
}
