package dev.clockwise.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogRateLimiterTest {

    private static final long WINDOW = LogRateLimiter.WINDOW.toNanos();

    private final LogRateLimiter limit = new LogRateLimiter();

    private long admitted(String template, int events, long now) {
        return IntStream.range(0, events)
                .filter(i -> limit.tryAcquire(template, template + i, now))
                .count();
    }

    @Test
    void allowsTenEventsPerTemplatePerWindow() {
        assertThat(admitted("a", 100, 0)).isEqualTo(10);
        assertThat(admitted("b", 5, WINDOW / 2)).isEqualTo(5);
        assertThat(limit.removeExpired(WINDOW - 1)).isEmpty();
        assertThat(limit.removeExpired(WINDOW)).containsExactly(new LogRateLimiter.Suppressed("a99", 90));
        assertThat(limit.removeExpired(WINDOW)).isEmpty();
        assertThat(admitted("a", 100, WINDOW)).isEqualTo(10);
        assertThat(admitted("b", 100, WINDOW)).isEqualTo(5);
        assertThat(limit.removeAll())
                .containsExactlyInAnyOrder(
                        new LogRateLimiter.Suppressed("a99", 90), new LogRateLimiter.Suppressed("b99", 95));
        assertThat(limit.removeAll()).isEmpty();
    }

    @Test
    void expiredWindowResetsTheLimit() {
        assertThat(admitted("a", 10, 0)).isEqualTo(10);
        assertThat(admitted("a", 10, WINDOW)).isEqualTo(10);
        assertThat(limit.removeAll()).isEmpty();
    }

    /** Sharing one window bounds the memory for any number of templates. */
    @Test
    void excessTemplatesShareOneLimit() {
        long admitted = IntStream.range(0, 5000)
                .filter(i -> limit.tryAcquire("template " + i, "message " + i, 0))
                .count();
        assertThat(admitted).isEqualTo(1010);
        assertThat(limit.removeAll()).containsExactly(new LogRateLimiter.Suppressed("message 4999", 3990));
    }
}
