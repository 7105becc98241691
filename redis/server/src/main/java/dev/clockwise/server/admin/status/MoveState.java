package dev.clockwise.server.admin.status;

import java.util.Locale;

/** The state of a move. The first three apply to an unfinished one. */
public enum MoveState {
    /** The mover is connected, or has only just started or disconnected. */
    RUNNING,
    /** The topology says that keys are moving, but no mover is connected. */
    STALLED,
    /** The topology says that keys are moving, and the router cannot tell whether a mover is connected. */
    UNKNOWN,
    /** The new owners serve the keys. */
    FINISHED,
    /** The move has ended before its cutover, through an error. */
    FAILED,
    /** An operator has ended the move with {@code move --cancel}, Ctrl-C or an edit. */
    CANCELLED;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
