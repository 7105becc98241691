package dev.clockwise.router.internal.membership;

import java.util.Collection;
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
 * in specs/design/replication.md). The store or a server <em>confirms</em> the router's topology version by reporting
 * no newer one. Each confirmation is valid for {@link #DURATION_NANOS} from the start of its request. Not thread-safe.
 */
public final class ReadLease {
    /** With the second that a failover may need to reach the servers, this bounds the age of stale values to 5 s. */
    public static final long DURATION_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final boolean refusesStaleReads;
    private final boolean isCache;
    private final Map<String, Long> confirmedByServerNanos = new HashMap<>();
    private @Nullable Long confirmedByStoreNanos;

    public ReadLease(boolean refusesStaleReads, boolean isCache) {
        this.refusesStaleReads = refusesStaleReads;
        this.isCache = isCache;
    }

    public void confirmByServer(String server, long requestedAtNanos) {
        confirmedByServerNanos.merge(server, requestedAtNanos, (known, added) -> added - known > 0 ? added : known);
    }

    public void confirmByStore(long requestedAtNanos) {
        confirmedByStoreNanos = requestedAtNanos;
    }

    public void remove(String server) {
        confirmedByServerNanos.remove(server);
    }

    /** Returns the in-sync servers whose keys could be stale at the given time, unless more confirmations arrive. */
    public Set<String> unconfirmedAt(Collection<Holder> holders, int replicas, long nanos) {
        Predicate<Holder> confirmed = holder -> isValid(confirmedByServerNanos.get(holder.server()), nanos);
        if (!refusesStaleReads
                || replicas == 1
                || isValid(confirmedByStoreNanos, nanos)
                || rulesOutFailover(holders, confirmed)) {
            return Set.of();
        }
        // A write under a newer version reaches one of the key's in-sync servers, so a key stays safe if all of these
        // confirm. A cache gives up a key's in-sync copies if they are unreachable, so there a write may reach none.
        Predicate<Holder> rulesOutNewerWrites = isCache ? holder -> false : confirmed;
        return holders.stream()
                .filter(Holder::isInSync)
                .filter(Predicate.not(rulesOutNewerWrites))
                .map(Holder::server)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns whether one of the confirmed servers would have heard of a failover. The router that starts one reaches
     * half of all servers or half of the in-sync ones, and a joining server may have become in sync meanwhile.
     */
    private static boolean rulesOutFailover(Collection<Holder> holders, Predicate<Holder> isConfirmed) {
        Map<Boolean, List<Holder>> byConfirmation = holders.stream().collect(Collectors.partitioningBy(isConfirmed));
        List<Holder> confirmed = byConfirmation.getOrDefault(true, List.of());
        List<Holder> others = byConfirmation.getOrDefault(false, List.of());
        return confirmed.size() > others.size()
                && confirmed.stream().filter(Holder::isInSync).count()
                        > others.stream()
                                .filter(holder -> holder.inCurrentTopology() && holder.receivesWrites())
                                .count();
    }

    /** Returns the time until the next confirmation expires. */
    public long nanosUntilExpiry(long nowNanos) {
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
