package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.mover.history.OwnerLoss;
import java.util.List;
import java.util.OptionalLong;

/**
 * The evidence for an operator who must decide what to do with the originals that a cleanup has kept.
 *
 * @param losses the new owners that may have lost keys
 * @param counts the keys on both sides, for each of those owners and each database that has its originals; empty if a
 *     server could not be read
 * @param isCounted whether all servers could be read
 * @param rollbackVersion the last version before the move, if all new owners have lost all of their data, and still
 *     lack most of the originals
 */
public record LossReport(
        List<OwnerLoss> losses, List<KeyCounts> counts, boolean isCounted, OptionalLong rollbackVersion) {

    /**
     * The keys of one new owner in one database.
     *
     * @param originals the number of its keys that the old owners still have
     * @param missing the number of those that the new owner lacks
     * @param ownerKeys the number of all keys on the new owner
     * @param isDatabaseLost whether the new owner has lost the whole database. Its keys were then written after the
     *     loss, and may lack the content of their originals, as a queue with one new job does.
     */
    public record KeyCounts(
            Node owner, int database, long originals, long missing, long ownerKeys, boolean isDatabaseLost) {}

    /** Returns whether flushes are the only cause, so that the loss may be intended. */
    public boolean mayBeIntended() {
        return isCounted && losses.stream().allMatch(loss -> loss.cause() == OwnerLoss.Cause.FLUSHED);
    }

    /** Returns the number of originals whose content their new owners may lack. */
    public long onlyCopies() {
        return counts.stream()
                .mapToLong(count -> count.isDatabaseLost() ? count.originals() : count.missing())
                .sum();
    }

    public long originals() {
        return counts.stream().mapToLong(KeyCounts::originals).sum();
    }
}
