package dev.clockwise.router.replication.routing;

import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.wire.resp.Request;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How many replicas have the writes of one client since its last WAIT. Used in the client's event loop. */
final class AckTracker implements ClientContext.Attachment {

    /** Bounds the timer of WAIT. Copies end much sooner. */
    private static final long MAX_WAIT_MILLIS = TimeUnit.DAYS.toMillis(1);

    private static final int NO_WRITE = Integer.MAX_VALUE;

    private int open;

    /** The fewest replicas of a write, and the version of the first. */
    private int fewest = NO_WRITE;

    private long version;

    /** Whether a write was acknowledged, and then not confirmed by its replicas. */
    private boolean lost;

    private boolean reported;
    private @Nullable Runnable waiting;

    static AckTracker of(ClientContext client) {
        return client.attachment(AckTracker.class, unused -> new AckTracker());
    }

    void opened(long under) {
        if (reported) {
            reported = false;
            fewest = NO_WRITE;
            lost = false;
        }
        version = open++ == 0 && fewest == NO_WRITE ? under : version;
    }

    /** A write's copies have ended. {@code replicas} is negative if they have failed. */
    void closed(int replicas, boolean failedUnseen) {
        fewest = replicas < 0 ? fewest : Math.min(fewest, replicas);
        lost |= failedUnseen;
        Runnable then = waiting;
        if (--open == 0 && then != null) {
            waiting = null;
            then.run();
        }
    }

    /** The answer, once no write is open. Each in-sync node has each confirmed write. */
    private int report(@Nullable Membership now) {
        reported = true;
        if (lost || now == null) {
            return 0;
        }
        return fewest != NO_WRITE && now.version() == version ? fewest : now.minCopiesInSync() - 1;
    }

    /** WAIT: the number of in-sync replicas that have all of the client's writes. It does not wait for replicas that are out of sync. */
    void serveWait(Command command) {
        long timeout = number(command.request(), 2);
        long wanted = number(command.request(), 1);
        if (timeout < 0) {
            throw new RefusedException("ERR timeout is negative");
        }
        FleetLoop loop = command.session().loop();
        if (open == 0 || wanted <= 0) {
            answer(command, open > 0 ? 0 : report(loop.table().membership()));
            return;
        }
        command.session().awaitReplies();
        Future<?> timer = loop.loop()
                .schedule(
                        () -> {
                            waiting = null;
                            answer(command, 0);
                        },
                        timeout == 0 ? MAX_WAIT_MILLIS : Math.min(timeout, MAX_WAIT_MILLIS),
                        TimeUnit.MILLISECONDS);
        waiting = () -> {
            timer.cancel(false);
            loop.loop().execute(() -> answer(command, report(loop.table().membership())));
        };
    }

    private static void answer(Command command, int replicas) {
        command.answer(out -> out.integer(replicas));
    }

    private static long number(Request request, int argument) {
        try {
            return Long.parseLong(request.argument(argument).toString(StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            throw new RefusedException("ERR value is not an integer or out of range");
        }
    }
}
