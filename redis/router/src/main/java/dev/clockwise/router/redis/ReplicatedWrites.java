package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.client.ReplyGate;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.replication.LargeKeys;
import dev.clockwise.router.replication.Replicator;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Makes the replies of one event loop's commands wait for their replicas, and answers WAIT. Used in that loop. */
final class ReplicatedWrites {

    /** Copies end much sooner. */
    private static final long MOST_WAIT_MILLIS = TimeUnit.DAYS.toMillis(1);

    private static final int KEYS_PER_PAGE = 1024;

    final Replicator replicator;

    final ReplicatedScripts scripts;
    private final Planner planner;
    private final boolean waitsForReplicas;

    ReplicatedWrites(FleetLoop loop, Planner planner, Replicator replicator, ReplicatedScripts scripts) {
        this.scripts = scripts;
        this.planner = planner;
        this.replicator = replicator;
        this.waitsForReplicas = loop.options().replication().acknowledge() == ReplicationOptions.Acknowledge.ALL;
    }

    /** The keys of a command that go to their replicas; none under a table without replication. It may refuse the command. */
    List<byte[]> keys(RoutingTable table, CommandSpec spec, Request request) {
        if (!planner.isCopied(table, spec)) {
            return List.of();
        }
        replicator.requireRoom();
        List<byte[]> keys = planner.keysOf(spec, request);
        if (spec.mayGrow() && !keys.isEmpty()) {
            LargeKeys large = replicator.largeKeys();
            for (int i = 1; request.frame().readableBytes() > large.limit() && i < request.arguments(); i++) {
                large.requireValue(
                        keys.get(spec.treatment() == Treatment.SPLIT ? (i - 1) / spec.step() : 0), request.length(i));
            }
            growingKeys(spec, keys).forEach(large::requireRoomToGrow);
            Holder full = replicator.fullReplica(Objects.requireNonNull(table.membership()), keys);
            if (full != null) {
                throw new RefusedException("OOM command not allowed when used memory > 'maxmemory' at " + full
                        + ", a replica of this key: nothing was sent; delete keys, or raise its maxmemory");
            }
        }
        return keys;
    }

    /** Returns the keys to which a command that may use memory adds. It only reads, shrinks or replaces the others. */
    private static List<byte[]> growingKeys(CommandSpec spec, List<byte[]> keys) {
        boolean targetIsSource = keys.stream().skip(1).anyMatch(key -> Arrays.equals(key, keys.get(0)));
        return switch (spec.name()) {
            case "lmove", "blmove", "rpoplpush", "brpoplpush" -> targetIsSource ? List.of() : keys.subList(1, 2);
            case "sunionstore", "zunionstore" -> targetIsSource ? keys.subList(0, 1) : List.of();
            case "pfmerge" -> keys.subList(0, 1);
            case "getset",
                    "restore",
                    "copy",
                    "bitop",
                    "sort",
                    "georadius",
                    "georadiusbymember",
                    "xgroup|create",
                    "xgroup|createconsumer" -> List.of();
            default -> spec.kind() == CommandKind.OVERWRITE || spec.name().endsWith("store") ? List.of() : keys;
        };
    }

    /** Returns the wrapped form of a script's request, which stays the caller's. */
    ReplicatedScripts.Rewritten wrap(Membership under, CommandSpec spec, Request request) {
        return scripts.rewrite(spec, request, replicator.fullReplica(under, planner.keysOf(spec, request)) != null);
    }

    /**
     * Like {@link #behind}, for a wrapped script. The reply also waits for the undeclared keys, which the caller must give
     * to the result once, even if there are none.
     */
    Consumer<List<byte[]>> behindScript(Command command, RoutingTable table, Node node, List<byte[]> keys) {
        Membership under = table.membership();
        if (under == null || !planner.isCopied(table, command.spec)) {
            return written -> {};
        }
        NodeConnection connection = command.client.to(node);
        Write write = new Write(
                command.client, command.pending, under, keys.size() + 1, command.spec.kind() == CommandKind.READ);
        keys.forEach(key -> replicator.copyBehind(connection, under, key, write));
        Replicator.Run run = replicator.enter(connection, under);
        return written -> {
            write.copyInPages(scripts.copyable(table, node, written).stream()
                    .map(key -> new DeferredKey(run, key))
                    .iterator());
            write.copied(under.section().tolerated());
        };
    }

    /** Call it just before a command with these keys is sent to one node, on the shared connection. */
    void behind(Command command, RoutingTable table, Node node, List<byte[]> keys) {
        behind(command, table, key -> node, keys);
    }

    /** The same for a command whose key of each index goes to its own node. */
    void behind(Command command, RoutingTable table, IntFunction<Node> nodes, List<byte[]> keys) {
        Membership under = table.membership();
        if (under != null && !keys.isEmpty()) {
            Write write = new Write(
                    command.client, command.pending, under, keys.size(), command.spec.kind() == CommandKind.READ);
            for (int i = 0; i < keys.size(); i++) {
                replicator.copyBehind(command.client.to(nodes.apply(i)), under, keys.get(i), write);
            }
        }
    }

