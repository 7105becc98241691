package dev.clockwise.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.node.Memory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientLimitsTest {

    @ParameterizedTest
    @CsvSource({"64, 8", "512, 64", "4096, 512", "8192, 512", "9000000000, 512"})
    void aRequestHasAnEighthOfTheMemoryAtMost(long memory, int request) {
        assertThat(new Memory(memory << 20).largestValue()).isEqualTo(request << 20);
    }

    @Test
    void aRequestHasRoomBesideItsLongestArgument() {
        assertThat(ClientLimits.DEFAULT.ofRequests().frameBytes())
                .isEqualTo(ClientLimits.DEFAULT.requestBytes() + (64 << 10));
    }
}
