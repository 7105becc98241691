package dev.clockwise.cli.move;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ThrottleOptionTest {

    @ParameterizedTest
    @CsvSource({"1MB/s,1048576", "0.5MB/s,524288", "20MB/s,20971520"})
    void megabyteHasTheSameSizeAsInAServerDocument(String limit, long bytesPerSecond) {
        ThrottleOption option = CommandLine.populateCommand(new ThrottleOption(), "--throttle", limit);

        assertThat(option.throttle().bytesPerSecond()).isEqualTo(bytesPerSecond);
    }
}
