package dev.clockwise.mover.move;

/** The steps of a move, in their usual order. A step may be skipped or repeated. */
public enum Step {
    /** The start of the move is published. */
    BEGIN,
    /** Earlier movers are locked out, and stale values are deleted from the targets. */
    CLEAN,
    /** Keys are copied while their current owners serve them. */
    COPY,
    /** The copy is compared with the original. */
    COMPARE,
    /** The targets write the copy to their disks. */
    PERSIST,
    /** Big keys that keep changing are copied while their writes wait. */
    PAUSE,
    /** Routers hold the commands for all moving keys. */
    HOLD,
    /** Routers confirm that they hold commands, and lagging routers are locked out. */
    SEAL,
    /** The last changes are copied. */
    LAST_COPY,
    /** The cutover: the new topology is published. */
    SWITCH,
    /** Keys are deleted at the servers that do not own them. */
    REMOVE,
    /** The cancellation of the move is published. */
    CANCEL
}
