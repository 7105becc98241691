package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.router.internal.resharding.MovingKeys;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Groups nodes by server, because the nodes of a server share its capacity and fail together. */
final class ServerGroups {

    private ServerGroups() {}

    /** Returns the active nodes of each server, starting with the server that owns the most keys. */
    static List<List<Balance.NodeShare>> of(Balance balance) {
        return balance.nodes().stream()
                .filter(nodeShare -> nodeShare.node().isActive())
                .collect(Collectors.groupingBy(
                        nodeShare -> serverOf(nodeShare.node()), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .sorted(Comparator.comparing(ServerGroups::share).reversed())
                .toList();
    }

    static Share share(List<Balance.NodeShare> server) {
        return server.stream().map(Balance.NodeShare::share).reduce(Share.ZERO, Share::plus);
    }

    /** Returns a server's share divided by the total capacity of its nodes. */
    static Share load(List<Balance.NodeShare> server, Function<Node, Share> capacity) {
        return share(server)
                .over(server.stream().map(Balance.NodeShare::node).map(capacity).reduce(Share.ZERO, Share::plus));
    }

    /** Ignores the protocol, credentials and database. A node without a network address is its own server. */
    private static Object serverOf(Node node) {
        String address = node.address();
        try {
            return address == null
                    ? node
                    : MovingKeys.server(
                            node.withAddress(address.replaceFirst("^\\w+://([^/]+)(/\\d*)?$", "redis://$1")));
        } catch (IllegalArgumentException e) {
            return node;
        }
    }
}
