package dev.clockwise.router.client;

import dev.clockwise.Node;
import dev.clockwise.router.connection.Call;
import dev.clockwise.router.connection.Failure;
import dev.clockwise.router.connection.NodeConnection;
import dev.clockwise.router.connection.RedisProtocol;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.wire.Limits;
import dev.clockwise.wire.ProtocolException;
import dev.clockwise.wire.resp.ReadBuffers;
import dev.clockwise.wire.resp.Request;
import io.netty.buffer.ByteBuf;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of one client connection. Parses requests, passes them to a {@link Handler}, and writes the replies in
 * request order. Confined to its event loop.
 */
public final class ClientSession {
    private static final Logger LOG = LoggerFactory.getLogger(ClientSession.class);

    /** Executes the requests of one session. */
    public interface Handler {
        /**
         * Executes a request and takes ownership of it. Returns false, without taking ownership, if the request must
         * wait for all earlier replies, or if {@link ClientSession#tryAdmit} has rejected it.
         */
        boolean serve(Request request);

        /** Returns the memory that the handler uses for this client. */
        long heldBytes();

        /** Returns whether a blocking command is waiting on a node. */
        boolean isBlocked();

        /** Returns whether the client has Pub/Sub subscriptions. */
        boolean isSubscribed();

        /**
         * Called when the number of unanswered commands decreases. Must not execute commands, because the session may
         * be in the middle of writing replies.
         */
        void onRepliesCompleted();

        /** Called when data arrives after all earlier data has been served. */
        void onBatchStart();

        /** Called when the client is paused by its rate limit. */
        void onThrottled();

        /** Called when the client half-closes the connection. */
        void onInputClosed();

        /** Called when the session is closed. */
        void onClosed();
    }

    private final FleetLoop loop;
    private final long id;
    private final ReplySink sink;
    private final RequestBuffer requests;
    private final ClientMemory memory;
    private final ReplyQueue replies;
    private final ReadAheadBudget readAhead;
    private final AdmissionControl admission;
    private final FlowControl flow;
    private final Handler handler;
    private RedisProtocol protocol = RedisProtocol.RESP2;
    /** A request that must wait for earlier replies. */
    private @Nullable Request deferredRequest;

    private boolean serving;
    private boolean inputClosed;
    private boolean closingWithError;
    private boolean pipelined;
    private boolean draining;
    private boolean closing;
    private boolean closed;

    /** Creates a session. A {@code maxRequestsPerSecond} of 0 means no rate limit. */
    public ClientSession(
            FleetLoop loop,
            ReadAheadBudget readAhead,
            long id,
            ReplySink sink,
            Limits limits,
            boolean loginRequired,
            int maxRequestsPerSecond,
            Function<ClientSession, Handler> handlerFactory) {
        this.loop = loop;
        this.readAhead = readAhead;
        this.id = id;
        this.sink = sink;
        this.requests = new RequestBuffer(loginRequired, limits, this::reserveOrEvict);
        this.memory = new ClientMemory(loop, sink, this::requestBytes, this::evict);
        this.replies = new ReplyQueue(sink, memory);
        this.admission = new AdmissionControl(loop, readAhead, replies, memory);
        this.flow = new FlowControl(loop, sink, replies, admission, maxRequestsPerSecond, this::serveRequests);
        this.handler = handlerFactory.apply(this);
    }

    /** Handles data from the client, taking ownership of the buffer. */
    public void onData(ByteBuf bytes) {
        if (closed) {
            bytes.release();
            return;
        }
        if (deferredRequest == null && requests.isEmpty()) {
            handler.onBatchStart();
        }
        requests.add(bytes);
        serveRequests();
    }

    /** Executes buffered requests until flow control pauses the client. */
    private void serveRequests() {
        if (serving || closed) {
            return;
        }
        serving = true;
        try {
            while (!isPaused() && serveNext()) {
                if (flow.onRequestServed()) {
                    handler.onThrottled();
                }
            }
        } finally {
            serving = false;
        }
        requests.compact();
        memory.update();
        if (closed) {
            return;
        }
        if (inputClosed && !isPaused()) {
            pauseUntilReplied(); // an in-flight read may have to be executed again; see admitReply
            if (inFlight() == 0) {
                closeGracefully();
            }
        }
        // Keep reading from a blocked client to detect EOF. Otherwise the BLPOP of a disconnected client could still
        // pop an element.
        sink.setReading(!isPaused()
                || (!closing
                        && (flow.isStalled()
                                || (isBlocked()
                                        && requestBytes() < loop.memory().backlogLimit()))));
    }

