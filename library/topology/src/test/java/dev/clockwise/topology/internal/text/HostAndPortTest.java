package dev.clockwise.topology.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostAndPortTest {

    @ParameterizedTest
    @CsvSource({
        "a:1, a, a:1",
        "redis_1, redis_1, redis_1:6379",
        "[::1]:65535, ::1, [::1]:65535",
        "[fe80::1], fe80::1, [fe80::1]:6379"
    })
    void parsesHostAndOptionalPort(String text, String host, String formatted) {
        HostAndPort address = HostAndPort.parse(text, 6379);

        assertThat(address.host()).isEqualTo(host);
        assertThat(address).hasToString(formatted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":1", "a:0", "a:65536", "a:x", "::1:6379", "user@a:1", "a:1/0", "a:1?b", "a b"})
    void refusesAnythingElse(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> HostAndPort.parse(text, 6379));
    }

    @Test
    void listenAddressNeedsAPortWhichMayBeZero() {
        assertThat(HostAndPort.parseListenAddress("a:0").port()).isZero();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HostAndPort.parseListenAddress("a"))
                .withMessage("a port must be 0 to 65535 (was missing)");
    }
}
