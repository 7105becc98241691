package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.RelayedCall;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.node.ConnectionId;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.route.Redirect;
import dev.clockwise.wire.resp.Request;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Commands such as BLPOP. Each waits at its node on a borrowed connection. Used in one event loop.
 *
 * <p>When its key moves, the old node is asked to unblock it. The command's own reply then decides: an element goes to
 * the client, and UNBLOCKED sends the command to the new owner. Closing the connection instead could lose an element.
 * Each version of a move unblocks all commands in this way, because a blocked connection cannot take its new name.
 */
final class BlockingCommands {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final FleetLoop loop;
    private final Planner planner;
    private final ReplicatedWrites replicated;
    private final @Nullable Redirects redirects;
    private final Consumer<Command> retry;
    private final Map<RedisClient, Wait> waits = new LinkedHashMap<>();

    BlockingCommands(
            FleetLoop loop,
            Planner planner,
            ReplicatedWrites replicated,
            @Nullable Redirects redirects,
            Consumer<Command> retry) {
        this.redirects = redirects;
        this.replicated = replicated;
        this.retry = retry;
        this.loop = loop;
        this.planner = planner;
    }

    void serve(Command command, RoutingTable table) {
        ClientSession session = command.session;
        byte[][] words = new byte[command.request.arguments()][];
        Arrays.setAll(words, i -> ByteBufUtil.getBytes(command.request.argument(i)));
        session.awaitReplies();
        if (command.attempts == 1) {
            command.blockedAt = loop.nanoTime();
        } else if (session.hasInputEnded()) {
            session.end();
            command.pending.complete(Unpooled.EMPTY_BUFFER);
            return;
        }
        Node node = Redirects.node(command, table, planner.blockingNode(table, command.spec, command.request));
        List<byte[]> copied = replicated.keys(table, command.spec, command.request);
        long waited = command.attempts == 1 ? 0 : TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - command.blockedAt);
        byte[][] sent = waited == 0 ? words : BlockTimeout.shortened(command.spec.name(), words, waited);
        ByteBuf frame = waited == 0
                ? command.request.frame().retain()
                : RequestReader.request(ByteBufAllocator.DEFAULT, sent).frame();
        Wait wait = new Wait(command, words, frame, table, loop.pool().borrow(node, session.protocol()));
        if (!copied.isEmpty()) {
            wait.replicate =
                    replicated.defer(command.client, command.pending, table).add(wait.connection, copied)::start;
        }
        waits.put(command.client, wait);
        if (command.spec.name().equals("xread")) {
            StreamEnds.note(wait.connection, words, wait.keys);
        }
        Redirects.ask(command, table, wait.connection);
        wait.connection.send(wait.countedAs(command.spec.kind()));
        if (session.hasInputEnded()) {
            inputEnded(command.client);
        }
    }

    /** A client has closed its side, and may be gone. As at Redis, it gets an element that is there, but waits for none. */
    void inputEnded(RedisClient client) {
        Wait wait = waits.get(client);
        if (wait != null && !wait.recalled) {
            wait.recalled = true;
            // An element that comes meanwhile may be lost. So this begins as soon as the command is sent.
            CompletableFuture<?> unused = wait.connection
                    .connectNow()
                    .thenRun(() -> unblock(new ArrayList<>(List.of(wait)), FIRST_RETRY_NANOS));
        }
    }

    /** About how many bytes are kept for a client's command: its words, and its keys once more. */
    long bytes(RedisClient client) {
        Wait wait = waits.isEmpty() ? null : waits.get(client);
        return wait == null ? 0 : wait.keptBytes;
    }

    /** A client is gone, so its command must take no element. */
    void left(RedisClient client) {
        Wait wait = waits.remove(client);
        if (wait != null) {
            wait.connection.abort();
        }
    }

    void tableChanged(RoutingTable now) {
        if (now.isCluster()) {
            return; // its nodes redirect blocked commands
        }
        Map<Endpoint, List<Wait>> moved = new LinkedHashMap<>();
        for (Wait wait : waits.values()) {
            Node node = wait.connection.node();
            // Under replication a command must run under a version that it has entered.
            boolean needsName = (now.isMoving() || now.membership() != null) && wait.version < now.version();
            if (!wait.recalled
                    && (needsName
                            || !wait.keys.stream()
                                    .allMatch(key -> planner.serves(now, node, key, KeyPolicy.Use.STAY)))) {
                wait.recalled = true;
                moved.computeIfAbsent(Endpoint.of(node), endpoint -> new ArrayList<>())
                        .add(wait);
            }
        }
        moved.values().forEach(atNode -> unblock(atNode, FIRST_RETRY_NANOS));
    }

    /** Unblocks commands at one node. It tries again until all have ended, because some may not have arrived there yet, or the node may be busy. */
    private void unblock(List<Wait> moved, long retryNanos) {
        moved.removeIf(wait -> wait.ended || wait.connection.isClosed());
        if (moved.isEmpty()) {
            return;
        }
        Node node = moved.get(0).connection.node();
        boolean left = loop.shared(node).isEmpty();
        NodeConnection control = left ? loop.exclusive(node, RedisProtocol.CONTROL) : loop.to(node);
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (Wait wait : moved) {
            ConnectionId id = wait.connection.id();
            if (id != null) {
                wait.unblocking = InternalCommand.send(control, "CLIENT", "UNBLOCK", Long.toString(id.id()), "ERROR")
                        .whenComplete((done, problem) -> {
                            if (problem != null
                                    && !InternalCommand.Failed.of(problem)
                                            .error()
                                            .startsWith("BUSY ")) {
                                wait.connection.abort(); // an error is better than waiting for ever
                            }
                        });
                answers.add(wait.unblocking);
            } else if (wait.connection.isReady()) {
                wait.connection.abort();
            }
        }
        if (left) {
            control.close();
        }
        CompletableFuture<?> unused = Stages.all(answers)
                .whenComplete((done, problem) ->
                        loop.after(retryNanos, () -> unblock(moved, Math.min(2 * retryNanos, RETRY_NANOS))));
    }

    /** A command that waits at one node. */
    private final class Wait extends RelayedCall {
        private final Command command;
        /** With the timeout as the client sent it. */
        private final byte[][] words;

        private final List<byte[]> keys;
        private final NodeConnection connection;
        private final long keptBytes;

        /** Of the table that it was sent by. */
        private final long version;

        private final long generation;
        private final long sentAt = loop.nanoTime();

        /** Whether the node is asked to unblock it. */
        private boolean recalled;

        /** Is done when no UNBLOCK for it is on its way. */
        private CompletableFuture<?> unblocking = CompletableFuture.completedFuture(null);

        /** Copies its keys to their replicas. */
        private Runnable replicate = () -> {};

        private boolean ended;

        Wait(Command command, byte[][] words, ByteBuf frame, RoutingTable table, NodeConnection connection) {
            super(command.pending, frame, false);
            this.words = words;
            this.command = command;
            this.version = table.version();
            this.generation = table.generation();
            this.keys = planner.keysOf(command.spec, command.request);
            this.connection = connection;
            this.keptBytes = 2L * frame.readableBytes();
        }

        private boolean follows(Redirect redirect, long blockedNanos) {
            return redirects != null
                    && redirects.retry(command, redirect, connection.node(), blockedNanos, this::sendAgain);
        }

        private void sendAgain() {
            Request request = RequestReader.request(ByteBufAllocator.DEFAULT, words);
            command.request = request;
            retry.accept(command);
            request.release();
        }

        @Override
        protected long blocksNanos() {
            long millis = BlockTimeout.millis(command.spec.name(), words);
            return millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
        }

        @Override
        protected void answered(ByteBuf reply) {
            waits.remove(command.client);
            ended = true;
            Redirect redirect = redirects == null ? null : Redirect.in(reply);
            if (redirect != null && redirect.kind() == Redirect.Kind.AGAIN) {
                connection.close(); // a demoted primary closes it after UNBLOCKED
            }
            // A late UNBLOCK must not hit the connection's next user.
            CompletableFuture<?> free =
                    unblocking.whenComplete((done, problem) -> loop.pool().giveBack(connection));
            if (recalled
                    && RedisProtocol.isError(reply)
                    && reply.toString(StandardCharsets.UTF_8).startsWith("-UNBLOCKED")) {
                reply.release();
                CompletableFuture<?> unused = free.whenComplete((done, problem) -> sendAgain());
            } else if (redirect != null) {
                reply.release();
                if (!follows(redirect, loop.nanoTime() - sentAt)) {
                    command.pending.error(redirect.forClient());
                }
            } else {
                // A timeout has changed nothing, but it has read the keys.
                boolean quorumReads = loop.options().replication().reads() == ReplicationOptions.Reads.QUORUM;
                if ((quorumReads || !RedisProtocol.isNothing(reply)) && !RedisProtocol.isError(reply)) {
                    replicate.run();
                }
                super.answered(reply);
            }
        }

        @Override
        protected void failed(Failure failure) {
            waits.remove(command.client);
            connection.abort();
            if (failure.kind() == Failure.Kind.UNKNOWN) {
                replicate.run();
                super.failed(failure);
                return;
            }
            Redirect redirect = Redirect.after(failure, false);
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
