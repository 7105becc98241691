package dev.clockwise.inspect;

import dev.clockwise.Flow;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.inspect.client.RunningRouter;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks for {@link OldValues} just before a router adopts a topology, and logs them. Thread-safe. */
public final class OldValueWatch {
    private static final Logger LOG = LoggerFactory.getLogger(OldValueWatch.class);

    /** A router waits no longer before it adopts a topology. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final RunningRouter router;

    /** The search for the topology that is on its way. Used in the event loop. */
    private @Nullable Change coming;

    private volatile CompletableFuture<OldValues> latest = CompletableFuture.completedFuture(OldValues.NONE);

    private record Change(long version, CompletableFuture<OldValues> search) {}

    private OldValueWatch(RunningRouter router) {
        this.router = router;
    }

    /** Watches a fleet until that closes. */
    public static OldValueWatch of(Fleet fleet) {
        OldValueWatch watch = new OldValueWatch(new RunningRouter(fleet));
        watch.router.watch(watch::prepare, watch::changed);
        return watch;
    }

    /** What was found at the last change of the placement. */
    public OldValues latest() {
        return latest.getNow(OldValues.NONE);
    }

    private CompletableFuture<?> prepare(Revision next, Placement after) {
        changed();
        if (mayHideASwitch(router.revision(), next)) {
            return CompletableFuture.completedFuture(null);
        }
        Placement before = router.placement();
        CompletableFuture<OldValues> earlier = latest;
        CompletableFuture<OldValues> search = CompletableFuture.supplyAsync(
                        () -> isSame(before, after) ? earlier.join() : search(before, after),
                        task -> new Thread(task, "clockwise-old-values").start())
                .exceptionally(problem -> new OldValues(
                        List.of(), active(after).stream().map(Node::id).toList()));
        coming = new Change(next.version(), search);
        return search;
    }

    /**
     * The copies of a move are no old values. A switch that the router expects does not come here, but it may have skipped
     * one. A move takes at least three versions for one epoch.
     */
    private static boolean mayHideASwitch(Revision served, Revision next) {
        long versions = next.version() - served.version();
        long epochs = next.topology().epoch() - served.topology().epoch();
        return served.next().isPresent() ? versions > 1 : versions - epochs >= 2;
    }

    private void changed() {
        if (coming != null && coming.version() == router.revision().version()) {
            latest = coming.search();
            coming = null;
        }
    }

    private OldValues search(Placement before, Placement after) {
        List<Node> gaining = Movement.bestMethod(before, after) == Method.COUNTED
                ? active(after)
                : Movement.of(before, after).flows().stream()
                        .map(Flow::to)
                        .filter(Node::isActive)
                        .distinct()
                        .toList();
        Set<String> rerouted = router.reroutes() ? router.down() : Set.of();
        BooleanSupplier early = () -> router.placement().topology().equals(before.topology());
        OldValues old = new OldValues.Search(router.nodes(), before, after, rerouted, early).at(gaining, PATIENCE);
        long epoch = after.topology().epoch();
        old.found().forEach(each -> LOG.warn("topology of epoch {}: {}; see docs/audit.md", epoch, each.sentence()));
        if (!old.unchecked().isEmpty()) {
            LOG.info("topology of epoch {}: not checked for old values: {}", epoch, Wording.list(old.unchecked(), 5));
        }
        return old;
    }

    private static boolean isSame(Placement before, Placement after) {
        return before.topology().placementFingerprint().equals(after.topology().placementFingerprint());
    }

    private static List<Node> active(Placement placement) {
        return placement.topology().nodes().stream().filter(Node::isActive).toList();
    }
}
