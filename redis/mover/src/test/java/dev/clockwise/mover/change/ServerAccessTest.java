package dev.clockwise.mover.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerAccessTest {
    @ParameterizedTest
    @CsvSource({
        "redis-1,        ALL,      true",
        "redis-1,        LOOPBACK, false",
        "localhost,      LOOPBACK, true",
        "127.0.0.1:7000, LOOPBACK, true",
        "127.0.0.1:7000, NONE,     false",
        "0,              ALL,      false"
    })
    void idOfANodeWithoutAnAddressNamesItsServerUnlessItIsANumber(
            String id, ServerAccess.Scope scope, boolean isAllowed) {
        assertThat(new ServerAccess(scope, UnaryOperator.identity()).allows(Node.of(id)))
                .isEqualTo(isAllowed);
    }
}
