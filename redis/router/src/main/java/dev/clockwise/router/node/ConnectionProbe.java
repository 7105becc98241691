package dev.clockwise.router.node;

import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a server rejects new connections, which established ones do not reveal. Its connections are exclusive,
 * so their failures neither mark a node as down nor appear in the log. Confined to one event loop unless noted.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class ConnectionProbe {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Pattern REJECTED = Pattern.compile(
            "((?:WRONGPASS |NOAUTH |ERR max number of clients|TLS connection failed(?!.*timed out)).*?)(?:\\): nothing was sent)?$");

    /** A server that rejects a connection may reset it before its reason is read. */
    private static final Pattern INCONCLUSIVE = Pattern.compile("closed|reset|Broken pipe");

    private final EventLoop loop;
    private final String clientName;
    private final Supplier<NodeConnection> connector;
    private long dueNanos;
    private boolean running;
    private volatile @Nullable String rejection;

    /** Creates a probe. {@code connector} opens an exclusive connection to the server. */
    public ConnectionProbe(String server, EventLoop loop, NodeOptions options, Supplier<NodeConnection> connector) {
        this.loop = loop;
        this.clientName = options.name() + ",probe";
        this.connector = connector;
        // Spread the servers of a large fleet over the interval.
        dueNanos = LoopClock.nanoTime(loop) + INTERVAL_NANOS + INTERVAL_NANOS / 5 * Math.floorMod(server.hashCode(), 5);
    }

    /** Returns why the server rejects new connections, or null. Thread-safe. */
    public @Nullable String rejection() {
        return rejection;
    }

    /** Opens and closes a connection, at most once in five seconds. */
    public void runIfDue() {
        if (running || LoopClock.nanoTime(loop) - dueNanos < 0) {
            return;
        }
        running = true;
        dueNanos = LoopClock.nanoTime(loop) + INTERVAL_NANOS;
        NodeConnection connection = connector.get();
        CompletableFuture<?> unused = NodeClient.over(connection)
                .execute("CLIENT", "SETNAME", clientName)
                .whenComplete((reply, failure) -> {
                    running = false;
                    connection.close();
                    String error = failure == null
                            ? ""
                            : NodeClient.CommandFailure.of(failure).error();
                    Matcher rejected = REJECTED.matcher(error);
                    if (rejected.find()) {
                        rejection = "new connections fail: " + Failure.sanitize(rejected.group(1));
                    } else if (!INCONCLUSIVE.matcher(error).find()) {
                        rejection = null;
                    }
                });
    }
}
