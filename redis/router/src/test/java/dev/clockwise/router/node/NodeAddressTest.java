package dev.clockwise.router.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an address of a node may say besides host and port. */
class NodeAddressTest {

    /** A database, or an option, that is left out in silence would let clients read and write elsewhere. */
    @ParameterizedTest
    @ValueSource(strings = {"/3", "/00", "/0/", "/data", "?db=3", "#3", "/?timeout=1s", "/3?x", "/3#x"})
    void pathOrQueryAfterThePortIsRejected(String rest) {
        for (String before : new String[] {"redis://u:s3cret@10.0.0.1:7000", "rediss://[::1]:7000", "redis://host"}) {
            assertThatThrownBy(() -> NodeAddress.of(Node.of("a").withAddress(before + rest)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("the address of node \"a\" must end with the port")
                    .hasMessageContaining("nothing was changed")
                    .hasMessageNotContaining("s3");
        }
        assertThatThrownBy(() -> NodeAddress.of(Node.of("10.0.0.1:7000" + rest)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static NodeAddress of(String address) {
        return NodeAddress.of(Node.of("a").withAddress(address));
    }

    @Test
    void addressesAreReadAsPeopleTypeThem() {
        assertThat(of("redis://app_cache_2:7000")).isEqualTo(new NodeAddress("app_cache_2", 7000, false, null, null));
        assertThat(of("app_cache.my_net")).isEqualTo(new NodeAddress("app_cache.my_net", 6379, false, null, null));
        assertThat(of("REDISS://me:a@b%40+%20c@[::1]:7000"))
                .isEqualTo(new NodeAddress("::1", 7000, true, "me", "a@b@+ c"));
        assertThat(of("Redis://@s@my_host")).isEqualTo(new NodeAddress("my_host", 6379, false, null, "@s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3/cret", "s3?cret", "s3#cret", "s3%cret", "s3@c/ret", "1/s3", "s3 cret"})
    void aPasswordThatNeedsEncodingIsNamedButNotShown(String password) {
        assertThatThrownBy(() -> of("redis://:" + password + "@host:7000"))
                .hasMessageContaining("%2F")
                .hasMessageNotContaining("s3")
                .hasNoCause();
    }

    @Test
    void databaseZeroIsAccepted() {
        for (String rest : new String[] {"", "/", "/0"}) {
            assertThat(NodeAddress.of(Node.of("a").withAddress("redis://10.0.0.1:7000" + rest)))
                    .hasToString("10.0.0.1:7000");
        }
    }
}
