package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that targets persist the copied keys before the originals are deleted. */
class MoveDurabilityTest extends MoveFixture {

    MoveDurabilityTest() throws Exception {}

    @Test
    void copyIsSavedEvenIfConfigIsForbidden() throws IOException {
        useSnapshots();
        threeNodes.nodes().forEach(node -> call(node, "ACL SETUSER default -config"));
        faults.put(Step.HOLD, mover -> assertSaved(c));
        assertOutcome(Status.MOVED, move(threeNodes));
    }

    @Test
    void aTargetThatMayNotSaveNeedsForce() throws IOException {
        useSnapshots();
        call(c, "ACL SETUSER default -config -bgsave");
        assertThat(move(threeNodes).problem()).contains("node \"c\"", "+bgsave");
        assertServes(twoNodes);
        forced = true;
        assertThat(assertOutcome(Status.MOVED, move(threeNodes)).notes()).anyMatch(note -> note.contains("BGSAVE"));
    }

    @Test
    void theCopyIsSavedBeforeTheHold() throws IOException {
        useSnapshots();
        faults.put(Step.HOLD, mover -> assertSaved(c));
        assertOutcome(Status.MOVED, move(threeNodes));
    }

    @Test
    void bigKeyCopiedInTheHoldIsSavedBeforeItsOriginalIsDeleted() throws IOException {
        useSnapshots();
        String bigKey = unusedMovingKey(a, c);
        fleet.server(a.id()).eval("for i = 1, 2100 do redis.call('HSET', KEYS[1], i, i) end", bigKey);
        faults.put(Step.SEAL, mover -> call(a, "HSET " + bigKey + " late 1"));
        faults.put(Step.REMOVE, mover -> assertSaved(c));
        assertOutcome(Status.MOVED, move(threeNodes));
    }

    @Test
    void theNextMoverSavesBeforeItDeletesOriginals() throws IOException {
        crashMoveAt(Step.REMOVE, threeNodes);
        useSnapshots();
        faults.put(Step.REMOVE, mover -> assertSaved(c));
        assertOutcome(Status.CANCELLED, run(source, Mover::cancel));
    }

    private void useSnapshots() throws IOException {
        for (String id : fleet.runningNodes()) {
            try (TestClient client = fleet.server(id).connect()) {
                client.ask("CONFIG", "SET", "save", "3600 1");
            }
        }
    }

    /** Asserts that the node has at most one unsaved change, which allows for the fence. */
    private void assertSaved(Node node) {
        assertThat(call(node, "INFO persistence")).containsPattern("since_last_save:[01]\r");
    }
}
