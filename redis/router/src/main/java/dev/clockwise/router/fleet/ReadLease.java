package dev.clockwise.router.fleet;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which keys a router may serve without returning values from before a failover that it has missed (rule K19
 * in docs/design/replication.md). The store or a server <em>confirms</em> the router's topology version by reporting
 * no newer one. Each confirmation is valid for {@link #DURATION_NANOS} from the start of its request. Not thread-safe.
 */
final class ReadLease {
    /** With the second that a failover may need to reach the servers, this bounds the age of stale values to 5 s. */
    static final long DURATION_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final ReplicationOptions options;
    private final Map<String, Long> confirmedByServerNanos = new HashMap<>();
    private @Nullable Long confirmedByStoreNanos;

    ReadLease(ReplicationOptions options) {
        this.options = options;
    }

    void confirmByServer(String server, long requestedAtNanos) {
        confirmedByServerNanos.put(server, requestedAtNanos);
    }

    void confirmByStore(long requestedAtNanos) {
        confirmedByStoreNanos = requestedAtNanos;
    }

    void remove(String server) {
        confirmedByServerNanos.remove(server);
    }

    /** Returns the in-sync servers whose keys could be stale at the given time, unless more confirmations arrive. */
    Set<String> unconfirmedAt(Membership membership, long nanos) {
        Predicate<Holder> confirmed = holder -> isValid(confirmedByServerNanos.get(holder.server()), nanos);
        if (!options.refusesStaleReads()
                || membership.replicas == 1
                || isValid(confirmedByStoreNanos, nanos)
                || rulesOutFailover(membership, confirmed)) {
            return Set.of();
        }
        // A write under a newer version reaches one of the key's in-sync servers, so a key stays safe if all of these
        // confirm. The exception is a cache, which gives up a key's in-sync copies if they are unreachable.
        return membership.holders().stream()
                .filter(Holder::isInSync)
                .filter(holder -> options.lostKeys() == ReplicationOptions.LostKeys.MISS || !confirmed.test(holder))
                .map(Holder::server)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns whether one of the confirmed servers would have heard of a failover. The router that starts one reaches
     * half of all servers or half of the in-sync ones, and a joining server may have become in sync meanwhile.
     */
    private static boolean rulesOutFailover(Membership membership, Predicate<Holder> isConfirmed) {
        Map<Boolean, List<Holder>> byConfirmation =
                membership.holders().stream().collect(Collectors.partitioningBy(isConfirmed));
        List<Holder> confirmed = byConfirmation.getOrDefault(true, List.of());
        List<Holder> others = byConfirmation.getOrDefault(false, List.of());
        return confirmed.size() > others.size()
                && confirmed.stream().filter(Holder::isInSync).count()
                        > others.stream()
                                .filter(holder -> holder.inCurrentTopology() && holder.receivesWrites())
                                .count();
    }

    /** Returns the time until the next confirmation expires. */
    long nanosUntilExpiry(long nowNanos) {
        long remaining = remainingNanos(confirmedByStoreNanos, nowNanos);
        for (Long requestedAtNanos : confirmedByServerNanos.values()) {
            remaining = Math.min(remaining, remainingNanos(requestedAtNanos, nowNanos));
        }
        return remaining;
    }

    private static long remainingNanos(@Nullable Long requestedAtNanos, long nowNanos) {
        return requestedAtNanos != null && isValid(requestedAtNanos, nowNanos)
                ? requestedAtNanos + DURATION_NANOS - nowNanos
                : DURATION_NANOS;
    }

    private static boolean isValid(@Nullable Long requestedAtNanos, long nanos) {
        return requestedAtNanos != null && nanos - requestedAtNanos < DURATION_NANOS;
    }
}
