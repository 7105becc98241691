package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.cluster.Database.SizedKey;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Moves slots key by key, by {@code CLUSTER SETSLOT} and {@code MIGRATE}, and closes slots that were left open. */
final class KeyMigration {
    /** So many small keys stop the source for about a millisecond. */
    private static final int KEYS = 100;

    private static final int SLOTS = 512;

    /** The keys of a slot can only be listed in one reply, which blocks the source. */
    private static final int MAX_CHECKED_KEYS = 1_000_000;

    private final Cluster cluster;
    private final Pace pace;
    private final TransferRetries retries;

    KeyMigration(Cluster cluster, Pace pace) {
        this.cluster = cluster;
        this.pace = pace;
        retries = new TransferRetries(cluster.clock());
    }

    /** Moves the first few of these slots. */
    void move(ClusterMember source, ClusterMember target, List<Integer> slots) {
        List<Integer> batch = slots.subList(0, Math.min(SLOTS, slots.size()));
        requireEpoch(source, target);
        long[] counts = Database.totalCounts(cluster, target.server(), batch);
        KeySender sender = new KeySender(cluster, source, target);
        for (int i = 0; i < batch.size(); i++) {
            pace.await();
            if (pace.isStopped()) {
                return;
            }
            int slot = batch.get(i);
            if (counts[i] > 0) {
                throw strayKeys(slot, source, target);
            }
            retries.attempt(source, target, () -> {
                requireMovable(slot, source, target, sender);
                set(target, slot, "IMPORTING " + source.id());
                finish(slot, source, target, sender);
            });
        }
    }

    /** Checks a slot before it opens. A key that has left cannot return, because a migrating source accepts no new keys. */
    private void requireMovable(int slot, ClusterMember source, ClusterMember target, KeySender sender) {
        long bytes = 0;
        for (Database database : Database.inUse(cluster, source.server())) {
            List<SizedKey> keys = database.measure(keys(slot, database, target, MAX_CHECKED_KEYS), 0);
            sender.probe(database, keys);
            bytes += keys.stream().mapToLong(SizedKey::bytes).sum();
        }
        if (bytes == 0) {
            return;
        }
        InfoReply memory = cluster.info(target.server(), "INFO memory");
        if ("noeviction".equals(memory.text("maxmemory_policy"))) {
            SlotPreflight.room(target.server(), memory, bytes).ifPresent(finding -> {
                throw new MoveException("slot " + slot + " cannot move: " + finding.text());
            });
        }
    }

    /** A target that has not heard of the source's epoch would take a lower one. The cluster would then undo the move, and lose the keys. */
    private void requireEpoch(ClusterMember source, ClusterMember target) {
        long needed = cluster.info(source.server(), "CLUSTER INFO").number("cluster_my_epoch");
        InfoReply known = cluster.info(target.server(), "CLUSTER INFO");
        if (known.number("cluster_current_epoch") < needed
                || Long.toString(needed).equals(known.text("cluster_my_epoch"))) {
            throw MoveException.retryable(target.server() + " has not caught up with the epoch of " + source.server());
        }
    }

    /** The target must be importing. */
    private void finish(int slot, ClusterMember source, ClusterMember target, KeySender sender) {
        set(source, slot, "MIGRATING " + target.id());
        for (Database database : Database.inUse(cluster, source.server())) {
            while (true) {
                List<Value> keys = keys(slot, database, target, Math.min(KEYS, pace.keysPerSecond()));
                if (keys.isEmpty()) {
                    break;
                }
                pace.await();
                sender.send(database, database.measure(keys, 0));
                pace.moved(0, keys.size());
            }
        }
        requirePrimary(source.server(), cluster.ask(source.server(), "ROLE"));
        set(target, slot, "NODE " + target.id());
        pace.moved(1, 0);
        set(source, slot, "NODE " + target.id());
    }

    /** Returns keys of a slot. Throws if the two nodes are in no state to transfer them. */
    private List<Value> keys(int slot, Database database, ClusterMember target, long max) {
        List<Value> replies = database.selected(
                () -> cluster.askAll(database.server(), List.of("CLUSTER GETKEYSINSLOT " + slot + " " + max, "ROLE")));
        List<Value> keys = Cluster.list(replies.get(0));
        if (!keys.isEmpty()) {
            requirePrimary(database.server(), replies.get(1));
            // If its SELECT failed, MIGRATE would write the keys to another database.
            database.missingAt(target.server()).ifPresent(problem -> {
                throw new MoveException(problem);
            });
        }
        return keys;
    }

