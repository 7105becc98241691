package dev.clockwise.router.catalog;

import dev.clockwise.Node;
import dev.clockwise.router.fence.Sha1;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a node that joins or restarts the scripts and functions that the others have. Redis cannot list its scripts, so the
 * router remembers those of SCRIPT LOAD. Functions are read from other nodes. Any thread may report scripts; the rest runs in
 * one event loop.
 */
public final class Scripts implements TableWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(Scripts.class);

    private static final int MOST = 1000;
    private static final int MOST_BYTES = 4 << 20;
    private static final int MOST_DONORS = 3;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final FleetLoop loop;
    private final Function<RoutingTable, ScriptPolicy> policies;

    /** The scripts by SHA. The oldest is first, and is forgotten first. */
    private final Map<String, Value.Text> loaded = new LinkedHashMap<>();

    /** The ids of the nodes that were given all these scripts. */
    private final Set<String> upToDate = ConcurrentHashMap.newKeySet();

    /** The last run id of each node's server. */
    private final Map<Endpoint, String> runs = new HashMap<>();

    private long bytes;
    private RoutingTable present;

    public Scripts(FleetLoop loop, RoutingTable present, Function<RoutingTable, ScriptPolicy> policies) {
        this.policies = policies;
        this.loop = loop;
        this.present = present;
    }

    /** A router may start during a move. */
    public void start() {
        present.active().forEach(node -> upToDate.add(node.id()));
        present.joining().forEach(node -> carryUntilDone(present, node));
        present.activeOrJoining().forEach(this::connected);
    }

    /** A new run id reports that the server has restarted. */
    @Override
    public void connected(Node node) {
        for (NodeConnection connection : loop.shared(node)) {
            String run = connection.runId();
            if (connection.isReady() && !run.equals(Handshake.UNKNOWN_RUN)) {
                String last = runs.put(Endpoint.of(node), run);
                if (last != null && !last.equals(run)) {
                    loop.loop().execute(() -> carryUntilDone(present, node));
                }
            }
        }
    }

    /** Records the effect of a client's SCRIPT LOAD or SCRIPT FLUSH, and ignores other commands. */
    public void record(CommandSpec spec, Request request) {
        if (spec.name().equals("script|load")) {
            remember(request.argument(2));
        } else if (spec.name().equals("script|flush")) {
            forgetAll();
        }
    }

    /** Loads all scripts and functions at a node that has missed a change, after a delay. */
    public void reloadLater(RoutingTable table, Node node) {
        loop.after(RETRY_NANOS, () -> carryUntilDone(table, node));
    }

    private synchronized void remember(ByteBuf body) {
        if (body.readableBytes() > MOST_BYTES) {
            return;
        }
        Value.Text script = new Value.Text(ByteBufUtil.getBytes(body));
        String sha = Sha1.hex(script.bytes());
        if (loaded.remove(sha) == null) {
            bytes += script.bytes().length;
        }
        loaded.put(sha, script);
        for (Iterator<Value.Text> oldest = loaded.values().iterator();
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
        return List.copyOf(loaded.values());
    }

    /** Returns the script of an EVAL or EVALSHA, or null if it is unknown. */
    private synchronized Value.@Nullable Text scriptOf(CommandSpec spec, ByteBuf frame) {
        Value.Text argument =
                (Value.Text) ValueParser.parse(ValueParser.elements(frame).get(1));
        return spec.name().startsWith("evalsha")
                ? loaded.get(argument.toString().toLowerCase(Locale.ROOT))
                : argument;
    }

    /** Loads the script of an EVALSHA ahead of it, if the node may still lack it. A promoted replica serves at once. */
    public void loadAhead(NodeConnection connection, CommandSpec spec, ByteBuf frame) {
        if (spec.isScript()
                && spec.name().startsWith("evalsha")
                && !upToDate.contains(connection.node().id())) {
            Value.Text script = scriptOf(spec, frame);
            if (script != null) {
                CompletableFuture<?> unused = NodeClient.over(connection).ask("SCRIPT", "LOAD", script.bytes());
            }
        }
    }

    /** Returns whether a command may have published before its first write was refused. A script with a shebang never starts then. */
    public boolean mayHavePublished(CommandSpec spec, ByteBuf frame) {
        if (!spec.name().startsWith("eval")) {
            return false;
        }
        Value.Text script = scriptOf(spec, frame);
        return script == null || script.toString().matches("(?is)(?!#!).*publish.*");
    }

    @Override
    public CompletableFuture<Void> prepare(RoutingTable next) {
        ScriptPolicy policy = policies.apply(next);

        return Stages.all(next.activeOrJoining().stream()
                .filter(node -> !present.isActive(node) || policy.needsFullLoad(present))
                .map(node -> carry(present, node, policy))
                .toList());
    }

    /** Carries again, because clients may have loaded more while the table was on its way. */
    @Override
    public void changed(RoutingTable now) {
        RoutingTable before = present;
        Set<Node> stale = policies.apply(now).staleNodes(before, now);
        List<Node> joined = now.activeOrJoining().stream()
                .filter(node -> !isInUse(node) || stale.contains(node))
                .toList();
        present = now;
        upToDate.removeIf(id -> now.topology().node(id).isEmpty());
        runs.keySet().retainAll(now.activeOrJoining().stream().map(Endpoint::of).collect(Collectors.toSet()));
        joined.forEach(this::connected);
        joined.forEach(node -> carryUntilDone(before, node));
    }

    private boolean isInUse(Node node) {
        return present.uses(node);
    }

    private void carryUntilDone(RoutingTable before, Node node) {
        if (isInUse(node) && !loop.isClosed()) {
            CompletableFuture<?> unused = carry(before, node, policies.apply(present))
                    .whenComplete((done, problem) -> {
                        if (problem != null) {
                            loop.after(RETRY_NANOS, () -> carryUntilDone(before, node));
                        } else if (isInUse(node)) {
                            upToDate.add(node.id());
                        }
                    });
        }
    }

    /** It fails if it should be tried again. */
    private CompletableFuture<Void> carry(RoutingTable before, Node to, ScriptPolicy policy) {
        NodeConnection connection = loop.exclusive(to, RedisProtocol.CONTROL);
        List<Value.Text> bodies = remembered();
        CompletableFuture<Void> scripts = CompletableFuture.allOf(
                load(connection, "SCRIPT", bodies),
                Stages.all(bodies.stream()
                        .map(script -> policy.loadRewritten(connection, script.bytes()))
                        .toList()));
        connection.close();
        if (policy.inheritsFunctions(before, present, to)) {
            return scripts;
        }
        Map<Node, CompletableFuture<Map<String, Value.Text>>> lists = new LinkedHashMap<>();
        donors(before, to).forEach(donor -> lists.put(donor, libraries(donor)));
        return CompletableFuture.allOf(
                scripts,
                Stages.all(List.copyOf(lists.values())).thenCompose(done -> carryFunctions(byName(lists), to)));
    }

    /** A few other nodes that answer. If none does, one that may answer later. */
    private List<Node> donors(RoutingTable before, Node to) {
        List<Node> others = before.active().stream()
                .filter(node -> !Endpoint.of(node).equals(Endpoint.of(to)))
                .toList();
        List<Node> ready = others.stream()
                .filter(node -> loop.shared(node).stream().anyMatch(NodeConnection::isReady))
                .limit(MOST_DONORS)
                .toList();
        return ready.isEmpty() ? others.stream().limit(1).toList() : ready;
    }

    /** For each name of a library: its different codes, each with a node that has it. */
    private static Map<String, Map<Value.Text, Node>> byName(
            Map<Node, CompletableFuture<Map<String, Value.Text>>> lists) {
        Map<String, Map<Value.Text, Node>> known = new LinkedHashMap<>();
        lists.forEach((node, list) -> list.join()
                .forEach((name, code) -> known.computeIfAbsent(name, absent -> new LinkedHashMap<>())
                        .putIfAbsent(code, node)));
        return known;
    }

    /** Nobody knows which of two codes is newer. So a library that differs is only reported: it is not copied or replaced. */
    private CompletableFuture<Void> carryFunctions(Map<String, Map<Value.Text, Node>> known, Node to) {
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return libraries(to).thenCompose(own -> {
            List<Value.Text> lacking = new ArrayList<>();
            known.forEach((name, codes) -> {
                Value.Text its = own.get(name);
                if (its != null) {
                    codes.putIfAbsent(its, to);
                }
                if (codes.size() == 1 && its == null) {
                    lacking.addAll(codes.keySet());
                } else if (codes.size() > 1 && isInUse(to)) { // A table on its way comes here again.
                    LOG.warn(
                            "library '{}' has different code at nodes {}, so node {} {}: send FUNCTION LOAD REPLACE"
                                    + " with the right code through the router",
                            Failure.shown(name),
                            codes.values().stream().map(Node::quotedId).collect(Collectors.joining(" and ")),
                            to.quotedId(),
                            its == null ? "does not get it" : "keeps its own");
                }
            });
            NodeConnection connection = loop.exclusive(to, RedisProtocol.CONTROL);
            CompletableFuture<Void> result = load(connection, "FUNCTION", lacking);
            connection.close();
            return result;
        });
    }

    /** The code of a node's libraries, by their names. Unlike FUNCTION DUMP, code fits each version of Redis. */
    private CompletableFuture<Map<String, Value.Text>> libraries(Node from) {
        NodeConnection connection = loop.exclusive(from, RedisProtocol.CONTROL);
        CompletableFuture<Value> list = NodeClient.over(connection).ask("FUNCTION", "LIST", "WITHCODE");
        connection.close();
        return list.thenApply(Scripts::code).exceptionally(problem -> {
            NodeClient.Failed failed = NodeClient.Failed.of(problem);
            if (mayPass(failed) && isInUse(from)) {
                throw failed;
            }
            if (!failed.error().startsWith("ERR unknown")) { // Redis 6.2 has no functions
                LOG.info("node {} does not report its functions: {}", from.quotedId(), Failure.shown(failed.error()));
            }
            return Map.of();
        });
    }

    private static Map<String, Value.Text> code(Value libraries) {
        Map<String, Value.Text> code = new LinkedHashMap<>();
        for (Value library : ((Value.Values) libraries).values()) {
            code.put(field(library, "library_name").toString(), field(library, "library_code"));
        }
        return code;
    }

    private static Value.Text field(Value library, String name) {
        List<Value> fields = ((Value.Values) library).values();
        for (int i = 0; ; i += 2) {
            if (fields.get(i).toString().equals(name)) {
                return (Value.Text) fields.get(i + 1);
            }
        }
    }

    /** A library that is there stays: a router that is late must not replace a newer one. */
    private static CompletableFuture<Void> load(NodeConnection connection, String command, List<Value.Text> bodies) {
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (Value.Text body : bodies) {
            answers.add(NodeClient.over(connection)
                    .ask(command, "LOAD", body.bytes())
                    .exceptionally(problem -> {
                        NodeClient.Failed failed = NodeClient.Failed.of(problem);
                        if (mayPass(failed)) {
                            throw failed;
                        }
                        if (!failed.error().matches("ERR Library .* already exists")
                                && !failed.error().contains("compiling script")) {
                            LOG.warn(
                                    "node {} refused {} LOAD: {}",
                                    connection.node().quotedId(),
                                    command,
                                    Failure.shown(failed.error()));
                        }
                        return body;
                    }));
        }
        return Stages.all(answers);
    }

    private static boolean mayPass(NodeClient.Failed failed) {
        return !failed.wasAnswered()
                || failed.error().startsWith("BUSY ")
                || failed.error().startsWith("LOADING ");
    }
}
