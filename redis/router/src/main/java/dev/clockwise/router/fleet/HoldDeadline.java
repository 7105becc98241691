package dev.clockwise.router.fleet;

import dev.clockwise.router.node.Environment;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a move whose hold is past its deadline: its mover is probably dead. If that fails, commands stop waiting.
 *
 * <p>The deadline comes from another machine's clock. So the time that is left is kept within limits, and then counted by
 * this loop's ticker. A wrong clock can end a move early or late, but it cannot lose a write. Used in one event loop.
 */
final class HoldDeadline implements TableWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);

    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST_SWITCH = Duration.ofSeconds(30);
    private static final Duration LONGEST_COPY = Duration.ofMinutes(10);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final TopologySource source;
    private final Environment environment;
    private final FleetLoop loop;
    private final Duration patience;
    private final LongConsumer overdue;

    /** The version whose deadline is watched. */
    private long watched = -1;

    /** {@code overdue} gets the version of a hold when {@code patience} has passed since its deadline. */
    HoldDeadline(
            TopologySource source, Environment environment, FleetLoop loop, Duration patience, LongConsumer overdue) {
        this.source = source;
        this.environment = environment;
        this.loop = loop;
        this.patience = patience;
        this.overdue = overdue;
    }

    @Override
    public CompletableFuture<Void> prepare(RoutingTable next) {
        if (next.isMoving()) {
            // Java loads many classes when it first parses a time. That must not happen in the hold.
            Instant unused = Instant.parse(environment.now().toString());
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void changed(RoutingTable now) {
        if (!now.holds() || now.version() <= watched) {
            return;
        }
        watched = now.version();
        Revision held = now.revision();
        loop.after(timeLeft(now).toNanos(), () -> {
            if (lasts(held)) {
                loop.after(patience.toNanos(), () -> overdue.accept(held.version()));
                abandon(held, true);
            }
        });
    }

    private Duration timeLeft(RoutingTable table) {
        Duration left =
                Duration.between(environment.now(), table.revision().deadline().orElseThrow());
        Duration longest = table.isSwitching() ? LONGEST_SWITCH : LONGEST_COPY;
        if (left.compareTo(SHORTEST) < 0) {
            return SHORTEST;
        }
        return left.compareTo(longest) > 0 ? longest : left;
    }

    private boolean lasts(Revision held) {
        return !loop.isClosed() && loop.table().version() == held.version();
    }

    private void abandon(Revision held, boolean firstTry) {
        if (!lasts(held)) {
            return;
        }
        CompletionStage<?> unused = source.propose(
                        held.version(), held.then(held.topology()), "router: the hold is past its deadline")
                .whenComplete((plain, problem) -> {
                    if (problem == null) {
                        LOG.warn(
                                "the hold of version {} passed its deadline, so this router ended the move: all keys"
                                        + " stay where they were; check the mover and the clocks, then move again",
                                held.version());
                    } else if (source.current().version() == held.version()) {
                        failed(held, problem, firstTry);
                    }
                });
    }

    private void failed(Revision held, Throwable problem, boolean firstTry) {
        if (firstTry) {
            Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
            LOG.error(
                    "the hold of version {} passed its deadline, and this router cannot end it ({}): commands on moving"
                            + " keys will fail; run clockwise move --cancel, or let routers write to {}",
                    held.version(),
                    cause == null ? problem : cause.getMessage(),
                    source.name());
        }
        loop.after(RETRY.toNanos(), () -> abandon(held, false));
    }
}
