package dev.clockwise.router.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a clock of the test's: nothing waits. */
class ClientRateLimiterTest {

    private static final long SECOND = 1_000_000_000L;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 100, 1000, 50_000, 1_000_000})
    void fastClientIsLimitedToTheConfiguredRate(int rate) {
        long start = Long.MAX_VALUE - SECOND; // the clock may wrap
        ClientRateLimiter pace = new ClientRateLimiter(rate, start);
        long served = 0;
        for (long now = start; now - start < 10 * SECOND; served++) {
            now += pace.acquire(now);
        }
        assertThat(served).isBetween(10L * rate - rate / 10 - 1, 10L * rate + rate / 10 + 2);
    }

    @Test
    void clientBelowTheRateIsNeverPaused() {
        ClientRateLimiter pace = new ClientRateLimiter(100, 0);
        for (int i = 0; i < 1000; i++) {
            assertThat(pace.acquire(i * SECOND / 100)).isZero();
        }
    }

    @Test
    void burstAfterIdleTimeIsLimitedToATenthOfASecond() {
        ClientRateLimiter pace = new ClientRateLimiter(1000, 0);
        long now = 100 * SECOND;
        int atOnce = 0;
        while (pace.acquire(now) == 0) {
            atOnce++;
        }
        assertThat(atOnce).isEqualTo(99);
    }
}
