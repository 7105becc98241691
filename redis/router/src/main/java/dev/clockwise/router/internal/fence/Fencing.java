package dev.clockwise.router.internal.fence;

import dev.clockwise.router.internal.io.LoopClock;
import dev.clockwise.router.internal.node.ConnectionRole;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Runbook;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The handshake step that admits a connection only if its topology version is at least the server's {@link Fence}, the
 * minimum version stored on that server. Confined to one event loop.
 */
public final class Fencing implements Handshake.Step {
    /** The prefix of the rejection reason when a server's fence is newer than this process's topology version. */
    private static final String FENCED_REASON_PREFIX = "it is fenced at version ";

    /** How often a connection whose version is below the fence checks whether the new routing table has arrived. */
    private static final long TABLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int MAX_WARNINGS = 1000;

    private final TopologySource source;
    private final EventLoop loop;
    private final NodeOptions options;
    private final Consumer<Handshake> preCheck;
    private final Runnable disconnectAll;
    private final Set<String> warnings = new HashSet<>();

    /** Shared by all event loops. */
    private final ObservedFences observed;

    /** Creates the step. The source is read when a server's fence is missing or newer than this process's version. */
    public Fencing(TopologySource source, EventLoop loop, NodeOptions options, Consumer<Handshake> preCheck) {
        this(source, loop, options, new ObservedFences(Set.of()), preCheck, () -> {});
    }

    /**
     * Creates the step for a router.
     *
     * @param preCheck sends its commands first, and may reject the connection
     * @param disconnectAll closes the router's established connections, so that each has to pass this step again
     */
    public Fencing(
            TopologySource source,
            EventLoop loop,
            NodeOptions options,
            ObservedFences observed,
            Consumer<Handshake> preCheck,
            Runnable disconnectAll) {
        this.disconnectAll = disconnectAll;
        this.observed = observed;
        this.preCheck = preCheck;
        this.source = source;
        this.loop = loop;
        this.options = options;
    }

    @Override
    public void run(Handshake handshake) {
        preCheck.accept(handshake);
        FenceCheck.enforce(this, handshake);
    }

    /** Returns the step for a mover's connection to a Redis Cluster member, which has no fence. The step reads the store after the server has recorded the connection's name (rule I2 in specs/design/resharding.md). */
    public Handshake.Step againstStore() {
        return handshake -> {
            CompletableFuture<?> unused = handshake
                    .client()
                    .execute("PING")
                    .thenCompose(pong -> readStoreVersion())
                    .whenComplete((version, error) -> {
                        if (error == null) {
                            applyFence(handshake, version);
                        } else {
                            handshake.reject(
                                    DisconnectReason.Kind.OTHER,
                                    "the topology version cannot be checked: "
                                            + NodeClient.CommandFailure.of(error)
                                                    .error());
                        }
                    });
        };
    }

    /** Restores a lost fence, so that new connections do not depend on the topology store. */
    @Override
    public CompletableFuture<?> maintain(Handshake handshake) {
        return FenceCheck.repair(this, handshake);
    }

    /** Continues the handshake once the server's minimum version is known. */
    void applyFence(Handshake handshake, long fence) {
        if (fence <= handshake.announcedVersion()) {
            handshake.accept();
        } else if (fence <= handshake.currentVersion()) {
            handshake.restart(fence);
        } else if (handshake.role() == ConnectionRole.MOVER) {
            handshake.reject(
                    DisconnectReason.Kind.FENCED,
                    FENCED_REASON_PREFIX + fence + ", but this command is using version " + handshake.announcedVersion()
                            + ": the topology has changed, or else see " + Runbook.RESTORE_STORE);
        } else if (!handshake.isDone()) {
            refreshTopology(handshake, fence);
        }
    }

    /**
     * Marks this server as checked, and waits until a starting router has tried to read the fences of its other servers.
     * This server may have lost the fence of a move that the router missed.
     */
    CompletableFuture<Void> awaitOtherFences(Handshake handshake, long fence) {
        if (fence > handshake.currentVersion()) {
            // A newer fence must be recorded first. The fleet marks the server when the connection attempt ends.
            return CompletableFuture.completedFuture(null);
        }
        observed.markChecked(handshake.address());
        return observed.awaitStartupCheck(loop, options.connectTimeout().toNanos());
    }

