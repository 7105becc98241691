package dev.clockwise.router.catalog;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.Backoff;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.command.CommandTable;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands that a router knows: those of Redis 7, and those that its nodes report, such as those of modules. Each node is asked for its commands and its version when a topology first has it, and after each restart, on a connection of its own, and again until it can be
 * reached; its answer is read in another thread than those that serve clients. A node whose answer is an error, no list,
 * or longer than {@value #MOST_BYTES} bytes teaches nothing, which is logged. Thread-safe.
 */
public final class LearnedCommands implements TableWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(LearnedCommands.class);

    /** Real replies have some hundred kilobytes. */
    static final int MOST_BYTES = 8 << 20;

    private static final Backoff BACKOFF = Backoff.ofMillis(1_000, 64_000);

    /** The version whose commands are known without asking. */
    private static final String BUILT_IN = "7.0.0";

    /** Orders versions such as 7.0.15 and 7.10.1. */
    public static final Comparator<String> BY_VERSION = (a, b) -> Arrays.compare(numbers(a), numbers(b));

    private final FleetLoop loop;
    private volatile CommandTable table = CommandTable.redis7();

    /** Nodes that were asked or are about to be. Used in the loop. */
    private final Set<Endpoint> asked = new HashSet<>();

    /** The last run id of each node's server. Used in the loop. */
    private final Map<Endpoint, String> runs = new HashMap<>();

    /** The version of Redis that each node has reported. Used in the loop. */
    private final Map<Endpoint, String> versions = new HashMap<>();

    private volatile String version = BUILT_IN;

    private LearnedCommands(FleetLoop loop) {
        this.loop = loop;
    }

    /** What a router knows, which learns in one of its event loops from now on. */
    public static LearnedCommands learning(FleetLoop loop) {
        LearnedCommands learned = new LearnedCommands(loop);
        loop.loop().execute(() -> {
            loop.watch(learned);
            learned.changed(loop.table());
        });
        return learned;
    }

    /** The commands that are known now. */
    public CommandTable table() {
        return table;
    }

    /** The version of the oldest node; that of the built-in commands until a node has answered. */
    public String version() {
        return version;
    }

    /** A server that has restarted may have been upgraded. */
    @Override
    public void connected(Node node) {
        for (NodeConnection connection : loop.shared(node)) {
            String run = connection.runId();
            if (connection.isReady() && !run.equals(Handshake.UNKNOWN_RUN)) {
                String last = runs.put(Endpoint.of(node), run);
                if (last != null && !last.equals(run)) {
                    loop.loop().execute(() -> askAgain(node, 1));
                }
            }
        }
    }

    @Override
    public void changed(RoutingTable now) {
        List<Node> nodes = now.activeOrJoining();
        asked.retainAll(nodes.stream().map(Endpoint::of).toList());
        runs.keySet().retainAll(asked);
        versions.keySet().retainAll(asked);
        chooseVersion();
        for (Node node : nodes) {
            if (asked.add(Endpoint.of(node))) {
                connected(node);
                ask(node, 1);
            }
        }
    }

    /** Asks a node, and later again if it cannot be reached, for as long as the topology has it. */
    private void ask(Node node, int attempt) {
        NodeConnection connection = loop.exclusive(node, RedisProtocol.RESP2).onlooker();
        connection.send(OwnCall.read(
                OwnCall.encode("INFO", "server"),
                info -> noteVersion(node, info.toString(StandardCharsets.UTF_8)),
                failure -> {}));
        connection.send(new OwnCall(
                OwnCall.encode("COMMAND"),
                reply -> {
                    ByteBuf kept = reply.retain();
                    GlobalEventExecutor.INSTANCE.execute(() -> read(node, kept));
                },
                failure -> loop.after(BACKOFF.delayNanos(attempt), () -> askAgain(node, attempt + 1))));
        connection.close();
    }

    private void noteVersion(Node node, String info) {
        String reported = InfoReply.parse(info).text("redis_version").split("[^0-9.]", 2)[0];
        if (reported.matches("[0-9.]{1,32}") && asked.contains(Endpoint.of(node))) {
            versions.put(Endpoint.of(node), reported);
            chooseVersion();
        }
    }

    private void chooseVersion() {
        version = versions.values().stream().min(BY_VERSION).orElse(version);
    }

    private void askAgain(Node node, int attempt) {
        if (asked.contains(Endpoint.of(node))) {
            ask(node, attempt);
        }
    }

    private void read(Node node, ByteBuf reply) {
        try {
            if (reply.readableBytes() > MOST_BYTES) {
                teachesNothing(node, "its answer had " + reply.readableBytes() + " bytes, the limit is " + MOST_BYTES);
                return;
            }
            Value value = ValueParser.parse(reply);
            if (value instanceof Value.Values) {
                learn(node, value);
            } else if (value instanceof Value.Error error && error.text().startsWith("ERR unknown command")) {
                teachesNothing(node, "its service or rename-command has removed COMMAND");
            } else if (value instanceof Value.Error error) {
                LOG.info("node {} reports no commands of its own: {}", node.quotedId(), Failure.shown(error.text()));
            } else {
                teachesNothing(node, "its answer was no list");
            }
        } catch (IllegalArgumentException garbage) {
            teachesNothing(node, String.valueOf(garbage.getMessage()));
        } finally {
            reply.release();
        }
    }

    private static void teachesNothing(Node node, String why) {
        LOG.warn("node {} teaches no commands beyond those of Redis 7: {}", node.quotedId(), Failure.shown(why));
    }

    private synchronized void learn(Node node, Value reply) {
        CommandTable before = table;
        CommandTable after = before.learn(reply, node.id());
        if (after == before) {
            return;
        }
        table = after;
        LOG.debug(
                "node {} has {}",
                node.quotedId(),
                Wording.plural(
                        after.learned() - before.learned(),
                        "command that is new to the router",
                        "commands that are new to the router"));
        if (after.learned() == CommandTable.MOST_LEARNED) {
            LOG.warn("{} commands were learned, which is the limit: others stay unknown", after.learned());
        }
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.", -1))
                .mapToInt(part -> part.matches("[0-9]{1,9}") ? Integer.parseInt(part) : 0)
                .toArray();
    }
}
