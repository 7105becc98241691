package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.resharding.ClusterReference;
import dev.clockwise.topology.json.RedactedAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates node addresses before a topology is published to the routers. */
public final class AddressValidator {

    private AddressValidator() {}

    /** Rejects the address {@code embedded} in ZooKeeper and etcd, because routers support it only in files. */
    public static void requireEmbeddedOnlyInFile(TopologyLocation store, Topology topology) {
        for (Node node : topology.nodes()) {
            if (store.file() == null && isEmbedded(node)) {
                throw new CliException("the address \"embedded\" is supported only in a topology file, not in " + store
                        + ": set the address of node " + node.quotedId()
                        + " to redis://HOST:PORT; nothing was written");
            }
        }
    }

    /**
     * Rejects a change that introduces missing or invalid addresses. A missing address is rejected only if every node
     * had an address before, and an invalid one only if all previous addresses were valid Redis addresses.
     */
    public static void rejectNewInvalidAddresses(Topology before, Topology after) {
        if (before.nodes().isEmpty() || before.nodes().stream().anyMatch(node -> node.address() == null)) {
            return;
        }
        boolean allRedis =
                before.nodes().stream().allMatch(node -> adviceIfInvalid(node).isEmpty());
        for (Node node : after.nodes()) {
            if (node.address() == null) {
                throw new CliException("node " + node.quotedId()
                        + " has no address, but all existing nodes do: set its address, or add --force if its id"
                        + " is its address; nothing was written");
            }
            Optional<String> advice = allRedis ? adviceIfInvalid(node) : Optional.empty();
            if (advice.isPresent()) {
                throw new CliException("routers would reject the address of node " + node.quotedId() + ": "
                        + advice.get() + ", or add --force; nothing was written");
            }
        }
    }

    /** Requires active nodes to have distinct addresses, so that replicas are on different servers. */
    static void requireDistinct(Topology topology) {
        Map<String, Node> byServer = new HashMap<>();
        for (Node node : topology.nodes()) {
            boolean hasServer = node.isActive()
                    && !isEmbedded(node)
                    && adviceIfInvalid(node).isEmpty();
            Node duplicate = hasServer ? byServer.putIfAbsent(MovingKeys.server(node), node) : null;
            if (duplicate != null) {
                throw new CliException("nodes " + duplicate.quotedId() + " and " + node.quotedId()
                        + " have the same address, " + MovingKeys.server(node)
                        + ", but replicas need distinct servers: give each node its own address; nothing was written");
            }
        }
    }

    /** Rejects a change into, out of or between Redis Clusters, which would leave all keys behind. */
    public static void requireSameBackend(Topology before, Topology after, boolean force) {
        if (!force
                && ClusterReference.isCluster(before)
                && ClusterReference.isCluster(after)
                && Collections.disjoint(
                        seedsOf(before),
                        ClusterAddress.parse(ClusterReference.uriOf(after).orElseThrow())
                                .seeds())) {
            throw new CliException(
                    "the old and new cluster URIs have no seed in common, so they may be different clusters: keep one seed, or add --force; nothing was written");
        }
        if (!force && ClusterReference.isCluster(before) != ClusterReference.isCluster(after)) {
            throw new CliException((ClusterReference.isCluster(after)
                            ? "the routers would switch to a Redis Cluster without their keys: use clockwise move TOPOLOGY cluster://HOSTS, or add --force"
                            : "the routers would leave their Redis Cluster, and lose every write that it has received: add --force to accept that")
                    + "; nothing was written");
        }
    }

    /** Ignores the options of the URI, because the files that they name may no longer exist. */
    private static List<String> seedsOf(Topology cluster) {
        return ClusterAddress.parse(
                        RedactedAddress.of(ClusterReference.uriOf(cluster).orElseThrow()))
                .seeds();
    }

    private static boolean isEmbedded(Node node) {
        return NodeAddress.EMBEDDED.equals(node.address());
    }

    /** Returns advice on fixing the node's address if routers would reject it. */
    private static Optional<String> adviceIfInvalid(Node node) {
        try {
            var unused = NodeAddress.of(node);
            return Optional.empty();
        } catch (NodeAddress.EncodingException e) {
            return Optional.of(NodeAddress.ENCODING_HINT);
        } catch (IllegalArgumentException e) {
            return isEmbedded(node)
                    ? Optional.empty()
                    : Optional.of("use the format redis://HOST:PORT or rediss://HOST:PORT");
        }
    }
}
