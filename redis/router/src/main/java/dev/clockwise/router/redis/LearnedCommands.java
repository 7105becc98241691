package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.command.CommandTable;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands that a router knows: those of Redis 7, and those that its nodes report, such as those of modules. Each
 * node is asked once for its commands when a topology first has it, on a connection of its own, and again until it can be
 * reached; its answer is read in another thread than those that serve clients. A node whose answer is an error, no list,
 * or longer than {@value #MOST_BYTES} bytes teaches nothing, which is logged. Thread-safe.
 */
final class LearnedCommands {

    private static final Logger LOG = LoggerFactory.getLogger(LearnedCommands.class);

    /** Real replies have some hundred kilobytes. */
    static final int MOST_BYTES = 8 << 20;

    private static final int LONGEST_WAIT_SECONDS = 64;

    private final FleetLoop loop;
    private volatile CommandTable table = CommandTable.redis7();

    /** Nodes that were asked or are about to be. Used in the loop. */
    private final Set<Endpoint> asked = new HashSet<>();

    private LearnedCommands(FleetLoop loop) {
        this.loop = loop;
    }

    /** What a router knows, which learns in one of its event loops from now on. */
    static LearnedCommands learning(FleetLoop loop) {
        LearnedCommands learned = new LearnedCommands(loop);
        loop.loop().execute(() -> {
            loop.watch(learned::ask);
            learned.ask(loop.table());
        });
        return learned;
    }

    /** The commands that are known now. */
    CommandTable table() {
        return table;
    }

    private void ask(RoutingTable now) {
        List<Node> nodes = now.activeOrJoining();
        asked.retainAll(nodes.stream().map(Endpoint::of).toList());
        for (Node node : nodes) {
            if (asked.add(Endpoint.of(node))) {
                ask(node, 1);
            }
        }
    }

    /** Asks a node, and later again if it cannot be reached, for as long as the topology has it. */
    private void ask(Node node, int waitSeconds) {
        NodeConnection connection = loop.exclusive(node, RedisProtocol.RESP2).onlooker();
        connection.send(new OwnCall(
                InternalCommand.frame("COMMAND"),
                reply -> {
                    ByteBuf kept = reply.retain();
                    GlobalEventExecutor.INSTANCE.execute(() -> read(node, kept));
                },
                failure -> loop.after(TimeUnit.SECONDS.toNanos(waitSeconds), () -> askAgain(node, 2 * waitSeconds))));
        connection.close();
    }

    private void askAgain(Node node, int waitSeconds) {
        if (asked.contains(Endpoint.of(node))) {
            ask(node, Math.min(waitSeconds, LONGEST_WAIT_SECONDS));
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
}
