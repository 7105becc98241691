package dev.clockwise.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogRateLimiterTest {

    private static final long WINDOW = LogRateLimiter.WINDOW.toNanos();

    private final LogRateLimiter limiter = new LogRateLimiter();

    private long countAdmitted(String template, int events, long now) {
        return IntStream.range(0, events)
                .filter(i -> limiter.tryAcquire(template, template + i, now))
                .count();
    }

    @Test
    void allowsTenEventsPerTemplatePerWindow() {
        assertThat(countAdmitted("a", 100, 0)).isEqualTo(10);
        assertThat(countAdmitted("b", 5, WINDOW / 2)).isEqualTo(5);
        assertThat(limiter.removeExpired(WINDOW - 1)).isEmpty();
        assertThat(limiter.removeExpired(WINDOW)).containsExactly(new LogRateLimiter.Suppressed("a99", 90));
        assertThat(limiter.removeExpired(WINDOW)).isEmpty();
        assertThat(countAdmitted("a", 100, WINDOW)).isEqualTo(10);
        assertThat(countAdmitted("b", 100, WINDOW)).isEqualTo(5);
        assertThat(limiter.removeAll())
                .containsExactlyInAnyOrder(
                        new LogRateLimiter.Suppressed("a99", 90), new LogRateLimiter.Suppressed("b99", 95));
        assertThat(limiter.removeAll()).isEmpty();
    }

    @Test
    void expiredWindowResetsTheLimit() {
        assertThat(countAdmitted("a", 10, 0)).isEqualTo(10);
        assertThat(countAdmitted("a", 10, WINDOW)).isEqualTo(10);
        assertThat(limiter.removeAll()).isEmpty();
    }

    /** Sharing one window bounds the memory for any number of templates. */
    @Test
    void excessTemplatesShareOneLimit() {
        long admittedEvents = IntStream.range(0, 5000)
                .filter(i -> limiter.tryAcquire("template " + i, "message " + i, 0))
                .count();
        // The first 1,000 templates get a window each. The others share one window, which admits 10 events.
        assertThat(admittedEvents).isEqualTo(1010);
        assertThat(limiter.removeAll()).containsExactly(new LogRateLimiter.Suppressed("message 4999", 3990));
    }
}
