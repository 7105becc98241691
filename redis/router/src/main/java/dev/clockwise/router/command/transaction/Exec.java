package dev.clockwise.router.command.transaction;

import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.DedicatedConnection;
import dev.clockwise.router.backend.QueuedCommand;
import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.backend.RedirectPolicy;
import dev.clockwise.router.backend.TransactionPart;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.client.RelayedCall;
import dev.clockwise.router.command.scan.ElementScans;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A transaction on its way to a node, from MULTI to EXEC. The reply gives the connection back. Used in one event loop. */
final class Exec extends RelayedCall {
    static final String DISCARDED = "EXECABORT Transaction discarded because of previous errors.";

    private final ClientContext client;
    private final RedirectPolicy redirects;
    private final DedicatedConnection to;
    private final Command command;
    private final PendingReply pending;

    /** The error of a script can hold line ends, and then more bytes follow the reply. */
    private boolean scripted;

    /** The places of HSCAN, SSCAN and ZSCAN among the commands. */
    private final BitSet scans = new BitSet(0);

    /** The first error of a command before it. The client received QUEUED, so it hears of the error now. */
    private String cause = "";

    /** Whether the node has accepted MULTI. Else it has taken each command by itself. */
    private boolean begun;

    /** Sends the transaction again after a redirect; null if it was watched or cannot be redirected. */
    private final @Nullable Runnable again;

    /** Takes the reply in place of the client, if the transaction is split. */
    private final @Nullable Consumer<ByteBuf> part;

    private Exec(
            Command command,
            DedicatedConnection to,
            RedirectPolicy redirects,
            @Nullable Runnable again,
            @Nullable Consumer<ByteBuf> part) {
        super(command.pending(), OwnCall.encode("EXEC"), false);
        this.client = command.client();
        this.redirects = redirects;
        this.to = to;
        this.command = command;
        this.pending = command.pending();
        this.again = again;
        this.part = part;
    }

    /** Returns the EXEC of a transaction at one node. */
    static Exec whole(Command command, DedicatedConnection to, RedirectPolicy redirects, @Nullable Runnable again) {
        return new Exec(command, to, redirects, again, null);
    }

    /** Returns one EXEC of a split transaction, which is never sent again. */
    static Exec split(Command command, DedicatedConnection to, Consumer<ByteBuf> onReply) {
        return new Exec(command, to, RedirectPolicy.NONE, null, onReply);
    }

    /** Returns the commands and this EXEC in the form that a backend sends. */
    TransactionPart toPart(List<QueuedCommand> queued) {
        List<QueuedCommand> commands = new ArrayList<>(queued);
        for (int i = 0; i < commands.size(); i++) {
            QueuedCommand each = commands.get(i);
            scripted |= each.spec().isScript();
            if (each.spec().treatment() == Treatment.ELEMENT_SCAN) {
                scans.set(i);
                ByteBuf frame = ElementScans.forServer(to.node(), Unpooled.wrappedBuffer(each.frame()));
                commands.set(i, QueuedCommand.of(frame, each.spec(), each.keys()));
            }
        }
        return new TransactionPart(to, commands, this::queueCall, this);
    }

    private void end(String error) {
        if (part == null) {
            pending.error(error);
        } else {
            part.accept(client.session().error(error));
        }
    }

    private Call queueCall(ByteBuf frame) {
        return new OwnCall(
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
    }

    private void note(String error) {
        cause = cause.isEmpty() ? error : cause;
    }

    @Override
    protected void answered(ByteBuf reply) {
        if (scripted && mayHoldError(reply)) {
            to.close();
        } else {
            to.releaseAfter(reply);
        }
        if (!begun) {
            reply.release();
            end(Failure.Kind.UNKNOWN.code() + " node " + to.node().quotedId() + " refused MULTI (" + cause
                    + "), so the commands may have been done one by one: allow MULTI there");
        } else if (isRedirected(reply)) {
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

    /** Handles the reply if the node has redirected EXEC or a command before it. Then nothing was done. */
    private boolean isRedirected(ByteBuf reply) {
        Redirect redirect = cause.isEmpty() ? redirects.parse(reply) : redirects.parse(cause);
        if (redirect == null || !RedisProtocol.isError(reply)) {
            redirects.onTransactionAccepted(client);
            return false;
        }
        if (!follows(redirect)) {
            pending.error(DISCARDED + " " + redirect.forClient());
        }
        return true;
    }

    private boolean follows(@Nullable Redirect redirect) {
        if (redirect == null) {
            return false;
        }
        return again == null
                ? redirects.scheduleClientRetry(
                        client, redirect, to.node(), () -> command.answer(RespWriter::nothingOfArray))
                : redirects.scheduleRetry(command, redirect, to.node(), 0, again);
    }

    @Override
    protected void failed(Failure failure) {
        to.abort();
        if (follows(redirects.after(failure, false))) {
            return;
        }
        note(failure.error());
        end(failure.kind() == Failure.Kind.UNKNOWN ? failure.error() : DISCARDED + " " + cause);
    }

    private static boolean mayHoldError(ByteBuf reply) {
        return ByteBufUtil.indexOf(Unpooled.wrappedBuffer(Words.word("\r\n-")), reply.slice()) >= 0;
    }
}