    /** A source that has become a replica may be empty while it loads, so its role is read after the keys. */
    private static void requirePrimary(String source, Value role) {
        if (!role.toString().startsWith("[master")) {
            throw MoveException.retryable(source + " has become a replica");
        }
    }

    /** Closes an open slot. It stays with its owner if no key has left, and else goes to the node that has those keys. */
    void mend(int slot, ClusterSnapshot now, SlotGoal goal) {
        ClusterMember owner = now.owner(slot);
        Optional<String> peer =
                mark(slot, owner, now).filter(mark -> !mark.importing()).map(ClusterView.OpenSlot::peerId);
        List<ClusterMember> holders = new ArrayList<>();
        for (ClusterMember other : now.primaries()) {
            if (!other.equals(owner) && holdsKeys(slot, other, now)) {
                holders.add(other);
            }
        }
        if (holders.isEmpty()) {
            peer.ifPresent(id -> requireNotLost(slot, id, now, goal));
            set(owner, slot, "STABLE");
            return;
        }
        ClusterMember target = holders.get(0);
        // Only after a failover of the source may the owner know nothing of keys that have left. The mark then names
        // the old source.
        boolean failedOver = mark(slot, target, now)
                .filter(mark -> mark.importing() && !mark.peerId().equals(owner.id()))
                .isPresent();
        if (holders.size() > 1 || (peer.isEmpty() && !failedOver)) {
            throw strayKeys(slot, owner, target);
        }
        set(owner, slot, "MIGRATING " + target.id());
        set(target, slot, "IMPORTING " + owner.id());
        requireEpoch(owner, target);
        retries.attempt(owner, target, () -> finish(slot, owner, target, new KeySender(cluster, owner, target)));
    }

    /** A node without keys of the slot loses its mark. It is counted again, because a client may have written just before. */
    private boolean holdsKeys(int slot, ClusterMember node, ClusterSnapshot now) {
        if (mark(slot, node, now).isPresent()) {
            // A node that imports a slot does not hear of its new owner, and may then refuse all commands.
            set(node, slot, "NODE " + now.owner(slot).id());
            if (count(slot, node) == 0) {
                set(node, slot, "STABLE");
            }
        }
        return count(slot, node) > 0;
    }

    /** A target that has neither an answer nor a successor may have keys of the slot. */
    private static void requireNotLost(int slot, String targetId, ClusterSnapshot now, SlotGoal goal) {
        String owner = now.owner(slot).server();
        String target = now.answerOf(owner)
                .flatMap(view -> view.withId(targetId))
                .map(ClusterMember::server)
                .orElse(targetId);
        if (now.withId(targetId).isEmpty() && goal.primary(target, now).equals(target)) {
            throw MoveException.retryable("slot " + slot + " is on its way to " + target
                    + ", which does not answer: start it again, or give up the keys that it has with CLUSTER SETSLOT "
                    + slot + " STABLE at " + owner);
        }
    }

    private static Optional<ClusterView.OpenSlot> mark(int slot, ClusterMember node, ClusterSnapshot now) {
        return now.answerOf(node.server()).stream()
                .flatMap(view -> view.open().stream())
                .filter(mark -> mark.slot() == slot)
                .findFirst();
    }

    private long count(int slot, ClusterMember node) {
        return Database.totalCounts(cluster, node.server(), List.of(slot))[0];
    }

    private MoveException strayKeys(int slot, ClusterMember owner, ClusterMember holder) {
        List<String> names = Database.inUse(cluster, holder.server()).stream()
                .flatMap(database -> database.keys(List.of(slot), 3).stream()
                        .map(key -> Wording.quoted(key.toString()) + " in database " + database.index()))
                .limit(3)
                .toList();
        return new MoveException(holder.server() + " has keys of slot " + slot + ", such as " + String.join(", ", names)
                + ", but " + owner.server()
                + " owns that slot: they may be old values, so delete or keep them as docs/cluster-moves.md says");
    }

    private void set(ClusterMember node, int slot, String state) {
        cluster.ask(node.server(), "CLUSTER SETSLOT " + slot + " " + state);
    }
}
