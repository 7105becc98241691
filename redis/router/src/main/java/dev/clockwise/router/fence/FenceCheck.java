package dev.clockwise.router.fence;

import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.Role;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the lowest version that a server lets in: by its {@link Fence}, or else by the store. Used in one event loop. */
final class FenceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(Fence.class);

    private final Fencing fencing;
    private final Handshake handshake;
    private final String found;
    private final long fence;

    private FenceCheck(Fencing fencing, Handshake handshake, String found) {
        this.fencing = fencing;
        this.handshake = handshake;
        this.found = found;
        this.fence = Fence.versionOf(found);
    }

    /** Reads the fence, and reports the result to the handshake. The name must have been sent before. */
    static void obey(Fencing fencing, Handshake handshake) {
        CompletableFuture<?> unused = read(fencing, handshake).whenComplete((check, problem) -> {
            if (handshake.isClusterNode()
                    || (problem != null && NodeClient.Failed.of(problem).error().startsWith("MOVED "))) {
                handshake.refuse(
                        "it is a node of a Redis Cluster: use cluster://" + handshake.address() + " as the topology");
            } else if (problem != null) {
                refuse(handshake, NodeClient.Failed.of(problem));
            } else if (handshake.role() == Role.ONLOOKER) {
                handshake.accept();
            } else if (check.isOfThisRun()) {
                fencing.fencedAt(handshake, check.fence);
            } else {
                check.askStore();
            }
        });
    }

    /** Writes the fence again if it was flushed, evicted or forged, over a connection that serves. */
    static CompletableFuture<?> keep(Fencing fencing, Handshake handshake) {
        return read(fencing, handshake)
                .thenCompose(check -> check.isInOrder()
                        ? CompletableFuture.completedFuture(check.fence)
                        : fencing.storedVersion().thenCompose(check::correct));
    }

    private boolean isInOrder() {
        return fence <= handshake.version() && !needsWriting();
    }

    /** A router on a file needs no fence for itself. A claim is finished too: the connection that has set it may be gone. */
    private boolean needsWriting() {
        return fencing.hasRemoteStore()
                ? fence == Fence.NONE || !(hidesRun() || isOfThisRun())
                : fence == Fence.NONE && !found.isEmpty();
    }

    /**
     * A mover publishes before it raises. So a fence above the store is forged, or the store was restored. A mover also kills
     * older connections before it switches. So no keys have moved if this connection can still empty the fence.
     */
    private CompletableFuture<Long> correct(long stored) {
        long newest = Math.max(stored, handshake.version());
        if (fence <= newest) {
            return write(stored);
        }
        if (!fencing.hasRemoteStore()) {
            return lowerTo(newest);
        }
        // It is emptied, not lowered: a mover may have raised it since. Writing a lost fence asks the store again.
        return handshake.client().ask(Fence.replacing(found, "")).thenCompose(after -> {
            if (!Fence.textOf(after).isEmpty()) {
                return CompletableFuture.completedFuture(stored);
            }
            warnForged();
            return new FenceCheck(fencing, handshake, "").write(stored);
        });
    }

    /**
     * A file may be a late copy, so its version proves nothing. But a mover stays connected from its fence to its kills. One
     * that comes after the list must change the fence for its hold.
     */
    private CompletableFuture<Long> lowerTo(long version) {
        return handshake.client().clients("TYPE", "normal").thenCompose(clients -> {
            if (clients.stream().anyMatch(client -> client.name().isMover())) {
                return CompletableFuture.completedFuture(fence);
            }
            String lower = Fence.text(version, handshake.runId());
            return handshake.client().ask(Fence.replacing(found, lower)).thenApply(after -> {
                if (Fence.textOf(after).equals(lower)) {
                    warnForged();
                }
                return version;
            });
        });
    }

    private static CompletableFuture<FenceCheck> read(Fencing fencing, Handshake handshake) {
        return handshake.client().ask(Fence.reading()).handle((reply, problem) -> {
            if (problem != null && !NodeClient.Failed.of(problem).error().startsWith("WRONGTYPE ")) {
                throw NodeClient.Failed.of(problem);
            }
            return new FenceCheck(fencing, handshake, problem == null ? Fence.textOf(reply) : "no string");
        });
    }

    private static void refuse(Handshake handshake, NodeClient.Failed failed) {
        if (!failed.wasAnswered()) {
            return; // the connection reports why it was lost
        }
        if (failed.error().startsWith("BUSY ")) {
            handshake.busy();
        } else if (failed.error().startsWith("NOAUTH ")) {
            handshake.refuse(
                    handshake.address().group() != null
                            ? "it wants a password: write :PASSWORD@ or USER:PASSWORD@ before the Sentinels"
                            : "it wants a password: write redis://:PASSWORD@HOST:PORT, or redis://USER:PASSWORD@HOST:PORT, as its address");
        } else {
            handshake.refuse("it does not report its fence (GETRANGE " + Fence.KEY + " answered -"
                    + Failure.shown(failed.error()) + ")");
        }
    }

    /** Only such a fence is surely the highest that the server ever had. */
    private boolean isOfThisRun() {
        return fence != Fence.NONE && !hidesRun() && found.equals(Fence.text(fence, handshake.runId()));
    }

    private boolean hidesRun() {
        return handshake.runId().equals(Handshake.UNKNOWN_RUN);
    }

    private boolean isForged() {
        return fence == Fence.NONE && !found.isEmpty() && !found.startsWith(Fence.CLAIM);
    }

    /** No fence was ever above the version that the store has now. */
    private void askStore() {
        CompletableFuture<?> unused = fencing.storedVersion()
                .thenCompose(this::write)
                .whenComplete((stored, problem) -> {
                    if (problem == null) {
                        fencing.fencedAt(handshake, Math.max(fence, stored));
                    } else {
                        withoutStore();
                    }
                });
    }

    /** A remote store may be unreachable for this router alone, while a mover reaches it. A file is unreachable for all. */
    private void withoutStore() {
        if (handshake.role() == Role.MOVER || (fencing.hasRemoteStore() && !(hidesRun() && fence != Fence.NONE))) {
            handshake.refuse("it has lost its fence, and the store of the topology cannot be read:"
                    + " new connections wait for the store, because keys may have moved");
        } else {
            CompletableFuture<?> unused = write(0).thenCompose(written -> fencing.highestFenceIfUnreadable())
                    .thenAccept(known -> fencing.fencedAt(handshake, Math.max(fence, known)));
        }
    }

    /** A router writes the fence for the time when its store is unreachable, or to correct it. Returns {@code stored}, and never fails. */
    private CompletableFuture<Long> write(long stored) {
        if (!needsWriting() || handshake.role() != Role.ROUTER) {
            return CompletableFuture.completedFuture(stored);
        }
        if (isForged()) {
            warnForged();
        }
        return new Fence.Raising(handshake.client(), fencing::storedVersion, handshake.runId())
                .to(stored)
                .handle((raised, problem) -> {
                    if (problem != null && problem.getCause() instanceof NodeClient.Failed failed) {
                        warnUnwritten(failed);
                    }
                    return stored;
                });
    }

    private void warnForged() {
        if (fencing.isNews(handshake, found)) {
            LOG.warn(
                    "the fence at {} is false ({}): it is ignored and replaced; look for a script that writes {}",
                    handshake.address(),
                    Failure.shown(found),
                    Fence.KEY);
        }
    }

    private void warnUnwritten(NodeClient.Failed failed) {
        if (failed.wasAnswered() && fencing.isNews(handshake, failed.error())) {
            LOG.warn(
                    "the fence at {} cannot be written ({}), so each new connection asks the store: allow +eval +time +set on {}",
                    handshake.address(),
                    Failure.shown(failed.error()),
                    Fence.KEY);
        }
    }
}
