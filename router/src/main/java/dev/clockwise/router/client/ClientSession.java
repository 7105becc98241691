package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.NodeConnection;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * One client, whatever it speaks. Its replies leave in the order of its requests, whichever nodes they come from. A
 * subclass reads and serves the requests.
 *
 * <p>Reading stops while the client's {@link Window} is full, while it does not take its replies, and while a node does
 * not take its requests. Used in its event loop.
 */
public abstract class ClientSession {
    private final FleetLoop loop;
    private final Clients<?> clients;
    private final ClientMemory memory;
    private final ReplySink sink;
    private final long id;
    private final Window window = new Window();
    private final @Nullable Pace pace;

    private @Nullable PendingReply first;
    private @Nullable PendingReply last;
    private int inFlight;

    /** Bytes of replies that wait for earlier replies, or for their other parts. */
    private long early;

    private boolean serving;
    private boolean resting;
    private boolean inputEnded;
 private boolean ending;
    private boolean closed;
    private @Nullable NodeConnection unwritable;

    /** Whether the next request must wait until all earlier ones have their replies. */
    private boolean barrier;

    /** A client that has just come. {@code rate} is the most requests a second, or 0 for any number. */
    protected ClientSession(FleetLoop loop, Clients<?> clients, ClientMemory memory, int rate, ReplySink sink) {
        this.loop = loop;
        this.clients = clients;
        this.memory = memory;
        this.sink = sink;
        this.id = clients.nextId();
        this.pace = rate == 0 ? null : new Pace(rate, loop.nanoTime());
    }

    /** Keeps bytes that have arrived, and owns them. */
    protected abstract void buffer(ByteBuf bytes);

    /** Serves the next request. Returns false if there is none that can be served now. */
    protected abstract boolean serveNext();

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
        long before = requestBytes();
        buffer(bytes);
        serve();
        memory.changed(requestBytes() - before);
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
        if (inputEnded && !isFull()) { end(); }
 sink.read(!isFull());
    }

    /** Whether no more requests may be served now. */
    protected final boolean isFull() {
        return ending || closed || resting || barrier || inFlight >= window.size() || unwritable != null || !sink.isWritable();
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
    public void send(NodeConnection connection, Call call) { connection.send(call);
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
    void completed(PendingReply pending, int bytes) {
        boolean wasFull = isFull();
        window.replied(bytes);
        early += bytes;
        if (pending == first) {
            leave();
        }
        if (first == null && ending) {
            finish();
        } else if (wasFull && !isFull()) {
            loop.loop().execute(this::serve);
        }
        memory.changed(bytes);
    }

    /** Counts the bytes of a part that waits for the other parts of its reply; negative when they are joined. */
    void holdPart(long bytes) {
        early += bytes;
        if (bytes > 0) {
            memory.changed(bytes);
        }
    }

    private void leave() {
        PendingReply head = first;
        while (head != null && head.isComplete()) {
            ByteBuf reply = head.take();
            if (reply != null) {
                early -= reply.readableBytes();
                sink.reply(reply);
            }
            inFlight--;
            
            head = head.next;
        }
        first = head; barrier &= head != null;
        last = head == null ? null : last;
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

    private void finish() {
        loop.loop().execute(sink::close);
    }

    /** Its client takes replies again. */
    public void resume() {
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
        return requestBytes() + early + sink.unread();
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
