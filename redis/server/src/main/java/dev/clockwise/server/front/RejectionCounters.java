package dev.clockwise.server.front;

import dev.clockwise.topology.internal.text.HostAndPort;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the clients that a listener has rejected or disconnected, by reason. Thread-safe. */
public final class RejectionCounters {

    private static final Logger LOG = LoggerFactory.getLogger(RejectionCounters.class);

    private final Map<RejectionReason, Long> counts = new ConcurrentHashMap<>();

    /** Counts a rejection without logging it. */
    void add(RejectionReason reason) {
        counts.merge(reason, 1L, Long::sum);
    }

    /** Counts and logs a rejection. */
    void add(RejectionReason reason, @Nullable SocketAddress address) {
        add(reason);
        LOG.warn("disconnected the client at {}: {}", format(address), reason.description());
    }

    private static String format(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet ? HostAndPort.of(inet).toString() : "an unknown address";
    }

    /** Returns the count for a reason. Each failed login attempt counts separately. */
    public long count(RejectionReason reason) {
        return counts.getOrDefault(reason, 0L);
    }
}
