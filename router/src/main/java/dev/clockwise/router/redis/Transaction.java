package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.client.RelayedCall;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.protocol.Ask;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client's WATCH, MULTI and EXEC. They run at the node of the first key, on a borrowed connection. Commands before that
 * key wait here. If the connection breaks or a key moves before EXEC has left, nothing is done. Used in one event loop.
 */
final class Transaction {
    /** So many bytes of commands wait here at most. */
    private static final int MOST_EARLY = 1 << 20;

    /** About what remembering a key or a command costs beside its bytes. */
    private static final int KEY_OVERHEAD = 24;

    private final RedisClient client;
    private final Planner planner;

    /** Commands that came before the first key. */
    private final List<byte[]> early = new ArrayList<>();

    /** All keys that were watched or named, to see whether one moves. */
    private List<byte[]> keys = new ArrayList<>();

    private long bytes;

    /** The connection to the node, from the first key on. */
    private @Nullable NodeConnection pinned;

    /** Between MULTI and EXEC. */
    private boolean open;

    private boolean watching;

    /** HELLO has changed the protocol of the connection, so nobody else can use it. */
    private boolean switched;

    /** A script was queued. Its error can hold line ends, and then more bytes follow the reply to EXEC. */
    private boolean scripted;

    /** A command was refused, so EXEC will be refused too. */
    private boolean spoiled;

    /** A key has gone to another node. Nothing more is sent, and EXEC does nothing. */
    private boolean moved;

    /** The error of a command that did not reach the node. Those behind it get it too. */
    private String lost = "";

    Transaction(RedisClient client, Planner planner) {
        this.client = client;
        this.planner = planner;
    }

    boolean isOpen() {
        return open;
    }

    /** About how many bytes it holds. */
    long bytes() {
        return bytes;
    }

    /** A command was refused, so an open transaction cannot be executed. */
    void spoil() {
        spoiled |= open;
    }

    void tableChanged(RoutingTable now) {
        NodeConnection to = pinned;
        if (to != null && !keys.stream().allMatch(key -> planner.serves(now, to.node(), key, KeyPolicy.Use.STAY))) {
            moved = true;
            unpin();
        }
    }

    /** Serves a request that belongs to the transaction. The request stays the caller's. */
    void serve(RoutingTable table, CommandSpec spec, Request request, PendingReply pending) {
        if (open) {
            switch (spec.name()) {
                case "multi" -> pending.error("ERR MULTI calls can not be nested");
                case "watch" -> pending.error("ERR WATCH inside MULTI is not allowed");
                case "exec" -> exec(request, pending);
                case "discard" -> cancel(request, pending);
                default -> queue(table, spec, request, pending);
            }
        } else {
            switch (spec.name()) {
                case "multi" -> multi(pending);
                case "watch" -> watch(table, spec, request, pending);
                case "unwatch" -> cancel(request, pending);
                default -> pending.error("ERR " + spec.name().toUpperCase(Locale.ROOT) + " without MULTI");
            }
        }
    }

    private void multi(PendingReply pending) {
        open = true;
        if (pinned != null) {
            tell(pinned, Ask.frame("MULTI"));
        }
        answer(pending, "OK");
    }

    private void watch(RoutingTable table, CommandSpec spec, Request request, PendingReply pending) {
        NodeConnection to = moved ? null : pin(table, spec, request);
        watching = true;
        if (to == null) {
            answer(pending, "OK");
        } else {
            client.awaitReplies();
            forward(to, CommandKind.KEYLESS, request, pending, false);
        }
    }

    /** A command between MULTI and EXEC. */
    private void queue(RoutingTable table, CommandSpec spec, Request request, PendingReply pending) {
        if (!lost.isEmpty()) {
            throw new RefusedException(lost);
        }
        requireAllowed(spec, request);
        scripted |= spec.isScript();
        NodeConnection to = moved ? null : pin(table, spec, request);
        if (to != null) {
            forward(to, spec.kind(), request, pending, false);
            return;
        }
        if (!moved) {
            if (bytes + request.frame().readableBytes() > MOST_EARLY) {
                throw new RefusedException("ERR the commands of a transaction before its first key must have at most "
                        + MOST_EARLY + " bytes together: name a key first");
            }
            bytes += request.frame().readableBytes() + KEY_OVERHEAD;
            early.add(ByteBufUtil.getBytes(request.frame()));
        }
        answer(pending, "QUEUED");
    }

    /** A command must need only one node, and must not change the connection: other clients use it later. */
    private static void requireAllowed(CommandSpec spec, Request request) {
        if (spec.name().equals("select")) {
            LocalCommands.requireDatabaseZero(request);
        }
        boolean allowed = switch (spec.treatment()) {
            case KEYED, SPLIT, ANY, CHANNEL, BLOCKING -> true;
            default -> Set.of("ping", "echo", "time", "select", "unwatch").contains(spec.name());
        };
        if (!allowed) {
            throw new RefusedException("ERR command '" + spec.name() + "' is refused in a transaction: "
                    + spec.treatment().words() + ", and a transaction has one node");
        }
    }

