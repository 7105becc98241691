package dev.clockwise.router.internal.command.transaction;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.DedicatedConnection;
import dev.clockwise.router.internal.backend.QueuedCommand;
import dev.clockwise.router.internal.backend.Redirect;
import dev.clockwise.router.internal.backend.RedirectPolicy;
import dev.clockwise.router.internal.backend.TransactionPart;
import dev.clockwise.router.internal.client.RelayedCall;
import dev.clockwise.router.internal.command.scan.ElementScans;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.ErrorReply;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.spool.SpooledBuffer;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the result of a transaction on one node. For a dedicated connection, it also releases the connection and
 * follows redirects, which the backend does on shared connections. Confined to one event loop.
 */
final class ExecHandler {
    private final Command command;
    private final Node node;
    private final @Nullable DedicatedConnection connection;

    private RedirectPolicy redirects = RedirectPolicy.NONE;

    /** Sends the transaction again after a redirect; null if the transaction uses WATCH or cannot be redirected. */
    private @Nullable Runnable resend;

    /** Receives the reply instead of the client if the transaction is split; otherwise null. */
    private @Nullable Consumer<ByteBuf> partConsumer;

    /**
     * Whether the transaction contains a script. A script's error may contain line breaks, which leave extra bytes on
     * the connection and make it unsafe to reuse.
     */
    private boolean hasScript;

    private boolean readOnly = true;

    /** The indexes of HSCAN, SSCAN and ZSCAN among the queued commands. */
    private final BitSet scanIndexes = new BitSet(0);

    /** Creates a handler. A null {@code connection} selects the node's shared connection. */
    ExecHandler(Command exec, Node node, @Nullable DedicatedConnection connection) {
        this.command = exec;
        this.node = node;
        this.connection = connection;
    }

    /** Makes this handler follow redirects, and returns it. */
    ExecHandler followRedirects(RedirectPolicy policy, @Nullable Runnable resendAction) {
        redirects = policy;
        resend = resendAction;
        return this;
    }

    /** Passes the reply to a consumer instead of the client, and returns this handler. */
    ExecHandler replyTo(Consumer<ByteBuf> consumer) {
        partConsumer = consumer;
        return this;
    }

    /** Returns the commands and this handler in the form that a backend sends. */
    TransactionPart toPart(List<QueuedCommand> queued) {
        List<QueuedCommand> commands = new ArrayList<>(queued);
        for (int i = 0; i < commands.size(); i++) {
            QueuedCommand queuedCommand = commands.get(i);
            readOnly &= queuedCommand.spec().kind() == CommandKind.READ;
            hasScript |= queuedCommand.spec().isScript();
            if (queuedCommand.spec().routingMode() == RoutingMode.ELEMENT_SCAN) {
                scanIndexes.set(i);
                ByteBuf frame = ElementScans.withServerCursor(node, Unpooled.wrappedBuffer(queuedCommand.frame()));
                commands.set(i, queuedCommand.withFrame(frame));
            }
        }
        return new TransactionPart(node, connection, commands, this::newCall);
    }

    private Call newCall(ByteBuf frame) {
        return new RelayedCall(command.pending(), frame, readOnly && connection == null) {
            @Override
            protected void onReply(ByteBuf reply) {
                handleReply(reply);
            }

            @Override
            protected void onFailure(Failure failure) {
                handleFailure(failure);
            }

            /** Returns false for a part of a split transaction, because the other parts may have been sent. */
            @Override
            protected boolean isAbandoned() {
                return partConsumer == null && super.isAbandoned();
            }
        };
    }

    private void handleReply(ByteBuf reply) {
        if (connection != null && hasScript && mayContainError(reply)) {
            connection.close();
        } else if (connection != null) {
            connection.releaseAfter(reply);
        }
        Redirect redirect = redirects.parse(reply);
        if (redirect != null) {
            reply.release();
            if (!scheduleRetry(redirect)) {
                completeWithError(redirect.clientError(command).discardingTransaction());
            }
            return;
        }
        redirects.onTransactionAccepted(command.client());
        if (RedisProtocol.isExecAbort(reply)) {
            ErrorReply error = ErrorReply.decode(reply);
            reply.release();
            completeWithError(error); // does not wait for replication
        } else if (partConsumer != null) {
            partConsumer.accept(withClientCursors(reply));
        } else {
            command.pending().complete(withClientCursors(reply));
        }
    }

    private void handleFailure(Failure failure) {
        if (connection != null) {
            connection.abort();
        }
        if (!scheduleRetry(redirects.fromFailure(failure, false))) {
            completeWithError(
                    failure.kind() == Failure.Kind.UNKNOWN
                            ? failure.error()
                            : failure.error().discardingTransaction());
        }
    }

    private void completeWithError(ErrorReply error) {
        if (partConsumer == null) {
            command.pending().completeWithError(error);
        } else {
            partConsumer.accept(error.encode());
        }
    }

    /** Rewrites the scan cursors in a reply, taking ownership of the buffer. */
    private ByteBuf withClientCursors(ByteBuf reply) {
        if (scanIndexes.isEmpty()) {
            return reply;
        }
        try {
            return ElementScans.withClientCursor(command.client(), node, reply, scanIndexes);
        } catch (RuntimeException e) {
            return RouterError.UNEXPECTED_REPLY.encode();
        } finally {
            reply.release();
        }
    }

    private boolean scheduleRetry(@Nullable Redirect redirect) {
        if (redirect == null) {
            return false;
        }
        return resend == null
                ? redirects.scheduleClientRetry(
                        command.client(), redirect, node, () -> command.reply(RespWriter::nullArray))
                : redirects.scheduleRetry(command, redirect, node, 0, resend);
    }

    /** A spooled reply is not searched, which would take longer than opening a new connection. */
    private static boolean mayContainError(ByteBuf reply) {
        return SpooledBuffer.in(reply) != null
                || ByteBufUtil.indexOf(Unpooled.wrappedBuffer(RespConversions.toArgument("\r\n-")), reply.slice()) >= 0;
    }
}
