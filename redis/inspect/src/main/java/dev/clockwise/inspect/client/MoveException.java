package dev.clockwise.inspect.client;

import org.jspecify.annotations.Nullable;

/** Why the work at a node cannot go on, in one line for people. */
public final class MoveException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean retryable;

    private MoveException(String why, @Nullable Throwable cause, boolean retryable) {
        super(why, cause);
        this.retryable = retryable;
    }

    /** A second try would end in the same way. */
    public MoveException(String why) {
        this(why, null, false);
    }

    /** The same with a cause. */
    public MoveException(String why, Throwable cause) {
        this(why, cause, false);
    }

    /** The state of the work is unknown, for example after a lost connection. It may begin again. */
    public static MoveException retryable(String why) {
        return new MoveException(why, null, true);
    }

    /** Whether the work may begin again. */
    public boolean isRetryable() {
        return retryable;
    }

    /** The same problem as one of these. Even a fault of this program must not leave a hold behind. */
    public static MoveException of(RuntimeException problem) {
        return problem instanceof MoveException known ? known : new MoveException(problem.toString(), problem);
    }
}
