package dev.clockwise.router.client;

import dev.clockwise.wire.resp.ReadBuffers;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Writes a client's replies in request order, regardless of the order in which the nodes respond. Confined to the
 * client's event loop.
 */
final class ReplyQueue {
    private final ReplySink sink;
    private final ClientMemory memory;
    private @Nullable PendingReply first;
    private @Nullable PendingReply last;
    private int size;
    private int unanswered;
    private int gatedCount;
    private int dataReplyCount;

    ReplyQueue(ReplySink sink, ClientMemory memory) {
        this.sink = sink;
        this.memory = memory;
    }

    /** Returns the number of replies that have not been written. */
    int size() {
        return size;
    }

    /** Returns the number of replies that are not complete. */
    int unanswered() {
        return unanswered;
    }

    boolean isNext(PendingReply pending) {
        return pending == first;
    }

    /**
     * Returns the number of queued replies with data that may arrive before a {@link ReplyGate} opens. Replication uses the same node
     * connections, so the router must buffer all of these replies before it can deliver the gated one.
     */
    int withheldCount() {
        return gatedCount > 0 ? dataReplyCount : 0;
    }

    void onGateAdded(PendingReply pending) {
        if (!pending.gated && !pending.isDropped()) {
            pending.gated = true;
            gatedCount++;
        }
    }

    void add(PendingReply pending) {
        if (last == null) {
            first = pending;
        } else {
            last.next = pending;
        }
        last = pending;
        size++;
        dataReplyCount += pending.returnsData ? 1 : 0;
        unanswered++;
    }

    /**
     * Completes a reply. If it is at the head of the queue, writes it together with the completed replies that follow
     * it.
     */
    void complete(PendingReply pending, ByteBuf reply) {
        unanswered--;
        if (pending != first) {
            pending.reply = ReadBuffers.compact(reply);
            memory.addBufferedReplyBytes(ReadBuffers.retainedBytes(pending.reply));
            return;
        }
        ByteBuf ready = reply;
        for (PendingReply head = pending; head != null && ready != null; head = first) {
            first = head.next;
            last = first == null ? null : last;
            onRemoved(head);
            head.releaseRequest();
            sink.writeReply(ready);
            ready = first == null ? null : takeBuffered(first);
        }
    }

    private void onRemoved(PendingReply pending) {
        size--;
        dataReplyCount -= pending.returnsData ? 1 : 0;
        gatedCount -= pending.gated ? 1 : 0;
    }

    private @Nullable ByteBuf takeBuffered(PendingReply pending) {
        ByteBuf reply = pending.reply;
        if (reply != null) {
            pending.reply = null;
            memory.addBufferedReplyBytes(-ReadBuffers.retainedBytes(reply));
        }
        return reply;
    }

    /** Drops a reply and all later ones. */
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
            ByteBuf reply = takeBuffered(dropped);
            if (reply == null) {
                unanswered--;
            } else {
                reply.release();
            }
            onRemoved(dropped);
            dropped.drop();
        }
    }

    void clear() {
        dropFrom(first);
    }
}
