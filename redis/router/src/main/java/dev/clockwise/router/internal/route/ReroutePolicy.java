package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.fleet.Readmission;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the reroute failure policy: while a node is ejected, each of its keys is served by a fallback node, the
 * next one in the key's preference list. To prevent stale reads, a key written to a fallback gets a short TTL and is
 * deleted on both nodes before the owner serves again. Under fail-fast, no node is ever ejected. Thread-safe.
 */
public final class ReroutePolicy implements KeyPolicy, Readmission {

    /*
     * A write to a fallback makes the owner's value stale, and a later write to the owner makes the fallback's value
     * stale. Both are therefore deleted before the owner serves again:
     *
     *   1. The owner passes its health checks. The next routing table rejects commands for its keys.
     *   2. Each event loop adopts that table and waits for its outstanding replies from the fallbacks.
     *   3. The rerouted keys are deleted on the fallbacks, and then on the owner.
     *   4. The owner serves again. A fallback that is down at this point deletes the keys when it recovers.
     *
     * If a fallback recovers while the owner is still down, a second fallback has taken writes in the meantime, so the
     * rerouted keys are deleted on all fallbacks first.
     *
     * If too many keys were rerouted to track, the owner is flushed instead, and is not rerouted again until the keys on
     * its fallbacks have expired. A write that was in flight when the owner failed cannot arrive after step 3, because
     * the old connections are killed first.
     */

    private static final Logger LOG = LoggerFactory.getLogger(ReroutePolicy.class);

    /** Emulates {@code PEXPIRE … LT}, which requires Redis 7.0. */
    private static final byte[] CAP_TTL_SCRIPT = RespConversions.toArgument("local left = redis.call('pttl', KEYS[1])"
            + " if left == -1 or left > tonumber(ARGV[1]) then redis.call('pexpire', KEYS[1], ARGV[1]) end");

    private final AtomicBoolean warned = new AtomicBoolean();
    private final LongSupplier nanoClock;

    private final Duration fallbackTtl;
    private final Map<String, ReroutedWrites> writesByOwner = new ConcurrentHashMap<>();
    /** Keys that could not be deleted from a fallback node because it was itself ejected, by that node's id. */
    private final Map<String, ReroutedWrites> deferredDeletes = new ConcurrentHashMap<>();

    /**
     * Creates the policy.
     *
     * @param fallbackTtl the maximum time to live of a key written to a fallback node
     */
    public ReroutePolicy(Duration fallbackTtl, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.fallbackTtl = fallbackTtl;
    }

    @Override
    public boolean isServedByOwner(RoutingTable table, Node owner, byte[] key, int length) {
        return !table.isRerouting() || !(table.isOut(owner) || table.isReturning(owner));
    }

    @Override
    public Route route(RoutingTable table, Node owner, byte[] key, Use use) {
        if (!table.isOut(owner)) {
            return table.isReturning(owner) ? returning(owner) : new Route.To(owner, null);
        }
        if (storesUnshardedKeys(table, owner)) {
            return refused(owner, "is down, and the unsharded node is not rerouted: nothing was sent");
        }
        if (use == Use.PINNED) {
            return refused(owner, "is down, and a transaction or blocking command is not rerouted: nothing was sent");
        }
        if (table.moves(key)) {
            // The fallback may be the move's target, where a rerouted write would corrupt the copy.
            return refused(owner, "is down, and a key that is being moved is not rerouted: nothing was sent");
        }
        ReroutedWrites earlier = writesByOwner.get(owner.id());
        if (earlier != null && earlier.isRerouteBlocked()) {
            return refused(
                    owner,
                    "is down, and its fallback nodes may still have stale keys from the previous outage:"
                            + " nothing was sent",
                    "try again in " + fallbackTtl.toSeconds() + " s");
        }
        for (Node next : table.placement()
                .advanced()
                .owners(key, 0, key.length, table.active().size())) {
            if (storesUnshardedKeys(table, next)) {
                continue;
            }
            if (table.isReturning(next)) {
                return returning(next);
            }
            if (!table.isOut(next)) {
                return new Route.To(next, use == Use.READ ? null : fallback -> recordWrite(owner, fallback, key));
            }
        }
        return refused(
                owner,
                "is down, and so is every other node"
                        + (table.topology().sharding().isPresent() ? " that may stand in" : "") + ": nothing was sent");
    }

