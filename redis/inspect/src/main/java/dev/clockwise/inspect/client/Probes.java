package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeOptions;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/**
 * Connections for commands about servers, not about their keys. They have no name and obey no fence, and they use a thread of
 * their own. A connection that has broken is opened again by its next command. Thread-safe.
 */
public final class Probes implements AutoCloseable {

    private final Nodes nodes;
    private final Map<Endpoint, AsyncNodeClient> connections = new HashMap<>();

    /** No connection is opened yet. */
    public Probes(NodeOptions options) {
        nodes = Nodes.unnamed("clockwise-probes", options);
    }

    /** Returns a client of a node. */
    public NodeClient to(Node node) {
        return words -> CompletableFuture.completedFuture(node)
                .thenComposeAsync(any -> connection(node).send(words), loop());
    }

    private AsyncNodeClient connection(Node node) {
        return connections.compute(
                Endpoint.of(node), (endpoint, known) -> known == null || known.isBroken() ? nodes.line(node) : known);
    }

    /** Closes the connections to all other nodes. */
    public void keepOnly(Collection<Node> kept) {
        Set<Endpoint> wanted = kept.stream().map(Endpoint::of).collect(Collectors.toSet());
        loop().execute(() -> {
            Map.copyOf(connections).forEach((endpoint, connection) -> {
                if (!wanted.contains(endpoint)) {
                    connection.close();
                    connections.remove(endpoint);
                }
            });
        });
    }

    /** Its thread. */
    public ScheduledExecutorService loop() {
        return nodes.loop();
    }

    @Override
    public void close() {
        nodes.close();
    }
}
