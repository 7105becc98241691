package dev.clockwise.router.internal.backend;

import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.ErrorReply;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.error.ServerError;
import dev.clockwise.router.internal.io.ServerText;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Redis Cluster error which means that a command was not executed and may succeed if it is retried.
 *
 * @param error the server's reply, or the router's error for a call that failed
 */
public record Redirect(Kind kind, ErrorReply error) {

    private static final int MAX_ERROR_BYTES = 400;

    private static final Pattern UNAVAILABLE = Pattern.compile(
            "CLUSTERDOWN (The cluster is down( and only accepts read commands)?|Hash slot not served)"
                    + "|LOADING \\w+ is loading the dataset in memory|MASTERDOWN Link with MASTER is down.*(no'|script)\\.");

    /**
     * Matches the errors of a server that rejects writes. They are raised before a command runs, or at the first write
     * of a script.
     */
    private static final Pattern WRITE_REJECTED =
            Pattern.compile("(READONLY (You can't write against|Can not run script)|NOREPLICAS Not enough good replicas"
                    + "|ERR (Script attempted to|Can not) execute a write command .*cluster is down and readonly).*");

    /** Where and when to retry. */
    public enum Kind {
        /** Retry on the slot's new owner. */
        MOVED,
        /** Retry on the node that is importing the slot, preceded by {@code ASKING}. */
        ASK,
        /** Retry on the owner after a short delay. */
        TRY_AGAIN,
        /** Retry on the owner after a failover. */
        DOWN
    }

    /** Parses a reply, and returns null if it is not a redirect. */
    public static @Nullable Redirect parse(ByteBuf reply) {
        return RedisProtocol.isError(reply) && reply.readableBytes() < MAX_ERROR_BYTES
                ? parse(reply.toString(StandardCharsets.UTF_8).substring(1).strip())
                : null;
    }

    /**
     * Parses an error, and returns null if it is not a redirect. A script error that merely quotes a redirect does not
     * count, because the script has already run.
     */
    public static @Nullable Redirect parse(String error) {
        Kind kind;
        if (error.matches("(MOVED|ASK) [0-9]+ \\S+")) {
            kind = error.startsWith("ASK") ? Kind.ASK : Kind.MOVED;
        } else if (error.equals("TRYAGAIN Multiple keys request during rehashing of slot")
                || error.equals("UNBLOCKED the stream key no longer exists")
                || error.startsWith("UNBLOCKED force unblock from blocking operation")) {
            kind = Kind.TRY_AGAIN;
        } else if (UNAVAILABLE.matcher(error).matches()
                || WRITE_REJECTED.matcher(error).matches()) {
            kind = Kind.DOWN;
        } else if (error.startsWith("EXECABORT Transaction discarded because of: ")) {
            return parse(error.substring(error.indexOf(':') + 2));
        } else if (error.startsWith(ErrorReply.DISCARDED + " ")) {
            return parse(error.substring(ErrorReply.DISCARDED.length() + 1));
        } else {
            return null;
        }
        return new Redirect(kind, new ServerError(error));
    }

    /** Converts a failed call to a redirect, or returns null if the call is not safe to retry. */
    public static @Nullable Redirect fromFailure(Failure failure, boolean readOnly) {
        boolean retryable = switch (failure.kind()) {
            case DOWN, UNREACHED -> true;
            case UNKNOWN -> readOnly;
            case BUSY, OVERLOADED, STALE, NO_SCRIPT -> false;
        };
        return retryable ? new Redirect(Kind.DOWN, failure.error()) : null;
    }

    /** Returns whether the node reports the slot as unassigned, as a node does after leaving the cluster. */
    public boolean isSlotUnserved() {
        return error.text().equals("CLUSTERDOWN Hash slot not served");
    }

    /** Returns whether the node rejects only writes. A script may have run up to its first write. */
    public boolean isWriteRejection() {
        return WRITE_REJECTED.matcher(error.text()).matches();
    }

    /** Returns whether the node serves the slot, but some of its keys may be on another node. */
    public boolean isSlotMigrating() {
        return kind == Kind.ASK || kind == Kind.TRY_AGAIN;
    }

    /** Returns whether the error specifies the node to retry on. */
    public boolean hasTarget() {
        return kind == Kind.MOVED || kind == Kind.ASK;
    }

    /** Returns the {@code HOST:PORT} of the node to retry on. */
    public String address() {
        return error.text().substring(error.text().lastIndexOf(' ') + 1);
    }

    /** Returns whether the slot's server is unreachable, or the cluster does not serve the slot now. */
    public boolean isOutage() {
        return error instanceof RouterError own
                ? own.isOutage()
                : UNAVAILABLE.matcher(error.text()).matches();
    }

    /** Like {@link #clientError()}, but returns an outage if that closes the connection of the command's client. */
    public ErrorReply clientError(Command command) {
        return error instanceof ServerError && isOutage() && command.pending().closesOnOutage()
                ? ErrorPrefix.NODEDOWN
                        .error("the cluster does not serve this slot")
                        .withDetail(error.text(), "")
                        .withOutage(true)
                : clientError();
    }

    /** Returns the error for the client once retries are exhausted. Clients never receive MOVED or ASK. */
    public ErrorReply clientError() {
        return kind == Kind.DOWN
                ? error
                : ErrorPrefix.TRYAGAIN
                        .error("the cluster is moving this slot")
                        .withDetail(ServerText.sanitize(error.text()), ": the command was not executed")
                        .withRemedy("retry, and run clockwise check if the error persists");
    }
}
