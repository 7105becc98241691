package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.Memory;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.Pieces;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client, whatever it speaks. Its replies leave in the order of its requests, whichever nodes they come from. A
 * subclass reads and serves the requests.
 *
 * <p>Backpressure: reading stops while the client's {@link Window} is full, while it does not take its replies, and while a node does
 * not take its requests. But some clients send everything before they read, so reading goes on when one has taken no
 * replies for a second. {@link Memory} bounds all that it holds. Used in its event loop.
 */
public abstract class ClientSession {
    private static final Logger LOG = LoggerFactory.getLogger(ClientSession.class);
    private static final long STALL_NANOS = 1_000_000_000;

    private final FleetLoop loop;
    private final Clients<?> clients;
    private final Memory memory;
    private final Memory.Account account;
    private final ReplySink sink;
    private final long id;
    private final Window window = new Window();
    private final @Nullable RateLimiter pace;

    private @Nullable PendingReply first;
    private @Nullable PendingReply last;
    private int inFlight;

    /** Bytes of replies that wait for earlier replies, or for their other parts. */
    private long early;

    /** Bytes of unread messages that it shares with other clients. Another account counts them. */
    private long shared;

    /** Whether it is counted again when it has taken its replies. */
    private boolean recounting;

    /** When it last began to take replies again, in nanoseconds. */
    private long resumedAt;

    /** Whether a read in a pipeline was answered. Before that, its replies may have any size. */
    private boolean sizesKnown;

    private boolean watchingStall;
    private boolean stalled;
    private boolean refused;
    private boolean serving;
    private boolean resting;
    private boolean inputEnded;
    private boolean ending;
    private boolean closed;
    private @Nullable NodeConnection unwritable;

    /** Whether the next request must wait until all earlier ones have their replies. */
    private boolean barrier;

    /** A client that has just come. {@code rate} is the most requests a second, or 0 for any number. */
    protected ClientSession(FleetLoop loop, Clients<?> clients, int rate, ReplySink sink) {
        this.loop = loop;
        this.clients = clients;
        this.memory = loop.memory();
        this.account = memory.open(loop.loop(), this::evict);
        this.sink = sink;
        this.id = clients.nextId();
        this.pace = rate == 0 ? null : new RateLimiter(rate, loop.nanoTime());
    }

    /** Keeps bytes that have arrived, and owns them. */
    protected abstract void buffer(ByteBuf bytes);

    /** Serves the next request. Returns false if there is none that can be served now. */
    protected abstract boolean serveNext();

    /** Puts requests back before all that are not served yet, and owns them. */
    protected abstract void putBack(ByteBuf requests);

    /** Whether a command of it waits at a node for an element. */
    protected abstract boolean isBlocked();

    /** It {@linkplain #awaitReplies awaits replies}, and only the last one is still missing. */
    protected abstract void lastIsNext();

    /** The memory that requests hold which are not sent on yet, in bytes. */
    protected abstract long requestBytes();

    /** An error as a reply in the client's protocol. */
    protected abstract ByteBuf error(String text);

    /** The client is gone: lets go of all that it holds. */
    protected abstract void release();

    /** Bytes of the client have arrived. The session owns them. */
    public final void received(ByteBuf bytes) {
        if (closed) {
            bytes.release();
            return;
        }
        buffer(bytes);
        serve();
    }

    /** Informs the account what the client holds now. */
    public final void count() {
        account.hold(heldBytes());
        if (!recounting && sink.unread() >= Memory.STEP) {
            recounting = true;
            sink.whenTaken(() -> {
                recounting = false;
                count();
            });
        }
    }

    /** Whether it may hold so many bytes more, until the next count. */
    protected final boolean reserve(long bytes) {
        return account.tryHold(heldBytes() + bytes);
    }

    /** Whether there is room for a reply of so many bytes. */
    boolean reserveReply(long bytes) {
        return bytes < Memory.STEP || (bytes <= memory.largestReply() && reserve(bytes));
    }

