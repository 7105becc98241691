package dev.clockwise;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.hash.HashFunction;
import dev.clockwise.internal.assignment.ItemAssignor;
import dev.clockwise.internal.placement.PartitionAssignor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An assignment of named items, such as tenants or the partitions of many topics, to workers. An item's name is any
 * string that is {@linkplain Node#of valid as an id}. Items are returned in {@linkplain Node#ID_ORDER code point order}.
 *
 * <p>{@code assign} and {@code rebalance} give each worker its weighted share of the items, rounded down or up. Their
 * mapping is specified in {@code specs/formats/partitions-v1.md} and never changes. Computing it takes about O(items ×
 * workers) time. {@link #assignItems} and {@link #rebalanceItems} also balance sizes, and spread groups over zones and
 * workers:
 *
 * <pre>{@code
 * Assignment copies = Assignment.assignItems(
 *         List.of(Item.of("shard-7/a").withSize(900).withGroup("shard-7"),
 *                 Item.of("shard-7/b").withSize(900).withGroup("shard-7")),
 *         List.of(Node.of("worker-1").withZone("east"), Node.of("worker-2").withZone("west")));
 * }</pre>
 *
 * <p><b>An assignment is not a lock.</b> Workers learn of a change at different times, so two of them can briefly
 * process the same item. Use a lease or a fencing token if that is unsafe.
 *
 * <p>Uses O(items + workers) memory. Assignments with the same owners are equal. Immutable and thread-safe.
 */
public final class Assignment {

    /** The maximum number of items. */
    public static final int MAX_COUNT = Partitions.MAX_COUNT;

    /** The maximum sum of the sizes of all items: 10^17, or 100 PB in bytes. */
    public static final long MAX_TOTAL_SIZE = 100_000_000_000_000_000L;

    /**
     * An item with a size and, optionally, a group. Only its name identifies it in an assignment, so its size and group
     * may change between calls. Immutable and thread-safe.
     */
    public static final class Item {

        private final String name;
        private final long size;
        private final @Nullable String group;

        private Item(String name, long size, @Nullable String group) {
            this.name = name;
            this.size = size;
            this.group = group;
        }

        /**
         * Creates an item of size 1 without a group.
         *
         * @throws IllegalArgumentException if the name is not {@linkplain Node#of valid as an id}
         */
        public static Item of(String name) {
            checkName(name);
            return new Item(name, 1, null);
        }

        /**
         * Returns a copy with the given size, in any unit that all items share, such as bytes or requests per second.
         * New items of size 0 are spread by their number.
         *
         * @throws IllegalArgumentException if the size is not from 0 to {@link #MAX_TOTAL_SIZE}
         */
        public Item withSize(long size) {
            if (size < 0 || size > MAX_TOTAL_SIZE) {
                throw new IllegalArgumentException("the size of item " + Node.quoted(name) + " must be from 0 to "
                        + MAX_TOTAL_SIZE + " (was " + size + "): "
                        + (size < 0 ? "pass an estimate if it is unknown" : "use a larger unit"));
            }
            return new Item(name, size, group);
        }

        /**
         * Returns a copy in the given group, such as its topic or the partition that it is a copy of, or in none if
         * null.
         *
         * @throws IllegalArgumentException if the group is not {@linkplain Node#of valid as an id}
         */
        public Item withGroup(@Nullable String group) {
            if (group != null) {
                Node.requireText(() -> "the group of item " + Node.quoted(name), group);
            }
            return new Item(name, size, group);
        }

        /** Returns the name that identifies this item. */
        public String name() {
            return name;
        }

        /** Returns the size, which is 1 by default. */
        public long size() {
            return size;
        }

        /** Returns the group, or null if there is none. */
        public @Nullable String group() {
            return group;
        }

        /** Equals {@link Node#ID_ORDER}, from which the faster {@code compareTo} differs only for surrogate pairs. */
        private int compareNames(Item other) {
            return hasSurrogates(name) || hasSurrogates(other.name)
                    ? Node.ID_ORDER.compare(name, other.name)
                    : name.compareTo(other.name);
        }

        private static boolean hasSurrogates(String text) {
            return text.codePointCount(0, text.length()) < text.length();
        }

        private boolean hasSizeOrGroup() {
            return size != 1 || group != null;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Item item
                    && name.equals(item.name)
                    && size == item.size
                    && Objects.equals(group, item.group);
        }

        @Override
        public int hashCode() {
            return Objects.hash(name, size, group);
        }

        @Override
        public String toString() {
            return name + (size == 1 ? "" : "=" + size) + (group == null ? "" : " in " + group);
        }
    }

    /** What an assignment was computed from. Each constant includes the ones before it. */
    private enum Inputs {
        NAMES,
        WEIGHTS,
        SIZES_GROUPS_OR_ZONES
    }

    private final Inputs inputs;
    private final OwnerTable table;
    private final Map<String, List<String>> itemsByWorker = new HashMap<>();

    private Assignment(String[] items, List<String> workerIds, Inputs inputs) {
        this.inputs = inputs;
        table = new OwnerTable(items, workerIds);
        for (int i = 0; i < items.length; i++) {
            itemsByWorker
                    .computeIfAbsent(workerIds.get(i), id -> new ArrayList<>())
                    .add(items[i]);
        }
    }

    /**
     * Assigns zero or more items to equal workers. The result depends only on the sets of items and ids, so workers
     * agree without communicating. A change usually moves more items than {@code rebalance}.
     *
     * @throws IllegalArgumentException if there are more than {@value #MAX_COUNT} items, there are items but no worker,
     *     or an item or id is invalid or given twice
     */
    public static Assignment assign(Collection<String> items, Collection<String> workerIds) {
        return compute(sorted(items), Partitions.workers(workerIds), OwnerTable.EMPTY);
    }

    /** Like {@link #assign(Collection, Collection)}, with a weight from 0 (no items) to 10^9 for each worker id. */
    public static Assignment assign(Collection<String> items, Map<String, Integer> weights) {
        return compute(sorted(items), Partitions.workers(weights), OwnerTable.EMPTY);
    }

    /**
     * Assigns items with sizes and groups to workers with weights and zones. The result depends only on the sets of
     * items and workers. After a change, use {@link #rebalanceItems}, because a new assignment can move nearly all items.
     *
     * <p>Groups are spread first, by their number of items:
     *
     * <ol>
     *   <li>No worker owns two items of a group while another owns none.
     *   <li>As far as that allows, the zones' numbers differ by at most 1, whatever their weights. Without groups,
     *       zones have no effect.
     *   <li>The workers of a zone share its items of the group by weight. For equal weights, their numbers differ by at
     *       most 1.
     * </ol>
     *
     * <p>Then the loads are balanced. A worker's <em>load</em> is the sum of its items' sizes. For two workers with the
     * same weight and zone, or for any two if there are no groups, {@code load / weight ≤ 1.125 × (otherLoad + size) /
     * otherWeight}, where {@code size} is that of the first worker's largest item. If all sizes are equal, the factor is
     * 1, so equal workers in a zone differ by at most one item. Between other workers, the spread of the groups can
     * force larger differences. Workers of weight 0 get nothing. Only the id, weight and zone of a node matter.
     *
     * <p>If no item has a size or a group, the mapping and bounds are those of {@code assign}. Any other mapping changes only in a
     * major release. It typically takes O(items × log items) time. {@code specs/formats/sizes-and-groups.md} has the
     * details.
     *
     * @throws IllegalArgumentException as for {@link #assign(Collection, Collection)}, if the sizes add up to more than
     *     {@link #MAX_TOTAL_SIZE}, or if only some of the workers with a positive weight have a zone
     */
    public static Assignment assignItems(Collection<Item> items, Collection<Node> workers) {
        return computeItems(items, workers, OwnerTable.EMPTY);
    }

    /**
     * Restores an assignment from its {@link #owners()}. It need not be even, so it can come from another assignor.
     * The owners do not show whether there were weights, sizes, groups or zones, so every {@code rebalance} is allowed.
     *
     * @throws IllegalArgumentException if there are too many items, an item is invalid, or an id is null or empty
     */
    public static Assignment restore(Map<String, String> owners) {
        String[] items = sorted(owners.keySet());
        List<String> workerIds = new ArrayList<>();
        for (String item : items) {
            String id = owners.get(item);
            if (id == null || id.isEmpty()) {
                throw new IllegalArgumentException(
                        "item " + Node.quoted(item) + " has no worker id: pass the map that owners() returned");
            }
            workerIds.add(id);
        }
        return new Assignment(items, workerIds, Inputs.NAMES);
    }

    /**
     * Returns an even assignment of the given items to equal workers that moves as few items as possible. The result
     * depends on this assignment, so workers agree only if they all start from the same one.
     *
     * @throws IllegalArgumentException as for {@link #assign(Collection, Collection)}
     * @throws IllegalStateException if this assignment was computed with unequal weights, sizes, groups or zones, which
     *     this method would drop
     */
    public Assignment rebalance(Collection<String> items, Collection<String> workerIds) {
        checkNothingDropped(Inputs.NAMES);
        return compute(sorted(items), Partitions.workers(workerIds), table);
    }

    /**
     * Like {@link #rebalance(Collection, Collection)}, with a weight for each worker id.
     *
     * @throws IllegalStateException if this assignment was computed with sizes, groups or zones
     */
    public Assignment rebalance(Collection<String> items, Map<String, Integer> weights) {
        checkNothingDropped(Inputs.WEIGHTS);
        return compute(sorted(items), Partitions.workers(weights), table);
    }

    /**
     * Returns an assignment within the bounds of {@link #assignItems} that moves few items, though not always the
     * fewest. The result depends on this assignment, so workers agree only if they all start from the same one.
     *
     * <p>A second call with the same arguments moves nothing. Unequal sizes are balanced only once loads differ by more
     * than 10%, and then to within 2% where the items allow it. After that, as after {@code assignItems}, every size can
     * drift by 3% without moving an item, unless that makes all sizes equal.
     *
     * @throws IllegalArgumentException as for {@link #assignItems}
     */
    public Assignment rebalanceItems(Collection<Item> items, Collection<Node> workers) {
        return computeItems(items, workers, table);
    }

    private void checkNothingDropped(Inputs given) {
        if (inputs.compareTo(given) > 0) {
            throw new IllegalStateException(
                    inputs == Inputs.WEIGHTS
                            ? Partitions.WEIGHTS_DROPPED
                            : "this assignment was computed with sizes, groups or zones, which rebalance would drop:"
                                    + " call rebalanceItems, with plain items and workers if you mean to drop them");
        }
    }

    private static Assignment compute(String[] items, Topology workers, OwnerTable previous) {
        return new Assignment(items, assignByCount(items, workers, previous), inputsOf(workers));
    }

    private static Inputs inputsOf(Topology workers) {
        if (workers.nodes().stream().anyMatch(worker -> worker.zone() != null)) {
            return Inputs.SIZES_GROUPS_OR_ZONES;
        }
        return Partitions.hasUnequalWeights(workers) ? Inputs.WEIGHTS : Inputs.NAMES;
    }

    private static List<String> assignByCount(String[] items, Topology workers, OwnerTable previous) {
        if (items.length > 0) {
            Partitions.checkWorkers(workers, "items");
        }
        checkDistinct(items);
        long[] hashes = new long[items.length];
        for (int i = 0; i < items.length; i++) {
            byte[] bytes = items[i].getBytes(UTF_8);
            hashes[i] = HashFunction.XXH3_64.number(bytes, 0, bytes.length);
        }
        @Nullable String[] previousOwners = previous.ownersOf(items);
        return PartitionAssignor.assign(hashes, workers, i -> previousOwners[i]);
    }

    private static Assignment computeItems(Collection<Item> given, Collection<Node> nodes, OwnerTable previous) {
        checkCount(given);
        Item[] items = given.toArray(new Item[0]);
        checkSizes(items);
        Arrays.sort(items, Item::compareNames);
        String[] names = Arrays.stream(items).map(Item::name).toArray(String[]::new);
        Topology workers = Topology.of(nodes.toArray(new Node[0]));
        checkZones(workers);
        if (Arrays.stream(items).noneMatch(Item::hasSizeOrGroup)) {
            return compute(names, workers, previous);
        }
        Partitions.checkWorkers(workers, "items");
        checkDistinct(names);
        List<String> workerIds = ItemAssignor.assign(items, workers.nodes(), previous.ownersOf(names));
        return new Assignment(names, workerIds, Inputs.SIZES_GROUPS_OR_ZONES);
    }

    private static String[] sorted(Collection<String> items) {
        checkCount(items);
        String[] sorted = items.toArray(new String[0]);
        for (String item : sorted) {
            checkName(item);
        }
        Arrays.sort(sorted, Node.ID_ORDER);
        return sorted;
    }

    private static void checkCount(Collection<?> items) {
        if (items.size() > MAX_COUNT) {
            throw new IllegalArgumentException("the item count must be at most " + MAX_COUNT + " (was " + items.size()
                    + "): use fewer items, or locate each item with a HashRing");
        }
    }

    private static void checkName(String item) {
        checkNotNull(item);
        Node.requireText(() -> "an item", item);
    }

    private static void checkNotNull(@Nullable Object item) {
        if (item == null) {
            throw new IllegalArgumentException("an item must not be null");
        }
    }

    private static void checkDistinct(String[] sorted) {
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i].equals(sorted[i - 1])) {
                throw new IllegalArgumentException("item " + Node.quoted(sorted[i]) + " was given twice: pass it once");
            }
        }
    }

    private static void checkSizes(Item[] items) {
        long total = 0;
        for (Item item : items) {
            checkNotNull(item);
            total += item.size;
            if (total > MAX_TOTAL_SIZE) {
                throw new IllegalArgumentException("the sizes must add up to at most " + MAX_TOTAL_SIZE + " (reached "
                        + total + " at item " + Node.quoted(item.name) + "): use a larger unit");
            }
        }
    }

    /** A missing zone is probably a mistake, and as a zone of its own, that worker would get a part of every group. */
    private static void checkZones(Topology workers) {
        List<Node> active = workers.nodes().stream().filter(Node::isActive).toList();
        List<Node> withoutZone =
                active.stream().filter(worker -> worker.zone() == null).toList();
        if (!withoutZone.isEmpty() && withoutZone.size() < active.size()) {
            throw new IllegalArgumentException("worker " + withoutZone.get(0).quotedId()
                    + " has no zone, but other workers have one: give a zone to all workers or to none");
        }
    }

    /** Returns the number of items. */
    public int count() {
        return table.count();
    }

    /**
     * Returns the id of an item's worker.
     *
     * @throws IllegalArgumentException if there is no such item; {@code owners().get(item)} returns null instead
     */
    public String owner(String item) {
        String id = owners().get(item);
        if (id == null) {
            throw new IllegalArgumentException(
                    "unknown item " + Node.quoted(item) + ": add it with rebalance or rebalanceItems");
        }
        return id;
    }

    /** Returns the worker id of each item. This is the whole state: save it, and pass it to {@link #restore}. */
    public Map<String, String> owners() {
        return table.asMap();
    }

    /** Returns a worker's items. The list is empty for an idle or unknown worker. */
    public List<String> ownedBy(String workerId) {
        return Collections.unmodifiableList(itemsByWorker.getOrDefault(workerId, List.of()));
    }

    /** Returns the items that a worker owns now but did not own in {@code previous}, including new items. */
    public List<String> gainedBy(String workerId, Assignment previous) {
        return ownedBy(workerId).stream()
                .filter(item -> !workerId.equals(previous.owners().get(item)))
                .toList();
    }

    /** Returns the items that a worker owned in {@code previous} but no longer owns, including removed items. */
    public List<String> lostBy(String workerId, Assignment previous) {
        return previous.gainedBy(workerId, this);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Assignment assignment && owners().equals(assignment.owners());
    }

    @Override
    public int hashCode() {
        return owners().hashCode();
    }

    @Override
    public String toString() {
        return owners().toString();
    }
}
