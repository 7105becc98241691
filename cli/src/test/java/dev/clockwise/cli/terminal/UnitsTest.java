package dev.clockwise.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitsTest {

    @ParameterizedTest
    @CsvSource({"96, 96 B", "131072, 128 KiB", "9640, 9.4 KiB", "5368709120, 5 GiB", "1610612736, 1.5 GiB"})
    void bytes(long bytes, String shown) {
        assertThat(Units.bytes(bytes)).isEqualTo(shown);
    }
}
