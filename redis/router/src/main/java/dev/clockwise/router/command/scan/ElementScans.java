package dev.clockwise.router.command.scan;

import dev.clockwise.Node;
import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.client.JoinedReply;
import dev.clockwise.router.command.aggregate.ReplyJoins;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.route.Plan;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.RespWriter;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * HSCAN, SSCAN and ZSCAN. Each server has its own order of elements, so its cursor means nothing to another server. The
 * client's cursor is the server's cursor, followed by a mark of that server. If the mark does not fit, the scan begins again.
 * So it misses no element, but it may show elements twice.
 */
public final class ElementScans {
    /** With these, a cursor is below 2^53 while the server's cursor has 32 bits. */
    private static final int MARK_BITS = 21;

    private static final int MARK_MASK = (1 << MARK_BITS) - 1;
    private static final int CURSOR_ARGUMENT = 2;

    /** A cursor without a node's mark, so the scan begins again. */
    private static final long RESTART_CURSOR = 1L << MARK_BITS;

    private ElementScans() {}

    /** Sends a scan to the node of its key. */
    public static void send(Command command, Backend backend) {
        Plan.Part part = backend.planner()
                .plan(command.spec(), command.request())
                .parts()
                .get(0);
        JoinedReply reply = new JoinedReply(
                command.pending(),
                replies -> forClient(command.client(), part.node(), replies[0], command.failedOver()),
                1);
        backend.sendRead(command, part.node(), reply.call(0, forServer(part.node(), part.frame()), true));
    }

    /** The command with the server's own cursor. It takes the frame, and the caller owns the result. */
    public static ByteBuf forServer(Node node, ByteBuf frame) {
        List<ByteBuf> words = ValueParser.elements(frame);
        long cursor;
        try {
            cursor = cursor(words.get(CURSOR_ARGUMENT));
        } catch (NumberFormatException e) {
            return frame; // The server has the right error.
        }
        if (cursor == 0) {
            return frame;
        }
        long there = (cursor & MARK_MASK) == mark(node) ? cursor >>> MARK_BITS : 0;
        ByteBuf changed = ByteBufAllocator.DEFAULT.ioBuffer(frame.readableBytes());
        RespWriter out = new RespWriter(changed, RespWriter.RESP2).array(words.size());
        words.subList(0, CURSOR_ARGUMENT).forEach(out::raw);
        out.blob(Long.toString(there));
        words.subList(CURSOR_ARGUMENT + 1, words.size()).forEach(out::raw);
        frame.release();
        return changed;
    }

    /** The reply with a marked cursor, or with one that restarts the scan. The server's reply stays the caller's. */
    private static ByteBuf forClient(ClientContext client, Node node, ByteBuf reply, boolean restart) {
        List<ByteBuf> page = ValueParser.elements(reply);
        long there = page.size() == 2 ? cursor(page.get(0)) : 0;
        if (page.size() != 2 || (there == 0 && !restart)) {
            return reply.retainedDuplicate();
        }
        if (there >>> (Long.SIZE - 1 - MARK_BITS) != 0) {
            return KeyListing.cursorTooLarge(client, there);
        }
        String marked = Long.toString(restart ? RESTART_CURSOR : (there << MARK_BITS) | mark(node));
        return client.writing(out -> out.array(2).blob(marked).raw(page.get(1)));
    }

    /** The same for the reply of EXEC. {@code scans} has the places of the scans among its commands. */
    public static ByteBuf forClient(ClientContext client, Node node, ByteBuf reply, BitSet scans) {
        List<ByteBuf> replies = new ArrayList<>(ValueParser.elements(reply));
        if (reply.getByte(reply.readerIndex()) != '*' || replies.size() < scans.length()) {
            return reply.retainedDuplicate(); // Nothing was done.
        }
        List<ByteBuf> made = new ArrayList<>();
        try {
            scans.stream().forEach(place -> {
                ByteBuf page = forClient(client, node, replies.get(place), false);
                made.add(page);
                replies.set(place, page);
            });
            return ReplyJoins.array(replies, client);
        } finally {
            made.forEach(ByteBuf::release);
        }
    }

    private static long cursor(ByteBuf blob) {
        return Long.parseUnsignedLong(ValueParser.parse(blob).toString());
    }

    /** It is above 0, and the same in all routers. The node's id does not count. */
    private static long mark(Node node) {
        return 1 + Revision.digest(Words.word(MovingKeys.server(node))) % MARK_MASK;
    }
}
