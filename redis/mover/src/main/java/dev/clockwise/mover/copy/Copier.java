package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.done;
import static dev.clockwise.mover.copy.Steps.repeatWhile;
import static dev.clockwise.mover.copy.Steps.sideBySide;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.fleet.MovingKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Keeps a copy of each moving key at its new server, while clients write at the old one.
 *
 * <p>Call {@link #copy}, {@link #compare} and {@link #catchUp}. If keys are {@link #restless}, pause their writes and call
 * {@link #copyBig}. Then hold all writes and call {@link #finish}. Any thread may call, but only one step may run at a time.
 *
 * <p>Steps fail with {@link MoveException}. After a failure the copier sends nothing more. It never connects again: a new attempt
 * needs a new copier, and must first kill the connections of this one.
 */
public final class Copier implements AutoCloseable {
    /** The last copy should not take longer. */
    private static final long SHORT_NANOS = 5_000_000;

    /** Big keys that need no more time together are copied in the hold, without a pause of their own. */
    private static final long BIG_IN_HOLD_NANOS = 10_000_000;

    /** So few keys are one batch. Another round would gain nothing. */
    private static final int FEW = 32;

    private static final int NAMES_FROM_SOURCE = 125;
    private static final int ROUNDS_PER_DOUBLING = 3;
    private static final int MOST_DOUBLINGS = 7;
    private static final int HURRY_MICROS = 2_000;
    private static final int TRIES_IN_PAUSE = 10;
    private static final long MOMENT_NANOS = 20_000_000;

    /** So many unexpected keys at a target are enough to show a fault. */
    private static final int MOST_UNEXPECTED = 1_000;

    private final Nodes nodes;
    private final MovingKeys moving;
    private final Throttle throttle;
    private final Halt halt = new Halt();
    private final RateLimiter pace;
    private final Map<String, Source> sources = new LinkedHashMap<>();
    private final Map<String, Target> targets = new LinkedHashMap<>();
    private long begun;
    private long reported;
    private long nanosPerKey = Copied.estimate(1, 0).toNanos();
    private long doubtedStreams;

    /** The rounds without gain that the last catch-up needed. */
    private int lastVainRounds;

    private volatile Copied progress = new Copied(0, 0, 0, 0, Duration.ZERO, Duration.ZERO, 0);
    private volatile List<BigKey> restless = List.of();
    private volatile Duration lastCopyTime = Duration.ZERO;

    /**
     * A copier that has not connected yet. Names of keys take at most half of the heap.
     *
     * @param sources a node for each server that may give keys
     * @param targets a node for each server that may receive keys; they hold no moving keys yet
     */
    public Copier(Nodes nodes, MovingKeys moving, List<Node> sources, List<Node> targets, Throttle throttle) {
        this(nodes, moving, sources, targets, throttle, Runtime.getRuntime().maxMemory() / 2);
    }

    Copier(Nodes nodes, MovingKeys moving, List<Node> sources, List<Node> targets, Throttle throttle, long memory) {
        this.nodes = nodes;
        this.moving = moving;
        this.throttle = throttle;
        this.pace = new RateLimiter(nodes, throttle);
        long perList = memory / 2 / Math.max(1, sources.size());
        Source.Shared shared =
                new Source.Shared(nodes, moving, this.targets, throttle, pace, halt, perList, this::progressed);
        targets.forEach(node -> this.targets.put(MovingKeys.server(node), new Target(nodes, node, halt)));
        sources.forEach(node -> this.sources.put(MovingKeys.server(node), new Source(shared, node)));
    }

    /** M4: begins to track, and copies each key once. Big keys come last. */
    public CompletableFuture<Void> copy() {
        return step(() -> atSources(Source::open)
                .thenCompose(open -> {
                    boolean caches = sources.values().stream().allMatch(Source::isCache);
                    return sideBySide(targets.values(), target -> target.watch(nodes, caches));
                })
                .thenCompose(watching -> {
                    begun = nodes.nanoTime();
                    reported = begun;
                    return keepingListsShort(Source::copyAll);
                })
                .thenCompose(
                        small -> keepingListsShort(source -> source.bigKeys().copyCalm()))
                .thenRun(pace::lift)
                .thenCompose(big -> checkTargets()));
    }

    /** Long work at all sources. A source that has finished looks after its list until the others have. */
    private CompletableFuture<Void> keepingListsShort(Function<Source, CompletableFuture<Void>> work) {
        Set<Source> working = new LinkedHashSet<>(sources.values());
        return atSources(source -> work.apply(source).thenCompose(over -> {
            working.remove(source);
            return repeatWhile(() -> !working.isEmpty(), () -> {
                halt.check();
                return source.shortenList().thenCompose(shortened -> nodes.pause(SHORT_NANOS));
            });
        }));
    }

    /**
     * Copies changed keys in rounds, until the rest fits into a short hold. If the list stops shrinking, batches grow beyond
     * the budget and a longer hold is accepted. If that does not help either, it fails.
     */
    public CompletableFuture<Void> catchUp() {
        return catchUp(0);
    }

    /** The same for a pause. It starts with the batches and the length of hold at which the last catch-up ended. */
    public CompletableFuture<Void> catchUpAgain() {
        return catchUp(lastVainRounds);
    }

    private CompletableFuture<Void> catchUp(int vainRounds) {
        return step(() -> {
            doubtedStreams = 0;
            return atSources(source -> source.completeList().thenAccept(streams -> doubtedStreams += streams))
                    .thenCompose(complete -> rounds(Long.MAX_VALUE, vainRounds));
        });
    }

    private CompletableFuture<Void> rounds(long shortestList, int vainRounds) {
        int doublings = vainRounds / ROUNDS_PER_DOUBLING;
        if (doublings > MOST_DOUBLINGS) {
            throw new MoveException("clients change keys faster than they can be copied, and " + waiting()
                    + " keys still wait: move fewer keys at once, or move when clients write less");
        }
        hurry(doublings == 0 ? 0 : Math.min(HURRY_MICROS, BatchSizer.micros(throttle) << doublings));
        long keys = waiting();
        long start = nodes.nanoTime();
        return atSources(Source::copyChanged)
                .thenCompose(small -> {
                    if (keys > FEW) {
                        nanosPerKey = (nodes.nanoTime() - start) / keys;
                    }
                    return atSources(source -> source.bigKeys().copyCalm());
                })
                .thenCompose(big -> atSources(
                        source -> CompletableFuture.allOf(source.changes().ping(), source.listOverdue(false))))
                .thenCompose(complete -> {
                    long left = waiting();
                    if (left <= FEW || left * nanosPerKey <= SHORT_NANOS << doublings) {
                        lastVainRounds = vainRounds;
                        return done();
                    }
                    return left < 0.9 * shortestList ? rounds(left, vainRounds) : rounds(shortestList, vainRounds + 1);
                });
    }

    /** Returns the big keys that were met since the last call. It may be called while a step runs. */
    public void takeNewBigKeys(Consumer<BigKey> each) {
        sources.values().forEach(source -> source.bigKeys().takeNew(each));
    }

    /** The big keys that keep changing, and are too big for the hold. This is their state after the last step. */
    public List<BigKey> restless() {
        return restless;
    }

    /** Copies these big keys and no others. It tries again for a short while, because routers need time to pause them. */
    public CompletableFuture<Void> copyBig(List<BigKey> paused) {
        return step(() -> atSources(source -> {
            Set<Key> keys = paused.stream()
                    .map(BigKey::key)
                    .filter(source::gives)
                    .map(Key::new)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            return keys.isEmpty()
                    ? done()
                    : source.completeList().thenCompose(complete -> copyBigAt(source, keys, TRIES_IN_PAUSE));
        }));
    }

    private CompletableFuture<Void> copyBigAt(Source source, Set<Key> keys, int tries) {
        return source.bigKeys()
                .copyChanged(keys)
                .thenCompose(big -> source.completeList())
                .thenCompose(complete -> tries == 1
                                || keys.stream()
                                        .noneMatch(key -> source.bigKeys().isBig(key) && source.awaitsCopy(key))
                        ? done()
                        : nodes.pause(MOMENT_NANOS).thenCompose(later -> copyBigAt(source, keys, tries - 1)));
    }

    /** Compares while the sources serve: the names of all keys, and the values of a sample. It fails at a difference. */
    public CompletableFuture<Comparison> compare() {
        AtomicLong counted = new AtomicLong();
        AtomicLong sampled = new AtomicLong();
        List<Key> unexpected = new ArrayList<>();
        return step(() -> sideBySide(
                        targets.entrySet(), target -> count(target.getKey(), target.getValue(), counted, unexpected))
                .thenCompose(over ->
                        atSources(source -> compareAt(source, unexpected).thenAccept(sampled::addAndGet)))
                .thenApply(same -> new Comparison(keys(), counted.get(), sampled.get())));
    }

    /** Ticks the keys at a target off in the ledgers. So the sources need no second scan. */
    private CompletableFuture<Void> count(String place, Target target, AtomicLong counted, List<Key> unexpected) {
        Scan scan = new Scan(nodes, target.server(), throttle);
        return repeatWhile(
                scan::hasMore,
                () -> scan.next(name -> {
                    String from = moving.fromServer(name);
                    Source source = sources.get(from);
                    if (source != null
                            && !from.equals(place)
                            && moving.toServer(name).equals(place)) {
                        counted.incrementAndGet();
                        Key key = new Key(name);
                        if (!source.ledger().meet(key) && unexpected.size() < MOST_UNEXPECTED) {
                            unexpected.add(key);
                        }
                    }
                }));
    }

    private CompletableFuture<Long> compareAt(Source source, List<Key> unexpected) {
        Set<Key> keys = source.sample().keys();
        keys.addAll(source.ledger().takeUnmet());
        unexpected.stream().filter(key -> source.gives(key.bytes())).forEach(keys::add);
        // Some names come from the source itself. They would show keys that the copier has never seen.
        Scan scan = source.newScan();
        return repeatWhile(
                        () -> scan.hasMore() && scan.seen() < NAMES_FROM_SOURCE,
                        () -> scan.next(name -> {
                            if (source.gives(name) && !source.bigKeys().isBig(new Key(name))) {
                                keys.add(new Key(name));
                            }
                        }))
                .thenCompose(page -> source.copyChanged())
                .thenCompose(fresh -> new Comparer(source).compare(keys));
    }

    /**
     * M7: the last copy, and a comparison of a sample of it. Call it when no client can write a moving key any more.
     *
     * @return whether the copy is complete; false if big keys have changed and need a pause first
     */
    public CompletableFuture<Boolean> finish() {
        return step(() -> {
            hurry(HURRY_MICROS);
            sources.values().forEach(Source::sampleAnew);
            return atSources(source -> CompletableFuture.allOf(source.completeList(), source.listOverdue(true))
                            .thenCompose(complete -> source.copyChanged()))
                    .thenCompose(small -> nanosFor(bigWaiting()) > 2 * BIG_IN_HOLD_NANOS
                            ? completedFuture(false)
                            : finishBigAndCompare());
        });
    }

    private CompletableFuture<Boolean> finishBigAndCompare() {
        return atSources(source -> source.bigKeys().copyAll().thenCompose(big -> {
                    Set<Key> keys = source.sample().keys();
                    keys.removeIf(source.bigKeys()::isBig);
                    return new Comparer(source).compare(keys);
                }))
                .thenCompose(same -> checkTargets())
                .thenApply(whole -> bigWaiting().isEmpty());
    }

    /** About so long {@link #finish} would take after the last step. */
    public Duration lastCopyTime() {
        return lastCopyTime;
    }

    /** How far the copy has come. */
    public Copied progress() {
        return progress;
    }

    /**
     * All moving keys at a source, after {@link #finish}. They can be deleted without a scan. Empty if their names did not
     * fit into memory, or if the node is no source.
     */
    public Optional<List<byte[]>> keysAt(Node source) {
        return Optional.ofNullable(sources.get(MovingKeys.server(source)))
                .flatMap(found -> found.ledger().all());
    }

    private <T> CompletableFuture<T> step(Supplier<CompletableFuture<T>> work) {
        return nodes.inLoop(() -> done().thenCompose(now -> work.get()).handle((result, problem) -> {
            if (problem != null) {
                halt.because(problem);
            }
            halt.check();
            hurry(0);
            List<BigKey> big = bigWaiting();
            restless = nanosFor(big) > BIG_IN_HOLD_NANOS ? big : List.of();
            lastCopyTime = Duration.ofNanos(
                    (waiting() + doubtedStreams) * nanosPerKey + Math.min(BIG_IN_HOLD_NANOS, nanosFor(big)));
            report();
            return result;
        }));
    }

    private CompletableFuture<Void> atSources(Function<Source, CompletableFuture<?>> work) {
        return sideBySide(sources.values(), work);
    }

    private CompletableFuture<Void> checkTargets() {
        return sideBySide(targets.values(), Target::check);
    }

    private void hurry(int micros) {
        sources.values().forEach(source -> source.hurry(micros));
    }

    private long keys() {
        return sources.values().stream()
                .mapToLong(source -> source.ledger().count())
                .sum();
    }

    private long waiting() {
        return sources.values().stream().mapToLong(Source::waiting).sum();
    }

    private List<BigKey> bigWaiting() {
        return sources.values().stream()
                .flatMap(source -> source.bigKeys().waiting().stream())
                .toList();
    }

    private static long nanosFor(List<BigKey> keys) {
        return keys.stream().mapToLong(key -> key.copyTime().toNanos()).sum();
    }

    private void progressed() {
        if (progress.keys() == 0 || nodes.nanoTime() - reported >= 2 * MOMENT_NANOS) {
            report();
        }
    }

    /** The slowest scan decides the time left. Changed and big keys may need several copies, so their part is less sure. */
    private void report() {
        reported = nodes.nanoTime();
        List<BigKey> big = bigWaiting();
        long unread = sources.values().stream().mapToLong(Source::unread).sum();
        double restOfScan =
                sources.values().stream().mapToDouble(Source::restOfScan).max().orElse(0);
        long scan = Math.max((long) ((reported - begun) * restOfScan), pace.nanos(unread, 0));
        long rest = Math.max(
                waiting() * nanosPerKey + nanosFor(big),
                pace.nanos(waiting(), big.stream().mapToLong(BigKey::bytes).sum()));
        progress = new Copied(
                keys(),
                sources.values().stream().mapToLong(Source::bytes).sum(),
                keys() + unread,
                waiting() + big.size(),
                Duration.ofNanos(scan * 3 / 4 + rest / 2),
                Duration.ofNanos(scan * 3 / 2 + rest * 3),
                targets.values().stream().mapToLong(Target::evicted).sum());
    }

    /** Closes its connections. No command is begun after this. */
    @Override
    public void close() {
        halt.because(new MoveException("the copy was stopped"));
        sources.values().forEach(Source::close);
        targets.values().forEach(Target::close);
    }
}
