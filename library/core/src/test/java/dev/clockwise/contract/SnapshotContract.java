package dev.clockwise.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Keys;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Checks that placements are immutable snapshots: a lookup sees one consistent topology, even during updates. */
public interface SnapshotContract extends PlacementSubject {

    /** Publishes the current placement to reader threads through a volatile field. */
    final class PlacementHolder {
        private volatile Placement placement;

        private PlacementHolder(Placement placement) {
            this.placement = placement;
        }
    }

    /** The result of one lookup, with the epoch of the placement that returned it. */
    record LookupResult(long epoch, int keyIndex, String owner, List<String> preferenceList) {}

    @Test
    default void derivingPlacementsLeavesOriginalUnchanged() {
        check("a placement answers the same after others were derived from it", 6, random -> {
            Topology topology = topologies().next(random, 2);
            Placement placement = Placement.of(topology);
            List<byte[]> keys = Keys.random(random, 40);
            List<String> owners = PlacementSubject.ownersOf(placement, keys);
            List<List<String>> preferenceLists = PlacementSubject.listsOf(placement, keys, 3);

            Node node = PlacementSubject.activeNode(random, topology);
            placement.plus(topologies().newNode(random, topology)).owners(keys.get(0), 3);
            placement.minus(node.id()).owners(keys.get(1), 3);
            placement.with(topologies().reweighted(random, node)).owners(keys.get(2), 3);

            assertThat(PlacementSubject.ownersOf(placement, keys)).isEqualTo(owners);
            assertThat(PlacementSubject.listsOf(placement, keys, 3)).isEqualTo(preferenceLists);
            assertThat(placement.topology()).isSameAs(topology);
        });
    }

    @Test
    default void lookupReturnsNodesOfItsOwnSnapshot() throws InterruptedException, ExecutionException {
        SplittableRandom random = new SplittableRandom(10);
        List<byte[]> keys = Keys.users(64);
        Topology topology = Topology.of(rule(), List.of());
        topology = topology.plus(topologies().newNode(random, topology));
        List<Topology> published = new ArrayList<>(List.of(topology));
        PlacementHolder holder = new PlacementHolder(Placement.of(topology));
        AtomicBoolean done = new AtomicBoolean();
        CountDownLatch readersStarted = new CountDownLatch(4);
        ExecutorService readers = Executors.newFixedThreadPool(4);
        try {
            List<Future<List<LookupResult>>> results = new ArrayList<>();
            for (int reader = 0; reader < 4; reader++) {
                results.add(readers.submit(() -> lookUpUntilDone(holder, done, readersStarted, keys)));
            }
            readersStarted.await();
            for (int update = 0; update < 12; update++) {
                topology = applyRandomChange(random, topology);
                published.add(topology);
                holder.placement = Placement.of(topology);
            }
            done.set(true);
            List<Placement> placementsByEpoch =
                    published.stream().map(Placement::of).toList();
            for (Future<List<LookupResult>> readerResults : results) {
                assertResultsMatchTheirEpoch(readerResults.get(), placementsByEpoch, keys);
            }
        } finally {
            done.set(true);
            readers.shutdown();
        }
    }

    private static List<LookupResult> lookUpUntilDone(
            PlacementHolder holder, AtomicBoolean done, CountDownLatch readersStarted, List<byte[]> keys) {
        List<LookupResult> results = new ArrayList<>();
        try {
            for (int i = 0; !done.get() || i < keys.size(); i++) {
                LookupResult result = lookUp(holder.placement, i % keys.size(), keys);
                if (results.size() < 1_000) {
                    results.add(result);
                } else {
                    results.set(i % 1_000, result);
                }
                if (i == 0) {
                    readersStarted.countDown();
                }
            }
        } finally {
            readersStarted.countDown(); // so that the test fails instead of hanging if a lookup throws
        }
        return results;
    }

    private static LookupResult lookUp(Placement placement, int keyIndex, List<byte[]> keys) {
        byte[] bytes = keys.get(keyIndex);
        return new LookupResult(
                placement.topology().epoch(),
                keyIndex,
                placement.owner(bytes).id(),
                PlacementSubject.ids(placement.owners(bytes, 2)));
    }

    private Topology applyRandomChange(SplittableRandom random, Topology topology) {
        int choice = random.nextInt(4);
        if (choice < 2 || topology.nodes().size() < 2) {
            return topology.plus(topologies().newNode(random, topology));
        }
        Node node = PlacementSubject.activeNode(random, topology);
        return choice == 2
                ? topology.minus(node.id())
                : topology.with(topologies().reweighted(random, node));
    }

    private static void assertResultsMatchTheirEpoch(
            List<LookupResult> results, List<Placement> placementsByEpoch, List<byte[]> keys) {
        long firstEpoch = placementsByEpoch.get(0).topology().epoch();
        for (LookupResult result : results) {
            Placement placement = placementsByEpoch.get(Math.toIntExact(result.epoch() - firstEpoch));
            byte[] key = keys.get(result.keyIndex());
            assertThat(result.owner()).isEqualTo(placement.owner(key).id());
            assertThat(result.preferenceList()).isEqualTo(PlacementSubject.ids(placement.owners(key, 2)));
        }
    }
}
