package dev.clockwise.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NewlinesTest {

    /** Newlines, and bytes that a carry or sign-extension bug would mistake for newlines. */
    private static final byte[] EDGE_CASE_BYTES = {'\n', '\n', 0, 9, 11, 13, (byte) 0x8a, (byte) 0x80, (byte) 0xff, 'k'
    };

    @Test
    void findsEveryNewlineOfAnyRange() {
        SplittableRandom random = new SplittableRandom(11);
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = new byte[random.nextInt(40)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = EDGE_CASE_BYTES[random.nextInt(EDGE_CASE_BYTES.length)];
            }
            int from = random.nextInt(bytes.length + 1);
            int to = from + random.nextInt(bytes.length - from + 1);
            int[] expected = new int[bytes.length];
            int count = 0;
            for (int i = from; i < to; i++) {
                if (bytes[i] == '\n') {
                    expected[count++] = i + 1;
                }
            }
            int capacity = random.nextInt(12);
            int[] lineStarts = new int[capacity + 1];
            lineStarts[0] = -1;
            int foundCount = Newlines.find(bytes, from, to, lineStarts);
            assertThat(foundCount).isEqualTo(Math.min(count, capacity));
            assertThat(lineStarts[0]).isEqualTo(-1);
            assertThat(Arrays.copyOfRange(lineStarts, 1, foundCount + 1))
                    .isEqualTo(Arrays.copyOf(expected, foundCount));
            assertThat(Newlines.afterLast(bytes, from, to)).isEqualTo(count == 0 ? from : expected[count - 1]);
        }
    }
}
