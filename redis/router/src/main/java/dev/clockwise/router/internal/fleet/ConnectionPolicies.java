package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.table.ClusterFeed;
import dev.clockwise.router.node.NodeOptions;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Selects the {@link ConnectionPolicy} and credentials for each server. During a move into a Redis Cluster, a router has connections to both standalone servers and cluster members. Thread-safe.
 *
 * @param defaultPolicy the policy for all servers outside the cluster that the topology document refers to
 */
record ConnectionPolicies(ConnectionPolicy defaultPolicy, ClusterResolver resolver) {

    private Optional<ClusterFeed> clusterOf(NodeAddress address) {
        return Optional.ofNullable(resolver.cluster())
                .filter(cluster -> cluster.isMember(Node.of(address.toString()))
                        || cluster.current().topology().node(address.toString()).isPresent());
    }

    ConnectionPolicy policyFor(Node node) {
        return resolver.cluster() == null
                ? defaultPolicy
                : clusterOf(NodeAddress.of(node))
                        .<ConnectionPolicy>map(ClusterConnectionPolicy::new)
                        .orElse(defaultPolicy);
    }

    NodeOptions optionsFor(NodeAddress address, NodeOptions options) {
        return clusterOf(address).map(cluster -> cluster.secured(options)).orElse(options);
    }

    Handshake.Step handshakeStep(EventLoop loop) {
        Handshake.Step defaultStep = defaultPolicy.handshakeStep(loop);
        return new Handshake.Step() {
            @Override
            public void run(Handshake handshake) {
                stepFor(handshake).run(handshake);
            }

            @Override
            public CompletableFuture<?> maintain(Handshake handshake) {
                return stepFor(handshake).maintain(handshake);
            }

            private Handshake.Step stepFor(Handshake handshake) {
                return clusterOf(handshake.address())
                        .map(cluster -> new ClusterConnectionPolicy(cluster).handshakeStep(loop))
                        .orElse(defaultStep);
            }
        };
    }

    void onTopologyChange(FleetLoop loop) {
        ClusterFeed cluster = resolver.cluster();
        (cluster == null ? defaultPolicy : new ClusterConnectionPolicy(cluster)).onTopologyChange(loop);
    }
}
