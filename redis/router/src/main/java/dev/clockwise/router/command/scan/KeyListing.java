package dev.clockwise.router.command.scan;

import dev.clockwise.Node;
import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.client.JoinedReply;
import dev.clockwise.router.command.aggregate.ReplyJoins;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.route.Planner;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.RespWriter;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * SCAN, KEYS and RANDOMKEY. They show only keys that a GET would find. A node may hold others, left from an earlier
 * topology. Used in one event loop.
 *
 * <p>SCAN walks over one node after another. Its cursor has 63 bits: the node's own cursor, and a number for the
 * node. Each topology has its own range of such numbers. A cursor of another topology begins the walk again: keys may have
 * moved to a node that it has passed. So a scan misses no key, but it may show keys twice.
 */
public final class KeyListing {

    private static final int NODE_BITS = 21;
    private static final int CURSOR_BITS = 42;

    /** A cursor that names no node, so the scan begins again. */
    private static final long RESTART_CURSOR = 1L << NODE_BITS;

    /** The version for which {@link #firstNumber} was worked out. */
    private long numbered = -1;

    private int firstNumber;

    public void scan(Command command, Backend backend) {
        Planner planner = backend.planner();

        planner.awaitSwitch();
        List<Node> nodes = planner.nodesWithAllKeys();
        long cursor;
        try {
            cursor = Long.parseUnsignedLong(command.request().argument(1).toString(StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            command.pending().error("ERR invalid cursor");
            return;
        }

        int place = (int) (cursor & ((1 << NODE_BITS) - 1)) - firstNumber(planner);
        boolean goesOn = place >= 0 && place < nodes.size();
        int index = goesOn ? place : 0;
        long here = goesOn ? cursor >>> NODE_BITS : 0;
        ByteBuf frame = ByteBufAllocator.DEFAULT.ioBuffer();
        RespWriter out =
                new RespWriter(frame, RespWriter.RESP2).array(command.request().arguments());
        for (int i = 0; i < command.request().arguments(); i++) {
            if (i == 1) {
                out.blob(Long.toString(here));
            } else {
                out.blob(command.request().argument(i));
            }
        }
        JoinedReply reply =
                new JoinedReply(command.pending(), replies -> translated(command, planner, index, replies[0]), 1);
        backend.sendRead(command, nodes.get(index), reply.call(0, frame, true));
    }

    private ByteBuf translated(Command command, Planner planner, int index, ByteBuf reply) {
        ClientContext client = command.client();
        List<ByteBuf> elements = ValueParser.elements(reply);
        if (elements.size() != 2) {
            return reply.retainedDuplicate();
        }
        long there = Long.parseUnsignedLong(ValueParser.parse(elements.get(0)).toString());
        if (there >>> CURSOR_BITS != 0) {
            return cursorTooLarge(client, there);
        }
        boolean last = there == 0 && index + 1 == planner.table().serving().size();
        long at = there == 0 ? index + 1L : index;
        long next = last ? 0 : (there << NODE_BITS) | (firstNumber(planner) + at);
        List<ByteBuf> keys = visible(planner, planner.table().serving().get(index), elements.get(1));
        return client.writing(out -> {
            out.array(2)
                    .blob(Long.toUnsignedString(command.failedOver() ? RESTART_CURSOR : next))
                    .array(keys.size());
            keys.forEach(out::raw);
        });
    }

    static ByteBuf cursorTooLarge(ClientContext client, long cursor) {
        return client.writing(out -> out.error(
                "ERR the cursor of a node is too large to be passed on (was " + Long.toUnsignedString(cursor) + ")"));
    }

    /** The number of a topology's first node in cursors. It is above 0, and the same in all routers. */
    private int firstNumber(Planner planner) {
        if (numbered != planner.table().version()) {
            numbered = planner.table().version();
            String servers = planner.cursorEpoch() + " "
                    + planner.table().serving().stream().map(MovingKeys::server).toList();
            long digest = Revision.digest(Words.word(servers));
            firstNumber = 1
                    + Math.floorMod(
                            digest, (1 << NODE_BITS) - planner.table().serving().size());
        }
        return firstNumber;
    }

    public void keys(Command command, Backend backend) {
        Planner planner = backend.planner();
        planner.awaitSwitch();
        List<Node> nodes = planner.nodesWithAllKeys();
        JoinedReply joined = new JoinedReply(
                command.pending(), replies -> allVisible(command.client(), planner, replies), nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
            backend.sendRead(
                    command,
                    nodes.get(i),
                    joined.call(i, command.request().frame().retainedDuplicate(), true));
        }
    }

    private ByteBuf allVisible(ClientContext client, Planner planner, ByteBuf[] replies) {
        List<ByteBuf> keys = new ArrayList<>();
        for (int i = 0; i < replies.length; i++) {
            if (RedisProtocol.isError(replies[i])) {
                return replies[i].retainedDuplicate();
            }
            keys.addAll(visible(planner, planner.table().serving().get(i), replies[i]));
        }
        return ReplyJoins.array(keys, client);
    }

    private List<ByteBuf> visible(Planner planner, Node node, ByteBuf keys) {
        return ReplyJoins.elements(keys).stream()
                .filter(key -> isVisible(planner, node, ValueParser.parse(key)))
                .toList();
    }

    private boolean isVisible(Planner planner, Node node, Value key) {
        return key instanceof Value.Text text && planner.isListed(node, text.bytes());
    }

    /** The search for a visible key at one node. */
    private record KeySearch(
            Node node, ScanCursor cursor, Function<ScanCursor, CompletableFuture<List<Value>>> scanner) {}

    /** Draws a key at each node. If all that were drawn are hidden, it searches their nodes: nil must mean "no keys". */
    public void randomKey(Command command, Backend backend) {
        Planner planner = backend.planner();
        planner.awaitSwitch();
        List<KeySearch> nodes = planner.nodesWithAllKeys().stream()
                .map(node -> new KeySearch(node, ScanCursor.ofKeys(), backend.scanner(command.client(), node)))
                .toList();
        command.session().awaitReplies();
        List<CompletableFuture<Value>> draws = nodes.stream()
                .map(node -> NodeClient.over(call -> backend.sendRead(command, node.node(), call))
                        .ask("RANDOMKEY"))
                .toList();
        CompletableFuture<?> unused = Stages.all(draws).whenComplete((done, problem) -> {
            List<Value> found = new ArrayList<>();
            List<KeySearch> unclear = new ArrayList<>();
            for (int i = 0; i < nodes.size(); i++) {
                Value key = draws.get(i)
                        .exceptionally(failed -> new Value.Nothing())
                        .join();
                if (isVisible(planner, nodes.get(i).node(), key)) {
                    found.add(key);
                } else if (key instanceof Value.Text) {
                    unclear.add(nodes.get(i));
                }
            }
            if (found.isEmpty() && problem != null) {
                command.pending().error(NodeClient.Failed.of(problem).error());
            } else {
                chooseOrSearch(command, planner, found, unclear);
            }
        });
    }

    /** Replies with one of the keys found. If there is none, it scans on at the first of these nodes. */
    private void chooseOrSearch(Command command, Planner planner, List<Value> found, List<KeySearch> nodes) {
        if (!found.isEmpty()) {
            Value.Text key =
                    (Value.Text) found.get(command.session().loop().random().nextInt(found.size()));
            command.answer(out -> out.blob(key.bytes()));
        } else if (nodes.isEmpty() || command.session().isClosed()) {
            command.answer(RespWriter::nothing);
        } else {
            KeySearch first = nodes.get(0);
            CompletableFuture<?> unused = first.scanner()
                    .apply(first.cursor())
                    .thenAccept(page -> {
                        List<Value> keys = page.stream()
                                .filter(key -> isVisible(planner, first.node(), key))
                                .toList();
                        chooseOrSearch(
                                command,
                                planner,
                                keys,
                                nodes.subList(first.cursor().hasNext() ? 0 : 1, nodes.size()));
                    })
                    .exceptionally(problem -> {
                        command.pending().error(NodeClient.Failed.of(problem).error());
                        return null;
                    });
        }
    }
}
