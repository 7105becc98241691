package dev.clockwise.topology.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizesTest {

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
}
