package dev.clockwise.router.node;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A router's connections to one server that may still deliver a write whose outcome is unknown. While there is one, no other
 * connection sends anything there, so their number is bounded. All event loops share it. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class DoubtfulConnections {
    private static final Logger LOG = LoggerFactory.getLogger(DoubtfulConnections.class);

    private final String server;
    private final Set<ConnectionId> ids = new LinkedHashSet<>();
    private volatile boolean any;
    private boolean warned;

    DoubtfulConnections(String server) {
        this.server = server;
    }

    /** Call it before a client hears of the failure. The id is null if the server did not report it. */
    synchronized void add(@Nullable ConnectionId id) {
        if (id != null) {
            ids.add(id);
            any = true;
        } else if (!warned) {
            warned = true;
            LOG.warn(
                    "the server at {} does not report the ids of connections, so a late write may undo a newer one: allow +client|info and +client|kill",
                    server);
        }
    }

    /** The connection is dead at the server, or its late replies have arrived. */
    synchronized void remove(ConnectionId id) {
        ids.remove(id);
        any = !ids.isEmpty();
    }

    /** Whether a connection must wait. It never waits for itself: its own bytes keep their order. */
    boolean holdUp(@Nullable ConnectionId asking) {
        if (!any) {
            return false;
        }
        synchronized (this) {
            return ids.size() > (ids.contains(asking) ? 1 : 0);
        }
    }

    synchronized List<ConnectionId> first(int most) {
        return ids.stream().limit(most).toList();
    }
}
