package dev.clockwise.router.client;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.Limits;
import dev.clockwise.wire.ProtocolException;
import dev.clockwise.wire.resp.Pieces;
import dev.clockwise.wire.resp.Request;
import io.netty.buffer.ByteBuf;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client's connection, from its first byte to its end. It reads requests and gives them to a {@link Handler}. Used in its event loop. */
public final class ClientSession {
    private static final Logger LOG = LoggerFactory.getLogger(ClientSession.class);

    /** Carries out the requests of one session. */
    public interface Handler {
        /** Serves a request and owns it. Returns false and leaves it alone if it must wait for all earlier replies. */
        boolean serve(Request request);

        /** How much memory it keeps for the client, in bytes. */
        long heldBytes();

        /** Whether a command waits at a node for an element. */
        boolean isBlocked();

        /** Whether messages may come at any time. */
        boolean isListening();

        /** Fewer commands are unanswered now. Replies may be leaving, so nothing may be served here. */
        void progressed();

        /** The client is above its rate, and waits. */
        void throttled();

        /** The client has closed its side. */
        void inputEnded();

        /** The client is gone. */
        void closed();
    }

    private final FleetLoop loop;
    private final long id;
    private final ReplySink sink;
    private final RequestBuffer requests;
    private final ClientMemory memory;
    private final ReplyQueue replies;
    private final FlowControl flow;
    private final Handler handler;
    private RedisProtocol protocol = RedisProtocol.RESP2;
    /** A request that waits until all before it have their replies. */
    private @Nullable Request waiting;

    private boolean serving;
    private boolean inputEnded;
    private boolean refused;
    private boolean ending;
    private boolean closed;

    /** A client that has just come. {@code rate} is the most requests a second, or 0 for any number. */
    public ClientSession(
            FleetLoop loop,
            long id,
            ReplySink sink,
            Limits limits,
            boolean loginRequired,
            int rate,
            Function<ClientSession, Handler> handler) {
        this.loop = loop;
        this.id = id;
        this.sink = sink;
        this.requests = new RequestBuffer(loginRequired, limits, this::reserveOrEvict);
        this.memory = new ClientMemory(loop, sink, this::requestBytes, this::evict);
        this.replies = new ReplyQueue(sink, memory);
        this.flow = new FlowControl(loop, sink, replies, rate, this::serve);
        this.handler = handler.apply(this);
    }

    /** Bytes of the client have arrived. The session owns them. */
    public void received(ByteBuf bytes) {
        if (closed) {
            bytes.release();
            return;
        }
        requests.add(bytes);
        serve();
    }

    /** Serves the requests that have arrived, as many as may be in flight. */
    private void serve() {
        if (serving || closed) {
            return;
        }
        serving = true;
        try {
            while (!isFull() && serveNext()) {
                if (flow.served()) {
                    handler.throttled();
                }
            }
        } finally {
            serving = false;
        }
        requests.compact();
        memory.count();
        if (closed) {
            return;
        }
        if (inputEnded && !isFull()) {
            awaitReplies(); // a read may still be postponed
            if (inFlight() == 0) {
                end();
            }
        }
        // A blocked client that has left must take no element. Its end shows only behind all that it has sent.
        sink.read(!isFull()
                || (!ending
                        && (flow.isStalled()
                                || (isBlocked()
                                        && requestBytes() < loop.memory().backlog()))));
    }

    private boolean serveNext() {
        Request request;
        try {
            request = waiting != null ? waiting : requests.next();
        } catch (ProtocolException breach) {
            refuse("Protocol error: " + breach.getMessage());
            return false;
        }
        waiting = null;
        if (request == null) {
            return false;
        }
        if (request.frame().readableBytes() > Pieces.READ) {
            memory.count(); // from here on the connection to its node holds it
        }
        if (handler.serve(request)) {
            return true;
        }
        waiting = request;
        awaitReplies();
        return false;
    }

    private boolean isFull() {
        return ending || closed || flow.isFull();
    }

    private long requestBytes() {
        return closed
                ? 0
                : requests.bytes() + handler.heldBytes() + (waiting == null ? 0 : Pieces.weight(waiting.frame()));
    }

    /** The place of the next reply. */
    public PendingReply nextReply() {
        PendingReply pending = new PendingReply(this);
        replies.add(pending);
        return pending;
    }

    /** Returns the shared connection to a node for this client's protocol. */
    public NodeConnection connection(Node node) {
        return loop.to(node, protocol);
    }

    /** Sends a call for this client. If the node does not take it at once, no more requests are read until it does. */
    public void send(NodeConnection connection, Call call) {
        connection.send(call);
        flow.sent(connection);
    }

    /** Serves no more requests until all so far have their replies. */
    public void awaitReplies() {
        flow.awaitReplies();
    }

    /** Whether the reads in flight may bring more than fits. Then only reads should follow, so that all can be postponed. */
    public boolean expectsLargeReplies() {
        return flow.expectsLargeReplies();
    }

    boolean isNext(PendingReply pending) {
        return replies.isNext(pending);
    }

