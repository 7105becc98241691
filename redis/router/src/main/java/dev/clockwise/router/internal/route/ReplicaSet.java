package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Outage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The holders of one key, that is, the servers that store a copy of it: the key's preference list, followed by any
 * servers that a move adds. An instance is reused for successive keys. It allocates nothing except during an outage (a
 * failover that may have left some keys without an in-sync copy). Not thread-safe.
 */
public final class ReplicaSet {
    private static final ThreadLocal<ReplicaSet> PER_THREAD = ThreadLocal.withInitial(ReplicaSet::new);

    private static final Comparator<Member> BY_RECENCY =
            Comparator.comparingLong(entry -> entry.missing() == Member.Missing.ALL ? -1 : entry.since());

    private Node[] nodes = {};
    private Node[] nextNodes = {};
    private Holder[] holders = {};
    private int size;

    /** The number of holders in the current topology. */
    private int currentCount;

    /** The index of the primary, or {@link #currentCount} if no holder is in sync. */
    private int primaryIndex;

    private int inSyncCount;

    private @Nullable Outage outage;

    /** Loads the holders of the key in the first {@code length} bytes of an array, and returns this instance. */
    public ReplicaSet load(Membership membership, byte[] key, int length) {

        if (nodes.length != membership.replicas || nextNodes.length != membership.nextReplicas) {
            nodes = new Node[membership.replicas];
            nextNodes = new Node[membership.nextReplicas];
            holders = new Holder[nodes.length + nextNodes.length];
        }
        currentCount = membership.placement.advanced().owners(key, 0, length, nodes);
        primaryIndex = currentCount;
        inSyncCount = 0;
        for (int i = currentCount - 1; i >= 0; i--) {
            holders[i] = membership.holderOf(nodes[i]);
            if (holders[i].isInSync()) {
                primaryIndex = i;
                inSyncCount++;
            }
        }
        outage = membership.replicationState().outages().isEmpty()
                ? null
                : membership
                        .replicationState()
                        .outageOf(Arrays.stream(nodes, 0, currentCount)
                                .map(Node::id)
                                .toList())
                        .orElse(null);
        if (outage != null) {
            primaryIndex = currentCount;
            inSyncCount = 0;
        }
        size = currentCount;
        int nextCount = membership.nextPlacement == null
                ? 0
                : membership.nextPlacement.advanced().owners(key, 0, length, nextNodes);
        for (int i = 0; i < nextCount; i++) {
            Holder holder = membership.nextHolderOf(nextNodes[i]);
            if (indexOf(holder) < 0) {
                holders[size++] = holder;
            }
        }
        return this;
    }

    /** Loads the holders of a key, and returns this instance. */
    public ReplicaSet load(Membership membership, byte[] key) {
        return load(membership, key, key.length);
    }

    /** Returns the number of holders, including those that a move adds. */
    public int size() {
        return size;
    }

    /** Returns the number of holders in the current topology. They come first. */
    public int copyCount() {
        return currentCount;
    }

    public Holder holder(int index) {
        return holders[index];
    }

