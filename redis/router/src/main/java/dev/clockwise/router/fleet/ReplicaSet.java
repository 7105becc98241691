package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Outage;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The holders of one key: its preference list, and behind that the holders that a move adds. It is loaded for one key after
 * another, and allocates nothing unless there is an outage. Not thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class ReplicaSet {
    private static final ThreadLocal<ReplicaSet> PER_THREAD = ThreadLocal.withInitial(ReplicaSet::new);

    private static final Comparator<Member> BY_RECENCY =
            Comparator.comparingLong(entry -> entry.missing() == Member.Missing.ALL ? -1 : entry.since());

    private Node[] nodes = {};
    private Node[] nextNodes = {};
    private Holder[] holders = {};
    private int size;

    /** The holders before this index have the key under the present topology. */
    private int present;

    /** The index of the primary, or {@link #present} if no holder is in sync. */
    private int primary;

    private int inSync;

    private @Nullable Outage outage;

    /** Loads the key that is the first {@code length} bytes of an array. */
    public ReplicaSet load(Membership membership, byte[] key, int length) {

        if (nodes.length != membership.replicas || nextNodes.length != membership.nextReplicas) {
            nodes = new Node[membership.replicas];
            nextNodes = new Node[membership.nextReplicas];
            holders = new Holder[nodes.length + nextNodes.length];
        }
        present = membership.placement.owners(key, 0, length, nodes);
        primary = present;
        inSync = 0;
        for (int i = present - 1; i >= 0; i--) {
            holders[i] = Objects.requireNonNull(membership.byId.get(nodes[i].id()));
            if (holders[i].isInSync()) {
                primary = i;
                inSync++;
            }
        }
        outage = membership.section().outages().isEmpty()
                ? null
                : membership
                        .section()
                        .outageOf(Arrays.stream(nodes, 0, present).map(Node::id).toList())
                        .orElse(null);
        if (outage != null) {
            primary = present;
            inSync = 0;
        }
        size = present;
        int coming = membership.next == null ? 0 : membership.next.owners(key, 0, length, nextNodes);
        for (int i = 0; i < coming; i++) {
            Holder holder = Objects.requireNonNull(membership.byNextId.get(nextNodes[i].id()));
            if (indexOf(holder) < 0) {
                holders[size++] = holder;
            }
        }
        return this;
    }

    /** Loads a key. */
    public ReplicaSet load(Membership membership, byte[] key) {
        return load(membership, key, key.length);
    }

    /** How many holders there are, with those that a move adds. */
    public int size() {
        return size;
    }

    /** How many the present topology gives the key. They come first. */
    public int copies() {
        return present;
    }

    /** The holder at an index. */
    public Holder holder(int index) {
        return holders[index];
    }

    /** The index of a holder; negative if it does not hold the key. */
    public int indexOf(Holder holder) {
        for (int i = 0; i < size; i++) {
            if (holders[i].server().equals(holder.server())) {
                return i;
            }
        }
        return -1;
    }

    /** The first holder that is in sync; null if the key has no in-sync copy. */
    public @Nullable Holder primary() {
        return primary == present ? null : holders[primary];
    }

    /** How many copies are in sync, with the primary's. */
    public int inSync() {
        return inSync;
    }

    /** Whether the holder at an index gets the key's writes, but may lack the key. */
    public boolean isRefilled(int index) {
        return holders[index].takesWrites() && (index >= present || !holders[index].isInSync() || outage != null);
    }

    /** Returns the outage that has left the key without an in-sync copy; null if there is none. */
    public @Nullable Outage outage() {
        return outage;
    }

    /** Returns the primary, or else a last holder that has kept its data; null if there is none. Joining ones come first. */
    public @Nullable Holder completeCopy() {
        Outage cause = outage;
        return cause == null
                ? primary()
                : Arrays.stream(holders, 0, present)
                        .filter(holder -> cause.hasCompleteCopy(holder.member()))
                        .max(Comparator.comparing(Holder::takesWrites))
                        .orElse(null);
    }

    /** Returns the holder with data that was in sync last, among those that take writes; null if none takes writes. */
    public @Nullable Holder bestCopy() {
        return Arrays.stream(holders, 0, present)
                .filter(Holder::takesWrites)
                .max(Comparator.comparing(this::entryOf, BY_RECENCY))
                .orElse(null);
    }

    /** Returns the entry that tells how current a holder's copy of this key is. */
    public Member entryOf(Holder holder) {
        return outage == null
                ? holder.member()
                : outage.member(holder.member().id()).orElseThrow();
    }

    /** Returns the node that serves a channel of this name: the first in-sync holder, or else the owner. */
    public Holder channelHolder() {
        for (int i = 0; i < present; i++) {
            if (holders[i].isInSync()) {
                return holders[i];
            }
        }
        return holders[0];
    }

    /** Whether the primary must note the key for a holder that is out of sync. */
    public boolean needsHint() {
        for (int i = 0; i < present; i++) {
            if (!holders[i].takesWrites() && holders[i].member().missing() == Member.Missing.HINTED) {
                return true;
            }
        }
        return false;
    }

    /** Whether a holder is about to replace the primary. */
    public boolean awaitsPromotion() {
        for (int i = 0; i < primary; i++) {
            if (holders[i].member().state() == Member.State.PROMOTING) {
                return true;
            }
        }
        return false;
    }

    /** A holder that must get the key's writes, and that this router does not reach; null if there is none. */
    public @Nullable Holder unreachable(Membership membership) {
        for (int i = 0; i < size; i++) {
            if (holders[i].takesWrites() && !membership.reaches(holders[i])) {
                return holders[i];
            }
        }
        return null;
    }

    /** Returns the first holder that is in sync and reachable, other than {@code avoided}; null if there is none. */
    public @Nullable Holder reader(Membership membership, Node avoided) {
        for (int i = primary; i < present; i++) {
            if (holders[i].isInSync()
                    && membership.reaches(holders[i])
                    && !holders[i].node().equals(avoided)) {
                return holders[i];
            }
        }
        return null;
    }

    /** Whether the primary has been the key's primary in every version from this one on. */
    public boolean hasPrimarySince(long version) {
        for (int i = 0; i <= primary && i < present; i++) {
            if (holders[i].member().since() > version) {
                return false;
            }
        }
        return primary < present;
    }

    /** Returns this thread's reusable instance. Its content is valid until the next {@code load}. */
    public static ReplicaSet threadLocal() {
        return PER_THREAD.get();
    }
}
