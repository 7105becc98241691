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
 * The string keys of a benchmark. Their values are random, so they do not compress.
 *
 * @param count the number of keys
 * @param valueBytes the size of each value
 */
record StringDataset(int count, int valueBytes) {

    private static final int BATCH_SIZE = 200;

    Stream<String> keyNames() {
        return IntStream.range(0, count).mapToObj(i -> "key:" + i);
    }

    /** Returns SET commands that overwrite up to 100,000 of the matching keys. */
    List<String> setCommands(Predicate<String> keyFilter) {
        return keyNames()
                .filter(keyFilter)
                .limit(100_000)
                .map(name -> "SET " + name + " " + "v".repeat(valueBytes))
                .toList();
    }

    void populate(RedisServer server, Predicate<String> ownsKey) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        byte[] value = new byte[valueBytes];
        List<String> names = keyNames().filter(ownsKey).toList();
        sendInBatches(server, names.size(), i -> {
            random.nextBytes(value);
            return TestClient.request("SETNX".getBytes(UTF_8), names.get(i).getBytes(UTF_8), value);
        });
    }

    /** Sends {@code count} requests, and throws if any reply is an error. */
    static void sendInBatches(RedisServer server, int count, IntFunction<byte[]> request) throws IOException {
        try (TestClient client = server.connect()) {
            ByteArrayOutputStream batch = new ByteArrayOutputStream();
            for (int from = 0; from < count; from += BATCH_SIZE) {
                int to = Math.min(count, from + BATCH_SIZE);
                batch.reset();
                IntStream.range(from, to).mapToObj(request).forEach(batch::writeBytes);
                client.send(batch.toByteArray());
                for (int i = from; i < to; i++) {
                    byte[] reply = client.read();
                    if (reply[0] == '-') {
                        throw new IOException(new String(reply, UTF_8));
                    }
                }
            }
        }
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%,d of %,d B", count, valueBytes);
    }
}
