package dev.clockwise.router.internal.client;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.ProtocolException;
import dev.clockwise.wire.internal.resp.ReadBuffers;
import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state of one client connection. Parses requests, passes them to a {@link Handler}, and writes the replies in
 * request order. Confined to its event loop.
 */
public final class ClientSession {

    /** Executes the requests of one session. */
    public interface Handler {
        /**
         * Executes a request and takes ownership of it. Returns false, without taking ownership, if the request must
         * wait for all earlier replies.
         */
        boolean serve(Request request);

        /** Returns the memory that the handler uses for this client. */
        long heldBytes();

        /** Returns whether a blocking command is waiting on a node. */
        boolean isBlocked();

        /** Returns whether a command is waiting for an unreachable node. */
        boolean isAwaitingNode();

        /** Returns whether the client has Pub/Sub subscriptions. */
        boolean isSubscribed();

        /**
         * Called when the number of unanswered commands decreases. Must not execute commands, because the session may
         * be in the middle of writing replies.
         */
        void onRepliesCompleted();

        /** Called when data arrives after all earlier data has been served. */
        void onBatchStart();

        /** Called when data arrives that cannot be served yet. */
        void onRequestsBuffered();

        /** Called when the router starts to shut down. From then on, the client's next pop must close the session. */
        void onDrain();

        /** Returns whether the client is blocked or has just popped, and so may have to record a job. */
        boolean mayHoldJob();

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
    private final ClientMeter meter;
    private final ReplyBacklog backlog = new ReplyBacklog();
    private final ClientEvictor evictor = new ClientEvictor(this);
    private final StallDetector stallDetector;
    private final FlowControl flow;
    private final Handler handler;
    private RedisProtocol protocol = RedisProtocol.RESP2;
    private int database;
    /** A request that must wait for earlier replies. */
    private @Nullable Request deferredRequest;

    /** The number of the last request for which {@link #tryAwait} has suspended the client. */
    private long lastAwaitingRequest;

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
            ClientMeter meter,
            long id,
            ReplySink sink,
            Limits limits,
            boolean loginRequired,
            int maxRequestsPerSecond,
            Function<ClientSession, Handler> handlerFactory) {
        this.loop = loop;
        this.meter = meter;
        this.id = id;
        this.sink = sink;
        this.requests = new RequestBuffer(loginRequired, limits, loop.memory().largeBuffers(), this::reserveOrEvict);
        this.memory = new ClientMemory(this);
        this.replies = new ReplyQueue(sink, memory.queued());
        this.stallDetector = new StallDetector(loop, sink, this::onStallPoll);
        this.flow = new FlowControl(loop, sink, replies, memory, maxRequestsPerSecond, this::serveRequests);
        this.handler = handlerFactory.apply(this);
    }

    /** Handles data from the client, taking ownership of the buffer. */
    public void onData(ByteBuf bytes) {
        if (closed) {
            bytes.release();
            return;
        }
        if (deferredRequest == null && requests.isEmpty()) {
            flow.onBatchStart();
            handler.onBatchStart();
        }
        stallDetector.onInput();
        requests.add(bytes);
        if (isSuspended()) {
            handler.onRequestsBuffered();
        }
        serveRequests();
    }