    private boolean serveNext() {
        Request request;
        try {
            request = deferredRequest != null ? deferredRequest : requests.next();
        } catch (ProtocolException e) {
            closeWithError("Protocol error: " + e.getMessage());
            return false;
        }
        deferredRequest = null;
        if (request == null) {
            return false;
        }
        if (request.frame().readableBytes() > ReadBuffers.MAX_READ_BYTES) {
            readAhead.onFrame(request.frame().readableBytes());
            memory.update(); // from now on, the request is charged to the node connection
        }
        if (handler.serve(request)) {
            return true;
        }
        deferredRequest = request;
        if (!admission.isWaiting()) {
            pauseUntilReplied();
        }
        return false;
    }

    private boolean isPaused() {
        return closing || closed || flow.isPaused();
    }

    private long requestBytes() {
        return closed
                ? 0
                : requests.bytes()
                        + handler.heldBytes()
                        + (deferredRequest == null ? 0 : ReadBuffers.retainedBytes(deferredRequest.frame()));
    }

    /** Reserves the next position in the reply queue, or returns null if the request must wait for earlier replies. */
    public @Nullable PendingReply tryAdmit(RequestClass requestClass) {
        PendingReply pending = new PendingReply(this);
        return admission.tryAdmit(pending, requestClass) ? enqueue(pending) : null;
    }

    private PendingReply enqueue(PendingReply pending) {
        pipelined = pipelined || unanswered() > 0;
        replies.add(pending);
        return pending;
    }

    /** Returns the shared connection to a node for this client's protocol. */
    public NodeConnection connection(Node node) {
        return loop.connectionTo(node, protocol);
    }

    /** Sends a call for this client, and pauses the client while the node connection is not writable. */
    public void send(NodeConnection connection, Call call) {
        connection.send(call);
        flow.onSent(connection);
    }

    /** Pauses the client until all its in-flight requests have been answered. */
    public void pauseUntilReplied() {
        flow.pauseUntilReplied();
    }

    void onDropped(PendingReply pending) {
        admission.release(pending);
    }

    boolean isNext(PendingReply pending) {
        return replies.isNext(pending);
    }

    /**
     * Applies the memory limit to a reply.
     *
     * <p>A shared node connection cannot be paused for one slow client. If the client's backlog is too large, and this
     * and all later requests are reads, their replies are dropped and the requests are postponed: they are executed
     * again later.
     *
     * @return the reply, an error if the reply does not fit in memory, or null if it was dropped
     */
    @Nullable
    ByteBuf admitReply(PendingReply pending, ByteBuf reply) {
        int bytes = reply.readableBytes();
        if (pending.isDropped()) {
            reply.release();
            return null;
        }
        if (memory.exceedsBacklog(bytes, pending.readAheadBytes > 0)
                && !(isNext(pending) && sink.isWritable())
                && !closing
                && pending.canPostponeFromHere()) {
            postpone(pending, bytes);
            reply.release();
            return null;
        }
        if (memory.tryReserveReplyWithHeadroom(bytes)) {
            return reply;
        }
        reply.release();
        return encodeError(loop.memory().replyTooLargeError());
    }

    private void postpone(PendingReply pending, int bytes) {
        if (deferredRequest != null) {
            requests.putBack(deferredRequest.frame());
            deferredRequest = null;
        }
        requests.putBack(pending.copyRequestsFromHere());
        admission.onReply(pending, bytes);
        replies.dropFrom(pending);
        flow.onProgress();
        pauseUntilReplied();
        handler.onRepliesCompleted();
        memory.update();
    }

    /** Queues a completed reply. {@code bytes} is the size of the node's original reply. */
    void complete(PendingReply pending, ByteBuf reply, int bytes) {
        boolean wasPaused = isPaused();
        admission.onReply(pending, bytes);
        replies.complete(pending, reply);
        flow.onProgress();
        handler.onRepliesCompleted();
        if (closing && inFlight() == 0) {
            finish();
        } else if (wasPaused && !isPaused()) {
            loop.eventLoop().execute(this::serveRequests);
        }
        memory.update();
    }

    /** Reserves memory, or disconnects the client if there is not enough. Returns whether the session is still open. */
    public boolean reserveOrEvict(long bytes) {
        if (!memory.tryReserve(bytes)) {
            evict();
        }
        return !closed;
    }

