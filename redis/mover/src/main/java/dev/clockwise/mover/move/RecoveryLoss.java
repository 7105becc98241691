package dev.clockwise.mover.move;

import dev.clockwise.topology.document.Member;
import java.util.List;

/**
 * The data that a recovery would lose, as fractions of all keys, estimated from 100,000 synthetic keys.
 *
 * @param members the nodes that are out of sync or have restarted, as the recovery would publish them
 * @param restarted the fraction whose best copy was in sync until its server restarted, and so lacks unpersisted writes
 * @param outdated the fraction whose best copy was out of sync, and so lacks all later writes
 * @param gone the fraction whose servers have all lost their data
 * @param tied the part of {@code restarted} that has several such copies, of which any may be the newest
 * @param unsharded whether the unsharded keys, which the fractions do not describe, have no in-sync copy
 */
public record RecoveryLoss(
        List<Member> members, double restarted, double outdated, double gone, double tied, boolean unsharded) {

    /** Creates a loss in which every key has a single best copy. */
    public RecoveryLoss(List<Member> members, double restarted, double outdated, double gone) {
        this(members, restarted, outdated, gone, 0, false);
    }

    /** Returns whether all nodes are in sync. */
    public boolean isFullyInSync() {
        return members.isEmpty();
    }

    /** Returns the fraction of keys without an in-sync copy. */
    public double affected() {
        return restarted + outdated + gone;
    }
}
