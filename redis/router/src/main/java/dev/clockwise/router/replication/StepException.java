package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.node.Failure;
import dev.clockwise.wire.resp.Value;
import java.util.concurrent.CompletionException;

/** A step of the protocol has failed at a server. */
public final class StepException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** What the failure means. */
    public enum Kind {
        /** The key must be taken again, and that can be done at once. */
        AGAIN,
        /** The server has seen a newer version. */
        NEWER,
        /** The server has restarted or was flushed. */
        LOST,
        /** The server did not answer. */
        UNANSWERED,
        /** The server runs a script, or loads its data. */
        BUSY,
        /** The server refuses the step, and will do so again. */
        REFUSED
    }

    private final Kind kind;

    StepException(Kind kind, String text) {
        super(text, null, false, false);
        this.kind = kind;
    }

    /** Returns a reply, or throws its error. */
    static Value unlessError(Value reply) {
        if (!(reply instanceof Value.Error error)) {
            return reply;
        }
        Kind kind = switch (error.text().split(" ", 2)[0]) {
            case "AGAIN" -> Kind.AGAIN;
            case "NEWER" -> Kind.NEWER;
            case "LOST" -> Kind.LOST;
            case "BUSY", "LOADING" -> Kind.BUSY;
            default -> Kind.REFUSED;
        };
        throw kind == Kind.LOST ? lost() : new StepException(kind, Failure.shown(error.text()));
    }

    static StepException lost() {
        return new StepException(Kind.LOST, "it has restarted or was flushed, so it may lack keys");
    }

    /** The failure behind the problem of a stage. */
    public static StepException of(Throwable problem) {
        Throwable cause = cause(problem);
        return cause instanceof StepException step
                ? step
                : new StepException(Kind.REFUSED, Failure.shown(String.valueOf(cause.getMessage())));
    }

    static Throwable cause(Throwable problem) {
        return problem instanceof CompletionException && problem.getCause() != null ? problem.getCause() : problem;
    }

    /** The same problem with the name of its server. A link's own kind of exception stays as it is. */
    static RuntimeException at(Holder holder, Throwable problem) {
        Throwable cause = cause(problem);
        if (cause instanceof StepException step && step.kind != Kind.NEWER) {
            return new StepException(step.kind, holder + " failed: " + step.text());
        }
        return cause instanceof RuntimeException other ? other : new CompletionException(cause);
    }

    /** What it means. */
    public Kind kind() {
        return kind;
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
