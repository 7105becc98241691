package dev.clockwise.router.cluster;

import dev.clockwise.topology.store.StoreException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Tells the router's own cluster from another one at the same addresses. Redis has no cluster id, so a cluster is identified
 * by its node ids. Not thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class ClusterIdentity {

    /** The last known address of each slot owner, by node id. It outlasts the flag {@code noaddr}. */
    private Map<String, String> ownerAddresses = Map.of();

    /** The node id at each seed that has led to this cluster, and has not been seen to leave it. */
    private final Map<String, String> memberSeeds = new HashMap<>();

    /** The node id at each seed whose last answer came from another cluster. */
    private final Map<String, String> foreignSeeds = new TreeMap<>();

    ClusterIdentity() {}

    /**
     * Returns the seed with the newest view of the cluster that most seeds belong to. A seed that has not answered counts for a cluster that
     * lists its address.
     *
     * @param views the view of each seed that knows an owner of slots; at least one
     * @throws StoreException if two clusters have equally many seeds
     */
    public static String elect(ClusterAddress address, Map<String, ClusterView> views) {
        ToLongFunction<ClusterView> votes = candidate -> address.seeds().stream()
                .filter(seed -> {
                    ClusterView view = views.get(seed);
                    return view == null
                            ? hasServer(candidate, seed)
                            : candidate.isContinuedBy(view) && view.isContinuedBy(candidate);
                })
                .count();
        Map.Entry<String, ClusterView> winner = Collections.max(
                views.entrySet(),
                Map.Entry.comparingByValue(Comparator.comparingLong(votes).thenComparingLong(ClusterView::epoch)));
        ClusterView best = winner.getValue();
        for (ClusterView other : views.values()) {
            if (!best.isContinuedBy(other) && votes.applyAsLong(other) == votes.applyAsLong(best)) {
                throw new StoreException(
                        address.toString(),
                        best.self().server() + " and " + other.self().server()
                                + " belong to different clusters: name the servers of one cluster");
            }
        }
        return winner.getKey();
    }

    private static boolean hasServer(ClusterView view, String server) {
        return view.members().stream().anyMatch(member -> member.server().equals(server));
    }

    /** Records a seed's answer. Returns true if the seed has just turned out to belong to another cluster. */
    boolean recordSeed(String seed, ClusterView view, ClusterView current) {
        if (current.isContinuedBy(view)) {
            memberSeeds.put(seed, view.self().id());
        } else if (!view.owners().isEmpty()) {
            return foreignSeeds.put(seed, view.self().id()) == null;
        }
        foreignSeeds.remove(seed);
        return false;
    }

    /** Records that a server has not answered. */
    void recordSilent(String server) {
        foreignSeeds.remove(server);
    }

    /** Records that the cluster has answered with this view. Seeds that are outside of it now have left it. */
    void recordAdopted(ClusterView view) {
        Map<String, String> before = ownerAddresses;
        ownerAddresses = view.owners().stream()
                .collect(Collectors.toMap(
                        ClusterMember::id,
                        owner -> owner.hasAddress() ? owner.server() : before.getOrDefault(owner.id(), "")));
        memberSeeds.values().removeIf(id -> view.withId(id).isEmpty());
        memberSeeds.keySet().removeAll(foreignSeeds.keySet());
    }

    /**
     * Returns whether a cluster with other node ids has replaced this one. It must have the addresses of most owners, or most
     * seeds must lead to it. A single IP address is not enough, because addresses are reused.
     */
    boolean isRebuiltAs(ClusterView candidate) {
        long addresses = ownerAddresses.values().stream()
                .filter(server -> hasServer(candidate, server))
                .count();
        List<String> seeds = memberSeeds.keySet().stream()
                .filter(seed ->
                        candidate.withId(foreignSeeds.getOrDefault(seed, "")).isPresent())
                .toList();
        return 2 * addresses > ownerAddresses.size()
                || (2 * seeds.size() > memberSeeds.size()
                        && (seeds.size() > 1 || ServerNameSslContext.isDnsName(ClusterAddress.host(seeds.get(0)))));
    }

    List<String> foreignSeeds() {
        return List.copyOf(foreignSeeds.keySet());
    }
}
