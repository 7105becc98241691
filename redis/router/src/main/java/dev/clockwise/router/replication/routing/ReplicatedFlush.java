package dev.clockwise.router.replication.routing;

import dev.clockwise.Node;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.replication.Replicator;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * FLUSHALL and FLUSHDB under replication. A real flush would end every node's incarnation. So this scans each node, and
 * deletes the keys whose primary it is, like any other write. A replica may still have a key that its primary lacks, after a
 * delete that is not confirmed. So a second scan copies the keys that are left at replicas. It is not atomic. For one use, in
 * one event loop.
 */
final class ReplicatedFlush implements Replicator.Waiter {

    private static final int KEYS_PER_PAGE = 256;

    private final Command command;
    private final RoutingTable table;
    private final Membership under;
    private final Planner planner;
    private final Replicator replicator;
    private final Deque<Node> nodes;

    private ScanCursor cursor = ScanCursor.ofKeys();
    private boolean secondScan;

    /** The copies and the reply of the present page. */
    private int open;

    private @Nullable String problem;

    ReplicatedFlush(Command command, ReplicaPlanner planner, Replicator replicator) {
        this.command = command;
        this.table = planner.table();
        this.under = planner.membership();
        this.planner = planner;
        this.replicator = replicator;
        this.nodes = new ArrayDeque<>(planner.nodesWithAllKeys());
    }

    void start() {
        Request request = command.request();
        if (request.arguments() > 2
                || (request.arguments() == 2 && !request.is(1, "async") && !request.is(1, "sync"))) {
            throw new RefusedException("ERR syntax error");
        }
        if (under.holders().stream().anyMatch(holder -> holder.takesWrites() && !under.reaches(holder))) {
            throw under.isPatient()
                    ? new HeldException()
                    : new RefusedException(
                            "NODEDOWN a node is down, and has not been failed over: nothing was deleted; see the router's log");
        }
        command.session().awaitReplies();
        scan();
    }

    private void scan() {
        if (problem == null && command.session().loop().table().version() != table.version()) {
            problem = "the topology has changed";
        }
        if (nodes.isEmpty() && !secondScan) {
            secondScan = true;
            under.holders().stream().filter(Holder::takesWrites).forEach(holder -> nodes.add(holder.node()));
        }
        if (problem != null) {
            command.pending()
                    .error(Failure.Kind.UNKNOWN.code() + " some keys may be left (" + problem
                            + "): send the command again");
        } else if (nodes.isEmpty()) {
            command.answer("OK");
        } else {
            NodeConnection connection = command.session().connection(nodes.getFirst());
            open = 1;
            await(NodeClient.over(connection)
                    .ask(cursor.nextCommand(KEYS_PER_PAGE))
                    .thenCompose(page -> delete(connection, cursor.advance(page))));
        }
    }

    private CompletableFuture<Value> delete(NodeConnection connection, List<Value> page) {
        if (!cursor.hasNext()) {
            cursor = ScanCursor.ofKeys();
            nodes.removeFirst();
        }
        List<byte[]> words = new ArrayList<>(List.of(Words.word("UNLINK")));
        RoutingTable now = command.session().loop().table();
        for (Value found : page) {
            byte[] key = ((Value.Text) found).bytes();
            Node primary = Planner.ownerOf(table, key);
            boolean atPrimary = Endpoint.of(primary).equals(Endpoint.of(connection.node()));
            if (now.version() != table.version() || ReservedKeys.has(key) || atPrimary == secondScan) {
                continue;
            }
            if (planner.servesUnder(now, primary, key, KeyPolicy.Use.WRITE)) {
                open++;
                if (atPrimary) {
                    words.add(key);
                }
                replicator.copyBehind(command.session().connection(primary), under, key, this);
            } else {
                problem = "some keys cannot be written now";
            }
        }
        return words.size() == 1
                ? CompletableFuture.completedFuture(new Value.Nothing())
                : NodeClient.over(connection).ask(words);
    }

    private void await(CompletableFuture<Value> reply) {
        CompletableFuture<?> unused = reply.whenComplete((done, failure) -> {
            if (failure == null) {
                copied(0);
            } else {
                failed(NodeClient.Failed.of(failure).error());
            }
        });
    }

    @Override
    public void copied(int replicas) {
        if (--open == 0) {
            command.session().loop().loop().execute(this::scan);
        }
    }

    @Override
    public void failed(String why) {
        problem = why;
        copied(0);
    }
}
