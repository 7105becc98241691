package dev.clockwise.router.connection;

import dev.clockwise.router.node.DisconnectReason;
import dev.clockwise.router.node.NodeMeter.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * The reason that a call has no reply.
 *
 * @param kind what is known about the call's effect
 * @param text a human-readable line with the node, its address, the cause and the remedy
 * @param cause why the connection failed; null if the call failed for another reason
 */
public record Failure(Kind kind, String text, @Nullable DisconnectReason cause) {

    public enum Kind {
        /** Not sent: the node is unreachable. */
        DOWN("NODEDOWN"),
        /** Not sent: the call timed out while waiting for a connection. */
        UNREACHED("NODEDOWN"),
        /** Not sent: the node is running a script. */
        BUSY("BUSY"),
        /** Not sent: too many calls are queued. */
        OVERLOADED("OVERLOADED"),
        /** Not executed: the call's keys started moving while it was queued. */
        STALE("TRYAGAIN"),
        /** Not executed: the node has lost the script. */
        NO_SCRIPT("NOSCRIPT"),
        /** The request may have reached the node, so its outcome is unknown. It is never resent. */
        UNKNOWN("OUTCOMEUNKNOWN");

        private final String code;

        Kind(String code) {
            this.code = code;
        }

        /** Returns the error prefix that the client receives. */
        public String code() {
            return code;
        }

        Outcome outcome() {
            return switch (this) {
                case STALE, NO_SCRIPT, DOWN, UNREACHED -> Outcome.DOWN;
                case OVERLOADED, BUSY -> Outcome.OVERLOADED;
                case UNKNOWN -> Outcome.UNKNOWN;
            };
        }
    }

    public Failure(Kind kind, String text) {
        this(kind, text, null);
    }

    /** Returns whether the call was sent and then timed out. */
    public boolean isTimeout() {
        return kind == Kind.UNKNOWN && cause != null && cause.kind() == DisconnectReason.Kind.TIMEOUT;
    }

    /** Returns the complete error for the client. */
    public String error() {
        return kind.code() + " " + text;
    }
}