    /** Returns the index of a holder, or -1 if it does not hold the key. */
    public int indexOf(Holder holder) {
        for (int i = 0; i < size; i++) {
            if (holders[i].server().equals(holder.server())) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the first in-sync holder, or null if the key has no in-sync copy. */
    public @Nullable Holder primary() {
        return primaryIndex == currentCount ? null : holders[primaryIndex];
    }

    /** Returns the number of in-sync copies, including the primary. */
    public int inSyncCount() {
        return inSyncCount;
    }

    /** Returns whether the holder at an index receives new writes but may lack the key's existing value. */
    public boolean needsResync(int index) {
        return holders[index].receivesWrites()
                && (index >= currentCount || !holders[index].isInSync() || outage != null);
    }

    /** Returns the outage that has left the key without an in-sync copy; null if there is none. */
    public @Nullable Outage outage() {
        return outage;
    }

    /**
     * Returns the primary. During an outage, returns one of the last in-sync holders that still has its data,
     * preferably a rejoining one, or null if no such holder exists.
     */
    public @Nullable Holder completeCopy() {
        Outage currentOutage = outage;
        return currentOutage == null
                ? primary()
                : Arrays.stream(holders, 0, currentCount)
                        .filter(holder -> currentOutage.hasCompleteCopy(holder.member()))
                        .max(Comparator.comparing(Holder::receivesWrites))
                        .orElse(null);
    }

    /** Returns the holder with the most recent data among those that receive writes, or null if there is none. */
    public @Nullable Holder bestCopy() {
        return Arrays.stream(holders, 0, currentCount)
                .filter(Holder::receivesWrites)
                .max(Comparator.comparing(this::entryOf, BY_RECENCY))
                .orElse(null);
    }

    /** Returns the member entry that describes how current a holder's copy of this key is. */
    public Member entryOf(Holder holder) {
        return outage == null
                ? holder.member()
                : outage.member(holder.member().id()).orElseThrow();
    }

    /**
     * Returns the holder that serves the Pub/Sub channel with the same name as the key: the first in-sync holder, or
     * else the owner.
     */
    public Holder channelHolder() {
        for (int i = 0; i < currentCount; i++) {
            if (holders[i].isInSync()) {
                return holders[i];
            }
        }
        return holders[0];
    }

    /**
     * Returns whether the primary must record the key's name, so that it can be copied to an out-of-sync holder later
     * (hinted handoff).
     */
    public boolean needsHint() {
        for (int i = 0; i < currentCount; i++) {
            if (!holders[i].receivesWrites() && holders[i].member().missing() == Member.Missing.HINTED) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a holder is about to replace the primary. */
    public boolean awaitsPromotion() {
        for (int i = 0; i < primaryIndex; i++) {
            if (holders[i].member().state() == Member.State.PROMOTING) {
                return true;
            }
        }
        return false;
    }

    /** Returns a holder that must receive the key's writes but is unreachable from this router, or null. */
    public @Nullable Holder firstUnreachable(Membership membership) {
        for (int i = 0; i < size; i++) {
            if (holders[i].receivesWrites() && !membership.isReachable(holders[i])) {
                return holders[i];
            }
        }
        return null;
    }

    /** Returns whether the key may have been written after a failover that this router has missed. */
    public boolean mayBeStale(Membership membership) {
        for (int i = 0; i < currentCount; i++) {
            if (membership.unconfirmedServers().contains(holders[i].server())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the first holder other than {@code excluded} that is in sync and reachable, or null if there is none. */
    public @Nullable Holder selectReadNode(Membership membership, Node excluded) {
        for (int i = primaryIndex; i < currentCount; i++) {
            if (holders[i].isInSync()
                    && membership.isReachable(holders[i])
                    && !holders[i].node().equals(excluded)) {
                return holders[i];
            }
        }
        return null;
    }

    /** Returns a new, mutable list of the nodes that are in sync and reachable. */
    public List<Node> readableNodes(Membership membership) {
        List<Node> readable = new ArrayList<>(currentCount);
        for (int i = primaryIndex; i < currentCount; i++) {
            if (holders[i].isInSync() && membership.isReachable(holders[i])) {
                readable.add(holders[i].node());
            }
        }
        return readable;
    }

    /** Returns whether the key has had the same primary in every version since the given one. */
    public boolean hasSamePrimarySince(long version) {
        for (int i = 0; i <= primaryIndex && i < currentCount; i++) {
            if (holders[i].member().since() > version) {
                return false;
            }
        }
        return primaryIndex < currentCount;
    }

    /** Returns this thread's reusable instance. Its content is valid until the next {@code load}. */
    public static ReplicaSet threadLocal() {
        return PER_THREAD.get();
    }
}