    /** A key that is copied after its command has its reply. */
    private record DeferredKey(
            Replicator.Run run,
            @SuppressWarnings("ArrayRecordComponent") byte[] key) {}

    /** The copies of one reply whose commands run on connections of their own. It does nothing without replication. */
    final class DeferredCopies {
        final RoutingTable table;
        private final RedisClient client;
        private final PendingReply pending;
        private final Map<NodeConnection, Replicator.Run> runs = new HashMap<>();
        private final List<DeferredKey> copies = new ArrayList<>();

        private DeferredCopies(RedisClient client, PendingReply pending, RoutingTable table) {
            this.client = client;
            this.pending = pending;
            this.table = table;
        }

        /** Adds keys. The first call for a connection must come before its commands are sent, even without keys. */
        DeferredCopies add(NodeConnection connection, List<byte[]> keys) {
            Membership under = table.membership();
            if (under != null) {
                Replicator.Run run = runs.computeIfAbsent(connection, unused -> replicator.enter(connection, under));
                keys.forEach(key -> copies.add(new DeferredKey(run, key)));
            }
            return this;
        }

        /** Starts the copies. Call it when the commands may have been carried out, before the client gets its reply. */
        void start() {
            Membership under = table.membership();
            if (under != null && !copies.isEmpty()) {
                new Write(client, pending, under, 0, false).copyInPages(copies.iterator());
            }
        }
    }

    DeferredCopies defer(RedisClient client, PendingReply pending, RoutingTable table) {
        return new DeferredCopies(client, pending, table);
    }

    /** WAIT: the number of in-sync replicas that have all of the client's writes. It does not wait for replicas that are out of sync. */
    void serveWait(Command command) {
        long timeout = number(command.request, 2);
        long wanted = number(command.request, 1);
        if (timeout < 0) {
            throw new RefusedException("ERR timeout is negative");
        }
        Receipts receipts = command.client.receipts;
        FleetLoop loop = command.session.loop();
        if (!receipts.hasOpenWrites() || wanted <= 0) {
            answer(
                    command,
                    receipts.hasOpenWrites() ? 0 : receipts.report(loop.table().membership()));
            return;
        }
        command.session.awaitReplies();
        Future<?> timer = loop.loop()
                .schedule(
                        () -> {
                            receipts.whenSettled(null);
                            answer(command, 0);
                        },
                        timeout == 0 ? MOST_WAIT_MILLIS : Math.min(timeout, MOST_WAIT_MILLIS),
                        TimeUnit.MILLISECONDS);
        receipts.whenSettled(() -> {
            timer.cancel(false);
            loop.loop()
                    .execute(() -> answer(command, receipts.report(loop.table().membership())));
        });
    }

    private static void answer(Command command, int replicas) {
        command.answer(out -> out.integer(replicas));
    }

    private static long number(Request request, int argument) {
        try {
            return Long.parseLong(request.argument(argument).toString(StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            throw new RefusedException("ERR value is not an integer or out of range");
        }
    }

    /** One command, until all its keys are copied. */
    private final class Write implements Replicator.Waiter {

        private final Receipts receipts;
        private final @Nullable ReplyGate gate;
        private final boolean read;
        private int open;
        private int replicas = Integer.MAX_VALUE;
        private @Nullable String error;
        private Iterator<DeferredKey> remaining = Collections.emptyIterator();

        Write(RedisClient client, PendingReply pending, Membership under, int keys, boolean read) {
            this.receipts = client.receipts;
            this.read = read;
            this.open = keys;
            // A router that falls behind makes the clients wait, whatever they were promised.
            this.gate = read || waitsForReplicas || !replicator.hasSpareRoom() ? pending.gate() : null;
            if (!read) {
                receipts.opened(under.version());
            }
        }

        /** Adds keys. A script can write any number, so only one page of them is copied at a time. */
        void copyInPages(Iterator<DeferredKey> keys) {
            remaining = keys;
            for (int i = 0; i < KEYS_PER_PAGE && keys.hasNext(); i++) {
                DeferredKey next = keys.next();
                open++;
                replicator.copyAfter(next.run(), next.key(), this);
            }
        }

        @Override
        public void copied(int inSync) {
            replicas = Math.min(replicas, inSync);
            if (--open == 0) {
                copyInPages(remaining);
            }
            if (open > 0) {
                return;
            }
            if (!read) {
                receipts.closed(error == null ? replicas : -1, error != null && gate == null);
            }
            if (gate != null) {
                gate.open(error);
            }
        }

        @Override
        public void failed(String why) {
            error = read
                    ? "TRYAGAIN the replicas did not confirm this read (" + why + "): read again"
                    : Failure.Kind.UNKNOWN.code()
                            + " the command may have been done, but the replicas did not confirm it (" + why
                            + "): read the key before you send it again";
            copied(0);
        }
    }
}
