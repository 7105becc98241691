package dev.clockwise.spymemcached;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A placement together with each node's resolved socket address, keyed by node id. Immutable. */
record ResolvedTopology(Placement placement, Map<String, InetSocketAddress> addresses) {
    private static final Pattern ADDRESS = Pattern.compile("(?:memcached://)?([^/@]+):([0-9]{1,5})");

    /** Resolves all host names, which may block. */
    static ResolvedTopology of(Topology topology) throws UnknownHostException {
        if (topology.nodes().stream().noneMatch(Node::isActive)) {
            throw new IllegalArgumentException("the topology has no active node: give one node a weight above 0");
        }
        Map<String, InetSocketAddress> addresses = new HashMap<>();
        for (Node node : topology.nodes()) {
            Matcher address = ADDRESS.matcher(Objects.requireNonNullElse(node.address(), node.id()));
            if (!address.matches()) {
                throw new IllegalArgumentException(
                        "the address of node " + node.quotedId() + " must be HOST:PORT or memcached://HOST:PORT");
            }
            addresses.put(
                    node.id(),
                    new InetSocketAddress(InetAddress.getByName(address.group(1)), Integer.parseInt(address.group(2))));
        }
        return new ResolvedTopology(Placement.of(topology), Map.copyOf(addresses));
    }

    List<InetSocketAddress> servers() {
        return addresses.values().stream().distinct().toList();
    }
}
