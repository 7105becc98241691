package dev.clockwise.router.command.blocking;

import dev.clockwise.Node;
import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.DedicatedConnection;
import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.backend.RedirectPolicy;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.RelayedCall;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Backoff;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.resp.RequestReader;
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
 * Commands such as BLPOP. Each waits at its node on a borrowed connection. Used in one event loop.
 *
 * <p>When its key moves, the old node is asked to unblock it. The command's own reply then decides: an element goes to
 * the client, and UNBLOCKED sends the command to the new owner. Closing the connection instead could lose an element.
 * Each version of a move unblocks all commands in this way, because a blocked connection cannot take its new name.
 */
public final class BlockingCommands {
    private static final Backoff UNBLOCK_BACKOFF = Backoff.ofMillis(1, 50);

    private final FleetLoop loop;

    private final Map<ClientContext, Wait> waits = new LinkedHashMap<>();

    public BlockingCommands(FleetLoop loop) {
        this.loop = loop;
    }

    /** Sends a blocking command. A later attempt blocks only for the rest of the timeout. */
    public void serve(Command command, Backend backend) {
        ClientSession session = command.session();
        byte[][] words = new byte[command.request().arguments()][];
        Arrays.setAll(words, i -> ByteBufUtil.getBytes(command.request().argument(i)));
        session.awaitReplies();
        long now = loop.nanoTime();
        if (command.blockedAt().isEmpty()) {
            command.blockedAt(now);
        } else if (session.hasInputEnded()) {
            session.end();
            command.pending().complete(Unpooled.EMPTY_BUFFER);
            return;
        }
        Node owner = backend.planner().blockingNode(command.spec(), command.request());
        Node node = backend.redirects().target(command, owner);
        backend.checkLimits(command);
        long waited = TimeUnit.NANOSECONDS.toMillis(now - command.blockedAt().getAsLong());
        byte[][] sent =
                waited == 0 ? words : BlockTimeout.shortened(command.spec().name(), words, waited);
        ByteBuf frame = waited == 0
                ? command.request().frame().retain()
                : RequestReader.request(ByteBufAllocator.DEFAULT, sent).frame();
        Wait wait = new Wait(command, words, frame, backend, DedicatedConnection.borrow(session, node));
        waits.put(command.client(), wait);
        if (command.spec().name().equals("xread")) {
            StreamEnds.note(wait.connection, words, wait.keys);
        }
        backend.sendBlocking(command, wait.connection, wait);
        if (session.hasInputEnded()) {
            inputEnded(command.client());
        }
    }

    /** A client has closed its side, and may be gone. As at Redis, it gets an element that is there, but waits for none. */
    public void inputEnded(ClientContext client) {
        Wait wait = waits.get(client);
        if (wait != null && !wait.recalled) {
            wait.recalled = true;
            // An element that comes meanwhile may be lost. So this begins as soon as the command is sent.
            CompletableFuture<?> unused =
                    wait.connection.connectNow().thenRun(() -> unblock(new ArrayList<>(List.of(wait)), 1));
        }
    }

    /** About how many bytes are kept for a client's command: its words, and its keys once more. */
    public long bytes(ClientContext client) {
        Wait wait = waits.isEmpty() ? null : waits.get(client);
        return wait == null ? 0 : wait.keptBytes;
    }

    /** Returns whether a command of the client waits at a node. */
    public boolean isBlocked(ClientContext client) {
        return !waits.isEmpty() && waits.containsKey(client);
    }

    /** A client is gone, so its command must take no element. */
    public void left(ClientContext client) {
        Wait wait = waits.remove(client);
        if (wait != null) {
            wait.connection.abort();
        }
    }

