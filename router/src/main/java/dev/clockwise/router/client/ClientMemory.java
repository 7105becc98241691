package dev.clockwise.router.client;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds what the clients of one event loop make the router hold: their requests and their replies. Above the bound, the
 * client that holds most is closed, as Redis does with {@code maxmemory-clients}. Used in that loop.
 */
public final class ClientMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

    /** At least so many bytes come between two counts. */
    private static final long STEP = 4 << 20;

    private final long most;
    private final Collection<? extends ClientSession> sessions;

    /** So many more bytes may come before the clients are counted again. */
    private long room;

    /** A bound in bytes, over a live collection of the clients that are not closed. */
    public ClientMemory(long most, Collection<? extends ClientSession> sessions) {
        this.most = most;
        this.sessions = sessions;
        this.room = most;
    }

    /** Some client holds so many bytes more. */
    void grew(long bytes) {
        room -= bytes;
        if (room < 0) {
            count();
        }
    }

    private void count() {
        long held = sessions.stream().mapToLong(ClientSession::heldBytes).sum();
        while (held > most && !sessions.isEmpty()) {
            ClientSession greatest = Collections.max(sessions, Comparator.comparingLong(ClientSession::heldBytes));
            LOG.warn("client {} at {} is closed: its requests and replies hold {} bytes, the most of all clients, which together may hold {}",
                    greatest.id(), greatest.sink().remoteAddress(), greatest.heldBytes(), most);
            held -= greatest.heldBytes();
            greatest.sink().abort();
            greatest.close();
        }
        room = Math.max(STEP, most - held);
    }
}
