package dev.clockwise.mover.probe;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.mover.identity.ServerIdentities;
import dev.clockwise.router.internal.identity.IdentityVerifier;
import dev.clockwise.router.internal.identity.ServerIdentity;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.document.Member;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

    /**
     * The in-sync nodes that changes of address have taken off their servers, with their former addresses.
     *
     * @param running those whose servers still run
     * @param unreadable those whose former addresses accept connections, but do not answer or refuse access
     */
    public record LeftBehind(List<Node> running, List<Node> unreadable) {}

    /** Checks the former addresses in the history. A failed server counts as lost only if it is not {@code reachable}. Blocks. */
    public static LeftBehind findLeftBehind(
            TopologySource store, Predicate<Node> reachable, UnaryOperator<NodeOptions> options) {
        Revision current = store.current();
        Map<Node, Revision> former = new LinkedHashMap<>();
        for (HistoryEntry entry : current.replication().isPresent() ? store.history() : List.<HistoryEntry>of()) {
            of(entry.revision(), current).nodes.forEach(node -> former.put(node, entry.revision()));
        }
        former.keySet().removeIf(node -> !node.isActive() || !PublishCheck.hasServer(node));
        LeftBehind result = new LeftBehind(new ArrayList<>(), new ArrayList<>());
        if (former.isEmpty()) {
            return result;
        }
        try (NodeClientFactory factory = NodeClientFactory.unfenced(options)) {
            Survey<Verdict> before = Survey.collect(
                    former.keySet(),
                    node -> identities(Objects.requireNonNull(former.get(node))).check(factory.newClient(node)));
            Survey<Verdict> after = read(
                    factory,
                    current,
                    former.keySet().stream()
                            .flatMap(node -> current.topology().node(node.id()).stream())
                            .toList());
            former.forEach((node, revision) -> {
                AddressChangeCheck check = new AddressChangeCheck(revision, current, List.of(node));
                if (before.answers().containsKey(node)) {
                    result.running.addAll(check.findSeparated(before, after));
                } else if (check.mayHaveLeftInSyncServer(node, after) && reachable.test(node)) {
                    result.unreadable.add(node);
                }
            });
        }
        return result;
    }

    /** Returns whether the node has kept its incarnation, and its new address is not known to lead to that server. */
    private boolean mayHaveLeftInSyncServer(Node node, Survey<Verdict> after) {
        return incarnationOf(node, current).equals(incarnationOf(node, next))
                && next.topology()
                        .node(node.id())
                        .map(after.answers()::get)
                        .filter(target -> target.identity().isInSyncServerOf(node, next))
                        .isEmpty();
    }

    private static Optional<String> incarnationOf(Node node, Revision revision) {
        return revision.replication().flatMap(state -> state.member(node.id())).map(Member::incarnation);
    }

    private boolean isNeeded(Verdict old) {
        ServerIdentity server = old.identity();
        return next.replication().isPresent()
                ? server.hasCurrentIncarnation() && server.isInSyncServerOf(old.node(), next)
                : old.isTrusted() && server.keys() != 0;
    }

    private static Survey<Verdict> read(NodeClientFactory factory, Revision revision, List<Node> nodes) {
        return identities(revision).checkEach(nodes, factory::newClient);
    }

    private static ServerIdentities identities(Revision revision) {
        return new ServerIdentities(new IdentityVerifier(Instant.now()), revision, List::of);
    }
}
