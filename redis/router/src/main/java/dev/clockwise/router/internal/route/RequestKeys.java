package dev.clockwise.router.internal.route;

import dev.clockwise.Placement;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.KeyPositions;
import dev.clockwise.wire.internal.command.Refusal;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reads the keys of requests, and throws {@link RefusedException} for invalid or reserved ones. A key index
 * refers to the request that was last passed to {@link #find}. Not thread-safe.
 */
public final class RequestKeys {
    private final RoutingTable table;
    private final KeyPositions positions;

    /** A reusable buffer, so that typical keys need no allocation. */
    private final byte[] scratch = new byte[4 << 10];

    RequestKeys(RoutingTable table, BiPredicate<byte[], byte[]> acceptsPattern) {
        this.table = table;
        this.positions = new KeyPositions(acceptsPattern);
    }

    /** Returns copies of a request's keys or channels. */
    public List<byte[]> copyAll(CommandSpec spec, Request request) {
        find(spec, request);
        return copyFound(request);
    }

    /** Returns copies of the keys that {@link #find} has just found in a request. */
    public List<byte[]> copyFound(Request request) {
        List<byte[]> copies = new ArrayList<>(size());
        for (int i = 0; i < size(); i++) {
            copies.add(copy(request, i));
        }
        return copies;
    }

    /** Like {@link #copyAll}, but returns an empty list if the keys cannot be determined. */
    public List<byte[]> copyAllIfKnown(CommandSpec spec, Request request) {
        try {
            return copyAll(spec, request);
        } catch (RefusedException unknown) {
            return List.of();
        }
    }

    public void find(CommandSpec spec, Request request) {
        int unused = spec.routingMode() == RoutingMode.CHANNEL
                ? spec.findChannels(request, positions)
                : spec.findKeys(request, positions);
        String error = positions.error();
        if (error != null) {
            Refusal refusal = positions.refusal();
            throw new RefusedException(refusal == null ? RouterError.asInRedis(error) : RouterError.of(refusal));
        }
        Databases.parseTarget(table, spec, request); // rejects a MOVE or COPY to a database beyond the count
    }

    /** Returns an array that starts with the key and is valid until the next call. */
    public byte[] peek(Request request, int argument) {
        int length = request.length(argument);
        byte[] key = length <= scratch.length ? scratch : new byte[length];
        request.frame().getBytes(request.start(argument), key, 0, length);
        return key;
    }

    /** Like {@link #peek}, but rejects reserved keys. */
    byte[] read(Request request, int argument) {
        byte[] key = peek(request, argument);
        int length = request.length(argument);
        if (ReservedKeys.contains(key, length)) {
            String name = new String(key, 0, length, StandardCharsets.US_ASCII);
            throw new RefusedException(ErrorPrefix.ERR
                    .error(Reason.UNSUPPORTED, "key '" + name + "' is reserved for " + ReservedKeys.purposeOf(name))
                    .withRemedy("choose another key"));
        }
        return key;
    }

    boolean haveSameTag(Request request) {
        return findSeparateKey(table.placement(), copyFound(request)) == null;
    }

    /** Returns the first key that may be on another node than the first one, or null if they always stay together. */
    public static byte @Nullable [] findSeparateKey(Placement placement, List<byte[]> keys) {
        byte[] first = InternalPlacement.of(placement).affinity(keys.get(0));
        for (int i = 1; i < keys.size(); i++) {
            if (!Arrays.equals(first, InternalPlacement.of(placement).affinity(keys.get(i)))) {
                return keys.get(i);
            }
        }
        return null;
    }

    /** Returns the Redis Cluster slot of the current request's key at an index. */
    public int slot(Request request, int keyIndex) {
        int argument = argumentIndex(keyIndex);
        return (int) PositionHash.REDIS_CLUSTER.positionAsLong(read(request, argument), 0, request.length(argument));
    }

    public boolean areInOneSlot(Request request) {
        for (int i = 1; i < size(); i++) {
            if (slot(request, i) != slot(request, 0)) {
                return false;
            }
        }
        return true;
    }

    byte[] copy(Request request, int keyIndex) {
        int argument = argumentIndex(keyIndex);
        return ByteBufUtil.getBytes(request.frame(), request.start(argument), request.length(argument));
    }

    public int size() {
        return positions.size();
    }

    int argumentIndex(int keyIndex) {
        return positions.argumentIndex(keyIndex);
    }
}
