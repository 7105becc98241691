package dev.clockwise.router.client;

import dev.clockwise.wire.resp.Pieces;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The replies of one client. They leave in the order of its requests, whichever nodes they come from. Used in its event loop. */
final class ReplyQueue {
    private final ReplySink sink;
    private final ClientMemory memory;
    private @Nullable PendingReply first;
    private @Nullable PendingReply last;
    private int size;
    private int unanswered;

    ReplyQueue(ReplySink sink, ClientMemory memory) {
        this.sink = sink;
        this.memory = memory;
    }

    /** How many replies have not left. */
    int size() {
        return size;
    }

    /** How many of them are not complete. */
    int unanswered() {
        return unanswered;
    }

    boolean isNext(PendingReply pending) {
        return pending == first;
    }

    boolean endsWithRead() {
        return last != null && last.mayBePostponed();
    }

    void add(PendingReply pending) {
        if (last == null) {
            first = pending;
        } else {
            last.next = pending;
        }
        last = pending;
        size++;
        unanswered++;
    }

    /** Takes a reply. If it is the first, it leaves, with all complete ones behind it. */
    void complete(PendingReply pending, ByteBuf reply) {
        unanswered--;
        if (pending != first) {
            pending.reply = Pieces.tight(reply);
            memory.addEarly(Pieces.weight(pending.reply));
            return;
        }
        ByteBuf leaving = reply;
        for (PendingReply head = pending; head != null && leaving != null; head = first) {
            first = head.next;
            last = first == null ? null : last;
            size--;
            head.releaseRequest();
            sink.reply(leaving);
            leaving = first == null ? null : takeEarly(first);
        }
    }

    private @Nullable ByteBuf takeEarly(PendingReply pending) {
        ByteBuf reply = pending.reply;
        if (reply != null) {
            pending.reply = null;
            memory.addEarly(-Pieces.weight(reply));
        }
        return reply;
    }

    /** Drops a reply and all behind it. */
    void dropFrom(@Nullable PendingReply pending) {
        last = null;
        for (PendingReply kept = first; kept != null && kept != pending; kept = kept.next) {
            last = kept;
        }
        if (last == null) {
            first = null;
        } else {
            last.next = null;
        }
        for (PendingReply dropped = pending; dropped != null; dropped = dropped.next) {
            ByteBuf reply = takeEarly(dropped);
            if (reply == null) {
                unanswered--;
            } else {
                reply.release();
            }
            size--;
            dropped.drop();
        }
    }

    void clear() {
        dropFrom(first);
    }
}