    /** Unsharded keys may be queues, so their node must never need the deletes or the flush that follow rerouting. */
    private static boolean storesUnshardedKeys(RoutingTable table, Node node) {
        return InternalPlacement.of(table.placement()).unshardedOwners(1).contains(node);
    }

    private static Route returning(Node node) {
        return refused(node, "is recovering: nothing was sent", "try again in a moment");
    }

    private static Route refused(Node node, String reason) {
        return refused(node, reason, "");
    }

    private static Route refused(Node node, String reason, String remedy) {
        RouterError error = ErrorPrefix.NODEDOWN
                .error("node " + node.quotedId() + " " + reason)
                .withRemedy(remedy)
                .withOutage(true);
        return new Route.Refused(HealthCause.NODE_DOWN, node, error);
    }

    /** Records a key written to a fallback node, and caps its TTL there. */
    private CompletionStage<?> recordWrite(Node owner, NodeConnection fallback, byte[] key) {
        writesByOwner
                .computeIfAbsent(owner.id(), id -> new ReroutedWrites(owner, fallbackTtl, nanoClock))
                .recordWrite(fallback.node(), key);
        byte[] millis = RespConversions.toArgument(Long.toString(fallbackTtl.toMillis()));
        CompletableFuture<Value> shortened = fallback.client().execute("EVAL", CAP_TTL_SCRIPT, "1", key, millis);
        CompletableFuture<?> unused = shortened
                // The node may forbid scripts.
                .exceptionallyCompose(error -> fallback.client().execute("PEXPIRE", key, millis, "LT"))
                .whenComplete((done, error) -> {
                    if (error != null
                            && NodeClient.CommandFailure.of(error).isErrorReply()
                            && !warned.getAndSet(true)) {
                        LOG.warn(
                                "cannot set a TTL for rerouted keys on fallback node {} ({}): allow EVAL"
                                        + " and PEXPIRE on that node",
                                fallback.node().quotedId(),
                                NodeClient.CommandFailure.of(error).error());
                    }
                });
        return shortened.handle((done, error) -> key); // the write succeeds even if setting the TTL fails
    }

    /** Discards the records of nodes that were removed from the topology while they were down. */
    private void discardRemovedNodes(RoutingTable table) {
        writesByOwner.forEach((id, writes) -> {
            if (table.topology().node(id).isEmpty() && writesByOwner.remove(id, writes)) {
                writes.discard();
            }
        });
    }

    /**
     * Returns a watcher that deletes rerouted keys from their new owners after a move, because the move copied the
     * original owners' stale values. It must be registered with the given loop.
     */
    public TableWatcher moveWatcher(FleetLoop loop, RoutingTable initial) {
        AtomicReference<RoutingTable> last = new AtomicReference<>(initial);
        return current -> deleteMoved(loop, last.getAndSet(current), current);
    }

    private void deleteMoved(FleetLoop loop, RoutingTable before, RoutingTable current) {
        if (writesByOwner.isEmpty() || before.topology().equals(current.topology())) {
            return;
        }
        if (before.isMoving() || current.version() > before.version() + 1) {
            MovingKeys moved = MovingKeys.of(before.placement(), current.placement());
            writesByOwner.values().forEach(writes -> writes.deleteMoved(loop, moved));
        }
        discardRemovedNodes(current);
    }

    @Override
    public boolean needsFlush(Node node) {
        return Stream.of(writesByOwner, deferredDeletes)
                .map(byNode -> byNode.get(node.id()))
                .anyMatch(writes -> writes != null && writes.hasOverflowed());
    }

    @Override
    public CompletionStage<Void> readmit(Fleet fleet, Node node) {
        FleetLoop controlLoop = fleet.controlLoop();
        // Another loop may be about to write to a fallback, so wait for all loops first.
        return awaitInFlight(fleet, List.of())
                .thenComposeAsync(done -> deleteReroutedKeys(fleet, node), controlLoop.eventLoop())
                .thenComposeAsync(done -> deleteForOtherOwners(fleet, node), controlLoop.eventLoop())
                .thenComposeAsync(done -> runDeferredDeletes(fleet, node), controlLoop.eventLoop());
    }

