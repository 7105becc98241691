package dev.clockwise.router.internal.fleet;

import dev.clockwise.router.internal.node.Environment;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts a move whose hold has passed its deadline, which usually means that the mover has died. If the abort fails,
 * held commands fail instead of waiting.
 *
 * <p>The deadline comes from another machine's clock, so the remaining time is clamped and then measured with the local
 * monotonic clock. Clock skew can abort a move early or late, but cannot lose a write. Confined to one event loop.
 */
final class HoldWatchdog implements TableWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);

    private static final Duration MIN_WAIT = Duration.ofSeconds(1);
    private static final Duration MAX_CUTOVER_WAIT = Duration.ofSeconds(30);
    private static final Duration MAX_COPY_WAIT = Duration.ofMinutes(10);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final TopologySource source;
    private final Environment environment;
    private final FleetLoop loop;
    private final Duration gracePeriod;
    private final LongConsumer onOverdue;

    private long watchedVersion = -1;

    /**
     * Creates a watchdog. {@code onOverdue} receives the hold's version once {@code gracePeriod} has passed since its
     * deadline.
     */
    HoldWatchdog(
            TopologySource source,
            Environment environment,
            FleetLoop loop,
            Duration gracePeriod,
            LongConsumer onOverdue) {
        this.source = source;
        this.environment = environment;
        this.loop = loop;
        this.gracePeriod = gracePeriod;
        this.onOverdue = onOverdue;
    }

    @Override
    public CompletableFuture<Void> prepare(RoutingTable next) {
        if (next.isMoving()) {
            // Load the time parsing classes now, so that class loading does not lengthen the hold.
            Instant unused = Instant.parse(environment.now().toString());
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void onTableChanged(RoutingTable table) {
        if (!table.holds() || table.version() <= watchedVersion) {
            return;
        }
        watchedVersion = table.version();
        Revision holdRevision = table.revision();
        loop.schedule(timeLeft(table).toNanos(), () -> {
            if (isStillCurrent(holdRevision)) {
                loop.schedule(gracePeriod.toNanos(), () -> onOverdue.accept(holdRevision.version()));
                abortMove(holdRevision, true);
            }
        });
    }

    private Duration timeLeft(RoutingTable table) {
        Duration left =
                Duration.between(environment.now(), table.revision().deadline().orElseThrow());
        Duration max = table.isSwitching() ? MAX_CUTOVER_WAIT : MAX_COPY_WAIT;
        if (left.compareTo(MIN_WAIT) < 0) {
            return MIN_WAIT;
        }
        return left.compareTo(max) > 0 ? max : left;
    }

    private boolean isStillCurrent(Revision holdRevision) {
        return !loop.isClosed() && loop.table().version() == holdRevision.version();
    }

    private void abortMove(Revision holdRevision, boolean firstTry) {
        if (!isStillCurrent(holdRevision)) {
            return;
        }
        CompletionStage<?> unused = source.propose(
                        holdRevision.version(),
                        holdRevision.then(holdRevision.topology()),
                        HistoryEntry.HOLD_EXPIRED_COMMAND)
                .whenComplete((published, error) -> {
                    if (error == null) {
                        LOG.warn(
                                "the hold (pause of requests) in topology version {} passed its"
                                        + " deadline, so this router aborted the move: all keys stay where they"
                                        + " were; check the mover and the system clocks, then run the move again",
                                holdRevision.version());
                    } else if (source.current().version() == holdRevision.version()) {
                        onAbortFailed(holdRevision, error, firstTry);
                    }
                });
    }

    private void onAbortFailed(Revision holdRevision, Throwable error, boolean firstTry) {
        if (firstTry) {
            Throwable cause = error instanceof CompletionException ? error.getCause() : error;
            LOG.error(
                    "the hold (pause of requests) in topology version {} passed its deadline, and this"
                            + " router cannot abort the move ({}): commands on moving keys will fail; run"
                            + " clockwise move --cancel, or give the routers write access to {}",
                    holdRevision.version(),
                    cause == null ? error : cause.getMessage(),
                    source.name());
        }
        loop.schedule(RETRY_DELAY.toNanos(), () -> abortMove(holdRevision, false));
    }
}
