package dev.clockwise.router.node;

import dev.clockwise.wire.reply.ClientName;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What a connection is called at its node. A version in the name is a promise to movers: each command behind it goes where
 * that version wants it. So a new name never overtakes a call. Used in one event loop.
 */
final class ConnectionName {
    private static final long NONE = -1;

    private final String prefix;
    private final LongSupplier present;
    private final Runnable retryLater;
    Role role = Role.ROUTER;
    private long reported = NONE;
    /** The version under which a cut handshake was last tried again. */
    private long retried = NONE;

    /** {@code retryLater} runs if the node is too busy to take a new name. */
    ConnectionName(String prefix, LongSupplier present, Runnable retryLater) {
        this.prefix = prefix;
        this.present = present;
        this.retryLater = retryLater;
    }

    /** The version under which calls are routed now. */
    long present() {
        return present.getAsLong();
    }

    /** The name with this version. The caller sends it. */
    String report(long version) {
        if (role == Role.ONLOOKER) {
            return prefix;
        }
        reported = version;
        return new ClientName(prefix, version).toString();
    }

    /** The version that was sent last. */
    long reported() {
        return reported;
    }

    /** Whether the name has a version, and that is lower. */
    boolean isBelow(long version) {
        return reported != NONE && reported < version;
    }

    /** Whether a mover may have killed the handshake for its name. Returns true once for each version of the router. */
    boolean mayBeSealedOut() {
        long before = retried;
        retried = present();
        return reported != NONE && before < retried;
    }

    /** The call that reports a new version. */
    Call change(long version) {
        long before = reported;
        Consumer<ByteBuf> done = reply -> {
            if (reply.toString(StandardCharsets.UTF_8).startsWith("-BUSY ")) {
                reported = Math.min(reported, before);
                retryLater.run();
            }
        };
        return new OwnCall(OwnCall.encode("CLIENT", "SETNAME", report(version)), done, failure -> {});
    }
}
