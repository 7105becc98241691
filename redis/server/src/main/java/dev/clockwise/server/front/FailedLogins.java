package dev.clockwise.server.front;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts failed logins per client address with a leaky bucket. An address is throttled after {@value #MAX_FAILURES}
 * failures, and one failure expires every three seconds. IPv6 addresses are grouped by /64 prefix, because one client
 * typically controls a whole /64. Tracks the {@value #MAX_ADDRESSES} most recent addresses. Thread-safe.
 */
final class FailedLogins {

    static final int MAX_FAILURES = 20;
    private static final int MAX_ADDRESSES = 10_000;
    private static final long DECAY_NANOS = 3_000_000_000L;

    /** The time at which all failures of each address will have expired. */
    private final Map<String, Long> expiryByNetwork = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > MAX_ADDRESSES;
        }
    };

    /** Returns whether logins from the address must be delayed. */
    synchronized boolean isThrottled(String address, long nowNanos) {
        Long expiryNanos = expiryByNetwork.get(network(address));
        return expiryNanos != null && expiryNanos - nowNanos > (MAX_FAILURES - 1) * DECAY_NANOS;
    }

    synchronized void recordFailure(String address, long nowNanos) {
        String network = network(address);
        Long expiryNanos = expiryByNetwork.remove(network);
        expiryByNetwork.put(
                network, (expiryNanos == null || expiryNanos - nowNanos < 0 ? nowNanos : expiryNanos) + DECAY_NANOS);
    }

    /**
     * Removes one failure. Logins are counted as failed before they are verified, so this is called when a password
     * turns out to be correct.
     */
    synchronized void undoFailure(String address) {
        expiryByNetwork.computeIfPresent(network(address), (network, expiryNanos) -> expiryNanos - DECAY_NANOS);
    }

    /** Returns the tracking key for a host:port string: the IPv4 address or the IPv6 /64 prefix. */
    static String network(String address) {
        String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
        if (!host.startsWith("[")) {
            return host;
        }
        String[] groups = host.substring(1).split(":", -1);
        return groups.length < 5 ? host : String.join(":", groups[0], groups[1], groups[2], groups[3]);
    }
}
