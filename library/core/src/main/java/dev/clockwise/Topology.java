package dev.clockwise;

import dev.clockwise.internal.placement.NodeSettings;
import dev.clockwise.placement.RingRule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of nodes, the rule that places keys on them, and an epoch that increases with each change.
 *
 * <p>Nodes are sorted by id ({@link Node#ID_ORDER}), so the order in which they are supplied never matters. A change
 * costs O(nodes) and does not build a placement; see {@link Placement#of}. Thread-safe.
 */
public final class Topology {

    /** The maximum replication factor. */
    public static final int MAX_REPLICAS = 64;

    /** The maximum number of Redis databases. */
    public static final int MAX_DATABASES = 256;

    private static final Comparator<Node> BY_ID = Comparator.comparing(Node::id, Node.ID_ORDER);

    private final long epoch;
    private final PlacementRule rule;
    private final @Nullable Sharding sharding;
    private final int replicas;
    private final int databases;
    private final boolean cache;
    private final List<Node> nodes;
    private final LazyFingerprint placementFingerprint = new LazyFingerprint(this::computePlacementFingerprint);

    private Topology(
            long epoch,
            PlacementRule rule,
            @Nullable Sharding sharding,
            int replicas,
            int databases,
            boolean cache,
            List<Node> nodes) {
        this.epoch = epoch;
        this.rule = rule;
        this.sharding = sharding;
        this.replicas = replicas;
        this.databases = databases;
        this.cache = cache;
        this.nodes = nodes;
    }

    /** Creates a topology that uses the default ring, at epoch 1 with one copy of each key. */
    public static Topology of(Node... nodes) {
        return of(RingRule.NATIVE, Arrays.asList(nodes));
    }

    /**
     * Creates a topology at epoch 1 with one copy of each key.
     *
     * @throws IllegalArgumentException if two nodes have the same id
     */
    public static Topology of(PlacementRule rule, Node... nodes) {
        return of(rule, Arrays.asList(nodes));
    }

    /**
     * Creates a topology at epoch 1 with one copy of each key.
     *
     * @throws IllegalArgumentException if two nodes have the same id
     */
    public static Topology of(PlacementRule rule, Collection<Node> nodes) {
        List<Node> sorted = new ArrayList<>(nodes);
        sorted.sort(BY_ID);
        for (int i = 0; i < sorted.size(); i++) {
            Node node = sorted.get(i);
            requireNotNone(node);
            if (i > 0 && node.id().equals(sorted.get(i - 1).id())) {
                throw new IllegalArgumentException("node ids must be distinct (" + Node.quoted(node.id())
                        + " was given twice): rename or drop one");
            }
        }
        return new Topology(1, rule, null, 1, 1, false, List.copyOf(sorted));
    }

    /**
     * Returns a copy with the node added and the epoch incremented.
     *
     * @throws IllegalArgumentException if a node with that id already exists
     */
    public Topology plus(Node node) {
        if (binarySearch(node.id()) >= 0) {
            throw new IllegalArgumentException("node " + Node.quoted(node.id())
                    + " is already in the topology: use with() to change it; the topology is unchanged");
        }
        requireNotNone(node);
        List<Node> updated = new ArrayList<>(nodes.size() + 1);
        updated.addAll(nodes);
        updated.add(-binarySearch(node.id()) - 1, node);
        return withNextEpoch(new Topology(epoch, rule, sharding, replicas, databases, cache, List.copyOf(updated)));
    }

    /** Returns a copy with a node of weight 1 added; see {@link #plus(Node)}. */
    public Topology plus(String id) {
        return plus(Node.of(id));
    }

    /**
     * Returns a copy with the node removed and the epoch incremented.
     *
     * @throws IllegalArgumentException if no node has that id
     */
    public Topology minus(String id) {
        List<Node> updated = new ArrayList<>(nodes);
        updated.remove(requireIndex(id));
        return withNextEpoch(new Topology(epoch, rule, sharding, replicas, databases, cache, List.copyOf(updated)));
    }

    /**
     * Returns a copy with the node of the same id replaced and the epoch incremented.
     *
     * @throws IllegalArgumentException if no node has that id
     */
    public Topology with(Node node) {
        List<Node> updated = new ArrayList<>(nodes);
        updated.set(requireIndex(node.id()), node);
        return withNextEpoch(new Topology(epoch, rule, sharding, replicas, databases, cache, List.copyOf(updated)));
    }

    /**
     * Returns a copy with the given rule and nodes. Everything else is kept, including the epoch.
     *
     * @throws IllegalArgumentException if two nodes have the same id
     */
    public Topology withRuleAndNodes(PlacementRule rule, Collection<Node> nodes) {
        return new Topology(epoch, rule, sharding, replicas, databases, cache, of(rule, nodes).nodes);
    }

    /** Returns a copy with the given rule and the epoch incremented, without the node settings that it does not use. */
    public Topology withRule(PlacementRule rule) {
        List<Node> kept = nodes.stream()
                .map(node -> NodeSettings.withoutUnused(node, rule))
                .toList();
        return withNextEpoch(new Topology(epoch, rule, sharding, replicas, databases, cache, kept));
    }

    /**
     * Returns a copy with the given replication factor and the epoch incremented.
     *
     * @param replicas from 1 to {@value #MAX_REPLICAS}; a value above the node count results in degraded preference
     *     lists
     * @throws IllegalArgumentException if the value is out of range
     */
    public Topology withReplicas(int replicas) {
        if (replicas < 1 || replicas > MAX_REPLICAS) {
            throw new IllegalArgumentException(
                    "replicas must be from 1 to " + MAX_REPLICAS + " (was " + replicas + ")");
        }
        return new Topology(nextEpoch(), rule, sharding, replicas, databases, cache, nodes);
    }

    /**
     * Returns a copy with the given number of Redis databases. A key has the same owner in every database, so the epoch
     * is unchanged.
     *
     * @param databases from 1 to {@value #MAX_DATABASES}
     * @throws IllegalArgumentException if the value is out of range
     */
    public Topology withDatabases(int databases) {
        if (databases < 1 || databases > MAX_DATABASES) {
            throw new IllegalArgumentException(
                    "databases must be from 1 to " + MAX_DATABASES + " (was " + databases + ")");
        }
        return new Topology(epoch, rule, sharding, replicas, databases, cache, nodes);
    }

    /** Returns a copy with the given value of {@link #isCache}. No key changes its owner, so the epoch is unchanged. */
    public Topology withCache(boolean cache) {
        return new Topology(epoch, rule, sharding, replicas, databases, cache, nodes);
    }

    /**
     * Returns a copy that shards only certain keys, or all keys if {@code sharding} is null. The epoch is unchanged.
     */
    public Topology withSharding(@Nullable Sharding sharding) {
        return new Topology(epoch, rule, sharding, replicas, databases, cache, nodes);
    }

    /**
     * Returns a copy with the given epoch. Mainly useful when loading a stored topology.
     *
     * @throws IllegalArgumentException if the epoch is negative
     */
    public Topology withEpoch(long epoch) {
        if (epoch < 0) {
            throw new IllegalArgumentException("epoch must be 0 or more (was " + epoch + ")");
        }
        return new Topology(epoch, rule, sharding, replicas, databases, cache, nodes);
    }

    private Topology withNextEpoch(Topology changed) {
        return new Topology(nextEpoch(), changed.rule, sharding, replicas, databases, cache, changed.nodes);
    }

    /**
     * Returns the epoch that the next change will have.
     *
     * @throws IllegalStateException if the epoch is {@code Long.MAX_VALUE}
     */
    public long nextEpoch() {
        if (epoch == Long.MAX_VALUE) {
            throw new IllegalStateException("a topology at the maximum epoch, " + epoch
                    + ", cannot change: set a lower epoch; the topology is unchanged");
        }
        return epoch + 1;
    }

    /** Returns the epoch, which increases with each change. */
    public long epoch() {
        return epoch;
    }

    /** Returns the placement rule. */
    public PlacementRule rule() {
        return rule;
    }

    /** Returns which keys are sharded, or empty if all are. */
    public Optional<Sharding> sharding() {
        return Optional.ofNullable(sharding);
    }

    /** Returns the replication factor: the number of copies of each key, including the owner's. */
    public int replicas() {
        return replicas;
    }

    /** Returns the number of Redis databases that routers serve, starting with database 0. The default is 1. */
    public int databases() {
        return databases;
    }

    /**
     * Returns whether misses and stale values are acceptable, so that routers and commands let keys change their owners
     * without being moved. This never covers unsharded keys or a replicated fleet. The default is false.
     */
    public boolean isCache() {
        return cache;
    }

    /** Returns all nodes, including drained ones, sorted by id. */
    public List<Node> nodes() {
        return nodes;
    }

    /** Returns the node with the given id, if any. O(log nodes). */
    public Optional<Node> node(String id) {
        int index = binarySearch(id);
        return index < 0 ? Optional.empty() : Optional.of(nodes.get(index));
    }

    /**
     * Returns a fingerprint of everything that affects placement: the rule, the sharding, the replication factor, and
     * each active node's id, weight, zone, explicit points and attributes. All routers must agree on it. The first call is
     * O(nodes).
     */
    public Fingerprint placementFingerprint() {
        return placementFingerprint.get();
    }

    private Fingerprint computePlacementFingerprint() {
        Fingerprint.Builder fields = ruleFields("clockwise-placement-1", rule.canonical());
        for (Node node : nodes) {
            if (node.isActive()) {
                addNodeFields(fields, node);
            }
        }
        return fields.fingerprint();
    }

    /** Returns a fingerprint of everything except the epoch, including addresses and drained nodes. O(nodes). */
    public Fingerprint documentFingerprint() {
        Fingerprint.Builder fields = ruleFields("clockwise-document-1", rule.allOptions());
        if (databases > 1) {
            fields.add("databases=" + databases);
        }
        if (cache) {
            fields.add("cache");
        }
        for (Node node : nodes) {
            addNodeFields(fields, node).add(node.address());
        }
        return fields.fingerprint();
    }

    private Fingerprint.Builder ruleFields(String kind, List<String> options) {
        Fingerprint.Builder fields = new Fingerprint.Builder(kind).add(rule.type());
        options.forEach(fields::add);
        if (sharding != null) {
            for (ShardPrefix prefix : sharding.allPrefixes()) {
                fields.add(prefix.isPlainAscii() ? "shard-prefix=" + prefix : "shard-prefix-hex=" + prefix.hex());
            }
            if (sharding.followsTags()) {
                fields.add("follow-tags");
            }
            fields.add("unsharded-node=" + sharding.unshardedNode());
        }
        return fields.add("replicas=" + replicas);
    }

    private static Fingerprint.Builder addNodeFields(Fingerprint.Builder fields, Node node) {
        fields.add(node.id()).add(node.weight().toPlainString()).add(node.zone());
        fields.add(Integer.toString(node.points().size()));
        for (Position point : node.points()) {
            fields.add(point.toBigInteger().toString());
        }
        // The "attribute" marker cannot be mistaken for a node with that id: the marker is followed by a name, which
        // starts with a letter, whereas an id is followed by a weight.
        node.attributes()
                .forEach((name, value) -> fields.add("attribute").add(name).add(value));
        return fields;
    }

    private int requireIndex(String id) {
        int index = binarySearch(id);
        if (index < 0) {
            throw new IllegalArgumentException("node " + Node.quoted(id)
                    + " is not in the topology: specify an existing node; the topology is unchanged");
        }
        return index;
    }

    private static void requireNotNone(Node node) {
        if (node.isNone()) {
            throw new IllegalArgumentException(
                    "Node.NONE means \"no owner\" and cannot be part of a topology: leave it out");
        }
    }

    /** Returns the index of the node, or {@code -(insertion point) - 1} if there is none. */
    private int binarySearch(String id) {
        int from = 0;
        int to = nodes.size() - 1;
        while (from <= to) {
            int middle = (from + to) >>> 1;
            int order = Node.ID_ORDER.compare(nodes.get(middle).id(), id);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                from = middle + 1;
            } else {
                to = middle - 1;
            }
        }
        return -from - 1;
    }

    /**
     * Returns whether {@code other} has the same epoch, rule, sharding, replication factor, database count, cache
     * setting and nodes.
     */
    @Override
    public boolean equals(Object other) {
        return other instanceof Topology topology && epoch == topology.epoch && equalsIgnoringEpoch(topology);
    }

    /**
     * Returns whether the topologies are equal in everything but their epochs.
     *
     * @hidden internal
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
    public boolean equalsIgnoringEpoch(Topology other) {
        return replicas == other.replicas
                && databases == other.databases
                && cache == other.cache
                && rule.equals(other.rule)
                && Objects.equals(sharding, other.sharding)
                && nodes.equals(other.nodes);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(epoch) + nodes.hashCode();
    }

    @Override
    public String toString() {
        return "epoch " + epoch + ", " + rule.type() + " over " + nodes.size() + " nodes, placement "
                + placementFingerprint().brief();
    }
}
