package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.ClientEntry;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routers that are connected to the nodes of a topology. The names of their connections report it, so none has to register.
 *
 * @param seen in the order of their names
 * @param answered so many nodes listed their connections
 * @param problems a line for each other node
 */
public record Routers(List<Seen> seen, int answered, List<String> problems) {

    /** How a router stands to the document. Where its connections disagree, the later constant wins. */
    public enum State {
        /** It does not report what it serves. */
        UNTOLD,
        /** It serves this version. */
        CURRENT,
        /** It serves a newer version. */
        AHEAD,
        /** It serves an older version. */
        BEHIND,
        /** It is about to serve another version. */
        CHANGING,
        /** It has the same version but other owners, so it follows another document. */
        DIFFERENT
    }

    /**
     * One router.
     *
     * @param name what it calls its connections
     * @param host its address, as a node sees it
     * @param since when its oldest connection was opened
     * @param nodes it is connected to so many nodes
     * @param version the lowest that it reports; null if it reports none
     * @param state how it stands to the document
     * @param writesStore whether it may publish a topology; null if that is unknown
     * @param replicates whether it can serve a replicated topology; null if that is unknown
     */
    public record Seen(
            String name,
            String host,
            Instant since,
            int nodes,
            @Nullable Long version,
            State state,
            @Nullable Boolean writesStore,
            @Nullable Boolean replicates) {
        private Seen with(Seen other, int allNodes) {
            Long lowest = Stream.of(version, other.version)
                    .filter(Objects::nonNull)
                    .min(Long::compare)
                    .orElse(null);
            return new Seen(
                    name,
                    host,
                    since.isBefore(other.since) ? since : other.since,
                    allNodes,
                    lowest,
                    state.compareTo(other.state) > 0 ? state : other.state,
                    writesStore == null ? other.writesStore : writesStore,
                    replicates == null ? other.replicates : replicates);
        }
    }

    /**
     * Asks all nodes, drained ones too. It changes nothing.
     *
     * @param options changes how nodes are reached
     * @throws IllegalArgumentException if a node has no Redis address
     */
    public static Routers ask(Revision revision, UnaryOperator<NodeOptions> options) {
        List<Node> all = revision.topology().nodes();
        Map<String, Seen> routers = new ConcurrentHashMap<>();
        Map<Node, String> problems = new ConcurrentHashMap<>();
        try (Nodes nodes = Nodes.open(all, revision.version(), options)) {
            BlockingNodeClient.each(all, node -> {
                try (BlockingNodeClient client = new BlockingNodeClient(nodes, node, Long.MAX_VALUE)) {
                    in(client.clients(), node, revision)
                            .forEach((name, router) -> routers.merge(name, router, (a, b) -> a.with(b, a.nodes() + 1)));
                } catch (MoveException e) {
                    problems.put(node, String.valueOf(e.getMessage()));
                }
            });
        }
        return new Routers(
                List.copyOf(new TreeMap<>(routers).values()),
                all.size() - problems.size(),
                problems.values().stream().sorted().toList());
    }

    /** The routers in a node's reply to {@code CLIENT LIST}, by their names. */
    public static Map<String, Seen> in(List<ClientEntry> clients, Node node, Revision revision) {
        // A router without a presence record reports its version by its newest connection.
        Map<String, Presence> byRouter = new HashMap<>();
        Presence.in(clients).forEach(plate -> byRouter.put(plate.router(), plate));
        Instant now = Instant.ofEpochSecond(Instant.now().getEpochSecond());
        String role = Presence.role(revision.topology(), node);
        Map<String, Seen> routers = new HashMap<>();
        for (ClientEntry client : clients) {
            for (Presence named : Presence.in(List.of(client))) {
                Presence plate =
                        named.serves().equals(Presence.UNTOLD) ? byRouter.getOrDefault(named.router(), named) : named;
                State state = state(plate, revision.version(), role);
                Instant since = now.minusSeconds(client.number("age"));
                Seen router = new Seen(
                        plate.router(),
                        client.address().replaceFirst(":\\d+$", ""),
                        since,
                        1,
                        state == State.UNTOLD ? null : plate.version(),
                        state,
                        plate.writesStore(),
                        plate.serves().equals(Presence.UNTOLD) ? null : plate.replicates());
                routers.merge(plate.router(), router, (a, b) -> a.with(b, 1));
            }
        }
        return routers;
    }

    private static State state(Presence plate, long version, String role) {
        boolean noPlate = plate.serves().equals(Presence.UNTOLD);
        if (noPlate && plate.version() == 0) {
            return State.UNTOLD;
        }
        if (plate.serves().equals(Presence.CHANGING)) {
            return State.CHANGING;
        }
        if (plate.version() != version) {
            return plate.version() < version ? State.BEHIND : State.AHEAD;
        }
        return noPlate || plate.serves().equals(role) ? State.CURRENT : State.DIFFERENT;
    }
}
