package dev.clockwise.mover.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fleet.ClusterReference;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.text.Formatting;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Marks the keys in a Redis Cluster as one fleet's unfinished copy, which a mover of that fleet may delete (rule I4 in docs/design/resharding.md). It is stored in the cluster as {@code copy-of FLEET VERSION}.
 *
 * @param fleet a digest of the source addresses
 * @param version the topology version under which the cluster was found empty
 */
public record ClusterClaim(String fleet, long version) {
    /** The reserved key that holds the claim. A cluster has no fence, so the fence's key is free. */
    public static final String KEY = Fence.KEY;

    private static final Pattern FORMAT = Pattern.compile("copy-of (\\S+) (\\d{1,18})");

    public static ClusterClaim of(Topology sources, long version) {
        List<String> servers = sources.nodes().stream()
                .filter(Node::isActive)
                .map(MovingKeys::server)
                .sorted()
                .toList();
        return new ClusterClaim(
                UUID.nameUUIDFromBytes(servers.toString().getBytes(UTF_8)).toString(), version);
    }

    public static Optional<ClusterClaim> parse(Value reply) {
        Matcher parts = FORMAT.matcher(reply.toString());
        return parts.matches()
                ? Optional.of(new ClusterClaim(parts.group(1), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    /** Returns the primary that stores the claim. */
    public static Node holderIn(TargetCluster cluster) {
        return Placement.of(cluster.topology()).owner(KEY);
    }

    /** Returns whether this claim belongs to the given servers, and no cutover has turned the copy into live data. Reads the store's history. */
    public boolean allowsDeletion(Topology sources, TopologySource store) {
        List<HistoryEntry> history = store.history(version, Long.MAX_VALUE);
        return equals(of(sources, version))
                && history.stream().anyMatch(entry -> entry.version() == version)
                && history.stream()
                        .noneMatch(entry ->
                                ClusterReference.isCluster(entry.revision().topology()));
    }

    public static String notEmptyMessage(TargetCluster cluster, long keys) {
        return cluster + " must be empty, but has " + Formatting.plural(keys, "key")
                + ": check its address, or run FLUSHALL on each primary if the keys are not needed";
    }

    public String encode() {
        return "copy-of " + fleet + " " + version;
    }
}
