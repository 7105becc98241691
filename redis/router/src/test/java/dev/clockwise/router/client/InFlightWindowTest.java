package dev.clockwise.router.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The window starts at 8 requests, and adapts to the number of average-sized replies that fit in 512 KiB. */
class InFlightWindowTest {

    private final InFlightWindow window = new InFlightWindow();

    private void recordReplies(int count, int bytes) {
        IntStream.range(0, count).forEach(i -> window.onReply(bytes));
    }

    @Test
    void windowGrowsWithSmallReplies() {
        assertThat(window.size()).isEqualTo(8);
        recordReplies(100, 64);
        assertThat(window.size()).isEqualTo(InFlightWindow.MAX_SIZE);
    }

    @Test
    void inFlightRepliesFitTheBudgetAtAnyReplySize() {
        for (int bytes : new int[] {1000, 10_000, 100_000, 512 << 10}) {
            recordReplies(200, bytes);
            assertThat((long) window.size() * bytes).isBetween((512L << 10) - bytes, (512L << 10) + bytes);
        }
        recordReplies(200, Integer.MAX_VALUE);
        assertThat(window.size()).isOne();
        recordReplies(1000, 5);
        assertThat(window.size()).isEqualTo(InFlightWindow.MAX_SIZE);
    }

    @Test
    void emptyRepliesGrowTheWindowToItsMaximum() {
        recordReplies(1000, 0);
        assertThat(window.size()).isEqualTo(InFlightWindow.MAX_SIZE);
    }
}
