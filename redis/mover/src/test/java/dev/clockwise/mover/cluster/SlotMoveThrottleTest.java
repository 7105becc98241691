package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.throttle.Throttle;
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
        SlotMoveThrottle slotThrottle = newThrottle(keysPerSecond, bytesPerSecond, () -> false);
        for (int batch = 0; batch < 10; batch++) {
            slotThrottle.recordProgress(1, 100);
            slotThrottle.await();
        }
        assertThat(clock.elapsed()).isEqualTo(Duration.ofSeconds(expectedSeconds));
    }

    @Test
    void idleTimeAllowsOnlyAShortBurst() {
        SlotMoveThrottle slotThrottle = newThrottle(100, 0, () -> false);
        clock.sleep(Duration.ofHours(1));
        slotThrottle.await();
        slotThrottle.recordProgress(1, 100);
        slotThrottle.await();
        // 100 keys take 1 s at this rate, and the idle hour may shorten that by only 100 ms.
        assertThat(clock.elapsed()).isEqualTo(Duration.ofHours(1).plusMillis(900));
    }

    @Test
    void cancellationEndsAThrottledWait() {
        SlotMoveThrottle slotThrottle = newThrottle(1, 0, () -> clock.elapsed().toSeconds() >= 5);
        slotThrottle.recordProgress(1, 3600);
        slotThrottle.await();
        assertThat(slotThrottle.wasStopped()).isTrue();
        // The throttle checks for cancellation once per second, and polls every 50 ms.
        assertThat(clock.elapsed()).isBetween(Duration.ofSeconds(5), Duration.ofMillis(6050));
    }

    private SlotMoveThrottle newThrottle(long keysPerSecond, long bytesPerSecond, BooleanSupplier cancelled) {
        Throttle throttle = new Throttle(Throttle.DEFAULT.delay(), keysPerSecond, bytesPerSecond);
        return new SlotMoveThrottle(clock, throttle, BYTES_PER_KEY, cancelled, (slots, keys) -> {});
    }
}
