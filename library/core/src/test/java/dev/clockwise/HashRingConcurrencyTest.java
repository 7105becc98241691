package dev.clockwise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class HashRingConcurrencyTest {

    /** The two memberships share ids but no values, so a mix of both gives an answer that neither does. */
    private static final Map<String, String> FIRST_MEMBERS =
            Map.of("a", "a1", "b", "b1", "c", "c1", "d", "d1", "e", "e1");

    private static final Map<String, String> SECOND_MEMBERS = Map.of("b", "b2", "d", "d2", "f", "f2");

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final HashRing<String> ring = HashRing.of(FIRST_MEMBERS);

    @AfterEach
    void stopThreads() {
        executor.shutdownNow();
    }

    @Test
    void lookupDuringChangesAnswersFromOneSnapshot() throws Exception {
        HashRing<String> firstRing = HashRing.of(FIRST_MEMBERS);
        HashRing<String> secondRing = HashRing.of(SECOND_MEMBERS);
        Future<?> writer = executor.submit(() -> {
            for (int change = 0; change < 4_000; change++) {
                ring.replaceAll(change % 2 == 0 ? SECOND_MEMBERS : FIRST_MEMBERS);
            }
        });
        long key = 0;
        do {
            assertThat(ring.locate(key)).isIn(firstRing.locate(key), secondRing.locate(key));
            assertThat(List.of(firstRing.locate(key, 3), secondRing.locate(key, 3)))
                    .contains(ring.locate(key, 3));
            key++;
        } while (!writer.isDone());
        writer.get();
    }

    @Test
    void changeDuringAHealthCheckDoesNotAffectThatLookup() {
        List<String> expected = ring.locate("key", 5);
        List<String> testedValues = new ArrayList<>();
        assertThat(ring.locateFirst("key", value -> {
                    ring.replaceAll(SECOND_MEMBERS);
                    // Record the value and report it as unhealthy, so that the lookup visits all five members.
                    return !testedValues.add(value);
                }))
                .isEmpty();
        assertThat(testedValues).isEqualTo(expected);
    }

    @Test
    void lookupDoesNotWaitForAChangeInProgress() {
        String before = ring.locate("key");
        // The callback runs during the change, and waits for a lookup on another thread.
        ring.replaceAll(Topology.of(Node.of("z")), node -> {
            assertThat(CompletableFuture.supplyAsync(() -> ring.locate("key"), executor)
                            .join())
                    .isEqualTo(before);
            return "after";
        });
        assertThat(ring.locate("key")).isEqualTo("after");
    }

    @Test
    void concurrentChangesAreAllApplied() throws Exception {
        List<Future<?>> writers = new ArrayList<>();
        for (String id : List.of("w", "x", "y", "z")) {
            writers.add(executor.submit(() -> {
                for (int change = 0; change < 200; change++) {
                    assertThat(ring.put(id, id)).isNull();
                    assertThat(ring.remove(id)).isEqualTo(id);
                }
            }));
        }
        for (Future<?> writer : writers) {
            writer.get();
        }
        assertThat(ring.members()).isEqualTo(FIRST_MEMBERS);
    }
}
