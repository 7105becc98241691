package dev.clockwise.router.cluster;

import dev.clockwise.Node;
import dev.clockwise.router.node.Dialer;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.sentinel.Sentinels;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks servers for their view, over one connection each. Used in one event loop. */
final class ClusterPoller {

    private final ClusterAddress address;
    private final Dialer dialer;
    private final Map<String, NodeConnection> connections = new HashMap<>();

    ClusterPoller(ClusterAddress address, Environment environment, EventLoop loop, NodeOptions options) {
        this.address = address;
        this.dialer = Sentinels.newDialer(environment, loop, options, Handshake.Step.NONE);
    }

    /** Returns the view of the server at {@code HOST:PORT}. If no endpoint type is given, the server is asked for that too. */
    CompletableFuture<ClusterView> ask(String server, @Nullable EndpointType knownType) {
        Node node = address.node(server);
        NodeConnection connection = connections.get(server);
        if (connection == null || connection.isClosed()) {
            connection = NodeConnection.exclusive(node, RedisProtocol.CONTROL, dialer, any -> 0, id -> {});
            connections.put(server, connection);
        }
        CompletableFuture<EndpointType> type = knownType != null
                ? CompletableFuture.completedFuture(knownType)
                : NodeClient.over(connection)
                        .ask("CLUSTER", "SLOTS")
                        .thenApply(slots -> EndpointType.of(slots, NodeAddress.of(node)))
                        .exceptionally(forbidden -> EndpointType.fallback(NodeAddress.of(node)));
        return NodeClient.over(connection)
                .ask("CLUSTER", "NODES")
                .thenCombine(type, (reply, endpointType) -> address.parseView(server, reply.toString(), endpointType));
    }

    /** Whether the server has not answered the last question yet. */
    boolean isBusy(String server) {
        NodeConnection connection = connections.get(server);
        return connection != null && connection.pending() > 0;
    }

    /** Closes the connections to all other servers. */
    void keepOnly(Set<String> servers) {
        Map.copyOf(connections).forEach((server, connection) -> {
            if (!servers.contains(server)) {
                connections.remove(server);
                connection.close();
            }
        });
    }

    /** Why a server gave no view, with the remedy. */
    static String why(String server, Throwable problem) {
        if (problem.getCause() instanceof IllegalArgumentException unreadable) {
            return server + ": " + unreadable.getMessage();
        }
        NodeClient.Failed failed = NodeClient.Failed.of(problem);
        String error = failed.error();
        if (!failed.wasAnswered()) {
            int cause = error.indexOf('(');
            return cause < 0
                    ? server + " does not answer"
                    : server + " is down " + error.substring(cause, error.lastIndexOf(')') + 1);
        }
        if (error.contains("cluster support disabled")) {
            return server + " is a plain server: name it in a topology file or with --nodes";
        }
        return error.startsWith("NOAUTH")
                ? server + " wants a password: write cluster://:PASSWORD@HOST:PORT, or add ?password-file=FILE"
                : server + " refuses CLUSTER NODES (" + Failure.shown(error) + ")";
    }
}
