package dev.clockwise.router.internal.command.blocking;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.DedicatedConnection;
import dev.clockwise.router.internal.backend.Redirect;
import dev.clockwise.router.internal.backend.RedirectPolicy;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.client.PendingReply;
import dev.clockwise.router.internal.client.RelayedCall;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.Backoff;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs blocking commands such as BLPOP, each on a pooled dedicated connection. Confined to one event loop.
 *
 * <p>When a key moves, the router sends CLIENT UNBLOCK to the old owner. If the command returns an element, the client
 * receives it; if it returns UNBLOCKED, it is resent to the new owner. Closing the connection instead could lose an
 * element. During a move, every new topology version unblocks all commands in this way, because a blocked connection
 * cannot report the version with CLIENT SETNAME.
 */
public final class BlockingCommands {
    private static final Backoff UNBLOCK_BACKOFF = Backoff.ofMillis(1, 50);

    /** Applies if the node's shared connection has not failed, for example because the server is at {@code maxclients}. */
    private static final long CONNECT_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final FleetLoop loop;

    private final Map<ClientContext, BlockedCall> blockedCalls = new LinkedHashMap<>();

    public BlockingCommands(FleetLoop loop) {
        this.loop = loop;
    }

    /** Sends a blocking command. A later attempt blocks only for the rest of the timeout. */
    public void serve(Command command, Backend backend) {
        ClientSession session = command.session();
        byte[][] arguments = new byte[command.request().argumentCount()][];
        Arrays.setAll(arguments, i -> ByteBufUtil.getBytes(command.request().argument(i)));
        session.suspendUntilReplied();
        long now = loop.nanoTime();
        if (command.blockedAtNanos().isEmpty()) {
            command.blockedAtNanos(now);
        } else if (session.isInputClosed()) {
            session.closeGracefully();
            command.pending().complete(Unpooled.EMPTY_BUFFER);
            return;
        }
        Node owner = backend.planner().blockingNode(command.spec(), command.request());
        Node node = backend.redirects().target(command, owner);
        backend.checkLimits(command);
        long waitedMillis =
                TimeUnit.NANOSECONDS.toMillis(now - command.blockedAtNanos().getAsLong());
        byte[][] sent = waitedMillis == 0
                ? arguments
                : BlockTimeout.withRemainingTimeout(command.spec(), arguments, waitedMillis);
        ByteBuf frame = waitedMillis == 0
                ? command.request().frame().retain()
                : RequestReader.encodeRequest(ByteBufAllocator.DEFAULT, sent).frame();
        BlockedCall call =
                new BlockedCall(command, arguments, frame, backend, DedicatedConnection.borrow(session, node));
        blockedCalls.put(command.client(), call);
        if (command.spec().id() == CommandId.XREAD) {
            StreamIdResolver.resolve(call.connection, arguments, call.keys);
        }
        backend.sendBlocking(command, call.connection, call);
        if (session.isInputClosed()) {
            unblock(command.client());
        }
    }

    /**
     * Unblocks the command of a client that has half-closed its connection, or whose router is shutting down. As in
     * Redis, the client still receives an element that is already available.
     */
    public void unblock(ClientContext client) {
        BlockedCall call = blockedCalls.get(client);
        if (call != null && !call.unblockRequested) {
            call.unblockRequested = true;
            // Send CLIENT UNBLOCK once the blocking command is written. If the client has gone, an element that
            // the command pops while it stays blocked would be lost.
            CompletableFuture<?> unused =
                    call.connection.connectNow().thenRun(() -> unblock(new ArrayList<>(List.of(call)), 1));
        }
    }

    /** Returns the approximate memory retained for a client's blocked command. */
    public long retainedBytes(ClientContext client) {
        BlockedCall call = blockedCalls.isEmpty() ? null : blockedCalls.get(client);
        return call == null ? 0 : call.retainedBytes;
    }

    /** Returns whether the client has a blocked command. */
    public boolean isBlocked(ClientContext client) {
        return !blockedCalls.isEmpty() && blockedCalls.containsKey(client);
    }

    /** Aborts the command of a disconnected client, so that it does not consume an element. */
    public void onClientClosed(ClientContext client) {
        BlockedCall call = blockedCalls.remove(client);
        if (call != null) {
            call.connection.abort();
        }
    }

    /** Unblocks the commands that must be sent again under a new table. */
    public void onTableChanged(RoutePlanner planner) {
        Map<Endpoint, List<BlockedCall>> moved = new LinkedHashMap<>();
        for (BlockedCall call : blockedCalls.values()) {
            Node node = call.connection.node();
            if (!call.unblockRequested
                    && !(planner.table().hasDatabase(call.command.session().database())
                            && planner.mayStayBlocked(node, call.keys, call.version))) {
                call.unblockRequested = true;
                moved.computeIfAbsent(Endpoint.of(node), endpoint -> new ArrayList<>())
                        .add(call);
            }
        }
        moved.values().forEach(nodeCalls -> unblock(nodeCalls, 1));
    }

