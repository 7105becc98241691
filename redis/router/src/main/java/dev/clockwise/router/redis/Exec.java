package dev.clockwise.router.redis;

import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.client.RelayedCall;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.redis.Transaction.Queued;
import dev.clockwise.router.route.Redirect;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A transaction on its way to a node, from MULTI to EXEC. The reply gives the connection back. Used in one event loop. */
final class Exec extends RelayedCall {
    static final String DISCARDED = "EXECABORT Transaction discarded because of previous errors.";

    private final RedisClient client;
    private final @Nullable Redirects redirects;
    private final NodeConnection to;
    private final Command command;
    private final PendingReply pending;
    private final ReplicatedWrites replicated;
    private final ReplicatedWrites.DeferredCopies copies;
    private final boolean reusable;

    /** The error of a script can hold line ends, and then more bytes follow the reply. */
    private boolean scripted;

    /** The places of HSCAN, SSCAN and ZSCAN among the commands. */
    private final BitSet scans = new BitSet(0);

    /** The first error of a command before it. The client received QUEUED, so it hears of the error now. */
    private String cause = "";

    /** Whether the node has accepted MULTI. Else it has taken each command by itself. */
    private boolean begun;

    /** Sends the transaction again after a redirect; null if it was watched, or without a cluster. */
    @Nullable
    Runnable again;

    /** Takes the reply in place of the client, if the transaction is split. */
    @Nullable
    Consumer<ByteBuf> part;

    Exec(
            RedisClient client,
            CommandExecutor executor,
            NodeConnection to,
            Command command,
            ReplicatedWrites.DeferredCopies copies,
            boolean reusable) {
        super(command.pending, InternalCommand.frame("EXEC"), false);
        this.client = client;
        this.redirects = executor.redirects;
        this.to = to;
        this.command = command;
        this.pending = command.pending;
        this.replicated = executor.replicated;
        this.copies = copies;
        this.reusable = reusable;
    }

    /** Sends MULTI, the commands, and this EXEC. */
    void sendBehind(List<Queued> commands) {
        sendBefore(InternalCommand.frame("MULTI"), CommandKind.KEYLESS);
        for (int i = 0; i < commands.size(); i++) {
            Queued each = commands.get(i);
            scripted |= each.spec().isScript();
            ByteBuf frame = Unpooled.wrappedBuffer(each.frame());
            if (each.spec().treatment() == Treatment.ELEMENT_SCAN) {
                scans.set(i);
                frame = ElementScans.forServer(to.node(), frame);
            } else if (ReplicatedScripts.isWrapped(copies.table, each.spec())) {
                Request request = each.request();
                frame = replicated
                        .wrap(Objects.requireNonNull(copies.table.membership()), each.spec(), request)
                        .frame();
                request.release();
            }
            sendBefore(frame, each.spec().kind());
        }
        client.session().send(to, countedAs(CommandKind.KEYLESS));
    }

    private void end(String error) {
        if (part == null) {
            pending.error(error);
        } else {
            part.accept(client.session().error(error));
        }
    }

    private void sendBefore(ByteBuf frame, CommandKind kind) {
        Call call = new OwnCall(
                frame,
                reply -> {
                    if (RedisProtocol.isError(reply)) {
                        note(Failure.shown(
                                reply.toString(StandardCharsets.UTF_8).substring(1)));
                    }
                    begun |= cause.isEmpty();
                },
                failure -> {
                    note(failure.error());
                    if (!to.isClosed()) {
                        to.abort(); // the others must not be done without it
                    }
                });
        to.send(call.countedAs(kind));
    }

    private void note(String error) {
        cause = cause.isEmpty() ? error : cause;
    }

    @Override
    protected void answered(ByteBuf arrived) {
        ByteBuf reply = scripted && copies.table.membership() != null ? unwrapped(arrived) : arrived;
        if (!(begun && RedisProtocol.isNothing(reply))) {
            startCopies();
        }
        giveBack(client, to, reusable && !(scripted && mayHoldError(reply)), reply);
        if (!begun) {
            reply.release();
            end(Failure.Kind.UNKNOWN.code() + " node " + to.node().quotedId() + " refused MULTI (" + cause
                    + "), so the commands may have been done one by one: allow MULTI there");
        } else if (redirects != null && isRedirected(reply)) {
            reply.release();
        } else if (!cause.isEmpty() && reply.toString(StandardCharsets.UTF_8).startsWith("-" + DISCARDED)) {
            reply.release();
            end(DISCARDED + " " + cause);
        } else if (part != null) {
            part.accept(marked(reply));
        } else if (scans.isEmpty()) {
            super.answered(reply);
        } else {
            pending.complete(() -> ElementScans.forClient(client, to.node(), reply, scans));
            reply.release();
        }
    }

    private ByteBuf unwrapped(ByteBuf arrived) {
        List<byte[]> written = new ArrayList<>();
        ByteBuf reply = replicated.scripts.unwrap(client, arrived, true, written);
        copies.add(to, replicated.scripts.copyable(copies.table, to.node(), written));
        return reply;
    }

    /** A split transaction starts its copies when all parts have ended. */
    private void startCopies() {
        if (part == null) {
            copies.start();
        }
    }

    /** The reply with the router's cursors. It takes the node's reply. */
    private ByteBuf marked(ByteBuf reply) {
        try {
            return scans.isEmpty() ? reply.retain() : ElementScans.forClient(client, to.node(), reply, scans);
        } catch (RuntimeException e) {
            return client.session().error(PendingReply.NO_SUCH_REPLY);
        } finally {
            reply.release();
        }
    }

    /** Handles the reply if a cluster has redirected EXEC or a command before it. Then nothing was done. */
    private boolean isRedirected(ByteBuf reply) {
        Redirect redirect = cause.isEmpty() ? Redirect.in(reply) : Redirect.in(cause);
        if (redirect == null || !RedisProtocol.isError(reply)) {
            client.transaction.refusals = null;
            return false;
        }
        if (!follows(redirect)) {
            pending.error(DISCARDED + " " + redirect.forClient());
        }
        return true;
    }

    private boolean follows(@Nullable Redirect redirect) {
        if (redirect == null || redirects == null) {
            return false;
        }
        return again == null
                ? client.transaction.letClientRetry(
                        redirect, to.node(), () -> command.answer(RespWriter::nothingOfArray))
                : redirects.retry(command, redirect, to.node(), 0, again);
    }

    @Override
    protected void failed(Failure failure) {
        to.abort();
        if (failure.kind() == Failure.Kind.UNKNOWN) {
            startCopies();
        } else if (follows(Redirect.after(failure, false))) {
            return;
        }
        note(failure.error());
        end(failure.kind() == Failure.Kind.UNKNOWN ? failure.error() : DISCARDED + " " + cause);
    }

    private static boolean mayHoldError(ByteBuf reply) {
        return ByteBufUtil.indexOf(Unpooled.wrappedBuffer(InternalCommand.bytes("\r\n-")), reply.slice()) >= 0;
    }

    /** Returns a borrowed connection to the pool, or closes it if its state is unknown. */
    static void giveBack(RedisClient client, NodeConnection to, boolean reusable, ByteBuf lastReply) {
        if (RedisProtocol.isError(lastReply) || !reusable) {
            to.close();
        } else {
            client.session().loop().pool().giveBack(to);
        }
    }
}
