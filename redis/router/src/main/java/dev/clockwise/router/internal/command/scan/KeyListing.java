package dev.clockwise.router.internal.command.scan;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.client.JoinedReply;
import dev.clockwise.router.internal.command.aggregate.ReplyMerger;
import dev.clockwise.router.internal.connection.CallClient;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.reply.ScanCursor;
import dev.clockwise.wire.internal.resp.RespWriter;
import dev.clockwise.wire.internal.resp.ValueParser;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles SCAN, KEYS and RANDOMKEY. They return only keys that GET would find, and hide stray keys left by an earlier
 * topology. Confined to one event loop.
 *
 * <p>SCAN iterates over the nodes in turn. Its 63-bit cursor combines the node's cursor with a node number, and each
 * topology uses a different range of node numbers. A cursor from another topology restarts the scan, because keys may
 * have moved to a node that was already scanned. A scan therefore misses no key, but may return duplicates.
 */
public final class KeyListing {

    private static final int NODE_BITS = 21;
    private static final int CURSOR_BITS = 42;
    private static final int MAX_PAGE_HEADER_BYTES = 32;

    /** A cursor that matches no node and therefore restarts the scan. */
    private static final long RESTART_CURSOR = 1L << NODE_BITS;

    /** The revision for which the node number base was computed. */
    private @Nullable Revision cachedRevision;

    private int nodeNumberBase;

