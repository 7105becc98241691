package dev.clockwise.mover;

/** Why the work at a node cannot go on, in one line for people. */
final class Stop extends RuntimeException {
    private static final long serialVersionUID = 1;

    Stop(String why) {
        super(why);
    }

    Stop(String why, Throwable cause) {
        super(why, cause);
    }
}
