package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.NodeObserver;
import dev.clockwise.wire.reply.InfoReply;
import io.netty.channel.EventLoop;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Notices that a node's address leads to another server, or should: its server has become a replica, has gone silent, or has
 * a new run id. Then the connections to the old server end in all event loops. Thread-safe.
 */
final class PrimaryWatch implements ConnectionPolicy {

    private static final String REPLICA = "it is a replica: let its address lead to the primary";

    private final Collection<FleetLoop> loops;
    private final BiFunction<EventLoop, Consumer<Handshake>, Handshake.Step> fencing;
    private final Set<Endpoint> asked = ConcurrentHashMap.newKeySet();

    /** The run id that each address has led to last. */
    private final Map<String, String> runs = new ConcurrentHashMap<>();

    /**
     * Creates the policy of standalone servers.
     *
     * @param loops may be filled later, before any loop connects
     * @param fencing creates a loop's fence check, which runs the given role check first
     */
    PrimaryWatch(Collection<FleetLoop> loops, BiFunction<EventLoop, Consumer<Handshake>, Handshake.Step> fencing) {
        this.loops = loops;
        this.fencing = fencing;
    }

    @Override
    public Handshake.Step handshake(EventLoop loop) {
        return fencing.apply(loop, this::greet);
    }

    @Override
    public void onHealthCheck(FleetLoop loop, Node node) {
        check(loop.to(node), false);
    }

    /** Refuses a replica, and compares run ids. A name may lead to the old primary for a while after a failover. */
    private void greet(Handshake handshake) {
        CompletableFuture<?> unused = handshake
                .client()
                .info("replication")
                .thenAccept(info -> {
                    if (isReplica(info)) {
                        handshake.refuse(REPLICA);
                    }
                })
                .whenComplete((done, problem) -> compareRun(handshake));
    }

    private void compareRun(Handshake handshake) {
        String now = handshake.runId();
        if (handshake.isOver() || now.equals(Handshake.UNKNOWN_RUN)) {
            return;
        }
        String before = runs.put(handshake.address().toString(), now);
        if (before != null && !before.equals(now)) {
            for (FleetLoop loop : loops) {
                loop.loop()
                        .execute(() -> loop.disconnect(
                                "its address leads to another server now",
                                each -> each.runId().equals(before)
                                        && NodeAddress.of(each.node()).equals(handshake.address())));
            }
        }
    }

    private static boolean isReplica(InfoReply info) {
        return info.text("role").equals("slave");
    }

    /**
     * Asks for the role over a connection that serves.
     *
     * @param refusedWrite whether the server has answered READONLY. That decides if it does not report its role
     */
    private void check(NodeConnection connection, boolean refusedWrite) {
        Node node = connection.node();
        if (connection.isReady() && asked.add(Endpoint.of(node))) {
            String run = connection.runId();
            CompletableFuture<?> unused = NodeClient.over(connection)
                    .info("replication")
                    .whenComplete((info, problem) -> {
                        asked.remove(Endpoint.of(node));
                        if (problem == null
                                ? isReplica(info)
                                : refusedWrite && NodeClient.Failed.of(problem).wasAnswered()) {
                            disconnect(node, REPLICA, each -> each.runId().equals(run));
                        }
                    });
        }
    }

    private void disconnect(Node node, String why, Predicate<NodeConnection> which) {
        for (FleetLoop loop : loops) {
            loop.loop().execute(() -> loop.disconnect(node, why, which));
        }
    }

    /** Hears of the shared connections of a loop, and passes all on. */
    @Override
    public NodeObserver observer(FleetLoop loop, NodeObserver next) {
        return new NodeObserver() {
            @Override
            public void connected(Node node) {
                next.connected(node);
            }

            @Override
            public void readOnly(Node node) {
                loop.shared(node).forEach(connection -> check(connection, true));
            }

            @Override
            public void silent(Node node) {
                disconnect(node, "it has stopped answering", NodeConnection::isBlocked);
            }

            @Override
            public void busy(Node node) {
                next.busy(node);
            }

            @Override
            public void broke(Node node, String why) {
                next.broke(node, why);
            }

            @Override
            public void refused(Node node, String why) {
                next.refused(node, why);
            }
        };
    }
}
