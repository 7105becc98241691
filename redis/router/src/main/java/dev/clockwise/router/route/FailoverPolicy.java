package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.fleet.Readmission;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key policy for nodes that are down: the next node of a key's preference list stands in. No stale value is served
 * later. A key that is written at a stand-in lives there only for a short while, and both nodes forget it before its
 * owner serves again. Under fail-fast no node is ever out, so owners always serve. Thread-safe.
 */
public final class FailoverPolicy implements KeyPolicy, Readmission {

    /*
     * A write at a stand-in makes what the owner has of the key stale, and the owner's later writes make stale what the
     * stand-in has. So both are deleted before the owner serves again, while nobody serves the key:
     *
     *   1. the owner answers its checks: from the next table on its keys are refused;
     *   2. each event loop takes that table, and waits for the replies of what it sent to stand-ins before;
     *   3. the keys that were written are deleted at the stand-ins, then at the owner;
     *   4. the owner serves. A stand-in that is out itself by then deletes them when it is back, before it serves.
     *
     * The same holds of a stand-in that was out itself while its owner still is: what it wrote before is stale, for another
     * stood in after it, and what that one wrote will be. So all stand-ins forget before it serves again, while nobody
     * serves the keys that it then has.
     *
     * If more was written than is remembered, the owner is flushed instead, and nobody stands in for it again before all
     * that stand-ins have of its keys has expired. Bytes that were on their way to the owner when it was lost cannot
     * come after 3: the connection that deletes has ended those before it at the node.
     */

    private static final Logger LOG = LoggerFactory.getLogger(FailoverPolicy.class);

    /** Does what {@code PEXPIRE … LT} does, which Redis has only from 7.0 on. */
    private static final byte[] SHORTEN_LIFE = Words.word("local left = redis.call('pttl', KEYS[1])"
            + " if left == -1 or left > tonumber(ARGV[1]) then redis.call('pexpire', KEYS[1], ARGV[1]) end");

    private final AtomicBoolean warned = new AtomicBoolean();
    private final Ticker clock;

    private final Duration life;
    private final Map<String, FailoverWrites> written = new ConcurrentHashMap<>();
    /** By the id of a node that was out when it should have forgotten keys that it had written for others: these. */
    private final Map<String, FailoverWrites> debts = new ConcurrentHashMap<>();

    /**
     * None yet.
     *
     * @param life how long what is written at a stand-in lives there at most
     */
    public FailoverPolicy(Duration life, Ticker clock) {
        this.clock = clock;
        this.life = life;
    }

    @Override
    public boolean ownerServes(RoutingTable table, Node owner, byte[] key, int length) {
        return !table.isRerouting() || !(table.isOut(owner) || table.isReturning(owner));
    }

    @Override
    public Route route(RoutingTable table, Node owner, byte[] key, Use use) {
        if (!table.isOut(owner)) {
            return table.isReturning(owner) ? returning(owner) : new Route.To(owner, null);
        }
        if (use == Use.STAY) {
            return refused(owner, "is down, and a transaction or blocking command is not rerouted: nothing was sent");
        }
        if (table.moves(key)) {
            // The stand-in may be the node that keeps the copy.
            return refused(owner, "is down, and a key that moves is not rerouted: nothing was sent");
        }
        FailoverWrites earlier = written.get(owner.id());
        if (earlier != null && earlier.isBarred()) {
            return refused(
                    owner,
                    "is down, and what other nodes have of its keys from the last time may be stale:"
                            + " nothing was sent; try again in " + life.toSeconds() + " s");
        }
        for (Node next :
                table.placement().owners(key, 0, key.length, table.active().size())) {
            if (table.isReturning(next)) {
                return returning(next);
            }
            if (!table.isOut(next)) {
                return new Route.To(next, use == Use.READ ? null : standIn -> wrote(owner, standIn, key));
            }
        }
        return refused(owner, "is down, and so is every other: nothing was sent");
    }

    private static Route returning(Node node) {
        return refused(node, "is coming back: nothing was sent; try again in a moment");
    }

    private static Route refused(Node node, String why) {
        return new Route.Refused(HealthCause.NODE_DOWN, node, "NODEDOWN node " + node.quotedId() + " " + why);
    }

    /** Remembers a key that was written at a stand-in, and shortens its life there. */
    private CompletionStage<?> wrote(Node owner, NodeConnection standIn, byte[] key) {
        written.computeIfAbsent(owner.id(), any -> new FailoverWrites(owner, life, clock))
                .wrote(standIn.node(), key);
        byte[] millis = Words.word(Long.toString(life.toMillis()));
        CompletableFuture<Value> shortened = NodeClient.over(standIn).ask("EVAL", SHORTEN_LIFE, "1", key, millis);
        CompletableFuture<?> unused = shortened
                // The node may forbid scripts.
                .exceptionallyCompose(problem -> NodeClient.over(standIn).ask("PEXPIRE", key, millis, "LT"))
                .whenComplete((done, problem) -> {
                    if (problem != null && NodeClient.Failed.of(problem).wasAnswered() && !warned.getAndSet(true)) {
                        LOG.warn(
                                "keys at stand-in {} do not expire ({}): allow EVAL and PEXPIRE there",
                                standIn.node().quotedId(),
                                NodeClient.Failed.of(problem).error());
                    }
                });
        return shortened.handle((done, problem) -> key); // the write stands, even if it does not expire
    }

    /** A node that has left the topology while it was down never comes back for its keys. */
    private void discardThoseThatLeft(RoutingTable table) {
        written.forEach((id, writes) -> {
            if (table.topology().node(id).isEmpty() && written.remove(id, writes)) {
                writes.discard();
            }
        });
    }

