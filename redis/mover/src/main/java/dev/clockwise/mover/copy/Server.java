package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.repeatWhile;
import static dev.clockwise.mover.copy.Words.command;
import static dev.clockwise.mover.copy.Words.listOf;
import static dev.clockwise.mover.copy.Words.numberOf;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.wire.resp.Value;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A connection to a server that is silent after a {@link Halt}. */
record Server(AsyncNodeClient line, Halt halt) {
    private static final long IDLE_NANOS = 500_000_000;

    /** An error reply is a value. */
    CompletableFuture<Value> send(byte[][] words) {
        halt.check();
        return line.send(words);
    }

    /** Sends a {@linkplain Words#command command}. An error reply fails the result. */
    CompletableFuture<Value> ask(Object... parts) {
        return run(command(parts));
    }

    CompletableFuture<Value> run(byte[][] words) {
        byte[] name = words[0];
        return send(words).thenApply(reply -> {
            if (reply instanceof Value.Error error) {
                throw refusal(new String(name, UTF_8), error.text());
            }
            return reply;
        });
    }

    MoveException refusal(String name, String error) {
        String why = name + " failed at " + this + ": " + error;
        if (error.startsWith("OOM")) {
            return new MoveException(
                    this + " is out of memory (OOM): raise its maxmemory, or give it a smaller weight");
        }
        return error.startsWith("BUSY ") || error.startsWith("LOADING") || error.contains("READONLY ")
                ? MoveException.retryable(why)
                : new MoveException(why);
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

    /** A section of {@code INFO}. */
    CompletableFuture<Map<String, String>> section(String name) {
        halt.check();
        return line.fields(name);
    }

    @Override
    public String toString() {
        return AsyncNodeClient.name(line.node());
    }
}
