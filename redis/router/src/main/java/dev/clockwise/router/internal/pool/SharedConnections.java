package dev.clockwise.router.internal.pool;

import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The shared connections to one node, by database and protocol. Confined to one event loop. */
final class SharedConnections {
    private static final int PROTOCOLS = RedisProtocol.values().length;

    private @Nullable NodeConnection[] slots = new NodeConnection[PROTOCOLS];

    /** Whether each slot was requested since the last {@link #closeUnused}. */
    private boolean[] used = new boolean[PROTOCOLS];

    @SuppressWarnings("EnumOrdinal") // an array index that is never stored
    private static int slotOf(RedisProtocol protocol, int database) {
        return database * PROTOCOLS + protocol.ordinal();
    }

    @Nullable
    NodeConnection find(RedisProtocol protocol, int database) {
        int slot = slotOf(protocol, database);
        if (slot >= slots.length) {
            return null;
        }
        used[slot] = true;
        return slots[slot];
    }

    void add(NodeConnection connection) {
        int slot = slotOf(connection.protocol(), connection.database());
        if (slot >= slots.length) {
            slots = Arrays.copyOf(slots, slot + 1);
            used = Arrays.copyOf(used, slot + 1);
        }
        slots[slot] = connection;
        used[slot] = true;
    }

    Stream<NodeConnection> stream() {
        return Arrays.stream(slots).filter(Objects::nonNull);
    }

    /** Closes and removes the matching connections, except those to database 0. Pending replies still arrive. */
    void closeOutsideDatabaseZero(Predicate<NodeConnection> filter) {
        for (int slot = PROTOCOLS; slot < slots.length; slot++) {
            NodeConnection connection = slots[slot];
            if (connection != null && filter.test(connection)) {
                slots[slot] = null;
                connection.close();
            }
        }
    }

    /** Closes the idle connections that were not requested since the previous call, except those to database 0. */
    void closeUnused() {
        closeOutsideDatabaseZero(connection ->
                !used[slotOf(connection.protocol(), connection.database())] && connection.pendingCount() == 0);
        Arrays.fill(used, false);
    }
}
