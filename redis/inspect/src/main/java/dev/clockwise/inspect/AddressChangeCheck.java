package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.router.identity.IdentityVerifier;
import dev.clockwise.router.identity.ServerIdentity;
import dev.clockwise.router.identity.Verdict;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Checks that new addresses do not separate a node from a running server that it needs. An in-sync node needs its very
 * server, because routers trust no copy. Any other node's server must not pass to another node with its keys.
 * Read-only.
 *
 * @param nodes the nodes that the change may affect in this way, with their current addresses
 */
public record AddressChangeCheck(Revision current, Revision next, List<Node> nodes) {

    public static AddressChangeCheck of(Revision current, Revision next) {
        Set<String> takenOver = RenamedNodes.includingReusedIds(current.topology(), next.topology())
                .keySet();
        List<Node> nodes = RenamedNodes.readdressed(current.topology(), next.topology()).stream()
                .filter(node -> next.replication()
                        .flatMap(state -> state.member(node.id()))
                        .map(Member::isInSync)
                        .orElse(takenOver.contains(node.id())))
                .toList();
        return new AddressChangeCheck(current, next, nodes);
    }

    /**
     * Returns the nodes that would lose their server, or whose server is {@code reachable} but cannot be read. Blocks.
     */
    public List<Node> findSeparated(Predicate<Node> reachable, UnaryOperator<NodeOptions> options) {
        List<Node> running = nodes.stream().filter(reachable).toList();
        if (running.isEmpty()) {
            return running;
        }
        Stream<Node> targets = running.stream().flatMap(node -> next.topology().node(node.id()).stream());
        try (NodeClientFactory factory = NodeClientFactory.unfenced(options)) {
            return findSeparated(
                    read(factory, current, running),
                    read(factory, next, targets.filter(reachable).toList()));
        }
    }

    /**
     * Checks surveys of the current and the new addresses. A current server that failed counts as needed, and a new one
     * that failed counts as another server.
     */
    List<Node> findSeparated(Survey<Verdict> before, Survey<Verdict> after) {
        return nodes.stream()
                .filter(node -> {
                    Verdict old = before.answers().get(node);
                    if (old == null) {
                        // Without a scheme, an unreadable server may not be Redis.
                        return before.failures().containsKey(node)
                                && (next.replication().isPresent()
                                        || String.valueOf(node.address()).startsWith("redis"));
                    }
                    return isNeeded(old)
                            && next.topology()
                                    .node(node.id())
                                    .map(after.answers()::get)
                                    .filter(target -> target.identity()
                                            .runId()
                                            .equals(old.identity().runId()))
                                    .isEmpty();
                })
                .toList();
    }

    /** Returns the in-sync nodes that changes of address have taken off servers which still run. Blocks. */
    public static List<Node> findLeftBehind(TopologySource store, UnaryOperator<NodeOptions> options) {
        Revision current = store.current();
        Map<Node, Revision> former = new LinkedHashMap<>();
        for (HistoryEntry entry : current.replication().isPresent() ? store.history() : List.<HistoryEntry>of()) {
            of(entry.revision(), current).nodes.forEach(node -> former.put(node, entry.revision()));
        }
        return SeenVersions.read(List.copyOf(former.keySet()), options).servers().stream()
                .map(SeenVersions.Server::node)
                .flatMap(
                        node -> new AddressChangeCheck(Objects.requireNonNull(former.get(node)), current, List.of(node))
                                .findSeparated(any -> true, options).stream())
                .toList();
    }

    private boolean isNeeded(Verdict old) {
        ServerIdentity server = old.identity();
        return next.replication().isPresent()
                ? server.hasCurrentIncarnation() && server.isInSyncServerOf(old.node(), next)
                : old.isTrusted() && server.keys() != 0;
    }

    private static Survey<Verdict> read(NodeClientFactory factory, Revision revision, List<Node> nodes) {
        return new ServerIdentities(new IdentityVerifier(Instant.now()), revision, List::of)
                .checkEach(nodes, factory::newClient);
    }
}
