package dev.clockwise.router.internal.command.scan;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.client.JoinedReply;
import dev.clockwise.router.internal.command.aggregate.ReplyMerger;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.route.RoutePlan;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.resp.RespWriter;
import dev.clockwise.wire.internal.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.BitSet;
import java.util.List;

/**
 * Handles HSCAN, SSCAN and ZSCAN. A cursor is valid only on the server that issued it, so the client's cursor combines
 * the server's cursor with a hash of the server address. If the key has moved, the hash no longer matches and the scan
 * restarts. A scan therefore misses no element, but may return duplicates.
 */
public final class ElementScans {
    /** Width of the server hash, chosen to keep the client's cursor below 2^53 for 32-bit server cursors. */
    private static final int SERVER_HASH_BITS = 21;

    private static final int SERVER_HASH_MASK = (1 << SERVER_HASH_BITS) - 1;
    private static final int CURSOR_ARGUMENT = 2;
    private static final int MAX_CURSOR_DIGITS = 19;

    /** A cursor that matches no server and therefore restarts the scan. */
    private static final long RESTART_CURSOR = 1L << SERVER_HASH_BITS;

    private ElementScans() {}

    /** Sends a scan to the node of its key. */
    public static void send(Command command, Backend backend) {
        RoutePlan.Part part = backend.planner()
                .plan(command.spec(), command.request())
                .parts()
                .get(0);
        JoinedReply reply = new JoinedReply(
                command.pending(),
                replies -> withClientCursor(command.client(), part.node(), replies[0], command.failedOver()),
                1);
        backend.sendRead(command, part.node(), reply.newPartCall(0, withServerCursor(part.node(), part.frame()), true));
    }

    /** Rewrites a command to use the server's cursor. Takes ownership of the frame; the caller owns the result. */
    public static ByteBuf withServerCursor(Node node, ByteBuf frame) {
        List<ByteBuf> arguments = ValueParser.elements(frame);
        long cursor;
        try {
            cursor = parseCursor(arguments.get(CURSOR_ARGUMENT));
        } catch (NumberFormatException e) {
            return frame; // Let the server report the invalid cursor.
        }
        if (cursor == 0) {
            return frame;
        }
        long serverCursor = (cursor & SERVER_HASH_MASK) == serverHash(node) ? cursor >>> SERVER_HASH_BITS : 0;
        ByteBuf rewritten = ByteBufAllocator.DEFAULT.ioBuffer(frame.readableBytes());
        RespWriter out = new RespWriter(rewritten, RespWriter.RESP2).array(arguments.size());
        arguments.subList(0, CURSOR_ARGUMENT).forEach(out::raw);
        out.bulkString(Long.toString(serverCursor));
        arguments.subList(CURSOR_ARGUMENT + 1, arguments.size()).forEach(out::raw);
        frame.release();
        return rewritten;
    }

    /**
     * Rewrites a reply to use a client cursor, or the restart cursor. The caller retains ownership of {@code reply}.
     */
    private static ByteBuf withClientCursor(ClientContext client, Node node, ByteBuf reply, boolean restart) {
        List<ByteBuf> page = ValueParser.elements(reply);
        long serverCursor = page.size() == 2 ? parseCursor(page.get(0)) : 0;
        if (page.size() != 2 || (serverCursor == 0 && !restart)) {
            return reply.retainedDuplicate();
        }
        if (serverCursor >>> (Long.SIZE - 1 - SERVER_HASH_BITS) != 0) {
            return KeyListing.cursorTooLarge(serverCursor);
        }
        String clientCursor =
                Long.toString(restart ? RESTART_CURSOR : (serverCursor << SERVER_HASH_BITS) | serverHash(node));
        long bytes = (long) reply.readableBytes() + MAX_CURSOR_DIGITS;
        return ReplyMerger.build(client, bytes, out -> {
            out.writer().array(2).bulkString(clientCursor);
            out.append(page.get(1));
        });
    }

    /** Rewrites the cursors in an EXEC reply. {@code scans} holds the indexes of the scan commands. */
    public static ByteBuf withClientCursor(ClientContext client, Node node, ByteBuf reply, BitSet scans) {
        List<ByteBuf> replies = ValueParser.elements(reply);
        if (reply.getByte(reply.readerIndex()) != '*' || replies.size() < scans.length()) {
            return reply.retainedDuplicate(); // The transaction was not executed.
        }
        return ReplyMerger.array(
                replies.size(),
                reply.readableBytes() + (long) scans.cardinality() * MAX_CURSOR_DIGITS,
                i -> scans.get(i)
                        ? withClientCursor(client, node, replies.get(i), false)
                        : replies.get(i).retainedDuplicate(),
                client);
    }

    private static long parseCursor(ByteBuf blob) {
        return Long.parseUnsignedLong(ValueParser.parse(blob).toString());
    }

    /** Returns a positive hash of the server address, which is identical in all routers. */
    private static long serverHash(Node node) {
        return 1 + Revision.digest(RespConversions.toArgument(MovingKeys.server(node))) % SERVER_HASH_MASK;
    }
}
