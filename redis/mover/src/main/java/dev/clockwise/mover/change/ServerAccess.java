package dev.clockwise.mover.change;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Which servers a command may contact, and how it logs in.
 *
 * @param options customizes the connection options
 */
public record ServerAccess(Scope scope, UnaryOperator<NodeOptions> options) {
    private static final int PROBE_TIMEOUT_MILLIS = 300;
    private static final int MAX_PROBED_NODES = 64;
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]+){3}|::1");

    /** The servers that may be contacted. */
    public enum Scope {
        ALL,
        LOOPBACK,
        NONE
    }

    /** Returns whether the node has a Redis address within the scope. */
    public boolean allows(Node node) {
        // An id without a port is probably a name, and not the host of a server.
        if (scope == Scope.NONE || (node.address() == null && !node.id().contains(":"))) {
            return false;
        }
        try {
            NodeAddress address = NodeAddress.of(node);
            // A Sentinel on loopback could still point to a remote host.
            return scope == Scope.ALL || (address.sentinelAddress() == null && isLoopback(address));
        } catch (IllegalArgumentException notRedisAddress) {
            return false;
        }
    }

    /** Returns whether the node may be contacted, and its address accepts connections. Blocks. */
    boolean isReachable(Node node) {
        return allows(node) && probe(NodeAddress.of(node)).join();
    }

    /**
     * Returns those of the first 64 nodes whose addresses accept connections. Uses plain sockets, to avoid starting the
     * Redis client if there are none. Blocks.
     */
    public static List<Node> findListening(List<Node> nodes) {
        Map<Node, CompletableFuture<Boolean>> probes = new LinkedHashMap<>();
        nodes.stream().limit(MAX_PROBED_NODES).forEach(node -> probes.put(node, probe(NodeAddress.of(node))));
        probes.values().removeIf(probe -> !probe.join());
        return List.copyOf(probes.keySet());
    }

    /** Probes a remote host on a separate thread, because DNS lookups have no timeout. */
    private static CompletableFuture<Boolean> probe(NodeAddress address) {
        if (isLoopback(address)) {
            return CompletableFuture.completedFuture(isListening(address));
        }
        return CompletableFuture.supplyAsync(
                        () -> isListening(address), task -> new Thread(task, "clockwise-probe").start())
                .completeOnTimeout(false, PROBE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static boolean isLoopback(NodeAddress address) {
        return LOOPBACK.matcher(address.host()).matches();
    }

    private static boolean isListening(NodeAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), PROBE_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
