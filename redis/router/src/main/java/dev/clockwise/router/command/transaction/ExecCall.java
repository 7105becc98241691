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
import dev.clockwise.router.node.InternalCall;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.command.RoutingMode;
import dev.clockwise.wire.reply.RespConversions;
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

/**
 * The EXEC of a transaction on one node. Releases the dedicated connection when the reply arrives. Confined to one
 * event loop.
 */
final class ExecCall extends RelayedCall {
    static final String DISCARDED_ERROR = "EXECABORT Transaction discarded because of previous errors.";

    private final ClientContext client;
    private final RedirectPolicy redirects;
    private final DedicatedConnection connection;
    private final Command command;
    private final PendingReply pending;

    /**
     * Whether the transaction contains a script. A script's error may contain line breaks, which leave extra bytes on
     * the connection and make it unsafe to reuse.
     */
    private boolean hasScript;

    /** The indexes of HSCAN, SSCAN and ZSCAN among the queued commands. */
    private final BitSet scanIndexes = new BitSet(0);

    /**
     * The first error that the node returned while queuing. The router has already replied QUEUED, so it reports the
     * error at EXEC.
     */
    private String firstError = "";

    /** Whether the node accepted MULTI. If not, it executed the commands individually. */
    private boolean multiAccepted;

    /** Sends the transaction again after a redirect; null if the transaction uses WATCH or cannot be redirected. */
    private final @Nullable Runnable resend;

    /** Receives the reply instead of the client if the transaction is split; otherwise null. */
    private final @Nullable Consumer<ByteBuf> partConsumer;

    private ExecCall(
            Command command,
            DedicatedConnection connection,
            RedirectPolicy redirects,
            @Nullable Runnable resend,
            @Nullable Consumer<ByteBuf> partConsumer) {
        super(command.pending(), InternalCall.encode("EXEC"), false);
        this.client = command.client();
        this.redirects = redirects;
        this.connection = connection;
        this.command = command;
        this.pending = command.pending();
        this.resend = resend;
        this.partConsumer = partConsumer;
    }

    /** Creates the EXEC call for a transaction that runs on one node. */
    static ExecCall forSingleNode(
            Command command, DedicatedConnection connection, RedirectPolicy redirects, @Nullable Runnable resend) {
        return new ExecCall(command, connection, redirects, resend, null);
    }

    /** Creates the EXEC call for one part of a split transaction. Such a call is never retried. */
    static ExecCall forSplitPart(Command command, DedicatedConnection connection, Consumer<ByteBuf> onReply) {
        return new ExecCall(command, connection, RedirectPolicy.NONE, null, onReply);
    }

    /** Returns the commands and this EXEC in the form that a backend sends. */
    TransactionPart toPart(List<QueuedCommand> queued) {
        List<QueuedCommand> commands = new ArrayList<>(queued);
        for (int i = 0; i < commands.size(); i++) {
            QueuedCommand queuedCommand = commands.get(i);
            hasScript |= queuedCommand.spec().isScript();
            if (queuedCommand.spec().routingMode() == RoutingMode.ELEMENT_SCAN) {
                scanIndexes.set(i);
                ByteBuf frame =
                        ElementScans.withServerCursor(connection.node(), Unpooled.wrappedBuffer(queuedCommand.frame()));
                commands.set(i, QueuedCommand.of(frame, queuedCommand.spec(), queuedCommand.keys()));
            }
        }
        return new TransactionPart(connection, commands, this::queueCall, this);
    }

    private void completeWithError(String error) {
        if (partConsumer == null) {
            pending.completeWithError(error);
        } else {
            partConsumer.accept(client.session().encodeError(error));
        }
    }

    private Call queueCall(ByteBuf frame) {
        return new InternalCall(
                frame,
                reply -> {
                    if (RedisProtocol.isError(reply)) {
                        recordError(Failure.sanitize(
                                reply.toString(StandardCharsets.UTF_8).substring(1)));
                    }
                    multiAccepted |= firstError.isEmpty();
                },
                failure -> {
                    recordError(failure.error());
                    if (!connection.isClosed()) {
                        connection.abort(); // prevents the remaining commands from executing without this one
                    }
                });
    }

    private void recordError(String error) {
        firstError = firstError.isEmpty() ? error : firstError;
    }

    @Override
    protected void onReply(ByteBuf reply) {
        if (hasScript && mayContainError(reply)) {
            connection.close();
        } else {
            connection.releaseAfter(reply);
        }
        if (!multiAccepted) {
            reply.release();
            completeWithError(Failure.Kind.UNKNOWN.code() + " node "
                    + connection.node().quotedId() + " rejected MULTI (" + firstError
                    + "), so the commands may have been executed individually: allow MULTI on that node");
        } else if (handleRedirect(reply)) {
            reply.release();
        } else if (!firstError.isEmpty()
                && reply.toString(StandardCharsets.UTF_8).startsWith("-" + DISCARDED_ERROR)) {
            reply.release();
            completeWithError(DISCARDED_ERROR + " " + firstError);
        } else if (partConsumer != null) {
            partConsumer.accept(withClientCursors(reply));
        } else if (scanIndexes.isEmpty()) {
            super.onReply(reply);
        } else {
            pending.complete(() -> ElementScans.withClientCursor(client, connection.node(), reply, scanIndexes));
            reply.release();
        }
    }

    /** Rewrites the scan cursors in a reply, taking ownership of the buffer. */
    private ByteBuf withClientCursors(ByteBuf reply) {
        try {
            return scanIndexes.isEmpty()
                    ? reply.retain()
                    : ElementScans.withClientCursor(client, connection.node(), reply, scanIndexes);
        } catch (RuntimeException e) {
            return client.session().encodeError(PendingReply.UNEXPECTED_REPLY_ERROR);
        } finally {
            reply.release();
        }
    }

    /**
     * Handles a redirect of EXEC or of a queued command, in which case nothing was executed. Returns whether the
     * transaction was redirected.
     */
    private boolean handleRedirect(ByteBuf reply) {
        Redirect redirect = firstError.isEmpty() ? redirects.parse(reply) : redirects.parse(firstError);
        if (redirect == null || !RedisProtocol.isError(reply)) {
            redirects.onTransactionAccepted(client);
            return false;
        }
        if (!scheduleRetry(redirect)) {
            pending.completeWithError(DISCARDED_ERROR + " " + redirect.clientError());
        }
        return true;
    }

    private boolean scheduleRetry(@Nullable Redirect redirect) {
        if (redirect == null) {
            return false;
        }
        return resend == null
                ? redirects.scheduleClientRetry(
                        client, redirect, connection.node(), () -> command.reply(RespWriter::nullArray))
                : redirects.scheduleRetry(command, redirect, connection.node(), 0, resend);
    }

    @Override
    protected void onFailure(Failure failure) {
        connection.abort();
        if (scheduleRetry(redirects.fromFailure(failure, false))) {
            return;
        }
        recordError(failure.error());
        completeWithError(
                failure.kind() == Failure.Kind.UNKNOWN ? failure.error() : DISCARDED_ERROR + " " + firstError);
    }

    private static boolean mayContainError(ByteBuf reply) {
        return ByteBufUtil.indexOf(Unpooled.wrappedBuffer(RespConversions.toArgument("\r\n-")), reply.slice()) >= 0;
    }
}
