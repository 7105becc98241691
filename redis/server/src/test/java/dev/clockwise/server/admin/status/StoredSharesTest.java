package dev.clockwise.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Placement;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class StoredSharesTest {

    @Test
    void computesOnePlacementAtATimeWithoutBlockingTheCaller() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        StoredShares shares = new StoredShares(tasks::add);
        Placement oldPlacement = Placement.ring("a", "b");
        Placement newPlacement = Placement.ring("a", "c");

        assertThat(shares.of(oldPlacement, 2)).isNotDone();
        assertThat(shares.of(newPlacement, 2)).isCompletedWithValue(Map.of());
        tasks.remove().run();
        // With two copies on two nodes, each node stores every key.
        assertThat(shares.of(oldPlacement, 2)).isCompletedWithValue(Map.of("a", 1.0, "b", 1.0));
        assertThat(tasks).isEmpty();

        assertThat(shares.of(newPlacement, 2)).isNotDone();
        tasks.remove().run();
        assertThat(shares.of(newPlacement, 2)).isCompletedWithValue(Map.of("a", 1.0, "c", 1.0));
        assertThat(shares.of(newPlacement, 3)).isNotDone();
    }
}
