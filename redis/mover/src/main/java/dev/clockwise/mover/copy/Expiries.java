package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.done;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Finds the moving keys whose expiry has passed, so that they are read again. Redis may notice an expiry seconds late. If the
 * copy expired before the switch and the original after it, subscribers would get no notification.
 */
final class Expiries {

    /** The ledger is searched for the keys that expire within this time. */
    private static final long LOOK_AHEAD_MILLIS = 20_000;

    private record Due(Key key, long expiry) {}

    private final Server server;
    private final Ledger ledger;
    private final Queue<Due> soon = new PriorityQueue<>(Comparator.comparingLong(Due::expiry));
    private boolean anyExpires;
    private long horizon;

    Expiries(Server server, Ledger ledger) {
        this.server = server;
        this.ledger = ledger;
    }

    void note(Reading reading) {
        anyExpires |= reading.expiry() >= 0;
        if (reading.expiry() >= 0 && reading.expiry() < horizon) {
            soon.add(new Due(reading.key(), reading.expiry()));
        }
    }

    /** Gives each key that was due since the last call. In the hold there is no time to search the ledger. */
    CompletableFuture<Void> takeOverdue(boolean inHold, Consumer<Key> each) {
        return !anyExpires
                ? done()
                : server.time().thenAccept(now -> {
                    if (!inHold && now > horizon - LOOK_AHEAD_MILLIS / 2) {
                        horizon = now + LOOK_AHEAD_MILLIS;
                        soon.clear();
                        ledger.expiringBefore(horizon, (key, expiry) -> soon.add(new Due(key, expiry)));
                    }
                    while (!soon.isEmpty() && soon.element().expiry() < now) {
                        each.accept(soon.remove().key());
                    }
                });
    }
}