    /** Unblocks the commands that must be sent again under a new table. */
    public void tableChanged(Planner planner) {
        Map<Endpoint, List<Wait>> moved = new LinkedHashMap<>();
        for (Wait wait : waits.values()) {
            Node node = wait.connection.node();
            if (!wait.recalled && !planner.mayStayBlocked(node, wait.keys, wait.version)) {
                wait.recalled = true;
                moved.computeIfAbsent(Endpoint.of(node), endpoint -> new ArrayList<>())
                        .add(wait);
            }
        }
        moved.values().forEach(atNode -> unblock(atNode, 1));
    }

    /** Unblocks commands at one node. It tries again until all have ended, because some may not have arrived there yet, or the node may be busy. */
    private void unblock(List<Wait> moved, int attempt) {
        moved.removeIf(wait -> wait.ended || wait.connection.isClosed());
        if (moved.isEmpty()) {
            return;
        }
        CompletableFuture<?> unused = DedicatedConnection.unblock(
                        loop, moved.stream().map(wait -> wait.connection).toList())
                .whenComplete((done, problem) ->
                        loop.after(UNBLOCK_BACKOFF.delayNanos(attempt), () -> unblock(moved, attempt + 1)));
    }

    /** A command that waits at one node. */
    private final class Wait extends RelayedCall {
        private final Command command;
        /** With the timeout as the client sent it. */
        private final byte[][] words;

        private final List<byte[]> keys;
        private final DedicatedConnection connection;
        private final RedirectPolicy redirects;
        private final long keptBytes;

        /** Of the table that it was sent by. */
        private final long version;

        private final long generation;
        private final long sentAt = loop.nanoTime();

        /** Whether the node is asked to unblock it. */
        private boolean recalled;

        private boolean ended;

        Wait(Command command, byte[][] words, ByteBuf frame, Backend backend, DedicatedConnection connection) {
            super(command.pending(), frame, false);
            Planner planner = backend.planner();
            RoutingTable table = planner.table();
            this.redirects = backend.redirects();
            this.words = words;
            this.command = command;
            this.version = table.version();
            this.generation = table.generation();
            this.keys = planner.keysOf(command.spec(), command.request());
            this.connection = connection;
            this.keptBytes = 2L * frame.readableBytes();
        }

        private boolean follows(Redirect redirect, long blockedNanos) {
            return redirects.scheduleRetry(command, redirect, connection.node(), blockedNanos, this::sendAgain);
        }

        private void sendAgain() {
            command.retryWith(words);
        }

        @Override
        protected long blocksNanos() {
            long millis = BlockTimeout.millis(command.spec().name(), words);
            return millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
        }

        @Override
        protected void answered(ByteBuf reply) {
            waits.remove(command.client());
            ended = true;
            Redirect redirect = redirects.parse(reply);
            if (redirect != null && redirect.kind() == Redirect.Kind.AGAIN) {
                connection.close(); // a demoted primary closes it after UNBLOCKED
            }
            CompletableFuture<?> free = connection.release();
            if (recalled
                    && RedisProtocol.isError(reply)
                    && reply.toString(StandardCharsets.UTF_8).startsWith("-UNBLOCKED")) {
                reply.release();
                CompletableFuture<?> unused = free.whenComplete((done, problem) -> sendAgain());
            } else if (redirect != null) {
                reply.release();
                if (!follows(redirect, loop.nanoTime() - sentAt)) {
                    command.pending().error(redirect.forClient());
                }
            } else {
                super.answered(reply);
            }
        }

        @Override
        protected void failed(Failure failure) {
            waits.remove(command.client());
            connection.abort();
            if (failure.kind() == Failure.Kind.UNKNOWN) {
                super.failed(failure);
                return;
            }
            Redirect redirect = redirects.after(failure, false);
            if (redirect != null && follows(redirect, 0)) {
                return;
            }
            // It was not sent. Perhaps a move has fenced the node while the connection was opened.
            loop.loop().execute(() -> {
                if (!loop.isClosed() && loop.table().generation() != generation) {
                    sendAgain();
                } else {
                    super.failed(failure);
                }
            });
        }
    }
}
