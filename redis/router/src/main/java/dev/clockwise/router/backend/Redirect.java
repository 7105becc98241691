package dev.clockwise.router.backend;

import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.RedisProtocol;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An error by which a Redis Cluster reports that it has not carried a command out, and that another attempt may succeed.
 *
 * @param error the whole error
 */
public record Redirect(Kind kind, String error) {

    private static final int LONGEST = 400;

    private static final Pattern UNAVAILABLE = Pattern.compile(
            "CLUSTERDOWN (The cluster is down( and only accepts read commands)?|Hash slot not served)"
                    + "|LOADING \\w+ is loading the dataset in memory|MASTERDOWN Link with MASTER is down.*(no'|script)\\.");

    /** A server raises these before a command runs, or at the first write of a script. */
    private static final Pattern WRITE_REFUSED =
            Pattern.compile("(READONLY (You can't write against|Can not run script)|NOREPLICAS Not enough good replicas"
                    + "|ERR (Script attempted to|Can not) execute a write command .*cluster is down and readonly).*");

    /** What the next attempt should do. */
    public enum Kind {
        /** It goes to the slot's new owner. */
        MOVED,
        /** It goes to the node that imports the slot, behind {@code ASKING}. */
        ASK,
        /** It goes to the owner, after a moment. */
        AGAIN,
        /** It goes to the owner, after a failover. */
        DOWN
    }

    /** The redirect in a reply; null if it is anything else. */
    public static @Nullable Redirect in(ByteBuf reply) {
        return RedisProtocol.isError(reply) && reply.readableBytes() < LONGEST
                ? in(reply.toString(StandardCharsets.UTF_8).substring(1).strip())
                : null;
    }

    /** The redirect in an error; null if it is another error. A script's error may quote one, but then it has run. */
    public static @Nullable Redirect in(String error) {
        Kind kind;
        if (error.matches("(MOVED|ASK) [0-9]+ \\S+")) {
            kind = error.startsWith("ASK") ? Kind.ASK : Kind.MOVED;
        } else if (error.equals("TRYAGAIN Multiple keys request during rehashing of slot")
                || error.equals("UNBLOCKED the stream key no longer exists")
                || error.startsWith("UNBLOCKED force unblock from blocking operation")) {
            kind = Kind.AGAIN;
        } else if (UNAVAILABLE.matcher(error).matches()
                || WRITE_REFUSED.matcher(error).matches()) {
            kind = Kind.DOWN;
        } else if (error.startsWith("EXECABORT Transaction discarded because of: ")) {
            return in(error.substring(error.indexOf(':') + 2));
        } else {
            return null;
        }
        return new Redirect(kind, error);
    }

    /** The redirect for a call that has failed; null if it must not be sent again. */
    public static @Nullable Redirect after(Failure failure, boolean onlyReads) {
        boolean again = switch (failure.kind()) {
            case DOWN, UNREACHED -> true;
            case UNKNOWN -> onlyReads;
            case BUSY, OVERLOADED, STALE -> false;
        };
        return again ? new Redirect(Kind.DOWN, failure.error()) : null;
    }

    /** Whether the node knows no owner of the slot. So it answers after it has left the cluster. */
    public boolean isUnserved() {
        return error.equals("CLUSTERDOWN Hash slot not served");
    }

    /** Returns whether the node refuses only writes. A script may have run up to its first write. */
    public boolean isWriteRefusal() {
        return WRITE_REFUSED.matcher(error).matches();
    }

    /** Whether it names the node for the next attempt. */
    public boolean namesNode() {
        return kind == Kind.MOVED || kind == Kind.ASK;
    }

    /** The {@code HOST:PORT} of that node. */
    public String address() {
        return error.substring(error.lastIndexOf(' ') + 1);
    }

    /** What a client gets if no more attempts are made. It never sees a redirect itself. */
    public String forClient() {
        return kind == Kind.DOWN
                ? error
                : "TRYAGAIN the cluster is moving this slot (" + Failure.shown(error)
                        + "): nothing was done; send it again, and run clockwise check if this lasts";
    }
}
