package dev.clockwise.router.internal.replication.routing;

import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.wire.internal.resp.Request;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implements WAIT by tracking how many replicas have a client's writes since its last WAIT. Confined to the client's
 * event loop.
 */
final class AckTracker implements ClientContext.Attachment {

    /** Bounds the WAIT timer. Replication finishes or times out much sooner. */
    private static final long MAX_WAIT_MILLIS = TimeUnit.DAYS.toMillis(1);

    private static final int NO_WRITE = Integer.MAX_VALUE;

    private int pendingWrites;

    /** The smallest replica count among the tracked writes. */
    private int minReplicas = NO_WRITE;

    private long version;

    /** Whether a write was acknowledged, and then not confirmed by its replicas. */
    private boolean hasUnconfirmedWrite;

    private boolean reported;
    private @Nullable Runnable pendingWait;

    static AckTracker of(ClientContext client) {
        return client.attachment(AckTracker.class, unused -> new AckTracker());
    }

    void onWriteStarted(long writeVersion) {
        if (reported) {
            reported = false;
            minReplicas = NO_WRITE;
            hasUnconfirmedWrite = false;
        }
        version = pendingWrites++ == 0 && minReplicas == NO_WRITE ? writeVersion : version;
    }

    /** Records a finished write. {@code replicas} is negative if replication failed. */
    void onWriteFinished(int replicas, boolean failedAfterAck) {
        minReplicas = replicas < 0 ? minReplicas : Math.min(minReplicas, replicas);
        hasUnconfirmedWrite |= failedAfterAck;
        Runnable callback = pendingWait;
        if (--pendingWrites == 0 && callback != null) {
            pendingWait = null;
            callback.run();
        }
    }

    /** Returns the result of WAIT once no write is pending. Every in-sync node has every confirmed write. */
    private int acknowledgedReplicas(@Nullable Membership membership) {
        reported = true;
        if (hasUnconfirmedWrite || membership == null) {
            return 0;
        }
        return minReplicas != NO_WRITE && membership.version() == version
                ? minReplicas
                : membership.minCopiesInSync() - 1;
    }

    /**
     * Replies with the number of in-sync replicas that have all of the client's writes. Does not wait for out-of-sync
     * replicas.
     */
    void serveWait(Command command) {
        long timeoutMillis = parseInteger(command.request(), 2);
        long requiredReplicas = parseInteger(command.request(), 1);
        if (timeoutMillis < 0) {
            throw new RefusedException(ErrorPrefix.ERR.error("timeout is negative"));
        }
        FleetLoop loop = command.session().loop();
        if (pendingWrites == 0 || requiredReplicas <= 0) {
            reply(
                    command,
                    pendingWrites > 0 ? 0 : acknowledgedReplicas(loop.table().membership()));
            return;
        }
        command.session().suspendUntilReplied();
        Future<?> timer = loop.eventLoop()
                .schedule(
                        () -> {
                            pendingWait = null;
                            reply(command, 0);
                        },
                        timeoutMillis == 0 ? MAX_WAIT_MILLIS : Math.min(timeoutMillis, MAX_WAIT_MILLIS),
                        TimeUnit.MILLISECONDS);
        pendingWait = () -> {
            timer.cancel(false);
            loop.eventLoop()
                    .execute(() ->
                            reply(command, acknowledgedReplicas(loop.table().membership())));
        };
    }

    private static void reply(Command command, int replicas) {
        command.reply(out -> out.integer(replicas));
    }

    private static long parseInteger(Request request, int argument) {
        try {
            return Long.parseLong(request.argument(argument).toString(StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            throw new RefusedException(RouterError.NOT_AN_INTEGER);
        }
    }
}
