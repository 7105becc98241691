package dev.clockwise.mover.line;

import org.jspecify.annotations.Nullable;

/** Why the work at a node cannot go on, in one line for people. */
public final class Stop extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean doubt;

    private Stop(String why, @Nullable Throwable cause, boolean doubt) {
        super(why, cause);
        this.doubt = doubt;
    }

    /** A second try would end in the same way. */
    public Stop(String why) {
        this(why, null, false);
    }

    /** The same with a cause. */
    public Stop(String why, Throwable cause) {
        this(why, cause, false);
    }

    /** The state of the work is unknown, for example after a lost line. It may begin again. */
    public static Stop doubt(String why) {
        return new Stop(why, null, true);
    }

    /** Whether the work may begin again. */
    public boolean isDoubt() {
        return doubt;
    }
}
