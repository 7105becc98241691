package dev.clockwise.router.node;

import dev.clockwise.wire.resp.RequestReader;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Sends a command of the router's own to a node, and parses the reply. Used in the connection's event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class InternalCommand {
    private InternalCommand() {}

    /** The node answered with an error, or not at all. The message is an error for a client. */
    public static final class Failed extends RuntimeException {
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

    /** The reply to words in UTF-8. It fails with {@link Failed}. */
    public static CompletableFuture<Value> send(NodeConnection connection, String... words) {
        return send(connection::send, frame(words));
    }

    /** The reply to words of any bytes. It fails with {@link Failed}. */
    public static CompletableFuture<Value> send(NodeConnection connection, byte[]... words) {
        return send(
                connection::send,
                RequestReader.request(ByteBufAllocator.DEFAULT, words).frame());
    }

    /** The reply to a frame, which this owns. It fails with {@link Failed}. */
    public static CompletableFuture<Value> send(Consumer<Call> connection, ByteBuf frame) {
        CompletableFuture<ByteBuf> reply = new CompletableFuture<>();
        CompletableFuture<Value> value = reply.thenApply(InternalCommand::parse);
        connection.accept(new OwnCall(
                frame, reply::complete, failure -> reply.completeExceptionally(new Failed(failure.error(), false))));
        return value;
    }

    private static Value parse(ByteBuf reply) {
        Value value = ValueParser.parse(reply);
        if (value instanceof Value.Error error) {
            throw new Failed(error.text(), true);
        }
        return value;
    }

    /** A command as a frame, which the caller owns. */
    public static ByteBuf frame(String... words) {
        return RequestReader.request(
                        ByteBufAllocator.DEFAULT,
                        Arrays.stream(words).map(InternalCommand::bytes).toArray(byte[][]::new))
                .frame();
    }

    /** A word in UTF-8. */
    public static byte[] bytes(String word) {
        return word.getBytes(StandardCharsets.UTF_8);
    }
}
