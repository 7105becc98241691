package dev.clockwise.mover.cluster;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallDetectorTest {

    private final StallDetector detector = new StallDetector(0);

    /** The timeout is 90 s, or 15 s once the move has been stopped. */
    @ParameterizedTest
    @CsvSource({"false, 91", "true, 16"})
    void timesOutAfterRoundsWithoutProgress(boolean stopped, int seconds) {
        for (int second = 0; second <= seconds; second++) {
            detector.afterRound(SECONDS.toNanos(second), 7, stopped);
            assertThat(detector.hasTimedOut()).isEqualTo(second == seconds);
        }
    }

    @Test
    void longMigrationOrCancellationDoesNotCountAsAStall() {
        detector.afterRound(0, 0, false);
        detector.afterRound(SECONDS.toNanos(600), 0, false);
        assertThat(detector.hasTimedOut()).isFalse();
        assertThat(detector.shouldWarn()).isFalse();
        detector.afterRound(SECONDS.toNanos(1200), 0, true);
        assertThat(detector.hasTimedOut()).isFalse();
    }
}
