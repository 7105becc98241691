package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.router.node.Dialer;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.sentinel.Sentinels;
import dev.clockwise.wire.resp.Value;
import io.netty.channel.EventLoop;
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

    private final EventLoops loops = EventLoops.start("clockwise-probes", 1);
    private final EventLoop loop = loops.loops().get(0);
    private final Dialer dialer;
    private final Map<Endpoint, NodeConnection> connections = new HashMap<>();

    /** No connection is opened yet. */
    public Probes(NodeOptions options) {
        dialer = Sentinels.newDialer(loops, loop, options, Handshake.Step.NONE);
    }

    /** The reply to a command. It fails if that is an error, or does not come. */
    public CompletableFuture<Value> ask(Node node, String... words) {
        return CompletableFuture.completedFuture(node)
                .thenComposeAsync(any -> InternalCommand.send(connection(node), words), loop);
    }

    private NodeConnection connection(Node node) {
        return connections.compute(
                Endpoint.of(node),
                (endpoint, known) -> known == null || known.isClosed()
                        ? NodeConnection.exclusive(node, RedisProtocol.CONTROL, dialer, any -> 0, id -> {})
                        : known);
    }

    /** Closes the connections to all other nodes. */
    public void keepOnly(Collection<Node> nodes) {
        Set<Endpoint> wanted = nodes.stream().map(Endpoint::of).collect(Collectors.toSet());
        loop.execute(() -> {
            Map.copyOf(connections).forEach((endpoint, connection) -> {
                if (!wanted.contains(endpoint)) {
                    connection.abort();
                    connections.remove(endpoint);
                }
            });
        });
    }

    /** Its thread. */
    public ScheduledExecutorService loop() {
        return loop;
    }

    @Override
    public void close() {
        loops.close();
    }
}
