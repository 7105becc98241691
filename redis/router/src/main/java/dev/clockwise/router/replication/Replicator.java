package dev.clockwise.router.replication;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.fleet.ReplicaSet;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the keys of one event loop's commands from their primaries to their replicas (K2 to K7). The keys of one turn are
 * taken together, behind their commands. A command is never sent again: after a failure, its key is taken again. Used in that loop.
 */
public final class Replicator implements TableWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);

    /** A server that refuses for a lasting reason is failed over within the time of these attempts. */
    private static final int MOST_REFUSALS = 6;

    private static final long MOST_BYTES = 32 << 20;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final CompletableFuture<?> ENTERED = CompletableFuture.completedFuture(null);

    /** Hears once of the end of each copy. */
    public interface Waiter {

        /** All replicas have the key, and so many of them are in sync. */
        void copied(int replicas);

        /** The replicas may lack the key. */
        void failed(String why);
    }

    /** Where a command runs, and under which version. */
    public record Run(Membership under, Holder primary, RedisProtocol protocol, CompletableFuture<?> entry) {}

    /** The keys that are taken over one connection at the end of this turn. */
    private record Batch(Run run, NodeConnection connection, Map<Value.Text, Slot> slots) {}

    private final FleetLoop loop;
    private final ReplicationMeter meter;
    private final Runnable onNewerVersion;
    private final LargeKeys largeKeys;
    private final long mostBytes;
    private final long patience;
    private final ReplicaSet set = new ReplicaSet();
    private final Runnable flush = this::flush;

    private final Map<NodeConnection, Batch> batches = new LinkedHashMap<>();

    /** For each node, its holder, and whether it has answered the entry of the present version. */
    private final IdentityHashMap<Node, Holder> holders = new IdentityHashMap<>();

    private final Set<String> entered = new HashSet<>();
    private long version = -1;

    /** These wait for a new table, or for their next attempt. */
    private List<Copy> stalled = new ArrayList<>();

    private long timers;
    private long timerNanos = Long.MAX_VALUE;
    private long bytes;
    private long countedBytes;
    private boolean dropping;

    /** {@code onNewerVersion} runs when a server has seen a version that this loop lacks. */
    public Replicator(FleetLoop loop, ReplicationMeter meter, Runnable onNewerVersion) {
        this.loop = loop;
        this.meter = meter;
        this.onNewerVersion = onNewerVersion;
        this.largeKeys = new LargeKeys(loop, meter);
        this.mostBytes = Math.min(MOST_BYTES, loop.memory().bound() / 8);
        NodeOptions nodes = loop.options().nodes();
        // A silent node is failed over after one timeout for its reply and a few for connects.
        this.patience = nodes.replyTimeout()
                .plus(nodes.connectTimeout().multipliedBy(5))
                .toNanos();
        loop.watch(this);
    }

    /** The sizes of the keys that it has copied. */
    public LargeKeys largeKeys() {
        return largeKeys;
    }

    /** Refuses a further command while too many keys wait for their replicas. */
    public void requireRoom() {
        if (bytes > mostBytes) {
            throw new RefusedException("OVERLOADED " + bytes + " bytes of keys wait for their replicas, and "
                    + mostBytes + " may: nothing was sent; try again later");
        }
    }

    /** Returns a replica of one of these keys that is at its {@code maxmemory}; null if there is none. */
    public @Nullable Holder fullReplica(Membership under, List<byte[]> keys) {
        for (int k = 0; k < keys.size() && meter.conditions.isAnyFull(); k++) {
            set.load(under, keys.get(k));
            for (int i = 0; i < set.size(); i++) {
                Holder holder = set.holder(i);
                if (holder.takesWrites() && !holder.equals(set.primary()) && meter.conditions.isFull(holder)) {
                    return holder;
                }
            }
        }
        return null;
    }

    /** Whether there is room for copies that no client waits for. */
    public boolean hasSpareRoom() {
        return bytes < mostBytes / 2;
    }

    /** K2. Call it just before a command is sent on a connection of its own. */
    public Run enter(NodeConnection connection, Membership under) {
        if (under.version() != version) {
            version = under.version();
            entered.clear();
            holders.clear();
        }
        Holder primary = holders.computeIfAbsent(
                connection.node(), node -> Objects.requireNonNull(under.at(MovingKeys.server(node))));
        if (entered.contains(primary.server())) {
            return new Run(under, primary, connection.protocol(), ENTERED);
        }
        CompletableFuture<?> entry = NodeScript.enter(NodeClient.over(connection), under, primary)
                .handle((report, problem) -> {
                    if (problem != null && !StepException.of(problem).refusesOlderCopies()) {
                        throw StepException.at(primary, problem);
                    }
                    return version == under.version() && entered.add(primary.server());
                });
        return new Run(under, primary, connection.protocol(), entry);
    }

    /** Copies a key of a command that has its reply. */
    public void copyAfter(Run run, byte[] key, Waiter waiter) {
        stalled.add(open(run, key, waiter));
        retryIn(0);
    }

    /** Copies a key of a command that is sent on this shared connection next, in this turn. */
    public void copyBehind(NodeConnection connection, Membership under, byte[] key, Waiter waiter) {
        Batch batch = batch(connection, under);
        add(batch, open(batch.run(), key, waiter));
    }

    private Copy open(Run run, byte[] key, Waiter waiter) {
        Copy copy = new Copy(key, run, waiter, loop.flush().nanoTime() + patience);
        bytes += copy.bytes();
        return copy;
    }

    private Batch batch(NodeConnection connection, Membership under) {
        Batch batch = batches.get(connection);
        if (batch == null || batch.run().under().version() != under.version()) {
            Batch older = batch;
            batch = new Batch(enter(connection, under), connection, new LinkedHashMap<>());
            if (batches.isEmpty()) {
                loop.flush().beforeFlush(flush);
            }
            batches.put(connection, batch);
            if (older != null) {
                loop.loop().execute(() -> take(older));
            }
        }
        return batch;
    }

    private void add(Batch batch, Copy copy) {
        Slot slot = batch.slots().computeIfAbsent(new Value.Text(copy.key), key -> new Slot(key.bytes()));
        copy.twin = slot.first;
        slot.first = copy;
    }

    private void flush() {
        List<Batch> due = List.copyOf(batches.values());
        batches.clear();
        due.forEach(this::take);
        count();
    }

    private void count() {
        meter.openBytes.add(bytes - countedBytes);
        countedBytes = bytes;
    }

    private void take(Batch batch) {
        Membership under = batch.run().under();
        new Transfer(under, batch.run().primary(), target -> link(under, target), set, false, meter.conditions)
                .run(
                        NodeClient.over(batch.connection()),
                        new ArrayList<>(batch.slots().values()));
    }

    private NodeClient link(Membership under, Holder target) {
        RoutingTable now = loop.table();
        if (now.version() != under.version() && !now.has(Endpoint.of(target.node()))) {
            return words -> CompletableFuture.failedFuture(new StepException(StepException.Kind.AGAIN, "it has left"));
        }
        return NodeClient.over(loop.to(target.node()));
    }

    /** One key of a batch, with all commands that have used it. */
    private final class Slot extends Transfer.Item {

        @Nullable
        Copy first;

        Slot(byte[] key) {
            super(key);
        }

        @Override
        void copied(int replicas, int size) {
            meter.keys.increment();
            meter.bytes.add(size);
            largeKeys.saw(key, size);
            for (Copy copy = first; copy != null; copy = copy.twin) {
                end(copy, replicas);
            }
        }

        @Override
        void failed(Throwable cause) {
            StepException problem = StepException.of(cause);
            for (Copy copy = first; copy != null; copy = copy.twin) {
                copy.problem = problem.text();
                copy.needs = Math.max(copy.needs, problem.version());
                if (problem.kind() == StepException.Kind.REFUSED) {
                    refused(copy);
                } else {
                    stalled.add(copy);
                }
            }
            boolean atOnce = problem.kind() == StepException.Kind.AGAIN || problem.kind() == StepException.Kind.NEWER;
            retryIn(atOnce ? 0 : RETRY_NANOS);
        }
    }

    private void refused(Copy copy) {
        copy.notBefore = loop.nanoTime() + copy.refusals * REPAIR_NANOS;
        if (copy.refusals++ > 0) {
            giveUp(copy, copy.problem);
        }
        if (copy.refusals < MOST_REFUSALS) {
            stalled.add(copy);
        } else {
            drop(
                    copy,
                    "key " + Wording.key(copy.key, 0, copy.key.length) + " cannot be copied to its replicas ("
                            + copy.problem + ")");
        }
    }

    private void end(Copy copy, int replicas) {
        bytes -= copy.bytes();
        if (!copy.entry.isDone() || copy.entry.isCompletedExceptionally()) {
            giveUp(copy, "its primary did not take the topology's version");
        }
        Waiter waiter = copy.waiter;
        if (waiter != null) {
            waiter.copied(replicas);
        }
        if (bytes == 0) {
            dropping = false;
            count();
        }
    }

    /** The waiter gets an error. */
    private void giveUp(Copy copy, String why) {
        Waiter waiter = copy.waiter;
        if (waiter != null) {
            copy.waiter = null;
            meter.unconfirmed.increment();
            waiter.failed(why);
        }
    }

    @Override
    public void changed(RoutingTable now) {
        if (!stalled.isEmpty()) {
            retryIn(0);
        }
    }

    /** One timer counts: the one with the shortest delay since the last retry. */
    private void retryIn(long nanos) {
        if (nanos < timerNanos) {
            timerNanos = nanos;
            long timer = ++timers;
            Runnable task = () -> {
                if (timer == timers && !loop.isClosed()) {
                    retry();
                }
            };
            if (nanos == 0) {
                loop.loop().execute(task);
            } else {
                loop.after(nanos, task);
            }
        }
    }

    private void retry() {
        RoutingTable table = loop.table();
        timerNanos = Long.MAX_VALUE;
        List<Copy> due = stalled;
        stalled = new ArrayList<>();
        long now = loop.nanoTime();
        due.forEach(copy -> retry(copy, table, now));
        if (stalled.stream().anyMatch(copy -> copy.needs > table.version())) {
            onNewerVersion.run();
        }
        if (!stalled.isEmpty()) {
            retryIn(stalled.stream().anyMatch(copy -> copy.waiter != null) ? RETRY_NANOS : REPAIR_NANOS);
        }
        count();
    }

    /** K7. */
    private void retry(Copy copy, RoutingTable table, long now) {
        Membership under = table.membership();
        if (under == null) {
            endUnreplicated(copy, table);
            return;
        }
        Holder primary = set.load(under, copy.key).primary();
        Holder unreachable = set.unreachable(under);
        boolean sameHistory = under.version() - copy.under.version() <= 1 || set.hasPrimarySince(copy.under.version());
        if (primary == null || !primary.server().equals(copy.primary.server()) || !sameHistory) {
            giveUp(copy, "its primary has changed");
        } else if (set.inSync() < loop.options().replication().quorum(set.copies())) {
            giveUp(copy, "too few copies are in sync");
        } else if (unreachable != null && !under.isPatient()) {
            giveUp(copy, unreachable + " is down (" + under.cause(unreachable) + ")");
        } else if (now - copy.deadline > 0) {
            giveUp(copy, copy.problem);
        }
        copy.under = under;
        if (copy.waiter == null && !hasSpareRoom()) {
            drop(copy, "too many unconfirmed keys wait for their replicas, and the router forgets some");
        } else if (primary == null
                || unreachable != null
                || copy.needs > under.version()
                || (copy.refusals > 0 && now - copy.notBefore < 0)) {
            stalled.add(copy);
        } else {
            copy.primary = primary;
            NodeConnection connection = loop.to(primary.node(), copy.protocol);
            if (copy.refusals == 0) {
                add(batch(connection, under), copy);
            } else {
                Batch alone = new Batch(enter(connection, under), connection, new LinkedHashMap<>());
                add(alone, copy);
                take(alone);
            }
        }
    }

    /** Replication has ended, or the move that began it was cancelled. */
    private void endUnreplicated(Copy copy, RoutingTable table) {
        Node owner = Planner.ownerOf(table, copy.key);
        if (table.version() != copy.under.version() + 1
                || !MovingKeys.server(owner).equals(copy.primary.server())) {
            giveUp(copy, "its owner may have changed");
        }
        end(copy, 0);
    }

    private void drop(Copy copy, String why) {
        if (!dropping) {
            LOG.warn("{}: when that is mended and all nodes are in sync, run clockwise audit --repair", why);
        }
        end(copy, 0);
        dropping = true;
    }
}
