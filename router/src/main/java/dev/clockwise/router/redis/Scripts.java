package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.protocol.Ask;
import dev.clockwise.router.protocol.RedisProtocol;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a joining node the scripts and functions that the others have. Redis cannot list its scripts, so the router remembers
 * those of SCRIPT LOAD. Functions are read from another node. Any thread may tell of scripts; the rest runs in one event loop.
 */
final class Scripts implements TableWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(Scripts.class);

    private static final int MOST = 1000;
    private static final int MOST_BYTES = 4 << 20;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final FleetLoop loop;

    /** The oldest is first, and is forgotten first. */
    private final Set<Value.Text> loaded = new LinkedHashSet<>();

    private long bytes;
    private RoutingTable present;

    Scripts(FleetLoop loop, RoutingTable present) {
        this.loop = loop;
        this.present = present;
    }

    /** A router may start during a move. */
    void start() {
        present.joining().forEach(node -> carryUntilDone(present, node));
    }

    /** A client changes something at every node. If that is a script or function, the nodes that a move brings get it too. */
    void follow(RedisClient client, RoutingTable table, CommandSpec spec, Request request) {
        if (spec.name().equals("script|load")) {
            remember(request.argument(2));
        } else if (spec.name().equals("script|flush")) {
            forgetAll();
        } else if (!spec.name().startsWith("function|")) {
            return;
        }
        for (Node node : table.joining()) {
            // The client's reply does not depend on a node that serves nothing yet.
            client.to(node)
                    .send(new OwnCall(
                            request.frame().retainedDuplicate(),
                            reply -> {},
                            failure -> loop.after(RETRY_NANOS, () -> carryUntilDone(table, node))));
        }
    }

    private synchronized void remember(ByteBuf body) {
        if (body.readableBytes() > MOST_BYTES) {
            return;
        }
        Value.Text script = new Value.Text(ByteBufUtil.getBytes(body));
        if (!loaded.remove(script)) {
            bytes += script.bytes().length;
        }
        loaded.add(script);
        for (Iterator<Value.Text> oldest = loaded.iterator();
                bytes > MOST_BYTES || loaded.size() > MOST;
                oldest.remove()) {
            bytes -= oldest.next().bytes().length;
        }
    }

    private synchronized void forgetAll() {
        loaded.clear();
        bytes = 0;
    }

    private synchronized List<Value.Text> remembered() {
        return List.copyOf(loaded);
    }

    @Override
    public CompletableFuture<Void> prepare(RoutingTable next) {
        return Stages.all(next.activeOrJoining().stream()
                .filter(node -> !present.isActive(node))
                .map(node -> carry(present, node))
                .toList());
    }

    /** Carries again, because clients may have loaded more while the table was on its way. */
    @Override
    public void changed(RoutingTable now) {
        RoutingTable before = present;
        List<Node> joined = joining(now);
        present = now;
        joined.forEach(node -> carryUntilDone(before, node));
    }

    private List<Node> joining(RoutingTable next) {
        return next.activeOrJoining().stream()
                .filter(node -> !needsScripts(node))
                .toList();
    }

    private boolean needsScripts(Node node) {
        return present.isActive(node) || present.afterMove().isActive(node);
    }

    private void carryUntilDone(RoutingTable before, Node node) {
        if (needsScripts(node) && !loop.isClosed()) {
            CompletableFuture<?> unused = carry(before, node).whenComplete((done, problem) -> {
                if (problem != null) {
                    loop.after(RETRY_NANOS, () -> carryUntilDone(before, node));
                }
            });
        }
    }

    /** It fails if it should be tried again. */
    private CompletableFuture<Void> carry(RoutingTable before, Node to) {
        List<Node> donors = before.active().stream()
                .sorted(Comparator.comparing(node -> loop.shared(node).stream().noneMatch(NodeConnection::isReady)))
                .toList();
        CompletableFuture<Void> scripts = load(to, "SCRIPT", remembered());
        return donors.isEmpty()
                ? scripts
                : CompletableFuture.allOf(
                        scripts, libraries(donors.get(0)).thenCompose(code -> load(to, "FUNCTION", code)));
    }

    /** The code of a node's libraries. Unlike FUNCTION DUMP, code fits each version of Redis. */
    private CompletableFuture<List<Value.Text>> libraries(Node from) {
        NodeConnection connection = loop.exclusive(from, RedisProtocol.CONTROL);
        CompletableFuture<Value> list = Ask.send(connection, "FUNCTION", "LIST", "WITHCODE");
        connection.close();
        return list.thenApply(Scripts::code).exceptionally(problem -> {
            Ask.Failed failed = Ask.Failed.of(problem);
            if (mayPass(failed) && present.isActive(from)) {
                throw failed;
            }
            if (!failed.error().startsWith("ERR unknown")) { // Redis 6.2 has no functions
                LOG.info("node {} does not tell its functions: {}", from.quotedId(), Failure.shown(failed.error()));
            }
            return List.of();
        });
    }

    private static List<Value.Text> code(Value libraries) {
        return ((Value.Values) libraries)
                .values().stream()
                        .map(library -> ((Value.Values) library).values())
                        .map(fields -> (Value.Text)
                                fields.get(fields.lastIndexOf(new Value.Text(Ask.bytes("library_code"))) + 1))
                        .toList();
    }

    /** A library that is there stays: a router that is late must not replace a newer one. */
    private CompletableFuture<Void> load(Node to, String command, List<Value.Text> bodies) {
        NodeConnection connection = loop.exclusive(to, RedisProtocol.CONTROL);
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (Value.Text body : bodies) {
            answers.add(Ask.send(connection, Ask.bytes(command), Ask.bytes("LOAD"), body.bytes())
                    .exceptionally(problem -> {
                        Ask.Failed failed = Ask.Failed.of(problem);
                        if (mayPass(failed)) {
                            throw failed;
                        }
                        if (!failed.error().contains("already exists")
                                && !failed.error().contains("compiling script")) {
                            LOG.warn(
                                    "joining node {} refused {} LOAD: {}",
                                    to.quotedId(),
                                    command,
                                    Failure.shown(failed.error()));
                        }
                        return body;
                    }));
        }
        connection.close();
        return Stages.all(answers);
    }

    private static boolean mayPass(Ask.Failed failed) {
        return !failed.wasAnswered()
                || failed.error().startsWith("BUSY ")
                || failed.error().startsWith("LOADING ");
    }
}