    /**
     * Lets a client wait that has asked for more than it takes. The connection to the node cannot wait, because others share
     * it. So this reply and all behind it are dropped, and their requests are served again later. They must all be reads.
     *
     * @return whether the reply is dropped
     */
    boolean postpone(PendingReply pending, int bytes) {
        if (bytes < Memory.STEP
                || early + sink.unread() + bytes <= memory.backlog()
                || (pending == first && sink.isWritable())
                || ending
                || !pending.onlyReadsFromHere()) {
            return false;
        }
        last = null;
        for (PendingReply kept = first; kept != null && kept != pending; kept = kept.next) {
            last = kept;
        }
        if (last == null) {
            first = null;
        } else {
            last.next = null;
        }
        ByteBuf requests = ByteBufAllocator.DEFAULT.ioBuffer();
        for (PendingReply dropped = pending; dropped != null; dropped = dropped.next) {
            dropped.copyRequestTo(requests);
            dropped.drop();
            inFlight--;
        }
        putBack(requests);
        window.replied(bytes);
        awaitReplies();
        count();
        return true;
    }

    /** Whether the reads in flight may bring more than fits. Then only reads should follow, so that all can be postponed. */
    public boolean expectsLargeReplies() {
        long each = sizesKnown ? window.largest() : memory.largestValue();
        return 3 * each * inFlight > memory.bound() && last != null && last.mayBePostponed();
    }

    /** The reply, or an error in its place if there is no room for it. */
    ByteBuf admit(ByteBuf reply) {
        int bytes = reply.readableBytes();
        // Room stays for one more reply on its way. Else a client would be evicted for its own next reply.
        if (bytes < Memory.STEP
                || (heldBytes() + bytes + Pieces.READ <= memory.bound() - memory.largestReply()
                        && reserveReply(bytes))) {
            return reply;
        }
        reply.release();
        return replyRefusal();
    }

    ByteBuf replyRefusal() {
        return error(memory.replyRefusal());
    }

    /** Closes a client that holds too much. It gets the reason, unless its unread replies are the burden. */
    public final void evict() {
        long held = heldBytes() + shared;
        String why = "holds " + held + " bytes, and the router has no more room (one client may hold " + memory.share()
                + ", all together " + memory.bound() + ")";
        LOG.warn("client {} at {} is closed: it {}", id, sink.remoteAddress(), why);
        boolean reported = !closed && sink.unread() <= held / 2;
        Failure.Kind kind = inFlight == 0 ? Failure.Kind.OVERLOADED : Failure.Kind.UNKNOWN;
        close();
        if (reported) {
            sink.reply(error(kind.code() + " this client " + why
                    + ": it is closed; send less before you read the replies, or raise -Xmx"));
            sink.linger();
        } else {
            sink.abort();
        }
    }

    /** Reads on if the client takes no replies for a while: it may wait for the router to take its requests. */
    private void watchStall() {
        watchingStall = true;
        long before = resumedAt;
        loop.after(STALL_NANOS, () -> {
            watchingStall = false;
            if (closed || sink.isWritable()) {
                return;
            }
            stalled = resumedAt == before;
            paused();
            serve();
        });
    }

    /** The client has closed its side. All its whole requests are still served, and then the session ends. */
    protected void inputEnded() {
        inputEnded = true;
        serve();
    }

    /** Whether the client has closed its side. It may still read, or it may be gone. */
    public boolean hasInputEnded() {
        return inputEnded;
    }

    /** Serves the requests that have arrived, as many as may be in flight. */
    private void serve() {
        if (serving || closed) {
            return;
        }
        serving = true;
        try {
            while (!isFull() && serveNext()) {
                if (pace != null) {
                    rest(pace.spend(loop.nanoTime()));
                }
            }
        } finally {
            serving = false;
        }
        count();
        if (closed) {
            return;
        }

        if (inputEnded && !isFull()) {
            awaitReplies(); // a read may still be postponed
            if (inFlight == 0) {
                end();
            }
        }
        sink.read(!isFull() || (!ending && (stalled || looksForEnd())));
    }

    /** A blocked client that has left must take no element. Its end shows only behind all that it has sent. */
    private boolean looksForEnd() {
        return isBlocked() && requestBytes() < memory.backlog();
    }

    /** Whether no more requests may be served now. */
    protected final boolean isFull() {
        return ending
                || closed
                || resting
                || barrier
                || inFlight >= window.size()
                || unwritable != null
                || !sink.isWritable();
    }

    /** Serves no more requests for so many nanoseconds. */
    private void rest(long nanos) {
        if (nanos > 0) {
            resting = true;
            clients.paused();
            loop.after(nanos, () -> {
                resting = false;
                serve();
            });
        }
    }

