package dev.clockwise.topology.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link Sizes} and {@link Durations}. */
class QuantitiesTest {

    @ParameterizedTest
    @CsvSource({
        "1B, 1",
        "64KB, 65536",
        "1.5 MB, 1572864",
        "145GB, 155692564480",
        "145 GiB, 155692564480",
        "1TB, 1099511627776"
    })
    void sizeUnitsArePowersOf1024(String text, long bytes) {
        assertThat(Sizes.parse(text, 1, 1L << 40)).contains(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "0B", "2TB", "1Mb", "1iB", "1,5MB", "-1KB", "999999999TB"})
    void sizeWithoutAUnitOrOutOfRangeIsRefused(String text) {
        assertThat(Sizes.parse(text, 1, 1L << 40)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0.25ms, PT0.00025S", "100ms, PT0.1S", "1.5 s, PT1.5S", "2m, PT2M", "1h, PT1H"})
    void parsesDurations(String text, Duration duration) {
        assertThat(Durations.parse(text, Duration.ofNanos(1), Duration.ofHours(1)))
                .contains(duration);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "0s", "2h", "1d", "-1s", "999999999.999h"})
    void durationWithoutAUnitOrOutOfRangeIsRefused(String text) {
        assertThat(Durations.parse(text, Duration.ofNanos(1), Duration.ofHours(1)))
                .isEmpty();
    }
}
