package dev.clockwise.example.jdbc;

import dev.clockwise.HashRing;
import dev.clockwise.RingChange;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/** Routes the application's reads and writes. Thread-safe. A write that throws may still have taken effect. */
public final class ShardedTable {

    private final HashRing<Shard> ring;

    /** Each operation holds the read lock. The write lock therefore waits for the operations in flight. */
    private final ReadWriteLock routing = new ReentrantReadWriteLock();

    /** The ranges that are being copied, by their lowest position. */
    private NavigableMap<Long, MovingRange> moving = Collections.emptyNavigableMap();

    private boolean cutoverInDoubt;

    ShardedTable(HashRing<Shard> ring) {
        this.ring = ring;
    }

    /** Returns the row with an id. */
    public Optional<Row> find(long id) throws SQLException {
        return route(owners -> owners.locate(id).find(id));
    }

    /** Inserts a row, or throws if its id exists. */
    public void insert(long id, String name) throws SQLException {
        write(id, shard -> shard.insert(new Row(id, ring.position(id), name)));
    }

    /** Updates a row, and returns whether it exists. */
    public boolean update(long id, String name) throws SQLException {
        return write(id, shard -> shard.update(id, name)) > 0;
    }

    /** Deletes a row, and returns whether it existed. */
    public boolean delete(long id) throws SQLException {
        return write(id, shard -> shard.delete(id)) > 0;
    }

    /** Visits each row once, by skipping the copies that a shard does not own. It is not a snapshot. */
    public void scan(Consumer<Row> visitor) throws SQLException {
        route(owners -> {
            for (Shard shard : owners.members().values()) {
                shard.forEachBatch(
                        Long.MIN_VALUE,
                        Long.MAX_VALUE,
                        (from, to) -> shard.selectRange(from, to).stream()
                                .filter(row -> owners.locate(row.id()).equals(shard))
                                .forEach(visitor));
            }
            return true;
        });
    }

    private int write(long id, Sql.Function<Shard, Integer> write) throws SQLException {
        return route(owners -> {
            long position = owners.position(id);
            Map.Entry<Long, MovingRange> nearest = moving.floorEntry(position);
            return nearest != null && nearest.getValue().contains(position)
                    ? nearest.getValue().write(position, write)
                    : write.apply(owners.locate(id));
        });
    }

    /** Runs an operation, during which the routing does not change. */
    private <T> T route(Sql.Function<HashRing<Shard>, T> operation) throws SQLException {
        routing.readLock().lock();
        try {
            if (cutoverInDoubt) {
                throw new SQLException("the outcome of the cutover is unknown: call Resharder.step again, or restart");
            }
            return operation.apply(ring);
        } finally {
            routing.readLock().unlock();
        }
    }

    /** Sends the writes of these ranges through their locks. No write that bypasses them is in flight afterwards. */
    void startMoving(NavigableMap<Long, MovingRange> ranges) {
        routing.writeLock().lock();
        try {
            moving = ranges;
        } finally {
            routing.writeLock().unlock();
        }
    }

    /** Pauses all operations, commits the change and applies it. If the commit throws, they fail until a retry. */
    void cutOver(RingChange<Shard> change, Sql.Action commit) throws SQLException {
        syncRanges(); // repairs failed dual writes before the pause, to keep it short
        routing.writeLock().lock();
        try {
            syncRanges(); // another one may have failed meanwhile
            cutoverInDoubt = true;
            commit.run();
            ring.apply(change);
            moving = Collections.emptyNavigableMap();
            cutoverInDoubt = false;
        } finally {
            routing.writeLock().unlock();
        }
    }

    private void syncRanges() throws SQLException {
        for (MovingRange range : moving.values()) {
            range.sync();
        }
    }
}
