package dev.clockwise.mover.copy;

import static dev.clockwise.mover.server.AsyncLoops.concurrently;
import static dev.clockwise.mover.server.AsyncLoops.done;
import static dev.clockwise.mover.server.AsyncLoops.sequentially;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.key.KeyLocator;
import dev.clockwise.mover.server.AbortSignal;
import dev.clockwise.mover.server.AsyncLoops;
import dev.clockwise.mover.throttle.BatchSizer;
import dev.clockwise.mover.throttle.CopyRateLimiter;
import dev.clockwise.mover.throttle.CopyTime;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.wire.internal.resp.PackedStrings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Copies each moving key to its target and keeps the copy current while clients write to the source. A key is dirty if
 * it was modified after it was copied.
 *
 * <p>Call {@link #copy}, {@link #compare} and {@link #catchUp}. If there are {@linkplain #dirtyBigKeys dirty big keys},
 * pause their writes and call {@link #copyBig}. Then start the hold and call {@link #finish}. Any thread may call these
 * steps, but only one may run at a time.
 *
 * <p>Steps fail with {@link MoveException}, after which the copier sends nothing more. It never reconnects: a new
 * attempt needs a new copier, and must first kill the old copier's connections.
 */
public final class Copier implements AutoCloseable {
    /** The desired duration of the final copy, during which commands on moving keys are held. */
    private static final long TARGET_FINAL_COPY_NANOS = 5_000_000;

    /**
     * Maximum total time for copying big keys during the hold. Keys that would take longer need a separate write pause.
     */
    private static final long MAX_BIG_COPY_IN_HOLD_NANOS = 10_000_000;

    /** Number of dirty keys that fit in one batch. Catch-up stops once no more than this remain. */
    private static final int SINGLE_BATCH_KEYS = 32;

    private static final int ROUNDS_PER_DOUBLING = 3;
    private static final int MAX_DOUBLINGS = 7;

    private static final int MAX_PAUSED_ATTEMPTS = 10;
    private static final long RETRY_DELAY_NANOS = 20_000_000;

    private final NodeClientFactory clientFactory;
    private final CopySource.Shared shared;
    private final Throttle throttle;
    private final AbortSignal abortSignal = new AbortSignal();
    private final CopyRateLimiter rateLimiter;
    private final CopySources sources;
    private final Map<String, CopyTarget> targets = new LinkedHashMap<>();
    private long startNanos;
    private long lastReportNanos;
    private long nanosPerKey = CopyTime.estimate(1, 0).toNanos();
    private long recheckedStreams;

    /** The number of rounds without progress in the last catch-up. */
    private int lastStalledRounds;

    private volatile CopyProgress progress = new CopyProgress(0, 0, 0, 0, Duration.ZERO, Duration.ZERO, 0);
    private volatile List<BigKey> dirtyBigKeys = List.of();
    private volatile List<BigKey> deferredBigKeys = List.of();
    private volatile long deferredHashes;
    private volatile List<BigKey> changedWhilePaused = List.of();
    private volatile Duration finalCopyEstimate = Duration.ZERO;

    /**
     * Creates a copier without connecting. Key names use at most half of the heap.
     *
     * @param sources one node for each server that may lose keys
     * @param targets one node for each server that may receive keys; they must not have any moving keys yet
     */
    public Copier(
            NodeClientFactory clientFactory,
            MovingKeys moving,
            List<Node> sources,
            List<Node> targets,
            Throttle throttle) {
        this(
                clientFactory,
                moving,
                sources,
                targets,
                throttle,
                Runtime.getRuntime().maxMemory() / 2);
    }

    Copier(
            NodeClientFactory clientFactory,
            MovingKeys moving,
            List<Node> sources,
            List<Node> targets,
            Throttle throttle,
            long memoryBytes) {
        this.clientFactory = clientFactory;
        this.throttle = throttle;
        this.rateLimiter = new CopyRateLimiter(clientFactory, throttle);
        long memoryPerSet = memoryBytes / 2 / Math.max(1, sources.size());
        this.shared = new CopySource.Shared(
                clientFactory,
                moving,
                new KeyLocator(moving),
                this.targets,
                throttle,
                rateLimiter,
                abortSignal,
                sources.size(),
                memoryPerSet,
                this::onProgress);
        targets.forEach(
                node -> this.targets.put(MovingKeys.server(node), new CopyTarget(clientFactory, node, abortSignal)));
        this.sources = new CopySources(shared, sources);
    }

    /** Starts tracking writes and copies each key once, big keys last (rule M4 in specs/design/resharding.md). */
    public CompletableFuture<Void> copy() {
        return runStep(() -> concurrently(sources.servers(), SourceServer::open)
                .thenCompose(unused -> {
                    boolean caches = sources.servers().stream().allMatch(SourceServer::isCache);
                    return concurrently(targets.values(), target -> target.watch(clientFactory, caches));
                })
                .thenCompose(watching -> {
                    startNanos = clientFactory.nanoTime();
                    lastReportNanos = startNanos;
                    return sources.findNewDatabases().thenCompose(sources::addAndCopy);
                })
                .thenCompose(small -> sources.findNewDatabases()) // first written during the scan
                .thenCompose(sources::addAndCopy)
                .thenCompose(small -> sources.runWhileDraining(
                        sources.databases(), source -> source.bigKeys().copyWithinAttemptLimit()))
                .thenRun(rateLimiter::disable)
                .thenCompose(big -> checkTargets()));
    }

    /**
     * Copies dirty keys in rounds until the remainder fits in a short hold. If their number stops falling, batches grow
     * beyond the latency budget and a longer hold is accepted. Fails if that does not help either.
     */
    public CompletableFuture<Void> catchUp() {
        return catchUp(deferredHashes > 0 ? lastStalledRounds : 0);
    }

    /** Like {@link #catchUp()}, but starts with the batch size and hold length that the last catch-up reached. */
    public CompletableFuture<Void> catchUpAgain() {
        return catchUp(lastStalledRounds);
    }

    private CompletableFuture<Void> catchUp(int stalledRounds) {
        return runStep(() -> {
            recheckedStreams = 0;
            return sources.runConcurrently(
                            source -> source.syncDirtyKeys().thenAccept(streams -> recheckedStreams += streams))
                    .thenCombine(sources.findNewDatabases(), (complete, databases) -> databases)
                    .thenCompose(sources::addAndCopy)
                    .thenCompose(complete -> catchUpRound(Long.MAX_VALUE, stalledRounds));
        });
    }

    private CompletableFuture<Void> catchUpRound(long fewestDirty, int stalledRounds) {
        int doublings = stalledRounds / ROUNDS_PER_DOUBLING;
        if (doublings > MAX_DOUBLINGS) {
            throw new MoveException("clients modify keys faster than they can be copied, and " + dirtyCount()
                    + " keys remain: move fewer keys at a time, or move when clients write less");
        }
        overrideBatchSize(
                doublings == 0
                        ? 0
                        : Math.min(
                                BatchSizer.URGENT_BATCH_MICROS, BatchSizer.initialBatchMicros(throttle) << doublings));
        long keys = dirtyCount();
        long hashesBefore = expiringHashesRead();
        long start = clientFactory.nanoTime();
        return sources.runByDatabase(CopySource::copyDirty)
                .thenCompose(unused -> {
                    if (keys > SINGLE_BATCH_KEYS) {
                        nanosPerKey = (clientFactory.nanoTime() - start) / keys;
                    }
                    return sources.runByDatabase(source -> source.bigKeys().catchUp());
                })
                .thenCompose(big -> sources.runConcurrently(source ->
                        CompletableFuture.allOf(source.dirtyTracker().sync(), source.markExpiredDirty(false))))
                .thenCompose(complete -> {
                    long remaining = dirtyCount();
                    // Each expiry of a field makes its hash dirty, so further rounds would copy the same hashes again.
                    boolean keepsExpiring = 2 * (expiringHashesRead() - hashesBefore) > keys
                            && remaining >= 0.9 * keys
                            && remaining * nanosPerKey > TARGET_FINAL_COPY_NANOS << MAX_DOUBLINGS;
                    if (keepsExpiring && doublings < MAX_DOUBLINGS) {
                        return catchUpRound(fewestDirty, MAX_DOUBLINGS * ROUNDS_PER_DOUBLING);
                    }
                    deferredHashes = keepsExpiring ? remaining : 0;
                    if (keepsExpiring
                            || remaining <= SINGLE_BATCH_KEYS
                            || remaining * nanosPerKey <= TARGET_FINAL_COPY_NANOS << doublings) {
                        lastStalledRounds = stalledRounds;
                        return done();
                    }
                    return remaining < 0.9 * fewestDirty
                            ? catchUpRound(remaining, stalledRounds)
                            : catchUpRound(fewestDirty, stalledRounds + 1);
                });
    }

    private long expiringHashesRead() {
        return sources.all().stream().mapToLong(CopySource::expiringHashesRead).sum();
    }

    /**
     * Returns about how many small hashes the last catch-up left to {@link #finish}, because their fields keep
     * expiring.
     */
    public long deferredHashes() {
        return deferredHashes;
    }

    /** Passes the big keys found since the last call to a consumer. May be called while a step is running. */
    public void takeNewBigKeys(Consumer<BigKey> consumer) {
        sources.all().forEach(source -> source.bigKeys().drainUnreported(consumer));
    }

    /** Returns the big keys that keep changing and would take too long to copy in the hold, as of the last step. */
    public List<BigKey> dirtyBigKeys() {
        return dirtyBigKeys;
    }

    /** Returns the hashes with expiring fields that only {@link #finish} can copy. Its estimate excludes them. */
    public List<BigKey> deferredBigKeys() {
        return deferredBigKeys;
    }

    /** Returns why the changed members of a big collection cannot be copied on their own, if that was tried. */
    public Optional<String> fullCopyReason(BigKey big) {
        return sources.inDatabase(big.database()).values().stream()
                .flatMap(source -> source.bigKeys().fullCopyReason(new Key(big.key())).stream())
                .findFirst();
    }

    /**
     * Returns the keys for which even a retry by {@link #copyBig} was outdated, and no later attempt has succeeded. May
     * be called during a step.
     */
    public List<BigKey> changedWhilePaused() {
        return changedWhilePaused;
    }

    /** Copies only the given big keys. Retries briefly, because routers need time to pause their writes. */
    public CompletableFuture<Void> copyBig(List<BigKey> paused) {
        return runStep(() -> sources.runByDatabase(source -> {
            source.setMinBatchMicros(BatchSizer.URGENT_BATCH_MICROS);
            Set<Key> keys = paused.stream()
                    .filter(big -> big.database() == source.database())
                    .map(BigKey::key)
                    .filter(source::isMovingOut)
                    .map(Key::new)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            return keys.isEmpty()
                    ? done()
                    : source.syncDirtyKeys().thenCompose(complete -> copyBigAt(source, keys, MAX_PAUSED_ATTEMPTS));
        }));
    }

    private CompletableFuture<Void> copyBigAt(CopySource source, Set<Key> keys, int remainingAttempts) {
        return source.bigKeys()
                .copyChanged(keys)
                .thenCompose(unused -> source.syncDirtyKeys())
                .thenRun(() -> recordPausedCopy(source, keys, remainingAttempts < MAX_PAUSED_ATTEMPTS))
                .thenCompose(complete -> remainingAttempts == 1 || keys.stream().noneMatch(source.bigKeys()::isPending)
                        ? done()
                        : clientFactory
                                .delay(RETRY_DELAY_NANOS)
                                .thenCompose(later -> copyBigAt(source, keys, remainingAttempts - 1)));
    }

    private void recordPausedCopy(CopySource source, Set<Key> keys, boolean retry) {
        List<BigKey> changed = new ArrayList<>(changedWhilePaused);
        changed.removeIf(big -> {
            Key key = new Key(big.key());
            return big.database() == source.database()
                    && keys.contains(key)
                    && (retry || !source.bigKeys().isPending(key));
        });
        if (retry) {
            source.bigKeys().pending().stream()
                    .filter(big -> keys.contains(new Key(big.key())))
                    .forEach(changed::add);
        }
        changedWhilePaused = List.copyOf(changed);
    }

    /**
     * Verifies the names of all keys and the values of a sample, while the sources are serving. Fails on a mismatch.
     */
    public CompletableFuture<VerificationResult> compare() {
        KeyspaceVerifier verifier = new KeyspaceVerifier(shared, sources);
        return runStep(() -> sequentially(sources.databases(), verifier::verify)
                .thenApply(unused -> verifier.result(copiedKeyCount())));
    }

    /**
     * Copies the remaining dirty keys and verifies a sample (rule M7). Clients must no longer be able to write moving
     * keys.
     *
     * @return whether the copy is complete; false if big keys have changed and need a write pause first
     */
    public CompletableFuture<Boolean> finish() {
        return finish(AsyncLoops::done);
    }

    /**
     * Like {@link #finish()}, but waits for a task when the set of {@link #databases} is final. The last check for
     * flushes of the targets follows that task.
     */
    public CompletableFuture<Boolean> finish(Supplier<CompletableFuture<?>> beforeLastCheck) {
        return runStep(() -> {
            overrideBatchSize(BatchSizer.URGENT_BATCH_MICROS);
            sources.all().forEach(CopySource::resetSample);
            return sources.runConcurrently(
                            source -> CompletableFuture.allOf(source.syncDirtyKeys(), source.markExpiredDirty(true))
                                    .thenCompose(complete -> source.copyDirty())
                                    .thenCompose(small -> source.bigKeys().finishTracked()))
                    .thenCombine(sources.findNewDatabases(), (copied, databases) -> databases)
                    .thenCompose(sources::addAndCopy)
                    .thenCompose(unused -> estimateCopyNanos(pendingBigKeys()) > 2 * MAX_BIG_COPY_IN_HOLD_NANOS
                            ? completedFuture(false)
                            : finishBigAndCompare(beforeLastCheck));
        });
    }

    private CompletableFuture<Boolean> finishBigAndCompare(Supplier<CompletableFuture<?>> beforeLastCheck) {
        return sources.runConcurrently(source -> source.bigKeys().copyAll().thenCompose(unused -> {
                    Set<Key> keys = source.sample().keys();
                    keys.removeIf(source.bigKeys()::isBig);
                    return new CopyVerifier(source).compare(keys);
                }))
                .thenCompose(same -> beforeLastCheck.get())
                .thenCompose(ready -> checkTargets())
                .thenApply(checked -> pendingBigKeys().isEmpty());
    }

    /** Returns the databases that have been copied so far. */
    public List<Integer> databases() {
        return List.copyOf(sources.databases());
    }

    /** Returns the estimated duration of {@link #finish}, as of the last step. */
    public Duration finalCopyEstimate() {
        return finalCopyEstimate;
    }

    public CopyProgress progress() {
        return progress;
    }

    /**
     * Returns all moving keys of a source database after {@link #finish}, so that they can be deleted without a scan.
     * Empty if their names did not fit in memory, or if that database was not copied.
     */
    public Optional<Iterable<PackedStrings>> keysAt(Node source, int database) {
        return Optional.ofNullable(sources.inDatabase(database).get(MovingKeys.server(source)))
                .flatMap(found -> found.ledger().all());
    }

    /** Returns whether the names of all copied keys fit in memory. Call this between steps. */
    public boolean hasAllNames() {
        return sources.all().stream().allMatch(source -> source.ledger().all().isPresent());
    }

    private <T> CompletableFuture<T> runStep(Supplier<CompletableFuture<T>> work) {
        return clientFactory.runOnEventLoop(() -> done().thenCompose(ignored -> work.get())
                .handle((result, error) -> {
                    if (error != null) {
                        abortSignal.abort(error);
                    }
                    abortSignal.throwIfAborted();
                    overrideBatchSize(0);
                    List<BigKey> big = pendingBigKeys();
                    dirtyBigKeys = estimateCopyNanos(big) > MAX_BIG_COPY_IN_HOLD_NANOS ? big : List.of();
                    deferredBigKeys = sources.all().stream()
                            .flatMap(source -> source.bigKeys().deferred().stream())
                            .toList();
                    finalCopyEstimate = Duration.ofNanos((dirtyCount() + recheckedStreams) * nanosPerKey
                            + Math.min(MAX_BIG_COPY_IN_HOLD_NANOS, estimateCopyNanos(big)));
                    updateProgress();
                    return result;
                }));
    }

    private CompletableFuture<Void> checkTargets() {
        return concurrently(targets.values(), CopyTarget::verifyNoDataLoss);
    }

    private void overrideBatchSize(int micros) {
        sources.all().forEach(source -> source.setMinBatchMicros(micros));
    }

    private long copiedKeyCount() {
        return sources.all().stream()
                .mapToLong(source -> source.ledger().count())
                .sum();
    }

    private long dirtyCount() {
        return sources.all().stream().mapToLong(CopySource::dirtyCount).sum();
    }

    private List<BigKey> pendingBigKeys() {
        return sources.all().stream()
                .flatMap(source -> source.bigKeys().pending().stream())
                .toList();
    }

    private static long estimateCopyNanos(List<BigKey> keys) {
        return BigKey.totalCopyTime(keys).toNanos();
    }

    private void onProgress() {
        if ((progress.keys() == 0 && copiedKeyCount() > 0)
                || clientFactory.nanoTime() - lastReportNanos >= 2 * RETRY_DELAY_NANOS) {
            updateProgress();
        }
    }

    /**
     * Estimates the remaining time from the slowest scan. Dirty and big keys widen the range, because they may need
     * several copies.
     */
    private void updateProgress() {
        lastReportNanos = clientFactory.nanoTime();
        List<BigKey> big = pendingBigKeys();
        long unread = sources.servers().stream()
                .mapToLong(SourceServer::unreadKeyCount)
                .sum();
        double remainingScanRatio = sources.servers().stream()
                .mapToDouble(SourceServer::remainingScanRatio)
                .max()
                .orElse(0);
        long scanNanos = Math.max(
                (long) ((lastReportNanos - startNanos) * remainingScanRatio), rateLimiter.minNanosFor(unread, 0));
        long recopyNanos = Math.max(
                dirtyCount() * nanosPerKey + estimateCopyNanos(big),
                rateLimiter.minNanosFor(
                        dirtyCount(), big.stream().mapToLong(BigKey::bytes).sum()));
        progress = new CopyProgress(
                copiedKeyCount(),
                sources.all().stream().mapToLong(CopySource::bytes).sum(),
                copiedKeyCount() + unread,
                dirtyCount() + big.size(),
                Duration.ofNanos(scanNanos * 3 / 4 + recopyNanos / 2),
                Duration.ofNanos(scanNanos * 3 / 2 + recopyNanos * 3),
                targets.values().stream().mapToLong(CopyTarget::evicted).sum());
    }

    /** Closes the connections. No further command is sent. */
    @Override
    public void close() {
        abortSignal.abort(new MoveException("the copy was stopped"));
        sources.all().forEach(CopySource::close);
        sources.servers().forEach(SourceServer::close);
        targets.values().forEach(CopyTarget::close);
    }
}
