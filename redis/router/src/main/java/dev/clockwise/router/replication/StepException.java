package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.wire.resp.Value;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A step of the protocol has failed at a server. */
public final class StepException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The reason why a router refuses a server that has lost its incarnation. */
    public static final String LOST_TEXT = "it has restarted or was flushed, so it may lack keys";

    /** What the failure means. */
    public enum Kind {
        /** The key must be taken again, and that can be done at once. */
        AGAIN,
        /** The server has seen a newer version. */
        NEWER,
        /** The server has restarted or was flushed. */
        LOST,
        /** The server has evicted its replication state. It still has its incarnation, and a router restores the state. */
        EVICTED,
        /** The server cannot read the {@code DUMP} format of the source. */
        FORMAT,
        /** The server did not answer. */
        UNANSWERED,
        /** The server runs a script, or loads its data. */
        BUSY,
        /** The server refuses the step, and will do so again. */
        REFUSED
    }

    private final Kind kind;
    private final transient @Nullable Holder holder;

    StepException(Kind kind, String text) {
        this(kind, text, null);
    }

    private StepException(Kind kind, String text, @Nullable Holder holder) {
        super(text, null, false, false);
        this.kind = kind;
        this.holder = holder;
    }

    /** Returns a reply, or throws its error. */
    static Value unlessError(Value reply) {
        if (reply instanceof Value.Error error) {
            throw ofError(error.text());
        }
        return reply;
    }

    private static StepException ofError(String error) {
        Kind kind = switch (error.split(" ", 2)[0]) {
            case "AGAIN" -> Kind.AGAIN;
            case "NEWER" -> Kind.NEWER;
            case "LOST" -> Kind.LOST;
            case "EVICTED" -> Kind.EVICTED;
            case "FORMAT" -> Kind.FORMAT;
            case "BUSY", "LOADING" -> Kind.BUSY;
            default -> Kind.REFUSED;
        };
        return new StepException(
                kind,
                switch (kind) {
                    case LOST -> LOST_TEXT;
                    case EVICTED -> "it has evicted the state of replication, which a router restores";
                    default -> Failure.shown(error);
                });
    }

    static StepException lost() {
        return new StepException(Kind.LOST, LOST_TEXT);
    }

    /** The failure behind the problem of a stage. */
    public static StepException of(Throwable problem) {
        Throwable cause = cause(problem);
        return cause instanceof StepException step
                ? step
                : new StepException(Kind.REFUSED, Failure.shown(String.valueOf(cause.getMessage())));
    }

    /** Unwraps the problem of a stage, and classifies it if it is a failed command. */
    static Throwable cause(Throwable problem) {
        Throwable cause =
                problem instanceof CompletionException && problem.getCause() != null ? problem.getCause() : problem;
        if (cause instanceof NodeClient.Failed failed) {
            return failed.wasAnswered() ? ofError(failed.error()) : new StepException(Kind.UNANSWERED, failed.error());
        }
        return cause;
    }

    /** The same problem with the name of its server. A link's own kind of exception stays as it is. */
    static RuntimeException at(Holder holder, Throwable problem) {
        Throwable cause = cause(problem);
        if (cause instanceof StepException step && step.kind != Kind.NEWER) {
            return new StepException(step.kind, holder + " failed: " + step.text(), holder);
        }
        return cause instanceof RuntimeException other ? other : new CompletionException(cause);
    }

    /** What it means. */
    public Kind kind() {
        return kind;
    }

    /** Returns whether the server refuses copies under older versions all the same, as if a version had been entered. */
    boolean refusesOlderCopies() {
        return kind == Kind.NEWER || kind == Kind.EVICTED;
    }

    /** Returns the server that failed; null if that is unknown. */
    @Nullable
    Holder holder() {
        return holder;
    }

    /** What happened, on one line. */
    public String text() {
        return String.valueOf(getMessage());
    }

    /** The version that the server has seen; 0 for other kinds. */
    long version() {
        return kind == Kind.NEWER && text().matches("NEWER [0-9]{1,19}")
                ? Long.parseUnsignedLong(text().substring("NEWER ".length()))
                : 0;
    }
}
