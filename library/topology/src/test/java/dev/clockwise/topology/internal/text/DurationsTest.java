package dev.clockwise.topology.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
    private static final Duration MIN = Duration.ofMillis(1);
    private static final Duration MAX = Duration.ofHours(1);

    @ParameterizedTest
    @CsvSource({"1ms, 1", "05s, 5000", "2m, 120000", "1h, 3600000", "5 s, 5000", "1.5s, 1500"})
    void durationWithinTheLimitsIsParsed(String text, long millis) {
        assertThat(Durations.parse(text, MIN, MAX)).contains(Duration.ofMillis(millis));
    }

    @Test
    void fractionOfAMillisecondIsKept() {
        assertThat(Durations.parse("0.25ms", Duration.ZERO, MAX)).contains(Duration.ofNanos(250_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "1,5s", "0.5ms", "-1s", "0ms", "3600001ms", "999999999h", "99999999999999999999s"})
    void malformedOrOutOfRangeDurationIsRejected(String text) {
        assertThat(Durations.parse(text, MIN, MAX)).isEmpty();
    }
}
