package dev.clockwise.example.jdbc;

import dev.clockwise.HashRing;
import dev.clockwise.MovedRange;
import dev.clockwise.RingChange;
import dev.clockwise.example.jdbc.Catalog.Phase;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Changes the members of a {@link ShardedTable} in steps that can fail and be repeated. Thread-safe. */
public final class Resharder {

    private final Catalog catalog;
    private final Map<String, Shard> shards;
    private final HashRing<Shard> ring;
    private final ShardedTable table;
    private final Queue<Sql.Action> steps = new ArrayDeque<>();
    private long rowsMoved;

    /**
     * Rebuilds the ring from the catalog, and queues the remaining steps of an interrupted migration.
     *
     * @param shards all databases by id, including those that are about to join or have not finished leaving
     * @param ringFactory such as {@code HashRing::slots}. A start with another rule than the first is refused
     */
    public Resharder(
            Catalog catalog, Map<String, Shard> shards, Function<Map<String, Shard>, HashRing<Shard>> ringFactory)
            throws SQLException {
        this.catalog = catalog;
        this.shards = Map.copyOf(shards);
        Catalog.State state = catalog.load();
        ring = ringFactory.apply(shardsOf(state.before()));
        catalog.requireRule(ring.placement().topology().rule());
        table = new ShardedTable(ring);
        RingChange<Shard> change = ring.previewReplaceAll(shardsOf(state.after()));
        if (state.phase() == Phase.COPYING) {
            queueMigration(change, change.movedRanges());
        } else if (state.phase() == Phase.CLEANING) {
            ring.apply(change);
            queueCleanup(change, change.movedRanges());
        }
    }

    /** Returns the table, which can be used at any time. */
    public ShardedTable table() {
        return table;
    }

    /** Records the intent to change to these members. {@link #step} does the work. */
    public synchronized void start(Set<String> members) throws SQLException {
        if (!steps.isEmpty()) {
            // Its cleanup would delete the rows that the next migration moves back.
            throw new IllegalStateException("a migration is unfinished: call step until it returns false");
        }
        RingChange<Shard> change = ring.previewReplaceAll(shardsOf(members));
        for (Map.Entry<String, Shard> member : change.membersAfter().entrySet()) {
            if (!change.membersBefore().containsKey(member.getKey())
                    && member.getValue().countStoredRows() > 0) {
                throw new IllegalArgumentException(
                        "the new shard " + member.getKey() + " has rows that could be lost: use an empty database");
            }
        }
        List<MovedRange<Shard>> ranges = change.movedRanges(); // throws if the placement has none
        catalog.save(Phase.COPYING, change.membersBefore().keySet(), members);
        rowsMoved = 0;
        queueMigration(change, ranges);
    }

    /** Runs the next step, if any, and returns whether more remain. A step that throws is repeated by the next call. */
    public synchronized boolean step() throws SQLException {
        if (!steps.isEmpty()) {
            steps.element().run();
            steps.remove();
        }
        return !steps.isEmpty();
    }

    /** Returns how many rows this process has deleted from the sources of the latest migration. */
    public synchronized long rowsMoved() {
        return rowsMoved;
    }

    private void queueMigration(RingChange<Shard> change, List<MovedRange<Shard>> ranges) {
        NavigableMap<Long, MovingRange> moving = new TreeMap<>();
        ranges.forEach(range -> moving.put(range.from(), new MovingRange(range)));
        table.startMoving(moving);
        moving.values().forEach(range -> steps.add(range::sync));
        Set<String> before = change.membersBefore().keySet();
        Set<String> after = change.membersAfter().keySet();
        steps.add(() -> table.cutOver(change, () -> catalog.save(Phase.CLEANING, before, after)));
        queueCleanup(change, ranges);
    }

    private void queueCleanup(RingChange<Shard> change, List<MovedRange<Shard>> ranges) {
        for (MovedRange<Shard> range : ranges) {
            Shard source = range.source();
            steps.add(() -> source.forEachBatch(
                    range.from(), range.to(), (from, to) -> rowsMoved += source.deleteRange(from, to)));
        }
        Set<String> members = change.membersAfter().keySet();
        steps.add(() -> catalog.save(Phase.STABLE, members, members));
    }

    private Map<String, Shard> shardsOf(Set<String> ids) {
        if (!shards.keySet().containsAll(ids)) {
            throw new IllegalArgumentException("the members " + ids + " are not all among the configured shards "
                    + shards.keySet() + ": add the missing databases");
        }
        Map<String, Shard> members = new HashMap<>(shards);
        members.keySet().retainAll(ids);
        return members;
    }
}