    /** Serves no more requests until all so far have their replies. */
    public void awaitReplies() {
        barrier = inFlight > 0;
    }

    /** Sends a call for this client. If the node does not take it at once, no more requests are read until it does. */
    public void send(NodeConnection connection, Call call) {
        connection.send(call);
        if (unwritable == null && !connection.isWritable()) {
            unwritable = connection;
            connection.whenWritable(() -> {
                unwritable = null;
                loop.loop().execute(this::serve);
            });
        }
    }

    /** The place of the next reply. */
    public PendingReply nextReply() {
        PendingReply pending = new PendingReply(this);
        if (last == null) {
            first = pending;
        } else {
            last.next = pending;
        }
        last = pending;
        inFlight++;
        return pending;
    }

    /** Whether this reply is the next to leave. */
    boolean isNext(PendingReply pending) {
        return pending == first;
    }

    /** A reply is complete. If it is the first, it leaves, with all complete ones behind it. */
    void completed(PendingReply pending, int bytes, int weight) {
        boolean wasFull = isFull();
        window.replied(bytes);
        sizesKnown |= pending.mayBePostponed();
        early += weight;
        if (pending == first) {
            leave();
        }
        if (first == null && ending) {
            finish();
        } else if (wasFull && !isFull()) {
            loop.loop().execute(this::serve);
        }
        count();
    }

    /** Counts the bytes of a part that waits for the other parts of its reply; negative when they are joined. */
    void holdPart(long bytes) {
        early += bytes;
        if (bytes > 0) {
            count();
        }
    }

    private void leave() {
        PendingReply head = first;
        while (head != null && head.isComplete()) {
            ByteBuf reply = head.take();
            if (reply != null) {
                early -= Pieces.weight(reply);
                sink.reply(reply);
            }
            inFlight--;

            head = head.next;
        }
        first = head;
        barrier &= head != null;
        last = head == null ? null : last;
        if (barrier && inFlight == 1) {
            lastIsNext();
        }
    }

    /** Reads no more requests, and closes when those that were read have their replies. */
    public void end() {
        ending = true;
        sink.read(false);
        if (first == null) {
            finish();
        }
    }

    /** Reads no more requests, and closes when those that were read have their replies. From any thread. */
    public void drain() {
        loop.loop().execute(() -> {
            if (!closed) {
                end();
            }
        });
    }

    /** Ends with an error, after the replies that the client waits for. */
    protected final void endWith(String error) {
        refused = true;
        nextReply().error(error);
        end();
    }

    private void finish() {
        loop.loop().execute(() -> {
            if (!closed && refused) {
                close();
                sink.linger();
            } else if (!closed) {
                sink.close();
            }
        });
    }

    /** Its client has stopped taking replies. */
    void paused() {
        if (!stalled && !watchingStall) {
            watchStall();
        }
    }

    /** Its client takes replies again. */
    public void resume() {
        stalled = false;
        resumedAt = loop.nanoTime();
        if (!closed) {
            serve();
        }
    }

    /** The number of this client, which no other has. */
    public long id() {
        return id;
    }

    /** Whether its client is gone, or gets no more than the replies that it waits for. */
    public boolean isEnding() {
        return ending || closed;
    }

    /** How many of its requests have no reply yet. */
    public int inFlight() {
        return inFlight;
    }

    /** About how many bytes the router holds for this client: requests, and replies that it has not taken. */
    public long heldBytes() {
        return (closed ? 0 : requestBytes() + early) + Math.max(0, sink.unread() - shared);
    }

    /** It shares so many more unread bytes with other clients; negative when it has taken them. */
    public void share(long bytes) {
        shared += bytes;
    }

    /** How many unread bytes it shares with other clients. */
    public long sharedBytes() {
        return shared;
    }

    /** The client is gone: requests without a reply get none. Does nothing the second time. */
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        release();
        for (PendingReply pending = first; pending != null; pending = pending.next) {
            pending.drop();
        }
        first = null;
        last = null;
        count();
    }

    /** Whether the client is gone. */
    public boolean isClosed() {
        return closed;
    }

    /** The nodes, as this client's event loop reaches them. */
    public FleetLoop loop() {
        return loop;
    }

    /** Where its replies go. */
    public ReplySink sink() {
        return sink;
    }
}
