package dev.clockwise.router.internal.replication;

import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The value that an unconditional SET gives its key. If the SET succeeds, the router can copy this value without
 * reading it back from the primary (rule K18 in specs/design/replication.md). Confined to one event loop.
 */
public final class KnownValue {
    /** Limits the known values of one batch to 1 MiB. */
    private static final int MAX_REQUEST_BYTES = 4 << 10;

    private static final int MAX_TTL_DIGITS = 12;

    final byte[] bytes;

    /** The time to live in milliseconds, or -1 if there is none. */
    final long ttlMillis;

    private boolean confirmed;

    private KnownValue(Request request, int valueIndex, long ttlMillis) {
        this.bytes = ByteBufUtil.getBytes(request.frame(), request.start(valueIndex), request.length(valueIndex));
        this.ttlMillis = ttlMillis;
    }

    /** Returns the value that a request stores, or null if it is large or may depend on the server's state. */
    public static @Nullable KnownValue of(CommandSpec spec, Request request) {
        if (request.frame().readableBytes() > MAX_REQUEST_BYTES) {
            return null;
        }
        return switch (spec.id()) {
            case SET -> ofSet(request);
            case SETEX -> expiring(request, 3, 2, TimeUnit.SECONDS);
            case PSETEX -> expiring(request, 3, 2, TimeUnit.MILLISECONDS);
            default -> null;
        };
    }

    private static @Nullable KnownValue ofSet(Request request) {
        if (request.argumentCount() != 5) {
            return request.argumentCount() == 3 ? new KnownValue(request, 2, -1) : null;
        }
        if (request.argumentEquals(3, "ex")) {
            return expiring(request, 2, 4, TimeUnit.SECONDS);
        }
        return request.argumentEquals(3, "px") ? expiring(request, 2, 4, TimeUnit.MILLISECONDS) : null;
    }

    /** The digits need no validation, because the primary rejects the SET unless they form a positive number. */
    private static @Nullable KnownValue expiring(Request request, int valueIndex, int ttlIndex, TimeUnit unit) {
        if (request.length(ttlIndex) > MAX_TTL_DIGITS) {
            return null;
        }
        long ttl = 0;
        for (int i = 0; i < request.length(ttlIndex); i++) {
            ttl = 10 * ttl + request.frame().getByte(request.start(ttlIndex) + i) - '0';
        }
        return new KnownValue(request, valueIndex, unit.toMillis(ttl));
    }

    /** Records the primary's reply to the SET. */
    public void onReply(ByteBuf reply) {
        confirmed = !RedisProtocol.isError(reply);
    }

    boolean isConfirmed() {
        return confirmed;
    }
}