    /**
     * Unblocks commands on one node. Retries until all have completed, because a command may not have reached the node
     * yet, or the node may be busy.
     */
    private void unblock(List<BlockedCall> calls, int attempt) {
        calls.removeIf(call -> call.completed || call.connection.isClosed());
        if (calls.isEmpty()) {
            return;
        }
        CompletableFuture<?> unused = DedicatedConnection.unblock(
                        loop, calls.stream().map(call -> call.connection).toList())
                .whenComplete((done, error) ->
                        loop.schedule(UNBLOCK_BACKOFF.delayNanos(attempt), () -> unblock(calls, attempt + 1)));
    }

    /** A command that is blocked on one node. */
    private final class BlockedCall extends RelayedCall {
        private final Command command;
        /** The original arguments, including the client's full timeout. */
        private final byte[][] arguments;

        private final List<byte[]> keys;
        private final DedicatedConnection connection;
        private final RedirectPolicy redirects;
        private final long retainedBytes;

        /** The version of the routing table under which the command was sent. */
        private final long version;

        private final long generation;

        private final long sentAtNanos = loop.nanoTime();

        private boolean unblockRequested;

        private boolean completed;

        BlockedCall(
                Command command, byte[][] arguments, ByteBuf frame, Backend backend, DedicatedConnection connection) {
            super(command.pending(), frame, false);
            RoutePlanner planner = backend.planner();
            RoutingTable table = planner.table();
            this.redirects = backend.redirects();
            this.arguments = arguments;
            this.command = command;
            this.version = table.version();
            this.generation = table.generation();

            this.keys = planner.keys().copyAll(command.spec(), command.request());
            this.connection = connection;
            this.retainedBytes = 2L * frame.readableBytes();
        }

        private boolean scheduleRetry(Redirect redirect, long blockedNanos) {
            return redirects.scheduleRetry(command, redirect, connection.node(), blockedNanos, this::resend);
        }

        private void resend() {
            command.retryWith(arguments);
        }

        @Override
        protected long maxBlockNanos() {
            long millis = BlockTimeout.millis(command.spec(), arguments);
            return millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
        }

        @Override
        protected void onReply(ByteBuf reply) {
            blockedCalls.remove(command.client());
            completed = true;
            Redirect redirect = redirects.parse(reply);
            if (redirect != null && redirect.kind() == Redirect.Kind.TRY_AGAIN) {
                connection.close(); // a demoted primary closes the connection after UNBLOCKED
            }
            CompletableFuture<?> released = connection.release();
            // The preflight of a move also unblocks commands, so that MONITOR shows them again.
            String unblocked =
                    unblockRequested || connection.isDraining() ? "-UNBLOCKED" : "-UNBLOCKED client unblocked";
            if (RedisProtocol.isError(reply)
                    && reply.toString(StandardCharsets.UTF_8).startsWith(unblocked)) {
                reply.release();
                CompletableFuture<?> unused = released.whenComplete((done, error) -> resend());
            } else if (redirect != null) {
                reply.release();
                if (!scheduleRetry(redirect, loop.nanoTime() - sentAtNanos)) {
                    command.pending().completeWithError(redirect.clientError(command));
                }
            } else {
                boolean popped = !RedisProtocol.isNil(reply) && !RedisProtocol.isError(reply);
                if (popped) {
                    command.client().onPop();
                } else if (command.session().isDraining()) {
                    command.session().closeGracefully();
                }
                super.onReply(reply);
            }
        }

        @Override
        protected void onFailure(Failure failure) {
            blockedCalls.remove(command.client());
            connection.abort();
            if (command.session().isDraining()) {
                command.session().closeGracefully();
            }
            if (failure.kind() == Failure.Kind.UNKNOWN) {
                super.onFailure(failure);
                return;
            }
            Redirect redirect = redirects.fromFailure(failure, false);
            if (redirect != null && scheduleRetry(redirect, 0)) {
                return;
            }
            // The command was not sent, possibly because resharding raised the node's minimum topology version while
            // the connection was opening.
            loop.eventLoop().execute(() -> {
                if (!loop.isClosed() && loop.table().generation() != generation) {
                    resend();
                } else if (mayRetryConnect(failure)) {
                    loop.schedule(CONNECT_RETRY_NANOS, this::resend);
                } else {
                    super.onFailure(failure);
                }
            });
        }

        private boolean mayRetryConnect(Failure failure) {
            return failure.kind() == Failure.Kind.DOWN
                    && failure.error().isOutage()
                    && command.pending().closesOnOutage()
                    && !redirects.mayRetry()
                    && command.countFailedConnect() <= PendingReply.OUTAGE_WAIT_NANOS / CONNECT_RETRY_NANOS;
        }
    }
}