    /**
     * A move has copied what the owners had, and that is stale for keys that were written at stand-ins. So their new owners
     * forget them. The watcher belongs to this one loop.
     */
    public TableWatcher watcherOfMoves(FleetLoop loop, RoutingTable first) {
        AtomicReference<RoutingTable> last = new AtomicReference<>(first);
        return now -> forgetMoved(loop, last.getAndSet(now), now);
    }

    private void forgetMoved(FleetLoop loop, RoutingTable before, RoutingTable now) {
        if (written.isEmpty() || before.topology().equals(now.topology())) {
            return;
        }
        if (before.isMoving() || now.version() > before.version() + 1) {
            MovingKeys moved = MovingKeys.of(before.placement(), now.placement());
            written.values().forEach(writes -> writes.forgetMoved(loop, moved));
        }
        discardThoseThatLeft(now);
    }

    @Override
    public CompletionStage<Void> readmit(Fleet fleet, Node node) {
        FleetLoop first = fleet.controlLoop();
        // A loop may be just about to write at a stand-in, so wait for all loops first.
        return settled(fleet, List.of())
                .thenComposeAsync(done -> forgetElsewhere(fleet, node), first.loop())
                .thenComposeAsync(done -> forgetForOthers(fleet, node), first.loop())
                .thenComposeAsync(done -> replayInvalidations(first, node), first.loop());
    }

    /** Forgets at all stand-ins what was written for nodes that are still out, for this one may stand in for them again. */
    private CompletableFuture<Void> forgetForOthers(Fleet fleet, Node node) {
        List<FailoverWrites> others = written.entrySet().stream()
                .filter(each -> !each.getKey().equals(node.id()))
                .map(Map.Entry::getValue)
                .toList();
        if (others.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        RoutingTable table = fleet.table();
        FleetLoop first = fleet.controlLoop();
        List<Node> standIns = table.active().stream()
                .filter(at -> !table.isOut(at) && others.stream().anyMatch(other -> other.hasWritten(at)))
                .toList();
        return settled(fleet, standIns)
                .thenComposeAsync(
                        done -> Stages.all(others.stream()
                                .peek(FailoverWrites::barIfUnknown)
                                .map(other -> forgetAtStandIns(fleet, other, standIns))
                                .toList()),
                        first.loop());
    }

    /** Forgets at a node what it had written for others that were back before it. */
    private CompletableFuture<Void> replayInvalidations(FleetLoop first, Node node) {
        FailoverWrites debt = debts.remove(node.id());
        if (debt == null) {
            return CompletableFuture.completedFuture(null);
        }
        return debt.forgetAll(first, node).whenComplete((done, problem) -> {
            if (problem != null) {
                debts.merge(node.id(), debt, (later, earlier) -> later.plus(earlier, node));
            }
        });
    }

    /** Forgets at all nodes what was written while this one was out, or remembers it for those that are out themselves. */
    private CompletableFuture<Void> forgetElsewhere(Fleet fleet, Node node) {
        FailoverWrites writes = written.get(node.id());
        if (writes == null) {
            return CompletableFuture.completedFuture(null);
        }
        RoutingTable table = fleet.table();
        FleetLoop first = fleet.controlLoop();
        List<Node> standIns = table.active().stream()
                .filter(at -> writes.hasWritten(at) && !table.isOut(at))
                .toList();
        return settled(fleet, standIns)
                .thenComposeAsync(done -> forgetAtStandIns(fleet, writes, standIns), first.loop())
                .thenComposeAsync(done -> writes.forgetAll(first, node), first.loop())
                .thenRun(() -> {
                    if (writes.isForgotten()) {
                        written.remove(node.id(), writes);
                    }
                });
    }

    /** Forgets at these stand-ins what was written for a node, then at those that were out or wrote meanwhile. */
    private CompletableFuture<Void> forgetAtStandIns(Fleet fleet, FailoverWrites writes, List<Node> standIns) {
        FleetLoop first = fleet.controlLoop();
        return Stages.all(standIns.stream().map(at -> writes.forget(first, at)).toList())
                .thenComposeAsync(done -> forgetWhereItWasOut(fleet, writes, standIns), first.loop());
    }

    /**
     * Remembers the keys of stand-ins that are out, for their own return, which takes note of it later than of their
     * being out no more; those that are back meanwhile forget them now.
     */
    private CompletableFuture<Void> forgetWhereItWasOut(Fleet fleet, FailoverWrites writes, List<Node> done) {
        RoutingTable now = fleet.table();
        FleetLoop first = fleet.controlLoop();
        List<CompletableFuture<Void>> back = new ArrayList<>();
        for (Node at : now.active()) {
            if (now.isOut(at)) {
                for (byte[] key : writes.writtenAt(at)) {
                    debts.computeIfAbsent(at.id(), any -> new FailoverWrites(at, life, clock))
                            .owes(at, key);
                }
            } else if (writes.hasWritten(at) && !done.contains(at)) {
                back.add(writes.forget(first, at));
            }
        }
        return Stages.all(back);
    }

    /** Is done when each event loop has the present table, and the replies to all that it sent to these nodes. */
    private static CompletableFuture<Void> settled(Fleet fleet, List<Node> nodes) {
        return fleet.inEachLoop(loop -> {
            RoutingTable unused = loop.table();
            return Stages.all(nodes.stream()
                    .flatMap(node -> loop.shared(node).stream())
                    .map(connection -> NodeClient.over(connection).ask("PING"))
                    .toList());
        });
    }
}
