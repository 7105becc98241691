package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.NodeObserver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a router: the latest table of them, and how each serves. Changes happen one at a time, and are reported in their
 * order; the table is read without a lock. Thread-safe.
 */
final class FleetState {

    private final FleetOptions options;
    private final Consumer<Node> returning;
    private final Map<String, NodeHealth> healths = new HashMap<>();
    private final Map<String, String> reportedJoiners = new HashMap<>();
    private final Reachability reachability = new Reachability();
    private final Loops loops;
    private volatile RoutingTable table;

    /** Counts the times that commands began to wait for a failover. */
    private long waits;

    /** The event loops of the router. */
    interface Loops {

        /** Lets each take the latest table. */
        void wake();

        /** Runs a task when commands have waited long enough for a failover. */
        void afterPatience(Runnable task);
    }

    /**
     * The nodes of a topology.
     *
     * @param returning hears, within the change, of a node that is coming back
     */
    FleetState(RoutingTable first, FleetOptions options, Consumer<Node> returning, Loops loops) {
        this.loops = loops;
        this.options = options;
        this.returning = returning;
        this.table = first;
        first.topology().nodes().forEach(node -> healths.put(node.id(), health(node)));
    }

    FleetOptions options() {
        return options;
    }

    /** The latest table. */
    RoutingTable table() {
        return table;
    }

    private NodeHealth health(Node node) {
        return new NodeHealth(node, options.checks(), options.policy() == FailurePolicy.REROUTE, this::changed);
    }

    /** Commands wait no longer for the hold of this version. */
    synchronized void overdue(long version) {
        if (table.version() == version) {
            table = table.asOverdue();
        }
    }

    /**
     * Makes a table the present one, if it is newer. Nodes that keep their address keep their health.
     *
     * @param first runs before the events are informed, which may be slow
     */
    synchronized void publish(RoutingTable next, Runnable first) {
        Topology before = table.topology();
        Topology now = next.topology();
        if (next.version() <= table.version()) {
            return;
        }
        reportedJoiners.clear();
        healths.keySet().removeIf(id -> now.node(id).isEmpty());
        for (Node node : now.nodes()) {
            if (!Endpoint.of(node).isIn(before)) {
                healths.put(node.id(), health(node));
                if (next.isCluster()) {
                    reachability.forget(MovingKeys.server(node)); // left from an earlier time as a primary
                }
            }
        }
        for (Node node : table.activeOrJoining()) {
            if (!next.has(Endpoint.of(node))) {
                reachability.forget(MovingKeys.server(node));
            }
        }
        if (next.membership() != null) {
            beginPatience();
        }
        show(next);
        first.run();
        for (Node node : now.nodes()) {
            Objects.requireNonNull(healths.get(node.id())).node(node);
        }
        options.events().forEach(events -> events.onTopology(next.revision()));
    }

    /** The table with what is known of its nodes: who stands in matters only where the policy reroutes. */
    private void show(RoutingTable next) {
        Set<String> out = new HashSet<>();
        Set<String> back = new HashSet<>();
        if (options.policy() == FailurePolicy.REROUTE) {
            healths.forEach((id, health) -> {
                switch (health.state()) {
                    case DOWN -> out.add(id);
                    case RETURNING -> back.add(id);
                    default -> {}
                }
            });
        }
        table = next.membership() == null ? next.with(out, back) : next.with(reachability.next());
    }

    private void beginPatience() {
        long wait = ++waits;
        reachability.patient(true);
        loops.afterPatience(() -> endPatience(wait));
    }

    private synchronized void endPatience(long wait) {
        if (wait == waits) {
            reachability.patient(false);
            showReach();
        }
    }

    /** Under replication, a command goes by what is reachable. {@code news} returns whether it has changed that. */
    private synchronized void reach(Predicate<Reachability> news) {
        if (news.test(reachability) && table.membership() != null) {
            beginPatience();
            showReach();
        }
    }

    /** A new cause reaches the clients' errors, but does not make commands wait again. */
    private synchronized void unreachable(String server, Object loop, String why) {
        String before = reachability.cause(server);
        reach(known -> known.refused(server, loop, why));
        if (before != null && !before.equals(why)) {
            showReach();
        }
    }

    @Nullable
    String connectFailure(Node node) {
        String server = MovingKeys.server(node);
        synchronized (this) {
            return reachability.cause(server);
        }
    }

    private void showReach() {
        if (table.membership() != null) {
            show(table);
            loops.wake();
        }
    }

    /** A server has seen this version. Nothing is served until the table has it. */
    void behind(long version) {
        reach(known -> known.sawVersion(version));
    }

    private void changed(Node node, NodeState before, NodeState now, String why) {
        show(table);
        if (table.membership() != null) {
            loops.wake();
        }
        options.events().forEach(events -> events.onNode(node, before, now, why));
        if (now == NodeState.RETURNING) {
            returning.accept(node);
        }
    }

    /** Changes the health of a node, if that is still a member at this address. */
    synchronized void report(Node node, Consumer<NodeHealth> news) {
        NodeHealth health = healths.get(node.id());
        if (health != null && Endpoint.of(node).isIn(table.topology())) {
            news.accept(health);
        }
    }

    /**
     * Hears of the connections of an event loop.
     *
     * @param first whether it is the first of the loops: if each counted, one failure would be as many as there are loops
     * @param reached hears of each connection that begins to serve
     */
    NodeObserver observer(boolean first, Consumer<Node> reached) {
        return new NodeObserver() {
            @Override
            public void connected(Node node) {
                if (first) {
                    report(node, NodeHealth::connected);
                }
                reach(known -> known.connected(MovingKeys.server(node), this));
                reached.accept(node);
            }

            @Override
            public void busy(Node node) {
                report(node, NodeHealth::busy);
            }

            @Override
            public void broke(Node node, String why) {
                report(node, health -> health.broke(why));
            }

            @Override
            public void refused(Node node, String why) {
                unreachable(MovingKeys.server(node), this, why);
                report(node, first ? health -> health.failed(why) : health -> health.broke(why));
                reportJoiner(node, why);
            }
        };
    }

    private synchronized void reportJoiner(Node node, String why) {
        boolean joins = table.joining().stream().map(Endpoint::of).anyMatch(Endpoint.of(node)::equals);
        if (joins && !why.equals(reportedJoiners.put(node.id(), why))) {
            options.events().forEach(events -> events.onUnreachableJoiner(node, why));
        }
    }

    /** How each node serves, in the order of their ids. */
    synchronized List<NodeStatus> statuses() {
        return table.topology().nodes().stream()
                .map(node -> {
                    NodeHealth health = Objects.requireNonNull(healths.get(node.id()));
                    return new NodeStatus(node, health.state(), health.why());
                })
                .toList();
    }
}
