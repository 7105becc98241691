package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Memory;
import dev.clockwise.wire.resp.Pieces;
import java.util.function.LongSupplier;

/** What the router holds for one client, and whether it may hold more. Used in the client's event loop. */
public final class ClientMemory {
    private final Memory memory;
    private final Memory.Account account;
    private final ReplySink sink;
    private final LongSupplier requestBytes;
    /** Bytes of replies that wait for earlier replies, or for their other parts. */
    private long early;
    /** Bytes of unread messages that it shares with other clients. Another account counts them. */
    private long shared;
    /** Whether it is counted again when it has taken its replies. */
    private boolean recounting;

    ClientMemory(FleetLoop loop, ReplySink sink, LongSupplier requestBytes, Runnable evict) {
        this.memory = loop.memory();
        this.account = memory.open(loop.loop(), evict);
        this.sink = sink;
        this.requestBytes = requestBytes;
    }

    /** Updates the account to what the client holds now. */
    public void count() {
        account.hold(heldBytes());
        if (!recounting && sink.unread() >= Memory.STEP) {
            recounting = true;
            sink.whenTaken(() -> {
                recounting = false;
                count();
            });
        }
    }

    /** About how many bytes the router holds for this client: requests, and replies that it has not taken. */
    public long heldBytes() {
        return requestBytes.getAsLong() + early + Math.max(0, sink.unread() - shared);
    }

    /** Whether it may hold so many bytes more, until the next count. */
    boolean reserve(long bytes) {
        return account.tryHold(heldBytes() + bytes);
    }

    /** Whether there is room for a reply of so many bytes. */
    boolean reserveReply(long bytes) {
        return bytes < Memory.STEP || (bytes <= memory.largestReply() && reserve(bytes));
    }

    /** The same, with room for one more reply on its way. Else a client would be evicted for its own next reply. */
    boolean admit(int bytes) {
        return bytes < Memory.STEP
                || (heldBytes() + bytes + Pieces.READ <= memory.bound() - memory.largestReply() && reserveReply(bytes));
    }

    /** Whether one more reply of this size means that the client has asked for more than it takes. */
    boolean isBacklog(int bytes) {
        return bytes >= Memory.STEP && early + sink.unread() + bytes > memory.backlog();
    }

    /** So many more bytes of replies wait; negative when they leave. */
    void addEarly(long bytes) {
        early += bytes;
    }

    /** It shares so many more unread bytes with other clients; negative when it has taken them. */
    public void share(long bytes) {
        shared += bytes;
    }

    /** How many unread bytes it shares with other clients. */
    public long sharedBytes() {
        return shared;
    }
}
