package dev.clockwise.mover.probe;

import static dev.clockwise.mover.probe.Surveys.A;
import static dev.clockwise.mover.probe.Surveys.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.router.internal.identity.ServerIdentity;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks node a when two nodes swap addresses. A server without a run id is silent. */
class AddressChangeCheckTest {

    @ParameterizedTest
    @CsvSource({
        "one, VERIFIED,  1, two, true",
        "one, VERIFIED,  1, one, false",
        "one, VERIFIED,  0, two, false",
        "one, VERIFIED, -1, two, true",
        "one, MISPLACED, 1, two, false",
        "one, VERIFIED,  1,    , true",
        "   , VERIFIED,  0, two, true"
    })
    void nodeIsSeparatedFromAServerThatMayHaveItsKeys(
            @Nullable String oldRunId, Verdict.Status status, long keys, @Nullable String newRunId, boolean separated) {
        Node moved = A.withAddress(B.address());
        Revision current = Revision.of(Topology.of(A, B));
        AddressChangeCheck check =
                AddressChangeCheck.of(current, current.then(Topology.of(moved, B.withAddress(A.address()))));

        assertThat(check.findSeparated(survey(A, oldRunId, status, keys), survey(moved, newRunId, status, keys)))
                .isEqualTo(separated ? List.of(A) : List.of());
    }

    private static Survey<Verdict> survey(Node node, @Nullable String runId, Verdict.Status status, long keys) {
        return Surveys.of(
                node,
                runId == null
                        ? null
                        : new Verdict(status, node, Node.NONE, new ServerIdentity(runId, keys, Map.of(), true)));
    }
}