    /**
     * Disconnects a client that uses too much memory. Sends it an error first, unless most of that memory is replies it
     * has not read.
     */
    public void evict() {
        long usedBytes = memory.heldBytes() + memory.sharedBytes();
        String reason = "is using " + usedBytes + " bytes, and the router is out of buffer memory (the limits are "
                + loop.memory().accountLimit() + " per client and "
                + loop.memory().totalLimit() + " in total)";
        LOG.warn("disconnecting client {} at {}: it {}", id, sink.remoteAddress(), reason);
        boolean sendError = !closed && sink.pendingBytes() <= usedBytes / 2;
        Failure.Kind kind = inFlight() == 0 ? Failure.Kind.OVERLOADED : Failure.Kind.UNKNOWN;
        close();
        if (sendError) {
            sink.writeReply(encodeError(kind.code() + " this client " + reason
                    + ": closing the connection; use shorter pipelines, or raise -Xmx"));
            sink.close();
        } else {
            sink.abort();
        }
    }

    /** Called when the client's socket stops being writable. */
    void onUnwritable() {
        flow.onUnwritable(this::isClosed);
    }

    /** Resumes serving after the client's socket has become writable again. */
    public void resume() {
        flow.resume();
    }

    /** Called on EOF. Complete requests are still executed before the session closes. */
    void onInputClosed() {
        handler.onInputClosed();
        inputClosed = true;
        serveRequests();
    }

    /** Stops reading requests, and closes once the in-flight requests have been answered. */
    public void closeGracefully() {
        closing = true;
        sink.setReading(false);
        if (inFlight() == 0) {
            finish();
        }
    }

    /** Like {@link #closeGracefully}, but may be called from any thread. */
    public void drain() {
        loop.eventLoop().execute(() -> {
            if (!closed) {
                draining = true;
                closeGracefully();
            }
        });
    }

    /** Sends an error after the pending replies, and then closes the session. */
    public void closeWithError(String error) {
        closingWithError = true;
        enqueue(new PendingReply(this)).completeWithError("ERR " + error);
        closeGracefully();
    }

    private void finish() {
        loop.eventLoop().execute(() -> {
            if (!closed) {
                if (closingWithError) {
                    close();
                }
                sink.close();
            }
        });
    }

    /** Closes the session immediately and drops pending replies. This method is idempotent. */
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        handler.onClosed();
        if (deferredRequest != null) {
            deferredRequest.release();
            deferredRequest = null;
        }
        requests.close();
        replies.clear();
        memory.update();
    }

    /** Encodes an error reply. */
    public ByteBuf encodeError(String text) {
        return protocol.encode(out -> out.error(text));
    }

    /** Returns the client's protocol version. */
    public RedisProtocol protocol() {
        return protocol;
    }

    /** Switches the client's protocol version. */
    public void setProtocol(RedisProtocol newProtocol) {
        protocol = newProtocol;
    }

    public RequestBuffer requests() {
        return requests;
    }

    /** Returns whether the router is waiting for the rest of a partially received request. */
    public boolean hasPartialRequest() {
        return !isPaused() && requests.hasPartialRequest();
    }

    /** Returns the client id, which is unique within this router. */
    public long id() {
        return id;
    }

    /** Returns the number of requests whose replies have not been passed to the sink. */
    public int inFlight() {
        return replies.size();
    }

    /** Returns the number of in-flight requests whose replies are not complete. */
    public int unanswered() {
        return replies.unanswered();
    }

    boolean isBlocked() {
        return handler.isBlocked();
    }

    /** Returns whether the client has Pub/Sub subscriptions. */
    public boolean isSubscribed() {
        return handler.isSubscribed();
    }

    /** Returns whether the client has half-closed the connection. It may still be reading replies. */
    public boolean isInputClosed() {
        return inputClosed;
    }

    /** Returns whether the session is closed or is only writing its remaining replies. */
    public boolean isClosing() {
        return closing || closed;
    }

    /** Returns whether the client has ever sent a request while a node had yet to answer an earlier one. */
    boolean hasPipelined() {
        return pipelined;
    }

    boolean isDraining() {
        return draining;
    }

    public boolean isClosed() {
        return closed;
    }

    public ClientMemory memory() {
        return memory;
    }

    /** Returns the node connections and routing state of this client's event loop. */
    public FleetLoop loop() {
        return loop;
    }

    public ReplySink sink() {
        return sink;
    }

    @Override
    public String toString() {
        return "client " + id + ": inFlight=" + inFlight() + ", unanswered=" + unanswered() + ", deferredRequest="
                + (deferredRequest != null) + ", unreadRequests=" + !requests.isEmpty() + ", closing=" + isClosing()
                + ", " + flow;
    }
}
