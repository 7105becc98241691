package dev.clockwise.router.internal.replication.routing;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.replication.Replicator;
import dev.clockwise.router.internal.route.HeldException;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.reply.ScanCursor;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Implements FLUSHALL and FLUSHDB under replication. A real flush would erase the replication state and make every node
 * look restarted. Instead, each node is scanned, and the keys for which it is the primary are deleted as ordinary
 * replicated writes. A second scan removes keys that remain only on replicas after an unconfirmed delete. The flush is
 * not atomic. Single-use, and confined to one event loop.
 */
final class ReplicatedFlush implements Replicator.Callback {

    private static final int KEYS_PER_PAGE = 256;

    private final Command command;
    private final RoutingTable table;
    private final Membership membership;
    private final RoutePlanner planner;
    private final Replicator replicator;
    private final Deque<Node> nodes;

    private ScanCursor cursor = ScanCursor.ofKeys();
    private boolean secondScan;

    /** The number of copies and replies that are still pending for the current page. */
    private int outstanding;

    private @Nullable String problem;

    ReplicatedFlush(Command command, ReplicaPlanner planner, Replicator replicator) {
        this.command = command;
        this.table = planner.table();
        this.membership = planner.membership();
        this.planner = planner;
        this.replicator = replicator;
        this.nodes = new ArrayDeque<>(planner.nodesWithAllKeys());
    }

    void start() {
        Request request = command.request();
        if (request.argumentCount() > 2
                || (request.argumentCount() == 2
                        && !request.argumentEquals(1, "async")
                        && !request.argumentEquals(1, "sync"))) {
            throw new RefusedException(RouterError.SYNTAX);
        }
        if (membership.holders().stream()
                .anyMatch(holder -> holder.receivesWrites() && !membership.isReachable(holder))) {
            throw membership.isAwaitingFailover()
                    ? new HeldException()
                    : new RefusedException(ErrorPrefix.NODEDOWN
                            .error("a node is down, and has not been failed over: nothing was deleted")
                            .withRemedy("see the router's log"));
        }
        command.session().suspendUntilReplied();
        scan();
    }

    private void scan() {
        if (problem == null && command.session().loop().table().version() != table.version()) {
            problem = "the topology has changed";
        }
        if (nodes.isEmpty() && !secondScan) {
            secondScan = true;
            membership.holders().stream().filter(Holder::receivesWrites).forEach(holder -> nodes.add(holder.node()));
        }
        if (problem != null) {
            command.pending()
                    .completeWithError(ErrorPrefix.OUTCOMEUNKNOWN
                            .error("some keys might not have been deleted")
                            .withDetail(problem, "")
                            .withRemedy(Remedy.afterColon("send the command again")));
        } else if (nodes.isEmpty()) {
            command.reply("OK");
        } else {
            NodeConnection connection = command.session().connection(nodes.getFirst());
            outstanding = 1;
            trackReply(connection
                    .client()
                    .execute(cursor.nextCommand(KEYS_PER_PAGE))
                    .thenCompose(page -> delete(connection, cursor.advance(page))));
        }
    }

    private CompletableFuture<Value> delete(NodeConnection connection, List<Value> page) {
        if (!cursor.hasNext()) {
            cursor = ScanCursor.ofKeys();
            nodes.removeFirst();
        }
        List<byte[]> arguments = new ArrayList<>(List.of(RespConversions.toArgument("UNLINK")));
        RoutingTable latest = command.session().loop().table();
        for (Value found : page) {
            byte[] key = ((Value.Text) found).bytes();
            Node primary = KeyOwners.ownerOf(table, key);
            boolean atPrimary = Endpoint.of(primary).equals(Endpoint.of(connection.node()));
            if (latest.version() != table.version() || ReservedKeys.contains(key) || atPrimary == secondScan) {
                continue;
            }
            if (planner.servesUnder(latest, primary, key, KeyPolicy.Use.WRITE)) {
                outstanding++;
                if (atPrimary) {
                    arguments.add(key);
                }
                replicator.copyPipelined(command.session().connection(primary), membership, key, this);
            } else {
                problem = "some keys cannot be written now";
            }
        }
        return arguments.size() == 1
                ? CompletableFuture.completedFuture(new Value.Nothing())
                : connection.client().execute(arguments);
    }

    private void trackReply(CompletableFuture<Value> reply) {
        CompletableFuture<?> unused = reply.whenComplete((done, failure) -> {
            if (failure == null) {
                onCopied(0);
            } else {
                onFailed(NodeClient.CommandFailure.of(failure).error(), false);
            }
        });
    }

    @Override
    public void onCopied(int replicas) {
        if (--outstanding == 0) {
            command.session().loop().eventLoop().execute(this::scan);
        }
    }

    @Override
    public void onFailed(String reason, boolean primaryLost) {
        problem = reason;
        onCopied(0);
    }
}