    /**
     * The reply, or an error in its place if there is no room for it; null if it is dropped. A client that has asked for more
     * than it takes must wait, but the connection to the node cannot, because others share it. So this reply and all behind
     * it are dropped, and their requests are served again later. They must all be reads.
     */
    @Nullable
    ByteBuf admit(PendingReply pending, ByteBuf reply) {
        int bytes = reply.readableBytes();
        if (pending.isDropped()) {
            reply.release();
            return null;
        }
        if (memory.isBacklog(bytes)
                && !(isNext(pending) && sink.isWritable())
                && !ending
                && pending.onlyReadsFromHere()) {
            postpone(pending, bytes);
            reply.release();
            return null;
        }
        if (memory.admit(bytes)) {
            return reply;
        }
        reply.release();
        return error(loop.memory().replyRefusal());
    }

    private void postpone(PendingReply pending, int bytes) {
        if (waiting != null) {
            requests.putBack(waiting.frame());
            waiting = null;
        }
        requests.putBack(pending.requestsFromHere());
        replies.dropFrom(pending);
        flow.replied(bytes, false);
        awaitReplies();
        handler.progressed();
        memory.count();
    }

    /** A reply is complete. The node's reply had so many bytes. */
    void complete(PendingReply pending, ByteBuf reply, int bytes) {
        boolean wasFull = isFull();
        boolean pipelinedRead = pending.mayBePostponed();
        replies.complete(pending, reply);
        flow.replied(bytes, pipelinedRead);
        handler.progressed();
        if (ending && inFlight() == 0) {
            finish();
        } else if (wasFull && !isFull()) {
            loop.loop().execute(this::serve);
        }
        memory.count();
    }

    /** Whether it may hold so many bytes more. If not, it is closed. */
    public boolean reserveOrEvict(long bytes) {
        if (!memory.reserve(bytes)) {
            evict();
        }
        return !closed;
    }

    /** Closes a client that holds too much. It gets the reason, unless its unread replies are the burden. */
    public void evict() {
        long held = memory.heldBytes() + memory.sharedBytes();
        String why = "holds " + held + " bytes, and the router has no more room (one client may hold "
                + loop.memory().share() + ", all together " + loop.memory().bound() + ")";
        LOG.warn("client {} at {} is closed: it {}", id, sink.remoteAddress(), why);
        boolean reported = !closed && sink.unread() <= held / 2;
        Failure.Kind kind = inFlight() == 0 ? Failure.Kind.OVERLOADED : Failure.Kind.UNKNOWN;
        close();
        if (reported) {
            sink.reply(error(kind.code() + " this client " + why
                    + ": it is closed; send less before you read the replies, or raise -Xmx"));
            sink.linger();
        } else {
            sink.abort();
        }
    }

    /** The client has stopped taking replies. */
    void paused() {
        flow.paused(this::isClosed);
    }

    /** The client takes replies again. */
    public void resume() {
        flow.resume();
    }

    /** The client has closed its side. All its whole requests are still served, and then the session ends. */
    void inputEnded() {
        handler.inputEnded();
        inputEnded = true;
        serve();
    }

    /** Reads no more requests, and closes when those that were read have their replies. */
    public void end() {
        ending = true;
        sink.read(false);
        if (inFlight() == 0) {
            finish();
        }
    }

    /** Like {@link #end}, from any thread. */
    public void drain() {
        loop.loop().execute(() -> {
            if (!closed) {
                end();
            }
        });
    }

    /** Ends with an error for the client's own mistake, after the replies that it waits for. */
    public void refuse(String error) {
        refused = true;
        nextReply().error("ERR " + error);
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

    /** The client is gone: requests without a reply get none. Does nothing the second time. */
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        handler.closed();
        if (waiting != null) {
            waiting.release();
            waiting = null;
        }
        requests.close();
        replies.clear();
        memory.count();
    }

    /** An error as a reply. */
    public ByteBuf error(String text) {
        return protocol.write(out -> out.error(text));
    }

    /** What the client speaks. */
    public RedisProtocol protocol() {
        return protocol;
    }

    /** The client speaks this from now on. */
    public void protocol(RedisProtocol spoken) {
        protocol = spoken;
    }

    /** Its requests. */
    public RequestBuffer requests() {
        return requests;
    }

    /** Whether a part of a request has come, and the router waits for the rest. */
    public boolean awaitsRest() {
        return !isFull() && requests.isAmidRequest();
    }

    /** The number of this client, which no other has. */
    public long id() {
        return id;
    }

    /** How many replies have not left. */
    public int inFlight() {
        return replies.size();
    }

    /** How many of those are not complete. */
    public int unanswered() {
        return replies.unanswered();
    }

    boolean isBlocked() {
        return handler.isBlocked();
    }

    /** Whether it listens to channels or patterns. */
    public boolean isListening() {
        return handler.isListening();
    }

    /** Whether the client has closed its side. It may still read, or it may be gone. */
    public boolean hasInputEnded() {
        return inputEnded;
    }

    /** Whether the client is gone, or gets no more than the replies that it waits for. */
    public boolean isEnding() {
        return ending || closed;
    }

    /** Whether the client is gone. */
    public boolean isClosed() {
        return closed;
    }

    /** What the router holds for it. */
    public ClientMemory memory() {
        return memory;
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
