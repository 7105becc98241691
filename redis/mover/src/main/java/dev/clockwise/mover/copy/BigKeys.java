package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.done;
import static dev.clockwise.mover.copy.Steps.oneByOne;
import static dev.clockwise.mover.copy.Steps.repeatWhile;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** The big keys of a source. A copy in pieces counts only if the key has not changed meanwhile. Until then it is stale. */
final class BigKeys {
    /** A key that has changed after so many copies is not copied again until clients pause. */
    private static final int TRIES = 2;

    private static final class Known {
        BigKey size;
        int tries;
        long unnamed;

        Known(BigKey size) {
            this.size = size;
        }
    }

    private final Source source;
    private final BatchSizer budget;
    private final Map<Key, Known> known = new LinkedHashMap<>();
    private final Set<Key> stale = new LinkedHashSet<>();
    private final Queue<BigKey> unreported = new ConcurrentLinkedQueue<>();

    BigKeys(Source source) {
        this.source = source;
        this.budget = source.newBudget();
    }

    void found(Key key, BigKey size) {
        OnePiece.requireFits(size);
        if (!isBig(key)) {
            unreported.add(size);
        }
        known.computeIfAbsent(key, first -> new Known(size)).size = size;
        stale.add(key);
    }

    /** Thread-safe. */
    void takeNew(Consumer<BigKey> each) {
        for (BigKey big = unreported.poll(); big != null; big = unreported.poll()) {
            each.accept(big);
        }
    }

    /** A key is small or absent. Returns whether it was big. */
    boolean forget(Key key) {
        stale.remove(key);
        return known.remove(key) != null;
    }

    boolean isBig(Key key) {
        return known.containsKey(key);
    }

    boolean isStale(Key key) {
        return stale.contains(key);
    }

    /** Those that are stale or have changed. */
    List<BigKey> waiting() {
        List<BigKey> waiting = new ArrayList<>();
        known.forEach((key, big) -> {
            if (source.awaitsCopy(key)) {
                waiting.add(big.size);
            }
        });
        return waiting;
    }

    /** Copies the stale keys that may well stay unchanged. */
    CompletableFuture<Void> copyCalm() {
        return copyStale(TRIES);
    }

    CompletableFuture<Void> copyAll() {
        return copyStale(Integer.MAX_VALUE);
    }

    /** Copies those of these keys that are stale or have changed. */
    CompletableFuture<Void> copyChanged(Set<Key> keys) {
        return oneByOne(
                keys,
                key -> source.shortenList().thenCompose(shortened -> {
                    Known big = known.get(key);
                    if (big == null || !source.awaitsCopy(key)) {
                        return done();
                    }
                    stale.add(key);
                    return copy(key, big);
                }));
    }

    private CompletableFuture<Void> copyStale(int mostTries) {
        return oneByOne(
                stale,
                key -> source.shortenList().thenCompose(shortened -> {
                    Known big = known.get(key);
                    return big == null || big.tries >= mostTries ? done() : copy(key, big);
                }));
    }

    private CompletableFuture<Void> copy(Key key, Known big) {
        big.tries++;
        source.changes().strike(key);
        return Reading.size(source.server(), key).thenCompose(reading -> {
            if (reading.big() == null || !isCopiedAlike(reading.big(), big.size)) {
                source.changes().add(key);
                return done();
            }
            source.changes().note(reading);
            Target target = source.target(key);
            Pieces pieces = Pieces.of(
                    source.server(), reading.big(), source.clock(target).ahead());
            return target.server()
                    .ask("UNLINK", key)
                    .thenCompose(empty ->
                            repeatWhile(() -> pieces.hasMore() && !hasChanged(key), () -> copyPiece(pieces, target)))
                    .thenCompose(over -> complete(reading, pieces, target))
                    .thenRun(() -> big.unnamed = pieces.unnamedDigest());
        });
    }

    private static boolean isCopiedAlike(BigKey one, BigKey other) {
        return one.type().equals(other.type()) && one.whole() == other.whole();
    }

    private boolean hasChanged(Key key) {
        return source.changes().named().contains(key);
    }

    private CompletableFuture<Void> copyPiece(Pieces pieces, Target target) {
        long before = source.bytes();
        return source.spend(budget, pieces::next)
                .thenCompose(commands -> hasChanged(pieces.key)
                        ? done()
                        : source.write(target, commands, refused -> target.refuse(refused, pieces.type())))
                .exceptionallyCompose(problem -> CompletableFuture.failedFuture(pieces.explain(problem)))
                .thenCompose(written -> source.pay(0, source.bytes() - before));
    }

    /** Checks the length. The expiry is set last: a half copy must not expire and then grow again. */
    private CompletableFuture<Void> complete(Reading original, Pieces pieces, Target target) {
        Key key = original.key();
        return source.changes()
                .ping()
                .thenCombine(Reading.size(target.server(), key), (pong, copy) -> copy)
                .thenCompose(copy -> {
                    if (pieces.isTorn() || hasChanged(key)) {
                        source.changes().add(key);
                        return done();
                    }
                    if (copy.length() != original.length()) {
                        // Fields may have expired, or the copy was evicted. It stays stale.
                        source.changes().add(key);
                        return target.check();
                    }
                    stale.remove(key);
                    return original.expiry() < 0
                            ? done()
                            : target.server()
                                    .ask(
                                            "PEXPIREAT",
                                            key,
                                            original.expiry()
                                                    + source.clock(target).ahead())
                                    .thenRun(() -> {});
                });
    }

    /** A stream's groups may have changed. A small stream is just copied again. For a big one that is looked up. */
    CompletableFuture<Void> doubtGroups(Key key) {
        Known big = known.get(key);
        if (big == null || source.awaitsCopy(key)) {
            source.changes().add(key);
            return done();
        }
        Pieces groups = StreamPieces.groupsOnly(source.server(), big.size);
        return repeatWhile(groups::hasMore, () -> source.spend(budget, groups::next))
                .thenCompose(over -> Reading.size(source.server(), key))
                .thenAccept(now -> {
                    // The stream may have become special while its pieces were read. Then the digests are equal.
                    boolean alike = now.big() != null && isCopiedAlike(now.big(), big.size);
                    if (!alike || groups.isTorn() || groups.unnamedDigest() != big.unnamed) {
                        source.changes().add(key);
                    }
                });
    }
}
