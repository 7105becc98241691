package dev.clockwise.topology.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedactedAddressTest {

    @ParameterizedTest
    @CsvSource({
        "redis://10.0.0.1:6379, redis://10.0.0.1:6379",
        "10.0.0.1:6379, 10.0.0.1:6379",
        "redis://[::1]:6379, redis://[::1]:6379",
        "redis://user:secret@host:1, redis://host:1",
        "redis://:secret@host, redis://host",
        "redis://secret@host, redis://host",
        "user:secret@host:1, host:1",
        "redis://user:se@cr:et/@host:1, redis://host:1",
        "redis://host:1?password=secret, redis://host:1",
        "rediss://u:p#secret@host:1/0, rediss://host:1/0"
    })
    void secretsAreLeftOut(String address, String redactedAddress) {
        assertThat(RedactedAddress.of(address)).isEqualTo(redactedAddress);
        assertThat(RedactedAddress.of(Node.of("a").withAddress(address))).isEqualTo(redactedAddress);
    }

    @Test
    void aNodeWithoutAddressHasNoneToShow() {
        assertThat(RedactedAddress.of(Node.of("a:b@c"))).isNull();
    }
}
