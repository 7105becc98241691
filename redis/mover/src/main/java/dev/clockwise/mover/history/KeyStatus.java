package dev.clockwise.mover.history;

/** What a move has left on a server that does not own the moving keys. */
public enum KeyStatus {
    /** The cleanup has finished. */
    CLEAN,
    /** The cleanup is unfinished, and the owners have the keys. */
    LEFTOVERS,
    /** The cleanup is unfinished, and an owner may have lost the keys. */
    ONLY_COPIES,
    /** Nothing shows that the server took part in the move, so its keys may be anyone's. */
    UNKNOWN;

    /**
     * Decides the status. A move sets a server's fence to one of its versions, and the cleanup raises it above them.
     *
     * @param fence negative if the server has none
     * @param awaitsCleanup whether other evidence than that shows an unfinished cleanup
     * @param ownersIntact whether all owners are known to have lost no data since the cutover
     */
    public static KeyStatus of(MoveRecord move, long fence, boolean awaitsCleanup, boolean ownersIntact) {
        if (move.includes(fence) || awaitsCleanup) {
            return ownersIntact || !move.hasSoleOwners() ? LEFTOVERS : ONLY_COPIES;
        }
        return fence > move.last().version() ? CLEAN : UNKNOWN;
    }
}
