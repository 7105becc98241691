package dev.clockwise.router.fence;

import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.node.Role;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The step of the handshake that admits a channel only if its version passes the server's {@link Fence}. Used in one event loop. */
public final class Fencing implements Handshake.Step {
    /** The start of the reason for refusing a server that has seen a newer topology. */
    public static final String FENCED = "it is fenced at version ";

    /** How often a router behind a fence looks whether its new table is there. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int MOST_WARNINGS = 1000;

    private final TopologySource source;
    private final EventLoop loop;
    private final NodeOptions options;
    private final Consumer<Handshake> before;
    private final Set<String> warnings = new HashSet<>();

    /** The highest fence that any event loop of this process has found above its version. */
    private final AtomicLong highestFence;

    /** The source is asked when a node has no fence, or a newer one. */
    public Fencing(TopologySource source, EventLoop loop, NodeOptions options) {
        this(source, loop, options, new AtomicLong(), handshake -> {});
    }

    /** The same, where {@code before} sends its calls first and may refuse the channel. */
    public Fencing(
            TopologySource source,
            EventLoop loop,
            NodeOptions options,
            AtomicLong highestFence,
            Consumer<Handshake> before) {
        this.highestFence = highestFence;
        this.before = before;
        this.source = source;
        this.loop = loop;
        this.options = options;
    }

    @Override
    public void run(Handshake handshake) {
        before.accept(handshake);
        FenceCheck.obey(this, handshake);
    }

    /** Writes the fence again if it is lost, so that new connections need no store. */
    @Override
    public CompletableFuture<?> maintain(Handshake handshake) {
        return FenceCheck.keep(this, handshake);
    }

    /** The channel may serve under this version or a higher one. */
    void fencedAt(Handshake handshake, long fence) {
        if (fence <= handshake.namedVersion()) {
            handshake.accept();
        } else if (fence <= handshake.version()) {
            handshake.restart(fence);
        } else if (handshake.role() == Role.MOVER) {
            handshake.refuse(FENCED + fence + ", and this command works under version " + handshake.namedVersion()
                    + ": the topology has changed");
        } else if (!handshake.isOver()) {
            readDocument(handshake, fence);
        }
    }

    /**
     * Returns the highest fence that was found, if the source cannot be read; 0 otherwise. A server that has lost its fence
     * must not let in a router that knows of a newer version. If the source can be read, that fence may have been false.
     */
    CompletableFuture<Long> highestFenceIfUnreadable() {
        return highestFence.get() == 0
                ? CompletableFuture.completedFuture(0L)
                : version(source.read()).handle((version, problem) -> problem == null ? 0 : highestFence.get());
    }

    private void readDocument(Handshake handshake, long fence) {
        highestFence.accumulateAndGet(fence, Math::max);
        CompletableFuture<?> unused = storedVersion().whenComplete((stored, problem) -> {
            if (problem == null && stored < fence) {
                handshake.refuse(FENCED + fence + ", and the source has version " + stored
                        + " only: publish the newest topology there with version " + fence + " or more;"
                        + " only if no keys were moved, send DEL clockwise:fence to the server itself");
            } else {
                long patience = problem == null ? 2 * options.connectTimeout().toNanos() : 0;
                awaitTable(handshake, fence, loop.ticker().nanoTime() + patience);
            }
        });
    }

    private void awaitTable(Handshake handshake, long fence, long deadline) {
        if (handshake.isOver() || fence <= handshake.version()) {
            fencedAt(handshake, fence);
        } else if (loop.ticker().nanoTime() - deadline < 0) {
            Future<?> unused =
                    loop.schedule(() -> awaitTable(handshake, fence, deadline), LOOK_NANOS, TimeUnit.NANOSECONDS);
        } else {
            handshake.refuse(FENCED + fence + ", and this router knows version " + handshake.version()
                    + " only: it waits until it has the newer topology");
        }
    }

    /** The version in the store itself. It completes in this loop, and fails if the store stays silent. */
    CompletableFuture<Long> storedVersion() {
        return version(source.readNewest());
    }

    private CompletableFuture<Long> version(CompletionStage<Revision> read) {
        CompletableFuture<Long> version = read.toCompletableFuture().thenApply(Revision::version);
        Duration patience = options.connectTimeout().plus(hasRemoteStore() ? options.replyTimeout() : Duration.ZERO);
        Future<?> timer = loop.schedule(() -> version.cancel(false), patience.toNanos(), TimeUnit.NANOSECONDS);
        return version.whenCompleteAsync((found, problem) -> timer.cancel(false), loop);
    }

    /** Whether others may publish while this process cannot read the store. */
    boolean hasRemoteStore() {
        return source.isRemote();
    }

    /** Whether this loop has not given this warning about the server lately. */
    boolean isNews(Handshake handshake, String warning) {
        if (warnings.size() == MOST_WARNINGS) {
            warnings.clear();
        }
        return warnings.add(handshake.address() + " " + warning);
    }
}
