package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.done;
import static dev.clockwise.mover.copy.Steps.oneByOne;
import static dev.clockwise.mover.copy.Steps.repeatWhile;
import static dev.clockwise.mover.copy.Steps.sideBySide;

import dev.clockwise.inspect.client.MoveException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Compares keys of one source with their copies, while clients write. A key that looks different is only a suspect. It is
 * a difference if it has not changed, is not about to expire, and was not evicted.
 */
final class Comparer {
    /** {@code expiry} is the first one of the key or its fields, by the source's clock. */
    private record Suspect(Key key, String what, long expiry, boolean missing) {}

    private final Source source;
    private final BatchSizer budget;
    private final List<Suspect> suspects = new ArrayList<>();
    private long compared;

    Comparer(Source source) {
        this.source = source;
        this.budget = source.newBudget();
    }

    /** The result is the number of keys that were compared. It fails at a difference. */
    CompletableFuture<Long> compare(Collection<Key> keys) {
        Map<Target, Deque<Key>> byTarget = new LinkedHashMap<>();
        for (Key key : keys) {
            if (!source.awaitsCopy(key)) {
                byTarget.computeIfAbsent(source.target(key), first -> new ArrayDeque<>())
                        .add(key);
            }
        }
        return oneByOne(
                        byTarget.entrySet(),
                        each -> repeatWhile(
                                        () -> !each.getValue().isEmpty(), () -> batch(each.getKey(), each.getValue()))
                                .thenCompose(over -> judge(each.getKey())))
                .thenApply(over -> compared);
    }

    private CompletableFuture<Void> batch(Target target, Deque<Key> rest) {
        return source.spend(budget, micros -> {
            List<Key> keys = Reading.first(rest, Reading.keysIn(micros));
            CompletableFuture<List<Reading>> atSource = Reading.values(source.server(), keys, micros);
            CompletableFuture<List<Reading>> atTarget = Reading.values(target.server(), keys, micros);
            return atSource.thenCompose(originals -> atTarget.thenCompose(copies -> {
                Iterator<Reading> copy = copies.iterator();
                return sideBySide(originals.subList(0, Math.min(originals.size(), copies.size())), original -> {
                    rest.remove();
                    return pair(target, original, copy.next());
                });
            }));
        });
    }

    private CompletableFuture<Void> pair(Target target, Reading original, Reading copy) {
        compared++;
        Key key = original.key();
        ClockGap clock = source.clock(target);
        long here = original.expiry() < 0 ? Long.MAX_VALUE : original.expiry();
        long there = copy.expiry() < 0 ? Long.MAX_VALUE : copy.expiry() - clock.ahead();
        long expiry = original.isAbsent() ? there : here;
        if (!original.type().equals(copy.type())) {
            String what =
                    copy.isAbsent() ? "is missing" : original.isAbsent() ? "should not exist" : "has another type";
            suspects.add(new Suspect(key, what, expiry, copy.isAbsent()));
        } else if (Math.abs(here - there) > clock.tolerance()) {
            suspects.add(new Suspect(key, "has another expiry", Long.MAX_VALUE, false));
        } else if (original.big() != null || copy.big() != null || !Arrays.equals(original.value(), copy.value())) {
            // Equal collections can have different dumps.
            return Reading.size(source.server(), key)
                    .thenCompose(
                            now -> now.big() != null && Pieces.canRead(now.big().type())
                                    ? digests(target, now.big(), expiry)
                                    : done());
        }
        return done();
    }

    private CompletableFuture<Void> digests(Target target, BigKey size, long expiry) {
        Key key = new Key(size.key());
        Pieces original = Pieces.ofElements(source.server(), size, 0);
        Pieces copy = Pieces.ofElements(target.server(), size, 0);
        return sideBySide(
                        List.of(original, copy),
                        pieces -> repeatWhile(
                                () -> pieces.hasMore() && !source.awaitsCopy(key), () -> pieces.next(budget.size())))
                .thenCompose(over -> {
                    if (original.isTorn() || copy.isTorn()) {
                        source.changes().add(key);
                    }
                    if (original.digest() == copy.digest()) {
                        return done();
                    }
                    long first = Math.min(expiry, Math.min(original.firstExpiry(), copy.firstExpiry()));
                    return Reading.size(target.server(), key)
                            .thenAccept(
                                    now -> suspects.add(new Suspect(key, "has another value", first, now.isAbsent())));
                });
    }

    private CompletableFuture<Void> judge(Target target) {
        if (suspects.isEmpty()) {
            return done();
        }
        return source.completeList()
                .thenCompose(complete -> target.check())
                .thenCompose(whole -> source.server().time())
                .thenAccept(now -> {
                    suspects.removeIf(suspect -> source.awaitsCopy(suspect.key())
                            || suspect.expiry() <= now + source.clock(target).tolerance()
                            || (suspect.missing() && target.evicted() > 0));
                    if (!suspects.isEmpty()) {
                        Suspect first = suspects.get(0);
                        throw new MoveException(
                                "the copy differs from " + source.server() + ": the key \"" + first.key() + "\" "
                                        + first.what()
                                        + " at " + target.server() + " (differences: " + suspects.size()
                                        + "); check that no client writes there without a router");
                    }
                });
    }
}
