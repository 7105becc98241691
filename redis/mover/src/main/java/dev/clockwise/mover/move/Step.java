package dev.clockwise.mover.move;

/** The steps of a move, in their usual order. A step may be left out, or come again. */
public enum Step {
    /** The document is to say that keys are copied. */
    BEGIN,
    /** Earlier movers are shut out, and old values are deleted at the targets. */
    CLEAN,
    /** Keys are copied while their present owners serve them. */
    COPY,
    /** The copy is compared with the original. */
    COMPARE,
    /** The targets write the copy to their disks. */
    PERSIST,
    /** Big keys that keep changing are copied while their writes wait. */
    PAUSE,
    /** Routers are to hold the commands for all keys that move. */
    HOLD,
    /** Routers confirm the hold, and late ones are shut out. */
    SEAL,
    /** The last changes are copied. */
    LAST_COPY,
    /** The document is to name the new owners. */
    SWITCH,
    /** Keys are deleted at the servers that do not own them. */
    REMOVE,
    /** The document is to end the move without a switch. */
    CANCEL
}
