package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.copy.Throttle;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotMoveThrottleTest {

    private static final int BYTES_PER_KEY = 1000;

    private final VirtualClock clock = new VirtualClock();

    @ParameterizedTest
    @CsvSource({"0,0,0", "100,0,10", "0,50000,20", "100,50000,20", "25,50000,40"})
    void theLowerOfTheTwoRatesLimitsTheMove(long keysPerSecond, long bytesPerSecond, long expectedSeconds) {
        SlotMoveThrottle pace = pace(keysPerSecond, bytesPerSecond, () -> false);
        for (int batch = 0; batch < 10; batch++) {
            pace.recordProgress(1, 100);
            pace.await();
        }
        assertThat(clock.elapsed()).isEqualTo(Duration.ofSeconds(expectedSeconds));
    }

    @Test
    void idleTimeAllowsOnlyAShortBurst() {
        SlotMoveThrottle pace = pace(100, 0, () -> false);
        clock.sleep(Duration.ofHours(1));
        pace.await();
        pace.recordProgress(1, 100);
        pace.await();
        assertThat(clock.elapsed()).isEqualTo(Duration.ofHours(1).plusMillis(900));
    }

    @Test
    void cancellationEndsAThrottledWait() {
        SlotMoveThrottle pace = pace(1, 0, () -> clock.elapsed().toSeconds() >= 5);
        pace.recordProgress(1, 3600);
        pace.await();
        assertThat(pace.wasStopped()).isTrue();
        assertThat(clock.elapsed()).isBetween(Duration.ofSeconds(5), Duration.ofMillis(6050));
    }

    private SlotMoveThrottle pace(long keysPerSecond, long bytesPerSecond, BooleanSupplier cancelled) {
        Throttle throttle = new Throttle(Throttle.DEFAULT.delay(), keysPerSecond, bytesPerSecond);
        return new SlotMoveThrottle(clock, throttle, BYTES_PER_KEY, cancelled, (slots, keys) -> {});
    }
}
