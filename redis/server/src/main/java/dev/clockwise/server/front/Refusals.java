package dev.clockwise.server.front;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How many clients of a listener were refused or closed, since it started. Thread-safe. */
public final class Refusals {

    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    private final Map<Refusal, Long> counts = new ConcurrentHashMap<>();

    /** One more, whom somebody else reports. */
    void add(Refusal refusal) {
        counts.merge(refusal, 1L, Long::sum);
    }

    /** One more, who came from this address: the log reports it. */
    void add(Refusal refusal, @Nullable SocketAddress from) {
        add(refusal);
        LOG.warn("the client at {} was refused or closed: {}", text(from), refusal.words());
    }

    private static String text(@Nullable SocketAddress from) {
        return from instanceof InetSocketAddress internet
                ? internet.getAddress().getHostAddress() + ":" + internet.getPort()
                : "an unknown address";
    }

    /** How many for this reason; wrong passwords are counted one by one. */
    public long count(Refusal refusal) {
        return counts.getOrDefault(refusal, 0L);
    }
}
