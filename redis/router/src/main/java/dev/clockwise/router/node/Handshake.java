package dev.clockwise.router.node;

import io.netty.util.concurrent.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the handshake of a new channel, and checks the node's fencing version. Used in one event loop. */
final class Handshake implements HandshakeContext {
    /** How often a router behind a fence looks whether its new table is there. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final NodeConnection connection;
    private final CallQueue queue;
    private final NodeLink link;
    private final ConnectionName name;
    private final Dialer dialer;

    private @Nullable ConnectionId id;
    private String runId = UNKNOWN_RUN;
    private CompletableFuture<?> keeping = CompletableFuture.completedFuture(null);

    Handshake(NodeConnection connection, CallQueue queue, NodeLink link, ConnectionName name, Dialer dialer) {
        this.connection = connection;
        this.queue = queue;
        this.link = link;
        this.name = name;
        this.dialer = dialer;
    }

    @Override
    public String name() {
        return name.report(queue.oldestRoute());
    }

    @Override
    public long version() {
        return connection.version();
    }

    @Override
    public void fencedAt(long fence) {
        if (link.isOver()) {
            return;
        }
        if (fence <= name.version()) {
            accepted();
        } else if (fence <= connection.version()) {
            enterAgain(fence);
        } else if (role() == Role.MOVER) {
            refused("it is fenced at version " + fence + ", and this command works under version " + name.version()
                    + ": the topology has changed");
        } else {
            readDocument(fence);
        }
    }

    /** A mover may be about to kill this channel for its old name. So the new name gets a new channel. */
    private void enterAgain(long fence) {
        queue.dropRoutedBefore(fence);
        if (!link.isOver()) {
            connection.beginAgain(link);
        }
    }

    private void readDocument(long fence) {
        CompletableFuture<?> unused = storedVersion().whenComplete((stored, problem) -> {
            if (problem == null && stored < fence) {
                refused("it is fenced at version " + fence + ", and the source has version " + stored
                        + " only: publish the newest topology there with version " + fence + " or more;"
                        + " only if no keys were moved, send DEL clockwise:fence to the server itself");
            } else {
                long patience =
                        problem == null ? 2 * dialer.options().connectTimeout().toNanos() : 0;
                awaitTable(fence, dialer.loop().ticker().nanoTime() + patience);
            }
        });
    }

    private void awaitTable(long fence, long deadline) {
        if (link.isOver() || fence <= connection.version()) {
            fencedAt(fence);
        } else if (dialer.loop().ticker().nanoTime() - deadline < 0) {
            Future<?> unused =
                    dialer.loop().schedule(() -> awaitTable(fence, deadline), LOOK_NANOS, TimeUnit.NANOSECONDS);
        } else {
            refused("it is fenced at version " + fence + ", and this router knows version " + connection.version()
                    + " only: it waits until it has the newer topology");
        }
    }

    void keepFence() {
        if (keeping.isDone()) {
            keeping = connection.protocol().keepFence(this);
        }
    }

    @Override
    public NodeAddress address() {
        return queue.errors().address();
    }

    @Override
    public Role role() {
        return connection.role();
    }

    @Override
    public CompletableFuture<Long> storedVersion() {
        return dialer.storedVersion();
    }

    @Override
    public boolean hasRemoteStore() {
        return dialer.hasRemoteStore();
    }

    @Override
    public boolean isNews(String warning) {
        return dialer.isNews(address() + " " + warning);
    }

    @Override
    public void send(Call call) {
        queue.sendAhead(link, call);
    }

    @Override
    public void identified(ConnectionId known) {
        id = known;
    }

    @Nullable
    ConnectionId id() {
        return id;
    }

    @Override
    public void runsAs(String known) {
        runId = known;
    }

    @Override
    public String runId() {
        return runId;
    }

    @Override
    public void accepted() {
        if (!link.isOver()) {
            connection.accepted(link);
        }
    }

    @Override
    public void busy() {
        link.lose(NodeProtocol.RUNS_SCRIPT);
    }

    @Override
    public void refused(String why) {
        link.lose(why);
    }
}
