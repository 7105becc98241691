package dev.clockwise.router.replication;

import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.wire.resp.RequestReader;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A connection to one server. Used in its event loop. */
@FunctionalInterface
public interface Link {

    /** Sends a command. An error reply is a {@link Value.Error}. The result fails only if there is no reply. */
    CompletableFuture<Value> send(byte[]... words);

    /** Sends a command in words. An error reply fails the result with {@link StepException}. */
    default CompletableFuture<Value> ask(String... words) {
        return send(Stream.of(words).map(InternalCommand::bytes).toArray(byte[][]::new))
                .thenApply(StepException::unlessError);
    }

    /** The link over a router's connection. Its results fail with {@link StepException}. */
    static Link over(Consumer<Call> connection) {
        return words -> {
            CompletableFuture<Value> reply = new CompletableFuture<>();
            connection.accept(new OwnCall(
                    RequestReader.request(ByteBufAllocator.DEFAULT, words).frame(),
                    bytes -> reply.complete(ValueParser.parse(bytes)),
                    failure -> reply.completeExceptionally(
                            new StepException(StepException.Kind.UNANSWERED, failure.error()))));
            return reply;
        };
    }
}
