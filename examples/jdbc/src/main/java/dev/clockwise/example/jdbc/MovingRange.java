package dev.clockwise.example.jdbc;

import dev.clockwise.MovedRange;
import java.lang.System.Logger.Level;
import java.sql.SQLException;

/**
 * Keeps one range at the target equal to the source until the cutover. Its lock orders the copy and the writes, so the
 * target never gets an older row after a newer one.
 */
final class MovingRange {

    private static final System.Logger LOG = System.getLogger(MovingRange.class.getName());

    private final MovedRange<Shard> range;

    /** Whether the target is known to equal the source. This is not durable, so a restart copies every range again. */
    private boolean inSync;

    MovingRange(MovedRange<Shard> range) {
        this.range = range;
    }

    boolean contains(long position) {
        return range.contains(position);
    }

    /** Copies the range, unless it is in sync. */
    synchronized void sync() throws SQLException {
        if (!inSync) {
            range.source().forEachBatch(range.from(), range.to(), this::copy);
            inSync = true;
        }
    }

    /** Writes a row at the source. If the range has been copied, also copies the result to the target. */
    synchronized int write(long position, Sql.Function<Shard, Integer> write) throws SQLException {
        boolean wasInSync = inSync;
        inSync = false; // stays false if either database fails: even a write that throws may have been committed
        int changedRows = write.apply(range.source());
        if (wasInSync) {
            try {
                copy(position, position);
                inSync = true;
            } catch (SQLException e) {
                // The source has the write, so the caller has succeeded.
                LOG.log(Level.WARNING, "A dual write failed; its range will be copied again before the cutover", e);
            }
        }
        return changedRows;
    }

    private void copy(long from, long to) throws SQLException {
        range.target().replaceRange(from, to, range.source().selectRange(from, to));
    }
}
