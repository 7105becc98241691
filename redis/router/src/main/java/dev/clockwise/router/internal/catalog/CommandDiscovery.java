package dev.clockwise.router.internal.catalog;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.InternalCall;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.Backoff;
import dev.clockwise.router.internal.io.ServerText;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.command.CommandTable;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.internal.resp.ValueParser;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends the built-in Redis 7 command table with the commands that the nodes report, such as module commands.
 *
 * <p>Each node is queried for its commands and version when it joins the topology and after each restart, on a separate
 * connection and with retries. Replies are parsed outside the event loops. A reply that is an error, is not an array,
 * or exceeds {@value #MAX_REPLY_BYTES} bytes is logged and ignored. Thread-safe.
 */
public final class CommandDiscovery implements TableWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(CommandDiscovery.class);

    /** Maximum size of a COMMAND reply. A typical reply is a few hundred kilobytes. */
    static final int MAX_REPLY_BYTES = 8 << 20;

    private static final Backoff BACKOFF = Backoff.ofMillis(1_000, 64_000);

    /** The Redis version of the built-in command table. */
    private static final String BUILT_IN_VERSION = "7.0.0";

    /** Orders versions such as 7.0.15 and 7.10.1. */
    public static final Comparator<String> BY_VERSION = (a, b) -> Arrays.compare(parseVersion(a), parseVersion(b));

    private final FleetLoop loop;
    private volatile CommandTable table = CommandTable.redis7();

    /** Nodes that have been or are being queried. Confined to the event loop. */
    private final Set<Endpoint> queried = new HashSet<>();

    /** Nodes whose last query failed, until they answer or reconnect. Confined to the event loop. */
    private final Set<Endpoint> unanswered = new HashSet<>();

    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private volatile CompletableFuture<Void> runningQueries = started;
    private final CompletableFuture<Void> firstAnswer = new CompletableFuture<>();

    /** The last seen {@code run_id} of each server. Confined to the event loop. */
    private final Map<Endpoint, String> runIds = new HashMap<>();

    /** The Redis version of each node. Confined to the event loop. */
    private final Map<Endpoint, String> versions = new HashMap<>();

    private volatile String version = BUILT_IN_VERSION;
    private volatile @Nullable RouterError lastFailure;

    private CommandDiscovery(FleetLoop loop) {
        this.loop = loop;
    }

    /** Starts discovery in the given event loop. */
    public static CommandDiscovery start(FleetLoop loop) {
        CommandDiscovery discovery = new CommandDiscovery(loop);
        loop.eventLoop().execute(() -> {
            loop.watch(discovery);
            discovery.onTableChanged(loop.table());
            discovery.started.complete(null);
        });
        return discovery;
    }

    /** Returns the current command table. */
    public CommandTable table() {
        return table;
    }

    /**
     * Returns the oldest Redis version among the nodes, or the version of the built-in command table if no node has
     * replied yet.
     */
    public String version() {
        return version;
    }

    /**
     * Returns a future that completes when the queries of new and reconnected nodes have failed or extended the table. If
     * it is done, the table is as complete as it can be now.
     */
    public CompletableFuture<Void> runningQueries() {
        return runningQueries;
    }

    /** Returns a future that completes when the table includes the reply of some node. */
    public CompletableFuture<Void> firstAnswer() {
        return firstAnswer;
    }

    /** Returns the error of the last failed query if no node has answered yet, or else null. */
    public @Nullable RouterError failureOfAllNodes() {
        return firstAnswer.isDone() ? null : lastFailure;
    }

    /** Queries a server that has become reachable, or has restarted and so may have been upgraded. */
    @Override
    public void onConnected(Node node) {
        boolean needsQuery = unanswered.remove(Endpoint.of(node));
        for (NodeConnection connection : loop.connections().existingShared(node)) {
            String runId = connection.runId();
            if (connection.isReady() && !runId.equals(Handshake.UNKNOWN_RUN_ID)) {
                String previous = runIds.put(Endpoint.of(node), runId);
                needsQuery |= previous != null && !previous.equals(runId);
            }
        }
        if (needsQuery && queried.contains(Endpoint.of(node))) {
            query(node, 1);
        }
    }

    @Override
    public void onTableChanged(RoutingTable routingTable) {
        List<Node> nodes = routingTable.activeOrJoining();
        queried.retainAll(nodes.stream().map(Endpoint::of).collect(Collectors.toSet()));
        unanswered.retainAll(queried);
        runIds.keySet().retainAll(queried);
        versions.keySet().retainAll(queried);
        updateOldestVersion();
        for (Node node : nodes) {
            if (queried.add(Endpoint.of(node))) {
                onConnected(node);
                query(node, 1);
            }
        }
    }

    /** Queries a node, and retries for as long as it is unreachable and part of the topology. */
    private void query(Node node, int attempt) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (attempt == 1) {
            runningQueries = CompletableFuture.allOf(runningQueries, done);
        }
        NodeConnection connection =
                loop.connections().openExclusive(node, RedisProtocol.RESP2).asObserver();
        connection.send(InternalCall.read(
                InternalCall.encode("INFO", "server"),
                info -> recordVersion(node, info.toString(StandardCharsets.UTF_8)),
                failure -> {}));
        connection.send(new InternalCall(
                InternalCall.encode("COMMAND"),
                reply -> {
                    unanswered.remove(Endpoint.of(node));
                    ByteBuf retained = reply.retain();
                    CompletableFuture<?> unused = CompletableFuture.runAsync(
                                    () -> parseCommands(node, retained), GlobalEventExecutor.INSTANCE)
                            .whenComplete((parsed, error) -> {
                                firstAnswer.complete(null);
                                done.complete(null);
                            });
                },
                failure -> {
                    unanswered.add(Endpoint.of(node));
                    lastFailure = failure.error();
                    done.complete(null);
                    loop.schedule(BACKOFF.delayNanos(attempt), () -> retry(node, attempt + 1));
                }));
        connection.close();
    }

    private void recordVersion(Node node, String info) {
        String reported = InfoReply.parse(info).text("redis_version").split("[^0-9.]", 2)[0];
        if (reported.matches("[0-9.]{1,32}") && queried.contains(Endpoint.of(node))) {
            versions.put(Endpoint.of(node), reported);
            updateOldestVersion();
        }
    }

    private void updateOldestVersion() {
        version = versions.values().stream().distinct().min(BY_VERSION).orElse(version);
    }

    private void retry(Node node, int attempt) {
        if (!loop.isClosed() && unanswered.contains(Endpoint.of(node)) && queried.contains(Endpoint.of(node))) {
            query(node, attempt);
        }
    }

    private void parseCommands(Node node, ByteBuf reply) {
        try {
            if (reply.readableBytes() > MAX_REPLY_BYTES) {
                warnDiscoveryFailed(
                        node, "the reply has " + reply.readableBytes() + " bytes, and the limit is " + MAX_REPLY_BYTES);
                return;
            }
            Value value = ValueParser.parse(reply);
            if (value instanceof Value.Values) {
                addCommands(node, value);
            } else if (value instanceof Value.Error error && error.text().startsWith("ERR unknown command")) {
                warnDiscoveryFailed(node, "COMMAND is disabled by the provider or by rename-command");
            } else if (value instanceof Value.Error error) {
                LOG.info("node {} did not list its commands: {}", node.quotedId(), ServerText.sanitize(error.text()));
            } else {
                warnDiscoveryFailed(node, "the reply is not an array");
            }
        } catch (IllegalArgumentException e) {
            warnDiscoveryFailed(node, String.valueOf(e.getMessage()));
        } finally {
            reply.release();
        }
    }

    private static void warnDiscoveryFailed(Node node, String reason) {
        LOG.warn(
                "cannot discover the commands of node {}; assuming the Redis 7 commands: {}",
                node.quotedId(),
                ServerText.sanitize(reason));
    }

    private synchronized void addCommands(Node node, Value reply) {
        CommandTable before = table;
        CommandTable after = before.learn(reply, node.id());
        if (after == before) {
            return;
        }
        table = after;
        LOG.debug(
                "node {} has {}",
                node.quotedId(),
                Formatting.plural(
                        after.learnedCount() - before.learnedCount(),
                        "command that is new to the router",
                        "commands that are new to the router"));
        if (after.learnedCount() == CommandTable.MAX_LEARNED) {
            LOG.warn(
                    "reached the limit of {} discovered commands: further commands are treated as unknown",
                    after.learnedCount());
        }
    }

    private static int[] parseVersion(String version) {
        return Arrays.stream(version.split("\\.", -1))
                .mapToInt(part -> part.matches("[0-9]{1,9}") ? Integer.parseInt(part) : 0)
                .toArray();
    }
}
