package dev.clockwise.router.node;

import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.RequestReader;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The asynchronous Redis client for commands that Clockwise itself issues. A command is never sent twice.
 *
 * @hidden internal
 */
// Error Prone does not know @hidden on types, and the reply types are as internal as this one.
@SuppressWarnings({"InvalidBlockTag", "exports"})
@FunctionalInterface
public interface NodeClient {
    /** Returns a client for use in the connection's event loop. Its results fail with {@link Failed}. */
    static NodeClient over(NodeConnection connection) {
        return over(connection::send);
    }

    /** Returns a client over anything that sends calls, such as a handshake. */
    static NodeClient over(Consumer<Call> connection) {
        return over(connection, failure -> new Failed(failure.error(), false));
    }

    /** Returns a client that uses {@code unanswered} to create the exception for a command without a reply. */
    static NodeClient over(Consumer<Call> connection, Function<Failure, RuntimeException> unanswered) {
        return words -> {
            CompletableFuture<ByteBuf> reply = new CompletableFuture<>();
            CompletableFuture<Value> value = reply.thenApply(ValueParser::parse);
            connection.accept(new OwnCall(
                    RequestReader.request(ByteBufAllocator.DEFAULT, words).frame(),
                    reply::complete,
                    failure -> value.completeExceptionally(unanswered.apply(failure))));
            return value;
        };
    }

    /** Sends a command. An error reply is returned as a {@link Value.Error}; the result fails only if there is no reply. */
    CompletableFuture<Value> send(byte[]... words);

    /** Returns the exception for an error reply. */
    default RuntimeException refusal(String command, String error) {
        return new Failed(error, true);
    }

    /** Sends a command that {@code Words.command} encodes. An error reply fails the result with its {@link #refusal}. */
    default CompletableFuture<Value> ask(Object... parts) {
        return ask(Words.command(parts));
    }

    /** Sends an encoded command. An error reply fails the result with its {@link #refusal}. */
    default CompletableFuture<Value> ask(byte[][] words) {
        byte[] name = words[0];
        return send(words).thenApply(reply -> {
            if (reply instanceof Value.Error error) {
                throw refusal(new String(name, StandardCharsets.UTF_8), error.text());
            }
            return reply;
        });
    }

    /** Returns a section of {@code INFO}. */
    default CompletableFuture<InfoReply> info(String section) {
        return ask("INFO", section).thenApply(reply -> InfoReply.parse(reply.toString()));
    }

    /** Returns the connections that {@code CLIENT LIST} reports with the given arguments. */
    default CompletableFuture<List<ClientEntry>> clients(String... filter) {
        return ask("CLIENT", "LIST", List.of(filter)).thenApply(reply -> ClientEntry.parseList(reply.toString()));
    }

    /** The node answered with an error, or not at all. The message is an error for a client. */
    final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final boolean answered;

        private Failed(String error, boolean answered) {
            super(error, null, false, false);
            this.answered = answered;
        }

        /** The failure behind the problem of a stage. */
        public static Failed of(Throwable problem) {
            Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
            return cause instanceof Failed failed
                    ? failed
                    : new Failed("ERR " + Failure.shown(String.valueOf(cause)), true);
        }

        /** The error, with its code as the first word. */
        public String error() {
            return String.valueOf(getMessage());
        }

        /** Whether the node itself gave the error. */
        public boolean wasAnswered() {
            return answered;
        }
    }
}