    public void scan(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();

        planner.holdDuringCutover();
        List<Node> nodes = planner.nodesToList(command.spec(), command.request());
        int firstIndex = planner.table().oneNodePerServer().indexOf(nodes.get(0));
        int lastIndex = firstIndex + nodes.size() - 1;
        long cursor;
        try {
            cursor = Long.parseUnsignedLong(command.request().argument(1).toString(StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            command.pending().completeWithError(ErrorPrefix.ERR.error("invalid cursor"));
            return;
        }

        int cursorNodeIndex = (int) (cursor & ((1 << NODE_BITS) - 1)) - nodeNumberBase(planner);
        boolean valid = cursorNodeIndex >= firstIndex && cursorNodeIndex <= lastIndex;
        int index = valid ? cursorNodeIndex : firstIndex;
        long nodeCursor = valid ? cursor >>> NODE_BITS : 0;
        ByteBuf frame = ByteBufAllocator.DEFAULT.ioBuffer();
        RespWriter out =
                new RespWriter(frame, RespWriter.RESP2).array(command.request().argumentCount());
        for (int i = 0; i < command.request().argumentCount(); i++) {
            if (i == 1) {
                out.bulkString(Long.toString(nodeCursor));
            } else {
                out.bulkString(command.request().argument(i));
            }
        }
        JoinedReply reply = new JoinedReply(
                command.pending(),
                replies -> translateReply(command, planner, index, index == lastIndex, replies[0]),
                1);
        backend.sendRead(command, nodes.get(index - firstIndex), reply.newPartCall(0, frame, true));
    }

    private ByteBuf translateReply(
            Command command, RoutePlanner planner, int index, boolean isLastNode, ByteBuf reply) {
        ClientContext client = command.client();
        List<ByteBuf> elements = ValueParser.elements(reply);
        if (elements.size() != 2) {
            return reply.retainedDuplicate();
        }
        long nodeCursor =
                Long.parseUnsignedLong(ValueParser.parse(elements.get(0)).toString());
        if (nodeCursor >>> CURSOR_BITS != 0) {
            return cursorTooLarge(nodeCursor);
        }
        boolean scanComplete = nodeCursor == 0 && isLastNode;
        long nextIndex = nodeCursor == 0 ? index + 1L : index;
        long next = scanComplete ? 0 : (nodeCursor << NODE_BITS) | (nodeNumberBase(planner) + nextIndex);
        Node node = planner.table().oneNodePerServer().get(index);
        VisibleKeys keys = new VisibleKeys(client.session().loop().memory().maxReplyBytes());
        keys.add(elements.get(1), key -> isVisible(planner, node, key));
        return ReplyMerger.build(client, MAX_PAGE_HEADER_BYTES + keys.encodedBytes(), out -> {
            out.writer().array(2).bulkString(Long.toUnsignedString(command.failedOver() ? RESTART_CURSOR : next));
            keys.writeTo(out);
        });
    }

    static ByteBuf cursorTooLarge(long cursor) {
        String problem = "a node returned the scan cursor " + Long.toUnsignedString(cursor)
                + ", which is too large for the router to encode";
        return ErrorPrefix.ERR.error(Reason.UNSUPPORTED, problem).encode();
    }

    /**
     * Returns the number that identifies the topology's first node in a SCAN cursor. The number is positive and
     * identical in all routers.
     */
    private int nodeNumberBase(RoutePlanner planner) {
        if (!planner.table().revision().equals(cachedRevision)) {
            cachedRevision = planner.table().revision();
            String servers = planner.cursorEpoch() + " "
                    + planner.table().oneNodePerServer().stream()
                            .map(MovingKeys::server)
                            .toList();
            long digest = Revision.digest(RespConversions.toArgument(servers));
            nodeNumberBase = 1
                    + Math.floorMod(
                            digest,
                            (1 << NODE_BITS)
                                    - planner.table().oneNodePerServer().size());
        }
        return nodeNumberBase;
    }

    public void handleKeys(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        planner.holdDuringCutover();
        List<Node> nodes = planner.nodesToList(command.spec(), command.request());
        JoinedReply joined = new JoinedReply(
                command.pending(), replies -> mergeVisible(command.client(), planner, nodes, replies), nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
            backend.sendRead(
                    command,
                    nodes.get(i),
                    joined.newPartCall(i, command.request().frame().retainedDuplicate(), true));
        }
    }

    private ByteBuf mergeVisible(ClientContext client, RoutePlanner planner, List<Node> nodes, ByteBuf[] replies) {
        VisibleKeys keys = new VisibleKeys(client.session().loop().memory().maxReplyBytes());
        for (int i = 0; i < replies.length; i++) {
            if (RedisProtocol.isError(replies[i])) {
                return replies[i].retainedDuplicate();
            }
            Node node = nodes.get(i);
            keys.add(replies[i], key -> isVisible(planner, node, key));
        }
        return ReplyMerger.build(client, keys.encodedBytes(), keys::writeTo);
    }

    private boolean isVisible(RoutePlanner planner, Node node, Value key) {
        return key instanceof Value.Text text && planner.isListed(node, text.bytes());
    }

    /** The search for a visible key at one node. */
    private record KeySearch(
            Node node, ScanCursor cursor, Function<ScanCursor, CompletableFuture<List<Value>>> scanner) {}

    /**
     * Sends RANDOMKEY to every node. If all results are hidden keys, scans those nodes, because nil must mean that
     * there are no keys.
     */
    public void randomKey(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        planner.holdDuringCutover();
        List<KeySearch> searches = planner.nodesWithAllKeys().stream()
                .map(node -> new KeySearch(node, ScanCursor.ofKeys(), backend.scanner(command.client(), node)))
                .toList();
        command.session().suspendUntilReplied();
        List<CompletableFuture<Value>> candidates = searches.stream()
                .map(node -> CallClient.over(call -> backend.sendRead(command, node.node(), call))
                        .execute("RANDOMKEY"))
                .toList();
        CompletableFuture<?> unused = Futures.allOf(candidates).whenComplete((done, error) -> {
            List<Value> found = new ArrayList<>();
            List<KeySearch> inconclusive = new ArrayList<>();
            for (int i = 0; i < searches.size(); i++) {
                Value key = candidates
                        .get(i)
                        .exceptionally(failed -> new Value.Nothing())
                        .join();
                if (isVisible(planner, searches.get(i).node(), key)) {
                    found.add(key);
                } else if (key instanceof Value.Text) {
                    inconclusive.add(searches.get(i));
                }
            }
            if (found.isEmpty() && error != null) {
                command.pending()
                        .completeWithError(NodeClient.CommandFailure.of(error).clientError());
            } else {
                chooseOrSearch(command, planner, found, inconclusive);
            }
        });
    }

    /** Replies with one of the keys found, or continues scanning the first remaining node. */
    private void chooseOrSearch(Command command, RoutePlanner planner, List<Value> found, List<KeySearch> searches) {
        if (!found.isEmpty()) {
            Value.Text key =
                    (Value.Text) found.get(command.session().loop().random().nextInt(found.size()));
            command.reply(out -> out.bulkString(key.bytes()));
        } else if (searches.isEmpty() || command.session().isClosed()) {
            command.reply(RespWriter::nullValue);
        } else {
            KeySearch first = searches.get(0);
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
                                searches.subList(first.cursor().hasNext() ? 0 : 1, searches.size()));
                    })
                    .exceptionally(error -> {
                        command.pending()
                                .completeWithError(
                                        NodeClient.CommandFailure.of(error).clientError());
                        return null;
                    });
        }
    }
}
