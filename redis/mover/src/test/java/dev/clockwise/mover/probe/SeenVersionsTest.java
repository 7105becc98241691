package dev.clockwise.mover.probe;

import static dev.clockwise.mover.probe.Surveys.A;
import static dev.clockwise.mover.probe.Surveys.B;
import static dev.clockwise.mover.probe.Surveys.noReply;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares a store at version 5 with what servers have seen. */
class SeenVersionsTest {
    private static final Revision STORED = Revision.of(5, Topology.of(A, B));

    @ParameterizedTest
    @CsvSource({"5, 5, false, false", "6, 5, false, true", "5, 6, false, true", "5, 6, true, false", "6, 5, true, true"
    })
    void oneServerShowsThatTheStoreIsBehindWhileAnotherIsSilent(
            long fence, long routerVersion, boolean ignoreRouters, boolean behind) {
        Presence router = new Presence("r", "role", routerVersion, 0, "", true, true);
        SeenVersions.Server server = new SeenVersions.Server(A, fence, true, List.of(router), true, true);
        SeenVersions seen = SeenVersions.of(new Survey<>(Map.of(A, Optional.of(server)), Map.of(B, noReply())));

        assertThat((ignoreRouters ? seen.withoutRouters() : seen)
                        .findAhead("store", STORED)
                        .isPresent())
                .isEqualTo(behind);
    }

    @Test
    void silentServerNeitherConfirmsNorContradictsADocument() {
        SeenVersions seen = SeenVersions.of(Surveys.of(A, null));

        assertThat(seen.servers()).isEmpty();
        assertThat(seen.confirms(STORED)).isFalse();
        assertThat(seen.findAhead("store", STORED)).isEmpty();
    }
}
