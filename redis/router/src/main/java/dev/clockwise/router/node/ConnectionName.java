package dev.clockwise.router.node;

import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * What a connection is called at its node. A version in the name is a promise to movers: each command behind it goes where
 * that version wants it. So a new name never overtakes a call. Used in one event loop.
 */
final class ConnectionName {
    private static final long NONE = -1;

    private final NodeConnection connection;
    private final Dialer dialer;

    /** The version that the node was informed last. */
    private long reported = NONE;

    /** The version under which a cut handshake was last tried again. */
    private long retried = NONE;

    ConnectionName(NodeConnection connection, Dialer dialer) {
        this.connection = connection;
        this.dialer = dialer;
    }

    /** The name with this version. The caller sends it. */
    String report(long version) {
        if (connection.role() == Role.ONLOOKER) {
            return dialer.options().name();
        }
        reported = version;
        return dialer.options().name() + ",version:" + version;
    }

    /** The version that the node was informed last. */
    long version() {
        return reported;
    }

    /** Whether the name has a version, and that is lower. */
    boolean isBelow(long version) {
        return reported != NONE && reported < version;
    }

    /** Whether a mover may have killed the handshake for its name. It says so once for each version of the router. */
    boolean mayBeSealedOut() {
        long before = retried;
        retried = connection.version();
        return reported != NONE && before < retried;
    }

    /** The call that reports a new version. If the node is busy, a shared connection tries again later. */
    Call change(long version) {
        long before = reported;
        return connection.protocol().rename(report(version), () -> {
            reported = Math.min(reported, before);
            if (!connection.isExclusive()) {
                Future<?> unused = dialer.loop().schedule(connection::rename, 1, TimeUnit.SECONDS);
            }
        });
    }
}
