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
 * Connections for monitoring commands, on a dedicated event loop. They set no client name and ignore fences, so they
 * must not be used to write keys. A broken connection is reopened by its next command. Thread-safe.
 */
public final class ProbeConnections implements AutoCloseable {

    private final NodeClientFactory nodes;
    private final Map<Endpoint, AsyncNodeClient> connections = new HashMap<>();

    /** Creates an instance. Connections are opened on first use. */
    public ProbeConnections(NodeOptions options) {
        nodes = NodeClientFactory.unnamed("clockwise-probes", options);
    }

    public NodeClient clientFor(Node node) {
        return arguments -> CompletableFuture.completedFuture(node)
                .thenComposeAsync(unused -> connection(node).send(arguments), loop());
    }

    private AsyncNodeClient connection(Node node) {
        return connections.compute(
                Endpoint.of(node),
                (endpoint, existing) -> existing == null || existing.isBroken() ? nodes.newClient(node) : existing);
    }

    /** Closes the connections to all other nodes. */
    public void keepOnly(Collection<Node> retained) {
        Set<Endpoint> endpoints = retained.stream().map(Endpoint::of).collect(Collectors.toSet());
        loop().execute(() -> {
            Map.copyOf(connections).forEach((endpoint, connection) -> {
                if (!endpoints.contains(endpoint)) {
                    connection.close();
                    connections.remove(endpoint);
                }
            });
        });
    }

    /** Returns the event loop. */
    public ScheduledExecutorService loop() {
        return nodes.loop();
    }

    @Override
    public void close() {
        nodes.close();
    }
}
