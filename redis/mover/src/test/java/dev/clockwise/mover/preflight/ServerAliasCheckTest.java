package dev.clockwise.mover.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Survey;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the run ids of a source, a target and a server outside the move, which is silent if it has none. */
class ServerAliasCheckTest {

    @ParameterizedTest
    @CsvSource({"1, 2, 3,", "1, 1, 3, REFUSED same-server", "1, 2, 2, REFUSED same-server", "1, 2, , WARNING unchecked"
    })
    void aliasIsRefusedAndSilentServerGetsAWarning(
            String source, String target, @Nullable String other, @Nullable String expected) {
        Survey<String> others = other == null
                ? new Survey<>(Map.of(), Map.of(Node.of("c"), new MoveException("no reply")))
                : new Survey<>(Map.of(Node.of("c"), other), Map.of());

        assertThat(ServerAliasCheck.check(Map.of(Node.of("a"), source, Node.of("b"), target), others))
                .map(finding -> finding.level() + " " + finding.name())
                .isEqualTo(Stream.ofNullable(expected).toList());
    }
}