    /** The connection for a command; null while no key was named. */
    private @Nullable NodeConnection pin(RoutingTable table, CommandSpec spec, Request request) {
        Node node = planner.transactionNode(table, spec, request, pinned == null ? null : pinned.node());
        if (node == null) {
            return null;
        }
        for (byte[] key : planner.keysOf(spec, request)) {
            keys.add(key);
            bytes += key.length + KEY_OVERHEAD;
        }
        return pinned == null ? begin(node) : pinned;
    }

    /** Borrows a connection, and sends what waited here. */
    private NodeConnection begin(Node node) {
        NodeConnection to = client.loop().pool().borrow(node, client.protocol());
        pinned = to;
        if (open) {
            tell(to, Ask.frame("MULTI"));
            early.forEach(frame -> tell(to, Unpooled.wrappedBuffer(frame)));
            early.clear();
        }
        return to;
    }

    private void exec(Request request, PendingReply pending) {
        try {
            if (spoiled) {
                pending.error(("EXECABORT Transaction discarded because of previous errors. " + lost).strip());
            } else if (moved && watching) {
                pending.complete(client.writing(RespWriter::nothingOfArray));
            } else if (moved) {
                pending.error(
                        "EXECABORT Transaction discarded because one of its keys moved to another node: nothing was done; send it again");
            } else if (pinned == null && early.isEmpty()) {
                pending.complete(client.writing(out -> out.array(0)));
            } else {
                finish(pinned == null ? begin(planner.anyNode()) : pinned, request, pending);
            }
        } finally {
            reset();
        }
    }

    /** DISCARD or UNWATCH. */
    private void cancel(Request request, PendingReply pending) {
        if (pinned == null) {
            answer(pending, "OK");
        } else {
            finish(pinned, request, pending);
        }
        reset();
    }

    /** Sends the last command. Its reply gives the connection back. */
    private void finish(NodeConnection to, Request request, PendingReply pending) {
        pinned = null;
        client.awaitReplies();
        forward(to, CommandKind.KEYLESS, request, pending, true);
    }

    /** Nothing is open or watched any more, and what is still queued is not done. */
    void reset() {
        unpin();
        open = false;
        watching = false;
        spoiled = false;
        moved = false;
        switched = false;
        scripted = false;
        lost = "";
        early.clear();
        keys = new ArrayList<>();
        bytes = 0;
    }

    /** Ends the transaction at the node, and gives the connection back. */
    private void unpin() {
        NodeConnection to = pinned;
        pinned = null;
        if (to != null) {
            boolean reusable = !switched;
            to.send(new OwnCall(
                    Ask.frame(open ? "DISCARD" : "UNWATCH"),
                    reply -> giveBack(to, reusable, reply),
                    failure -> to.abort()));
        }
    }

    private void giveBack(NodeConnection to, boolean reusable, ByteBuf lastReply) {
        if (to.protocol().isError(lastReply) || !reusable) {
            to.close();
        } else {
            client.loop().pool().giveBack(to);
        }
    }

    /** The client speaks another version of RESP from now on. The node that watches for it must do so too. */
    void speak(int version) {
        if (pinned != null) {
            switched = true;
            tell(pinned, Ask.frame("HELLO", Integer.toString(version)));
        }
    }

    /** Sends a command whose reply the client does not get. */
    private void tell(NodeConnection to, ByteBuf frame) {
        Call call = new OwnCall(
                frame,
                reply -> {
                    if (to.protocol().isError(reply) && open && pinned == to) {
                        spoil();
                        lost = reply.toString(StandardCharsets.UTF_8)
                                .substring(1)
                                .strip();
                    }
                },
                failure -> lose(to, failure));
        to.send(call.countedAs(CommandKind.KEYLESS));
    }

    private void forward(NodeConnection to, CommandKind kind, Request request, PendingReply pending, boolean last) {
        boolean reusable = !switched;
        boolean withScript = scripted;
        Call call = new RelayedCall(pending, request.frame().retainedDuplicate(), false) {
            @Override
            protected void answered(ByteBuf reply) {
                if (last) {
                    giveBack(to, reusable && !(withScript && mayHoldError(reply)), reply);
                }
                super.answered(reply);
            }

            @Override
            protected void failed(Failure failure) {
                lose(to, failure);
                super.failed(failure);
            }
        };
        client.send(to, call.countedAs(kind));
    }

    private static boolean mayHoldError(ByteBuf reply) {
        return ByteBufUtil.indexOf(Unpooled.wrappedBuffer(Ask.bytes("\r\n-")), reply.slice()) >= 0;
    }

    /** The node did not get a command. Those behind it must not be done without it. */
    private void lose(NodeConnection to, Failure failure) {
        if (open && pinned == to) {
            pinned = null;
            spoiled = true;
            lost = failure.error();
        }
        to.abort();
    }

    private void answer(PendingReply pending, String word) {
        pending.complete(client.writing(out -> out.simple(word)));
    }

    /** The client is gone. */
    void close() {
        early.clear();
        keys = new ArrayList<>();
        if (pinned != null) {
            pinned.abort();
        }
    }
}