    /**
     * Deletes the rerouted keys of nodes that are still ejected, because the recovered node may become their fallback
     * again.
     */
    private CompletableFuture<Void> deleteForOtherOwners(Fleet fleet, Node node) {
        List<ReroutedWrites> others = writesByOwner.entrySet().stream()
                .filter(entry -> !entry.getKey().equals(node.id()))
                .map(Map.Entry::getValue)
                .toList();
        if (others.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        RoutingTable table = fleet.table();
        FleetLoop controlLoop = fleet.controlLoop();
        List<Node> fallbacks = table.active().stream()
                .filter(candidate ->
                        !table.isOut(candidate) && others.stream().anyMatch(other -> other.hasWrittenTo(candidate)))
                .toList();
        return awaitInFlight(fleet, fallbacks)
                .thenComposeAsync(
                        done -> Futures.allOf(others.stream()
                                .peek(ReroutedWrites::blockRerouteIfOverflowed)
                                .map(other -> deleteOnFallbacks(fleet, other, fallbacks))
                                .toList()),
                        controlLoop.eventLoop());
    }

    /** Runs the deletes that were deferred while this node was ejected. */
    private CompletableFuture<Void> runDeferredDeletes(Fleet fleet, Node node) {
        ReroutedWrites deferred = deferredDeletes.remove(node.id());
        if (deferred == null) {
            return CompletableFuture.completedFuture(null);
        }
        return deferred.deleteOnOwner(fleet, node).whenComplete((done, error) -> {
            if (error != null) {
                deferredDeletes.merge(node.id(), deferred, (later, earlier) -> later.merge(earlier, node));
            }
        });
    }

    /** Deletes the keys that were rerouted away from this node, first on the fallbacks and then on the node itself. */
    private CompletableFuture<Void> deleteReroutedKeys(Fleet fleet, Node node) {
        ReroutedWrites writes = writesByOwner.get(node.id());
        if (writes == null) {
            return CompletableFuture.completedFuture(null);
        }
        RoutingTable table = fleet.table();
        FleetLoop controlLoop = fleet.controlLoop();
        List<Node> fallbacks = table.active().stream()
                .filter(candidate -> writes.hasWrittenTo(candidate) && !table.isOut(candidate))
                .toList();
        return awaitInFlight(fleet, fallbacks)
                .thenComposeAsync(done -> deleteOnFallbacks(fleet, writes, fallbacks), controlLoop.eventLoop())
                .thenComposeAsync(done -> writes.deleteOnOwner(fleet, node), controlLoop.eventLoop())
                .thenRun(() -> {
                    if (writes.isCleared()) {
                        writesByOwner.remove(node.id(), writes);
                    }
                });
    }

    /**
     * Deletes rerouted keys on the given fallback nodes, and then runs or defers the deletes on all other fallback
     * nodes.
     */
    private CompletableFuture<Void> deleteOnFallbacks(Fleet fleet, ReroutedWrites writes, List<Node> fallbacks) {
        FleetLoop controlLoop = fleet.controlLoop();
        return Futures.allOf(fallbacks.stream()
                        .map(candidate -> writes.deleteOnFallback(controlLoop, candidate))
                        .toList())
                .thenComposeAsync(done -> deleteOrDeferRemaining(fleet, writes, fallbacks), controlLoop.eventLoop());
    }

    /**
     * Defers the deletes for fallbacks that are ejected, and runs them now on fallbacks that have recovered in the
     * meantime.
     */
    private CompletableFuture<Void> deleteOrDeferRemaining(Fleet fleet, ReroutedWrites writes, List<Node> cleaned) {
        RoutingTable current = fleet.table();
        FleetLoop controlLoop = fleet.controlLoop();
        List<CompletableFuture<Void>> deletes = new ArrayList<>();
        for (Node candidate : current.active()) {
            if (current.isOut(candidate)) {
                for (byte[] key : writes.keysWrittenTo(candidate)) {
                    deferredDeletes
                            .computeIfAbsent(
                                    candidate.id(), id -> new ReroutedWrites(candidate, fallbackTtl, nanoClock))
                            .recordDeferred(candidate, key);
                }
            } else if (writes.hasWrittenTo(candidate) && !cleaned.contains(candidate)) {
                deletes.add(writes.deleteOnFallback(controlLoop, candidate));
            }
        }
        return Futures.allOf(deletes);
    }

    /**
     * Returns a future that completes when every event loop has the current table and all its replies from these nodes.
     */
    private static CompletableFuture<Void> awaitInFlight(Fleet fleet, List<Node> nodes) {
        return fleet.inEachLoop(loop -> {
            RoutingTable unused = loop.table();
            return Futures.allOf(nodes.stream()
                    .flatMap(node -> loop.connections().existingShared(node).stream())
                    .map(connection -> connection.client().execute("PING"))
                    .toList());
        });
    }
}
