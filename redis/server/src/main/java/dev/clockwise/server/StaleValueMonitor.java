package dev.clockwise.server;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.inspect.StaleValues;
import dev.clockwise.inspect.client.RouterInspector;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans for {@link StaleValues} just before a router adopts a new topology, and logs any that it finds. Thread-safe.
 */
public final class StaleValueMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(StaleValueMonitor.class);

    /** The maximum time for which the scan may delay a topology change. */
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(1);

    private final RouterInspector router;

    /** The scan for the topology that is about to be adopted. Confined to the event loop. */
    private @Nullable PendingScan pending;

    private volatile CompletableFuture<StaleValues> latest = CompletableFuture.completedFuture(StaleValues.NONE);

    private record PendingScan(long version, CompletableFuture<StaleValues> scan) {}

    private StaleValueMonitor(RouterInspector router) {
        this.router = router;
    }

    /** Starts monitoring a fleet until it is closed. */
    public static StaleValueMonitor start(Fleet fleet) {
        StaleValueMonitor monitor = new StaleValueMonitor(new RouterInspector(fleet));
        monitor.router.watch(monitor::prepare, monitor::onTopologyAdopted);
        return monitor;
    }

    /** Returns the result for the last placement change. */
    public StaleValues latest() {
        return latest.getNow(StaleValues.NONE);
    }

    private CompletableFuture<?> prepare(Revision next, Placement after) {
        onTopologyAdopted();
        if (mayHaveSkippedCutover(router.revision(), next)) {
            return CompletableFuture.completedFuture(null);
        }
        Placement before = router.placement();
        CompletableFuture<StaleValues> earlier = latest;
        CompletableFuture<StaleValues> scan = CompletableFuture.supplyAsync(
                        () -> isSamePlacement(before, after) ? earlier.join() : scanTargets(before, after),
                        task -> new Thread(task, "clockwise-old-values").start())
                .exceptionally(problem -> new StaleValues(
                        List.of(), activeNodes(after).stream().map(Node::id).toList()));
        pending = new PendingScan(next.version(), scan);
        return scan;
    }

    /**
     * Returns whether the router may have missed the cutover of a move, in which case the copied keys would be mistaken
     * for stale values. A missed move shows as a gap in the versions, because a move publishes at least three versions
     * but advances the epoch only once. This method is not called for a cutover that the router takes part in.
     */
    private static boolean mayHaveSkippedCutover(Revision served, Revision next) {
        long versionDelta = next.version() - served.version();
        long epochDelta = next.topology().epoch() - served.topology().epoch();
        return served.next().isPresent() ? versionDelta > 1 : versionDelta - epochDelta >= 2;
    }

    private void onTopologyAdopted() {
        if (pending != null && pending.version() == router.revision().version()) {
            latest = pending.scan();
            pending = null;
        }
    }

    private StaleValues scanTargets(Placement before, Placement after) {
        List<Node> targets = Movement.bestMethod(before, after) == Method.COUNTED
                ? activeNodes(after)
                : Movement.of(before, after).targets();
        Set<String> rerouted = router.reroutes() ? router.downNodeIds() : Set.of();
        BooleanSupplier isBeforeAdoption = () -> router.placement().topology().equals(before.topology());
        StaleValues staleValues = new StaleValues.Search(
                        router.clientFactory(), before, after, rerouted, isBeforeAdoption)
                .run(targets, SCAN_TIMEOUT);
        long epoch = after.topology().epoch();
        staleValues
                .found()
                .forEach(affectedNode -> LOG.warn(
                        "topology epoch {}: {}; see docs/reference/moves.md#stray-keys",
                        epoch,
                        affectedNode.describe()));
        if (!staleValues.unchecked().isEmpty()) {
            LOG.info(
                    "topology epoch {}: could not check these nodes for stale values: {}",
                    epoch,
                    Formatting.list(staleValues.unchecked(), 5));
        }
        return staleValues;
    }

    private static boolean isSamePlacement(Placement before, Placement after) {
        return before.topology().placementFingerprint().equals(after.topology().placementFingerprint());
    }

    private static List<Node> activeNodes(Placement placement) {
        return placement.topology().nodes().stream().filter(Node::isActive).toList();
    }
}
