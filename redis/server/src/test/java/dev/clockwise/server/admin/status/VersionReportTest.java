package dev.clockwise.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VersionReportTest {

    private static final String MOVE = "clockwise move -t t.yaml --add b";
    private static final Topology BEFORE = Topology.of(Node.of("a"));
    private static final Revision COPYING = Revision.of(BEFORE).thenCopying(BEFORE.plus(Node.of("b")));
    private static final Revision HOLDING = COPYING.thenHolding(Instant.EPOCH);

    private static Optional<MoveState> lastOutcome(String command, Revision... revisions) {
        return Optional.ofNullable(VersionReport.lastMoveIn(VersionReport.of(Stream.of(revisions)
                        .map(revision -> new HistoryEntry(Optional.of(Instant.EPOCH), "operator", command, revision))
                        .toList())))
                .map(VersionReport::outcome);
    }

    @Test
    void outcomeFollowsFromTheVersionThatEndsTheMove() {
        assertThat(lastOutcome(MOVE, HOLDING, HOLDING.thenSwitched())).contains(MoveState.FINISHED);
        assertThat(lastOutcome(MOVE, COPYING, COPYING.then(BEFORE))).contains(MoveState.FAILED);
        assertThat(lastOutcome(HistoryEntry.HOLD_EXPIRED_COMMAND, HOLDING, HOLDING.then(BEFORE)))
                .contains(MoveState.FAILED);
        assertThat(lastOutcome("clockwise move --cancel", COPYING, COPYING.then(BEFORE)))
                .contains(MoveState.CANCELLED);
        assertThat(lastOutcome(MOVE + HistoryEntry.INTERRUPTED_SUFFIX, COPYING, COPYING.then(BEFORE)))
                .contains(MoveState.CANCELLED);
    }

    @Test
    void laterVersionsKeepTheOutcomeUntilTheNextMoveStarts() {
        Revision aborted = COPYING.then(BEFORE);
        assertThat(lastOutcome(MOVE, COPYING, aborted, aborted.then(BEFORE))).contains(MoveState.FAILED);
        assertThat(lastOutcome(MOVE, COPYING, aborted, aborted.thenCopying(BEFORE.plus(Node.of("c")))))
                .isEmpty();
    }

    @Test
    void moveWithMissingVersionsHasNoOutcome() {
        assertThat(lastOutcome(MOVE, COPYING, HOLDING.thenSwitched())).isEmpty();
    }
}
