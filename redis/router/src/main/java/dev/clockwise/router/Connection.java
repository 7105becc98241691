package dev.clockwise.router;

import dev.clockwise.wire.resp.Value;
import java.util.concurrent.CompletableFuture;

/**
 * A dedicated connection to a {@link Router}, for stateful or blocking commands such as MULTI, WATCH, SELECT, CLIENT
 * and BLPOP. Commands are executed in the order in which they are sent.
 *
 * <p>Thread-safe, but threads that share a connection must coordinate their transactions.
 */
public final class Connection implements AutoCloseable {

    private final InProcessClient client;

    Connection(InProcessClient client) {
        this.client = client;
    }

    /** Sends a command whose arguments are encoded as UTF-8. See {@link Router#send(byte[]...)}. */
    public CompletableFuture<Value> send(String... arguments) {
        return send(Router.utf8(arguments));
    }

    /** Sends a command with binary arguments. See {@link Router#send(byte[]...)}. */
    public CompletableFuture<Value> send(byte[]... arguments) {
        return client.send(Router.requireCommandName(arguments));
    }

    /** Closes the connection and discards its state. Pending commands fail. This method is idempotent. */
    @Override
    public void close() {
        client.close();
    }
}
