package dev.clockwise.mover.probe;

import static dev.clockwise.mover.probe.Surveys.A;
import static dev.clockwise.mover.probe.Surveys.B;
import static dev.clockwise.mover.probe.Surveys.noReply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.Presence;
import dev.clockwise.mover.probe.PublishCheck.Facts;
import dev.clockwise.mover.probe.PublishCheck.Sample;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks a change that removes node b and adds a database. */
class PublishCheckTest {
    private static final String ROUTER = "r/f3/0123abcd";

    static Stream<Arguments> cases() {
        return Stream.of(
                arguments("current router", A, withRouter(ROUTER, 0), ""),
                arguments("rerouting router", A, withRouter(ROUTER, 1000), "router"),
                arguments("own keys", A, withMisplacedKeys(0), ""),
                arguments("misplaced keys", A, withMisplacedKeys(1), "risk"),
                arguments("refused SELECT", A, new Facts("NOPERM", List.of(), List.of(), null), "server"),
                arguments(
                        "refused, then silent",
                        A,
                        new Facts("NOPERM", List.of(), List.of(), noReply()),
                        "server unchecked"),
                arguments("silent server that stays", A, null, "unchecked"),
                arguments("silent server that leaves", B, null, ""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void factsDecideTheKindOfProblem(String name, Node node, @Nullable Facts facts, String expected) {
        PublishCheck.Result result =
                new PublishCheck(Topology.of(A, B), Topology.of(A).withDatabases(2)).check(Surveys.of(node, facts));

        String kinds = "router ".repeat(result.routerRefusals().size())
                + "server ".repeat(result.serverRefusals().size())
                + "risk ".repeat(result.risks().size())
                + "unchecked ".repeat(result.unchecked().size());
        assertThat(kinds.strip()).as(name).isEqualTo(expected);
    }

    private static Facts withRouter(String name, long rerouteTtlMillis) {
        return new Facts(
                null, List.of(new Presence(name, "role", 1, rerouteTtlMillis, "", true, true)), List.of(), null);
    }

    private static Facts withMisplacedKeys(long count) {
        return new Facts(null, List.of(), List.of(new Sample(1, 10, count)), null);
    }
}
