package dev.clockwise.mover.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Moves slots key by key, by {@code CLUSTER SETSLOT} and {@code MIGRATE}, and closes slots that were left open. */
final class KeyMigration {
    /** So many small keys stop the source for about a millisecond. */
    private static final int KEYS = 100;

    private static final int SLOTS = 512;
    private static final long MIGRATE_MILLIS = 10_000;
    private static final String NODE_TIMEOUT = "cluster-node-timeout";

    private final Cluster cluster;
    private final Pace pace;
    private final Map<String, Long> timeouts = new HashMap<>();

    KeyMigration(Cluster cluster, Pace pace) {
        this.cluster = cluster;
        this.pace = pace;
    }

    /** Moves the first few of these slots. */
    void move(ClusterMember source, ClusterMember target, List<Integer> slots) {
        List<Integer> batch = slots.subList(0, Math.min(SLOTS, slots.size()));
        requireEpoch(source, target);
        List<Long> counts = cluster.counts(target.server(), batch);
        for (int i = 0; i < batch.size(); i++) {
            pace.await();
            if (pace.isStopped()) {
                return;
            }
            if (counts.get(i) > 0) {
                throw strayKeys(batch.get(i), source, target);
            }
            set(target, batch.get(i), "IMPORTING " + source.id());
            finish(batch.get(i), source, target);
        }
    }

    /** A target that has not heard of the source's epoch would take a lower one. The cluster would then undo the move, and lose the keys. */
    private void requireEpoch(ClusterMember source, ClusterMember target) {
        long needed =
                Long.parseLong(cluster.fields(source.server(), "CLUSTER INFO").getOrDefault("cluster_my_epoch", "0"));
        Map<String, String> known = cluster.fields(target.server(), "CLUSTER INFO");
        if (Long.parseLong(known.getOrDefault("cluster_current_epoch", "0")) < needed
                || Long.toString(needed).equals(known.get("cluster_my_epoch"))) {
            throw MoveException.retryable(target.server() + " has not caught up with the epoch of " + source.server());
        }
    }

    /** The target must be importing. */
    private void finish(int slot, ClusterMember source, ClusterMember target) {
        set(source, slot, "MIGRATING " + target.id());
        for (List<Value> keys = keys(slot, source); !keys.isEmpty(); keys = keys(slot, source)) {
            pace.await();
            // A command that waits at a stopped source may run after its failover. Without REPLACE it overwrites
            // nothing.
            Value reply = migrate(keys, source, target, "");
            if (reply.toString().contains("BUSYKEY")) {
                reply = migrate(keys, source, target, " REPLACE");
            }
            Cluster.checked(source.server(), "MIGRATE to " + target.server(), reply);
            pace.moved(0, keys.size());
        }
        set(target, slot, "NODE " + target.id());
        pace.moved(1, 0);
        set(source, slot, "NODE " + target.id());
    }

    /** A source that has become a replica may be empty while it loads, so its role is read behind the keys. */
    private List<Value> keys(int slot, ClusterMember source) {
        long most = Math.min(KEYS, pace.keysPerSecond());
        List<Value> replies =
                cluster.askAll(source.server(), List.of("CLUSTER GETKEYSINSLOT " + slot + " " + most, "ROLE"));
        if (!replies.get(1).toString().startsWith("[master")) {
            throw MoveException.retryable(source.server() + " has become a replica");
        }
        return Cluster.list(replies.get(0));
    }

    private Value migrate(List<Value> keys, ClusterMember source, ClusterMember target, String option) {
        NodeAddress address = NodeAddress.of(cluster.address().node(target.server()));
        String host = target.ip().isEmpty() ? address.host() : target.ip();
        // The word between the two spaces is the empty key, which stands for KEYS.
        List<byte[]> command = new ArrayList<>(
                Cluster.words("MIGRATE " + host + " " + target.port() + "  0 " + timeout(source) + option));
        if (address.password() != null) {
            Stream.of("AUTH2", Objects.requireNonNullElse(address.user(), "default"), address.password())
                    .forEach(word -> command.add(word.getBytes(UTF_8)));
        }
        command.addAll(Cluster.words("KEYS"));
        keys.forEach(key -> command.add(Cluster.bytes(key)));
        return cluster.attempt(source.server(), command);
    }

    /** A source stands still while its target is silent. The cluster must not take it for dead meanwhile. */
    private long timeout(ClusterMember source) {
        return timeouts.computeIfAbsent(source.server(), server -> {
            Value setting = Cluster.map(cluster.attempt(server, Cluster.words("CONFIG GET " + NODE_TIMEOUT)))
                    .get(NODE_TIMEOUT);
            return Math.min(MIGRATE_MILLIS, Long.parseLong(Objects.toString(setting, "15000")) / 2);
        });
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
        finish(slot, owner, target);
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
        return cluster.counts(node.server(), List.of(slot)).get(0);
    }

    private MoveException strayKeys(int slot, ClusterMember owner, ClusterMember holder) {
        List<String> names = Cluster.list(cluster.ask(holder.server(), "CLUSTER GETKEYSINSLOT " + slot + " 3")).stream()
                .map(key -> Wording.quoted(key.toString()))
                .toList();
        return new MoveException(holder.server() + " has keys of slot " + slot + ", such as " + String.join(", ", names)
                + ", but " + owner.server()
                + " owns that slot: they may be old values, so delete or keep them as docs/cluster-moves.md says");
    }

    private void set(ClusterMember node, int slot, String state) {
        cluster.ask(node.server(), "CLUSTER SETSLOT " + slot + " " + state);
    }
}
