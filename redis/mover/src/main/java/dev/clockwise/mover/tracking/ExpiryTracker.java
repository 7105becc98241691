package dev.clockwise.mover.tracking;

import static dev.clockwise.mover.server.AsyncLoops.done;

import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.server.CopyConnection;
import dev.clockwise.mover.value.KeySnapshot;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Finds moving keys whose expiry time has passed, so that reading them makes the source expire them now. Redis can
 * otherwise expire a key seconds late, and if the copy expired before the cutover and the original after it,
 * subscribers would receive no notification.
 */
public final class ExpiryTracker {

    /** How far ahead to search the {@link KeyLedger} for expiring keys. */
    private static final long LOOK_AHEAD_MILLIS = 20_000;

    private record ExpiringKey(Key key, long expiry) {}

    private final CopyConnection server;
    private final KeyLedger ledger;
    private final Queue<ExpiringKey> upcoming = new PriorityQueue<>(Comparator.comparingLong(ExpiringKey::expiry));
    private boolean anyExpires;
    private long horizonMillis;

    public ExpiryTracker(CopyConnection server, KeyLedger ledger) {
        this.server = server;
        this.ledger = ledger;
    }

    public void record(KeySnapshot snapshot) {
        anyExpires |= snapshot.expiry() >= 0;
        if (snapshot.expiry() >= 0 && snapshot.expiry() < horizonMillis) {
            upcoming.add(new ExpiringKey(snapshot.key(), snapshot.expiry()));
        }
    }

    /**
     * Passes the keys that have expired since the last call to a consumer. The slow ledger search is skipped during the
     * hold.
     */
    public CompletableFuture<Void> drainExpired(boolean inHold, Consumer<Key> consumer) {
        return !anyExpires
                ? done()
                : server.timeMillis().thenAccept(now -> {
                    if (!inHold && now > horizonMillis - LOOK_AHEAD_MILLIS / 2) {
                        horizonMillis = now + LOOK_AHEAD_MILLIS;
                        upcoming.clear();
                        ledger.expiringBefore(
                                horizonMillis, (key, expiry) -> upcoming.add(new ExpiringKey(key, expiry)));
                    }
                    while (!upcoming.isEmpty() && upcoming.element().expiry() < now) {
                        consumer.accept(upcoming.remove().key());
                    }
                });
    }
}
