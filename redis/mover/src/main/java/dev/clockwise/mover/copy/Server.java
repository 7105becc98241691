package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.repeatWhile;
import static dev.clockwise.wire.reply.Words.command;
import static dev.clockwise.wire.reply.Words.listOf;
import static dev.clockwise.wire.reply.Words.numberOf;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.wire.resp.Value;
import java.util.concurrent.CompletableFuture;

/** A connection to a server that is silent after a {@link Halt}. */
record Server(AsyncNodeClient line, Halt halt) implements NodeClient {
    private static final long IDLE_NANOS = 500_000_000;

    @Override
    public CompletableFuture<Value> send(byte[]... words) {
        halt.check();
        return line.send(words);
    }

    @Override
    public MoveException refusal(String name, String error) {
        return error.startsWith("OOM")
                ? new MoveException(this + " is out of memory (OOM): raise its maxmemory, or give it a smaller weight")
                : line.refusal(name, error);
    }

    /** Sends a PING now and then, until the halt. A server with a {@code timeout} closes idle connections. */
    void keepAlive(Nodes nodes) {
        CompletableFuture<?> unused =
                repeatWhile(() -> true, () -> nodes.pause(IDLE_NANOS).thenCompose(idle -> send(command("PING"))));
    }

    /** The server's clock, in milliseconds. */
    CompletableFuture<Long> time() {
        return ask("TIME")
                .thenApply(time -> numberOf(listOf(time).get(0)) * 1000
                        + numberOf(listOf(time).get(1)) / 1000);
    }

    @Override
    public String toString() {
        return AsyncNodeClient.name(line.node());
    }
}