    /**
     * Returns the highest fence seen so far if the source cannot provide the newest topology, and 0 otherwise. After
     * seeing a newer fence on one server, a router must not use another server that has lost its fence. An up-to-date
     * source takes precedence, because the newer fence may have been forged. A copy, such as a ConfigMap or a class path
     * resource, does not.
     */
    CompletableFuture<Long> highestFenceIfUnreadable() {
        return observed.highestNewerFence() == 0
                ? CompletableFuture.completedFuture(0L)
                : readStoreVersion().handle((version, error) -> error == null ? 0 : observed.highestNewerFence());
    }

    /** Returns the highest fence above this router's version that it has seen on any server, or {@link Fence#NONE}. */
    long missedFence(Handshake handshake) {
        return observed.highestNewerFence() > handshake.currentVersion() ? observed.highestNewerFence() : Fence.NONE;
    }

    /** Closes the router's connections, because it was admitted although it has missed the move of this fence. */
    void onMissedMove(long fence) {
        observed.recordNewerFence(fence);
        disconnectAll.run();
    }

    private void refreshTopology(Handshake handshake, long fence) {
        boolean isNewFence = observed.recordNewerFence(fence);
        CompletableFuture<?> unused = readStoreVersion().whenComplete((stored, error) -> {
            if (isNewFence && !hasRemoteStore() && error != null && error.getCause() instanceof DocumentException) {
                // This router has missed a move, and may have been admitted by a server that has lost its fence.
                disconnectAll.run();
            }
            if (error == null && stored < fence) {
                handshake.reject(
                        DisconnectReason.Kind.STORE_BEHIND,
                        FENCED_REASON_PREFIX + fence + ", but the topology store only has version " + stored + ": see "
                                + Runbook.RESTORE_STORE);
            } else {
                long timeoutNanos = error == null ? 2 * options.connectTimeout().toNanos() : 0;
                awaitTable(handshake, fence, LoopClock.nanoTime(loop) + timeoutNanos);
            }
        });
    }

    private void awaitTable(Handshake handshake, long fence, long deadlineNanos) {
        if (handshake.isDone() || fence <= handshake.currentVersion()) {
            applyFence(handshake, fence);
        } else if (LoopClock.nanoTime(loop) - deadlineNanos < 0) {
            Future<?> unused = loop.schedule(
                    () -> awaitTable(handshake, fence, deadlineNanos), TABLE_POLL_NANOS, TimeUnit.NANOSECONDS);
        } else {
            handshake.reject(
                    DisconnectReason.Kind.FENCED,
                    FENCED_REASON_PREFIX + fence + ", but this router only has version "
                            + handshake.currentVersion() + ": waiting for the newer topology in " + source.name()
                            + (hasRemoteStore() ? "" : "; if that is a copy, update or redeploy it"));
        }
    }

    /** Reads the latest version from the store, with a timeout. The future completes in this event loop. */
    CompletableFuture<Long> readStoreVersion() {
        CompletableFuture<Long> version =
                source.readNewest().toCompletableFuture().thenApply(Revision::version);
        Duration timeout = options.connectTimeout().plus(hasRemoteStore() ? options.replyTimeout() : Duration.ZERO);
        Future<?> timer = loop.schedule(() -> version.cancel(false), timeout.toNanos(), TimeUnit.NANOSECONDS);
        return version.whenCompleteAsync((found, error) -> timer.cancel(false), loop);
    }

    /**
     * Returns whether the topology store is remote, in which case other processes may be able to publish while this
     * process cannot read the store.
     */
    boolean hasRemoteStore() {
        return source.isRemote();
    }

    /** Records a warning, and returns false if it was recently logged for the same server. */
    boolean shouldWarn(Handshake handshake, String warning) {
        if (warnings.size() == MAX_WARNINGS) {
            warnings.clear();
        }
        return warnings.add(handshake.address() + " " + warning);
    }
}
