package dev.clockwise.server.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Numbered values of one size. They are random, so a reply with a misplaced or repeated block does not match. */
record LargeValues(int bytes) {

    /** Each value is the part of these bytes that starts at its number, because generating it anew would take longer than sending it. */
    private static final byte[] NOISE = new byte[31_000_000];

    static {
        new SplittableRandom(1).nextBytes(NOISE);
    }

    /** Repeats inline commands, with the number of the repetition in place of {@code #}. */
    static byte[] pipeline(int count, String commands) {
        return IntStream.range(0, count)
                .mapToObj(i -> commands.replace("#", Integer.toString(i)).replace(";", "\r\n"))
                .collect(Collectors.joining())
                .getBytes(ISO_8859_1);
    }

    byte[] value(int number) {
        return Arrays.copyOfRange(NOISE, number, number + bytes);
    }

    /** Stores each value with a command such as SET. {@code #} in the key stands for the value's number. */
    void store(TestClient client, int count, String command, String key) throws IOException {
        for (int i = 0; i < count; i++) {
            byte[] name = key.replace("#", Integer.toString(i)).getBytes(ISO_8859_1);
            assertThat(client.call(command.getBytes(ISO_8859_1), name, value(i))[0])
                    .isNotEqualTo((byte) '-');
        }
    }

    /** Reads a reply, and checks that it ends with a value. */
    void assertNextReply(TestClient client, int number) throws IOException {
        byte[] reply = client.read();
        int end = reply.length - 2;
        assertThat(end >= bytes && Arrays.equals(reply, end - bytes, end, NOISE, number, number + bytes))
                .as("value %d in %s", number, new String(reply, 0, Math.min(end, end < bytes ? 300 : 10), ISO_8859_1))
                .isTrue();
    }
}