    /** Executes buffered requests until flow control suspends the client. */
    private void serveRequests() {
        if (serving || closed) {
            return;
        }
        serving = true;
        if (flow.isSuspended()) {
            memory.update(); // the client may have read some replies
        }
        flow.updateWindow();
        try {
            while (!isSuspended() && serveNext()) {
                if (flow.onRequestServed()) {
                    meter.throttles.increment();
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
        if (inputClosed && !isSuspended()) {
            suspendUntilReplied(); // an in-flight read may have to be executed again; see tryPostpone
            if (inFlight() == 0) {
                closeGracefully();
            }
        }
        sink.setReading(!isSuspended() || (!closing && mustReadWhileSuspended()));
        pollWhileWaitingForClient();
    }

    /**
     * Returns whether to buffer the requests of a suspended client. Some clients send a whole pipeline before they
     * read. A blocked client is read to detect EOF, or its BLPOP could pop an element after it has disconnected.
     */
    private boolean mustReadWhileSuspended() {
        return (flow.isWaitingForClient() && stallDetector.isStalled())
                || ((isBlocked() || handler.isAwaitingNode())
                        && requestBytes() < loop.memory().backlogLimit());
    }

    private void pollWhileWaitingForClient() {
        if (flow.isWaitingForClient() || !sink.isWritable()) {
            stallDetector.schedulePoll();
        }
    }

    private void onStallPoll() {
        memory.setStalled(stallDetector.isStalledForLong());
        // Requests cannot be spooled, and would narrow the windows of the other clients indefinitely.
        if (stallDetector.isIdle()
                && requestBytes()
                        > Math.max(loop.memory().spareBytes(), loop.memory().backlogLimit())) {
            evictor.onIdleWithRequests();
        }
        serveRequests();
    }

    private boolean serveNext() {
        Request request;
        try {
            request = deferredRequest != null ? deferredRequest : requests.next();
        } catch (ProtocolException e) {
            closeWithError(e);
            return false;
        }
        deferredRequest = null;
        if (request == null) {
            return false;
        }
        if (request.frame().readableBytes() > ReadBuffers.MAX_READ_BYTES) {
            memory.update(); // from now on, the request is charged to the node connection
        }
        if (handler.serve(request)) {
            return true;
        }
        deferredRequest = request;
        suspendUntilReplied();
        return false;
    }

    private boolean isSuspended() {
        return closing || closed || flow.isSuspended();
    }

    long requestBytes() {
        return closed
                ? 0
                : requests.bytes()
                        + handler.heldBytes()
                        + (deferredRequest == null ? 0 : ReadBuffers.retainedBytes(deferredRequest.frame()));
    }

    /** Reserves the next position in the reply queue. */
    public PendingReply reserveReply(@Nullable String command) {
        PendingReply pending = new PendingReply(this, command);
        pipelined = pipelined || unanswered() > 0;
        replies.add(pending);
        return pending;
    }

    /** Returns the shared connection to a node for this client's protocol and database. */
    public NodeConnection connection(Node node) {
        return loop.connections().shared(node, protocol, database);
    }

    /** Sends a call for this client, and suspends the client while the node connection is not writable. */
    public void send(NodeConnection connection, Call call) {
        connection.send(call);
        flow.onSent(connection);
    }

    /** Suspends the client until all its in-flight requests have been answered. */
    public void suspendUntilReplied() {
        flow.suspendUntilReplied();
    }

    /** Suspends the client until a task has completed. */
    public void suspendUntil(CompletableFuture<?> task) {
        flow.suspendUntil(task);
    }

    /**
     * Suspends the client until a task has completed, for a limited time and at most once for the request that is being
     * served. Returns whether it did.
     */
    public boolean tryAwait(CompletableFuture<?> task, long timeoutNanos) {
        if (task.isDone() || lastAwaitingRequest == requests.count()) {
            return false;
        }
        lastAwaitingRequest = requests.count();
        suspendUntil(limit(task, timeoutNanos));
        return true;
    }

    /** Returns a future that completes with a task, or after a timeout. */
    CompletableFuture<?> limit(CompletableFuture<?> task, long timeoutNanos) {
        CompletableFuture<Void> timeout = new CompletableFuture<>();
        loop.schedule(timeoutNanos, () -> timeout.complete(null));
        return CompletableFuture.anyOf(task, timeout);
    }

    /** Counts a call that was served although the script guard would refuse it, or could not check it. */
    public void recordScriptNotice(RouterError notice) {
        meter().scriptNotices().record(notice, sink().remoteAddress(), loop.nanoTime());
    }

    /** Makes the commands in flight report an outage with an error reply, because a later command must not be lost. */
    public void keepOpenOnOutage() {
        replies.keepOpenOnOutage();
    }

    /** Returns whether a reply can be written as soon as it arrives. */
    boolean isDeliverable(PendingReply pending) {
        return replies.isNext(pending) && sink.isWritable();
    }

    /**
     * Takes ownership of a reply that has arrived. Returns the reply or its spooled copy. Returns null if the reply
     * was dropped, because its request was postponed or the client was disconnected.
     */
    @Nullable
    ByteBuf admitReply(PendingReply pending, ByteBuf reply) {
        int bytes = reply.readableBytes();
        boolean isLost = RouterError.REPLY_NOT_STORED.equals(RouterError.in(reply));
        if (pending.isDropped() || ((isLost || memory.exceedsUnreadLimit(bytes)) && tryPostpone(pending, bytes))) {
            reply.release();
            return null;
        }
        ByteBuf admitted = null;
        if (isLost) {
            reply.release();
        } else if (bytes < MemoryBudget.GRANULARITY_BYTES) {
            admitted = reply;
        } else {
            admitted = memory.store(reply, !isDeliverable(pending));
        }
        if (admitted == null) {
            evictor.onReplyNotStored();
        }
        return admitted;
    }

    /** If a request and all later ones are reads, drops their replies and queues them for execution again. */
    private boolean tryPostpone(PendingReply pending, long bytes) {
        if (closing || isDeliverable(pending) || !pending.canPostponeFromHere()) {
            return false;
        }
        if (deferredRequest != null) {
            requests.putBack(deferredRequest.frame());
            deferredRequest = null;
        }
        requests.putBack(pending.copyRequestsFromHere());
        flow.onReplyDropped(bytes);
        replies.dropFrom(pending);
        suspendUntilReplied();
        onRepliesCompleted();
        loop.eventLoop().execute(this::serveRequests);
        return true;
    }

    /** Queues a completed reply. {@code bytes} is the size of the node's original reply. */
    void complete(PendingReply pending, ByteBuf reply, int bytes) {
        boolean wasSuspended = isSuspended();
        if (!serving) {
            flow.onReply(bytes);
        }

        replies.complete(pending, reply);
        onRepliesCompleted();
        if (closing && inFlight() == 0) {
            finish();
        } else if (wasSuspended && !isSuspended()) {
            loop.eventLoop().execute(this::serveRequests);
        }
    }

    private void onRepliesCompleted() {
        memory.update();
        flow.onProgress();
        handler.onRepliesCompleted();
        pollWhileWaitingForClient();
    }

    /** Writes a Pub/Sub message, taking ownership of the buffer. See {@link ReplySink#writeMessage}. */
    public void writeMessage(ByteBuf message, boolean shared) {
        sink.writeMessage(message, shared);
        memory.update();
        pollWhileWaitingForClient();
    }

    /** Logs and counts the replies that the client loses if the caller now aborts its connection. */
    public void recordUndeliveredReplies(String cause) {
        meter.recordLostReplies(this, unanswered() + unreadReplyCount(), cause);
    }

    /** Like {@link #recordUndeliveredReplies}, but omits the commands that no node has answered, such as a BLPOP. */
    public void recordUnreadReplies(String cause) {
        meter.recordLostReplies(this, unreadReplyCount(), cause);
    }

    private int unreadReplyCount() {
        // Only the backlog tells replies from messages.
        return inFlight() - unanswered() + (isSubscribed() ? backlog.replyCount() : sink.pendingReplies());
    }

    /** Reserves memory, or disconnects the client if there is not enough. Returns whether the session is still open. */
    public boolean reserveOrEvict(long bytes) {
        if (!memory.tryReserve(bytes)) {
            evictor.onOutOfMemory();
        }
        return !closed;
    }

    /** Resumes serving after the client's socket has become writable again. */
    public void resume() {
        serveRequests();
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

    /** Drops a request and all later ones, and closes once the earlier requests have been answered. */
    public void closeBefore(PendingReply pending) {
        closing = true;
        replies.dropFrom(pending);
        onRepliesCompleted();
        closeGracefully();
    }

    /**
     * Stops popping, and closes gracefully after a delay. A client that {@linkplain Handler#mayHoldJob may hold a job} is
     * served until its next pop instead. May be called from any thread.
     */
    public void drain(Duration delay) {
        Runnable close = () -> {
            if (!closed && !handler.mayHoldJob()) {
                closeGracefully();
            }
        };
        loop.eventLoop().execute(() -> {
            draining = true;
            handler.onDrain();
            if (delay.isZero()) {
                close.run();
            } else {
                loop.schedule(delay.toNanos(), close);
            }
        });
    }

    /** Closes the session and its connection immediately, without a reply. */
    public void abort() {
        close();
        sink.abort();
    }

    /** Counts and logs the cause for which this connection is being closed, although no command is in flight. */
    public void recordDisconnect(RouterError cause) {
        meter.recordRejection(this, cause.isOutage() ? cause.asDisconnect() : cause);
    }

    /** Sends an error after the pending replies, and then closes the session. */
    public void closeWithError(ProtocolException cause) {
        // The request limits are much lower before a login, as in Redis.
        boolean isLimit = cause.isLimitExceeded() && requests.isLoggedIn();
        RouterError error =
                ErrorPrefix.ERR.error(isLimit ? Reason.LIMIT : Reason.INVALID, "Protocol error: " + cause.getMessage());

        String redacted = requests.isLoggedIn() ? "Protocol error: …" : "Protocol error before login";
        closingWithError = true;
        reserveReply(null).completeWithError(isLimit ? error : error.redactedAs(redacted));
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
        loop().selectedDatabases().onChanged(database, 0);
        handler.onClosed();
        if (deferredRequest != null) {
            deferredRequest.release();
            deferredRequest = null;
        }
        requests.close();
        replies.clear();
        memory.update();
    }

    ClientMeter meter() {
        return meter;
    }

    /** Returns the client's protocol version. */
    public RedisProtocol protocol() {
        return protocol;
    }

    /** Switches the client's protocol version. */
    public void setProtocol(RedisProtocol newProtocol) {
        protocol = newProtocol;
    }

    public int database() {
        return database;
    }

    /** Switches the database. No other command may be in flight, because a retry uses the current database. */
    public void setDatabase(int newDatabase) {
        if (!closed) {
            loop().selectedDatabases().onChanged(database, newDatabase);
        }
        database = newDatabase;
    }

    public RequestBuffer requests() {
        return requests;
    }

    /** Returns whether the router is waiting for the rest of a partially received request. */
    public boolean hasPartialRequest() {
        return !isSuspended() && requests.hasPartialRequest();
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

    /** Returns whether the router is shutting down. */
    public boolean isDraining() {
        return draining;
    }

    public boolean isClosed() {
        return closed;
    }

    ReplyQueue replies() {
        return replies;
    }

    /** Returns the queue in which the sink keeps the output that it cannot write yet. */
    public ReplyBacklog backlog() {
        return backlog;
    }

    public ClientEvictor evictor() {
        return evictor;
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
