package dev.clockwise.router.connection;

import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.reply.RespConversions;
import dev.clockwise.wire.resp.RequestReader;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The asynchronous Redis client for commands that Clockwise itself issues. A command is never sent twice. */
// Error Prone does not know @hidden on types, and the reply types are as internal as this one.
@FunctionalInterface
public interface NodeClient {
    /** Returns a client for use in the connection's event loop. Its results fail with {@link CommandFailure}. */
    static NodeClient over(NodeConnection connection) {
        return over(connection::send);
    }

    /** Returns a client over anything that sends calls, such as a handshake. */
    static NodeClient over(Consumer<Call> connection) {
        return over(connection, failure -> new CommandFailure(failure.error(), failure));
    }

    /** Returns a client that uses {@code exceptionFactory} to create the exception for a command without a reply. */
    static NodeClient over(Consumer<Call> connection, Function<Failure, RuntimeException> exceptionFactory) {
        return arguments -> {
            CompletableFuture<ByteBuf> reply = new CompletableFuture<>();
            CompletableFuture<Value> value = reply.thenApply(ValueParser::parse);
            connection.accept(new InternalCall(
                    RequestReader.encodeRequest(ByteBufAllocator.DEFAULT, arguments)
                            .frame(),
                    reply::complete,
                    failure -> value.completeExceptionally(exceptionFactory.apply(failure))));
            return value;
        };
    }

    /** Sends a command. An error reply is returned as a {@link Value.Error}; the result fails only if there is no reply. */
    CompletableFuture<Value> send(byte[]... arguments);

    /** Returns the exception for an error reply. */
    default RuntimeException toException(String command, String errorReply) {
        return new CommandFailure(errorReply, null);
    }

    /**
     * Encodes a command with {@code RespConversions.command} and sends it. An error reply fails the future with the
     * exception from {@link #toException}.
     */
    default CompletableFuture<Value> execute(Object... parts) {
        return execute(RespConversions.command(parts));
    }

    /** Sends an encoded command. An error reply fails the future with the exception from {@link #toException}. */
    default CompletableFuture<Value> execute(byte[][] arguments) {
        byte[] name = arguments[0];
        return send(arguments).thenApply(reply -> {
            if (reply instanceof Value.Error error) {
                throw toException(new String(name, StandardCharsets.UTF_8), error.text());
            }
            return reply;
        });
    }

    /** Returns a section of {@code INFO}. */
    default CompletableFuture<InfoReply> info(String section) {
        return execute("INFO", section).thenApply(reply -> InfoReply.parse(reply.toString()));
    }

    /** Returns the connections that {@code CLIENT LIST} reports with the given arguments. */
    default CompletableFuture<List<ClientEntry>> clients(String... filter) {
        return execute("CLIENT", "LIST", List.of(filter)).thenApply(reply -> ClientEntry.parseList(reply.toString()));
    }

    /** Thrown if the node replied with an error or did not reply. The message is a valid Redis error. */
    final class CommandFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient @Nullable Failure failure;

        private CommandFailure(String error, @Nullable Failure failure) {
            super(error, null, false, false);
            this.failure = failure;
        }

        /** Unwraps or converts the exception of a failed future. */
        public static CommandFailure of(Throwable throwable) {
            Throwable cause = throwable instanceof CompletionException ? throwable.getCause() : throwable;
            return cause instanceof CommandFailure failed
                    ? failed
                    : new CommandFailure("ERR " + Failure.sanitize(String.valueOf(cause)), null);
        }

        /** Returns the error, starting with its prefix. */
        public String error() {
            return String.valueOf(getMessage());
        }

        /** Returns whether the error is a reply from the node, as opposed to a connection failure. */
        public boolean isErrorReply() {
            return failure == null;
        }

        public Optional<DisconnectReason> disconnectReason() {
            return Optional.ofNullable(failure).map(Failure::cause);
        }
    }
}
