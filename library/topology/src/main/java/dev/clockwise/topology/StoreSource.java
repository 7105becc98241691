package dev.clockwise.topology;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.file.CutFiles;
import dev.clockwise.topology.file.FileStore;
import dev.clockwise.topology.store.Scheduler;
import dev.clockwise.topology.store.SchedulerThread;
import dev.clockwise.topology.store.Store;
import dev.clockwise.topology.store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topology in any {@link Store}. It reads when the store reports a change, and tries again while that fails.
 *
 * <p>Thread-safe. Listeners are informed, and stages complete, on threads of the scheduler. Neither may wait there for
 * a stage of this source.
 */
public final class StoreSource implements TopologySource {

    private static final Logger LOG = LoggerFactory.getLogger(StoreSource.class);
    private static final Duration RETRY = Duration.ofMillis(500);

    /** Longer than a usual hold. */
    private static final Duration AFTER_HOLD = Duration.ofMillis(250);

    private final Store store;
    private final History history;
    private final @Nullable LocalCopy copy;
    private final Consumer<Revision> check;
    private final TopologyFeed feed;
    private final SchedulerThread ownThread = new SchedulerThread("clockwise-topology");
    private final Scheduler scheduler;

    private final Set<CompletableFuture<Revision>> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean readIsDue = new AtomicBoolean();
    private final AtomicBoolean retryIsDue = new AtomicBoolean();
    private volatile boolean closed;

    /** Why the store's watch does not work; null while it does. */
    private volatile @Nullable StoreException blind;

    /** Held from a read until its result is adopted. Else a slow read would look like a store that ran back. */
    private final Object turn = new Object();

    /** The last good document that was read, so that it is parsed only once. */
    private @Nullable Found last;

    private final KnownDocuments known = new KnownDocuments();

    private @Nullable CompletionStage<Revision> nextRead;

    /** Writes the local copy that was put off; null if none was. */
    private final AtomicReference<@Nullable Runnable> dueCopy = new AtomicReference<>();

    private record Found(Store.Content content, Revision revision) {}

    private StoreSource(Builder builder, @Nullable LocalCopy copy, Revision first, @Nullable Found found) {
        this.store = builder.store;
        this.history = new History(store);
        this.copy = copy;
        this.check = builder.check;
        this.scheduler = builder.scheduler == null ? ownThread : builder.scheduler;
        this.feed = new TopologyFeed(store.name(), first);
        this.last = found;
        store.hurry(first.state() != Revision.State.PLAIN);
    }

    /** Describes a source of that store. The source closes the store, also if it cannot be opened. */
    public static Builder builder(Store store) {
        return new Builder(store);
    }

    /** Options of a source. Not thread-safe. */
    public static final class Builder {
        private final Store store;
        private @Nullable Scheduler scheduler;
        private @Nullable Path copies;
        private Consumer<Revision> check = revision -> {};

        private Builder(Store store) {
            this.store = store;
        }

        /** What runs reads and proposals, and is not closed with the source; default a daemon thread of its own. */
        public Builder scheduler(Scheduler scheduler) {
            this.scheduler = scheduler;
            return this;
        }

        /** Keeps the last good document in this folder, and starts from it if the store has nothing better. */
        public Builder localCopyIn(Path folder) {
            this.copies = folder;
            return this;
        }

        /** A document is good only if this throws no {@link IllegalArgumentException}. */
        public Builder check(Consumer<Revision> check) {
            this.check = check;
            return this;
        }

        /**
         * Reads the store and begins to watch it.
         *
         * @throws DocumentException if neither the store nor the local copy gives a topology
         */
        public StoreSource open() {
            try {
                LocalCopy copy = copies == null ? null : new LocalCopy(copies, store.name());
                Optional<Revision> kept = copy == null ? Optional.empty() : copy.read();
                StoreSource source = copy != null && kept.isPresent() ? fromCopy(copy, kept.get()) : fromStore(copy);
                store.watch(source.new News());
                return source;
            } catch (RuntimeException e) {
                store.close();
                throw e;
            }
        }

        private StoreSource fromStore(@Nullable LocalCopy copy) {
            Store.Content content =
                    store.read().orElseThrow(() -> missing(store, "publish one with clockwise topology apply"));
            Revision first = parse(store, content, 0, check);
            if (copy != null) {
                copy.keep(first.version(), content.bytes());
            }
            return new StoreSource(this, copy, first, new Found(content, first));
        }

        private StoreSource fromCopy(LocalCopy copy, Revision kept) {
            StoreSource source = new StoreSource(this, copy, kept, null);
            if (!source.refresh()) {
                LOG.warn(
                        "starting at version {} from the local copy {}; if the store began anew on purpose, delete the copy and restart",
                        kept.version(),
                        copy.file());
            }
            return source;
        }
    }

    /**
     * Publishes the first document of a store. Its version is raised above all that the history still has.
     *
     * @param overCorrupt whether content that is no topology document may be replaced
     * @throws VersionConflictException if the store has a topology
     * @throws DocumentException if the store is unreachable, or its content is corrupt and must stay
     */
    public static Revision create(Store store, Revision first, String command, boolean overCorrupt) {
        requireActiveNode(first.topology());
        History history = new History(store);
        while (true) {
            Store.Content content = store.read().orElse(null);
            Revision found = null;
            try {
                found = content == null || content.bytes().length == 0
                        ? null
                        : parse(store, content, 0, revision -> {});
            } catch (DocumentException e) {
                if (!overCorrupt) {
                    throw e;
                }
            }
            if (found != null) {
                throw new VersionConflictException(
                        store.name(), 0, found, history.between(found.version(), found.version(), found));
            }
            Revision next = first.withVersion(
                    store.versions().stream().map(old -> old + 1).reduce(first.version(), Math::max));
            if (history.publish(content, null, next, new KnownDocuments().write(next, content), command)) {
                return next;
            }
        }
    }

    /** The history of a store whose document is corrupt or gone, oldest first. */
    public static List<HistoryEntry> recorded(Store store) {
        return new History(store).all();
    }

    private static DocumentException missing(Store store, String remedy) {
        return store instanceof FileStore
                ? new StoreException(store.name(), "cannot be read: no such file: check the path")
                : new DocumentException(store.name(), "holds no topology: " + remedy);
    }

    private static Revision parse(Store store, Store.Content content, int nodesInUse, Consumer<Revision> check) {
        Revision found = store instanceof FileStore
                ? CutFiles.parse(content.bytes(), store.name(), nodesInUse)
                : TopologyDocument.parseRevision(content.bytes(), store.name());
        return checked(store, found, check);
    }

    private static Revision checked(Store store, Revision found, Consumer<Revision> check) {
        try {
            check.accept(found);
        } catch (IllegalArgumentException e) {
            throw new DocumentException(
                    store.name(), "version " + found.version() + " was refused: " + e.getMessage(), e);
        }
        return found;
    }

    private final class News implements Store.Watcher {
        private final AtomicReference<Store.@Nullable Content> news = new AtomicReference<>();

        @Override
        public void onChange() {
            blind = null;
            refreshAfter(Duration.ZERO, readIsDue);
        }

        @Override
        public void onWritten(Store.Content written) {
            blind = null;
            if (news.getAndSet(written) == null) {
                scheduler.after(Duration.ZERO, () -> {
                    if (!takeNews(Objects.requireNonNull(news.getAndSet(null)))) {
                        refreshAfter(Duration.ZERO, readIsDue);
                    }
                    feed.tell();
                });
            }
        }

        @Override
        public void onAway(StoreException problem) {
            blind = problem;
            scheduler.after(Duration.ZERO, () -> {
                synchronized (turn) {
                    if (blind != null && !closed) {
                        feed.fail(problem);
                    }
                }
                feed.tell();
            });
        }
    }

    private void refreshAfter(Duration delay, AtomicBoolean due) {
        if (!closed && due.compareAndSet(false, true)) {
            scheduler.after(delay, () -> {
                due.set(false);
                refresh();
            });
        }
    }

    /** Reads the store on this thread, and notifies the listeners. Returns whether the store holds the current revision. */
    public boolean refresh() {
        if (closed) {
            return false;
        }
        try {
            take();
            return true;
        } catch (DocumentException e) {
            return false;
        } finally {
            feed.tell();
        }
    }

    /** Reads the store and adopts what it has. A problem is noted for the listeners, and thrown. */
    private Found take() {
        synchronized (turn) {
            try {
                Store.Content content = store.read()
                        .orElseThrow(() -> missing(
                                store,
                                "publish it again with a version above "
                                        + current().version()));
                return take(content);
            } catch (DocumentException e) {
                if (!closed) {
                    feed.fail(e);
                }
                if (e instanceof StoreException) {
                    refreshAfter(RETRY, retryIsDue);
                }
                throw e;
            }
        }
    }

    private Found take(Store.Content content) {
        Revision revision = last != null && Arrays.equals(last.content().bytes(), content.bytes())
                ? last.revision()
                : readNew(content);
        adopt(revision, content.bytes());
        last = new Found(content, revision);
        return last;
    }

    private Revision readNew(Store.Content content) {
        Revision revision = known.read(content.bytes());
        revision = revision == null
                ? parse(store, content, current().topology().nodes().size(), check)
                : checked(store, revision, check);
        if (revision.state() == Revision.State.COPYING) {
            known.foresee(revision, content);
        }
        return revision;
    }

    /** Adopts what a watch has brought. If that is refused, it may only be late: a read must decide. */
    private boolean takeNews(Store.Content written) {
        synchronized (turn) {
            try {
                take(written);
                return true;
            } catch (DocumentException e) {
                return false;
            }
        }
    }

    /**
     * The copy is written first, so that a restart never goes back behind what was served. But clients do not wait for the
     * disk during a hold. There the fences stop a router that has gone back.
     */
    private void adopt(Revision revision, byte[] document) {
        if (closed) {
            return;
        }
        LocalCopy local = copy;
        if (local != null && revision.version() > current().version()) {
            dueCopy.set(() -> local.keep(revision.version(), document));
            if (revision.state() == Revision.State.HOLDING || current().state() == Revision.State.HOLDING) {
                scheduler.after(AFTER_HOLD, this::writeCopy);
            } else {
                writeCopy();
            }
        }
        feed.adopt(revision, blind);
        store.hurry(revision.state() != Revision.State.PLAIN);
    }

    private void writeCopy() {
        Runnable due = dueCopy.getAndSet(null);
        if (due != null) {
            due.run();
        }
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public boolean isRemote() {
        return !(store instanceof FileStore);
    }

    @Override
    public Revision current() {
        return feed.current();
    }

    @Override
    public Subscription watch(Listener listener) {
        return feed.watch(listener);
    }

    @Override
    public CompletionStage<Revision> read() {
        return later(() -> take().revision());
    }

    /** Callers share a read that has not begun yet. So reads do not pile up while the store is slow. */
    @Override
    public synchronized CompletionStage<Revision> readNewest() {
        if (nextRead == null) {
            nextRead = later(() -> {
                synchronized (this) {
                    nextRead = null;
                }
                if (store instanceof FileStore) {
                    FileStore.refuseConfigMap(Path.of(store.name()));
                }
                return take().revision();
            });
        }
        return nextRead;
    }

    @Override
    public CompletionStage<Boolean> mayPublish() {
        AtomicBoolean allowed = new AtomicBoolean();
        return later(() -> {
                    allowed.set(store.mayReplace());
                    return current();
                })
                .thenApply(asked -> allowed.get());
    }

    @Override
    public List<HistoryEntry> history(long first, long last) {
        refresh();
        return history.between(first, last, current());
    }

    @Override
    public CompletionStage<Revision> propose(
            long expectedVersion, Revision next, String command, NoActiveNode noActiveNode) {
        return later(() -> {
            if (next.version() <= expectedVersion) {
                throw new IllegalArgumentException(
                        "a proposed topology must have a version above the expected " + expectedVersion + " (was "
                                + next.version() + "): make it from the current one; nothing was changed");
            }
            if (noActiveNode == NoActiveNode.REFUSED) {
                requireActiveNode(next.topology());
                next.next().ifPresent(StoreSource::requireActiveNode);
            }
            check.accept(next);
            return publish(expectedVersion, next, command);
        });
    }

    private Revision publish(long expectedVersion, Revision next, String command) {
        synchronized (turn) {
            while (true) {
                // The store compares anyway. If that fails, the move is no longer this source's own.
                Found found = last != null
                                && last.revision().version() == expectedVersion
                                && history.isOwnMove(last.revision())
                        ? last
                        : take();
                Revision before = found.revision();
                if (before.version() != expectedVersion) {
                    throw new VersionConflictException(
                            name(),
                            expectedVersion,
                            before,
                            history.between(expectedVersion + 1, before.version(), before));
                }
                requireEpoch(before.topology(), next.topology());
                byte[] document = known.write(next, found.content());
                if (history.publish(found.content(), before, next, document, command)) {
                    adopt(next, document);
                    return next;
                }
            }
        }
    }

    private static void requireEpoch(Topology before, Topology next) {
        long least =
                before.placementFingerprint().equals(next.placementFingerprint()) ? before.epoch() : before.nextEpoch();
        if (next.epoch() < least) {
            throw new IllegalArgumentException("the proposed topology must have epoch " + least + " or more (was "
                    + next.epoch() + "): make it from the current one; nothing was changed");
        }
    }

    private static void requireActiveNode(Topology next) {
        if (next.nodes().stream().noneMatch(Node::isActive)) {
            throw new IllegalArgumentException("a proposed topology must have an active node (has none of "
                    + next.nodes().size()
                    + "), or no key has an owner: give one a weight above 0, or allow it expressly;"
                    + " nothing was changed");
        }
    }

    /** Runs work by the scheduler. Listeners are informed before its stage completes. */
    private CompletionStage<Revision> later(Supplier<Revision> work) {
        CompletableFuture<Revision> done = new CompletableFuture<>();
        waiting.add(done);
        if (closed) {
            failWaiting();
        } else {
            scheduler.after(Duration.ZERO, () -> run(work, done));
        }
        return done.minimalCompletionStage();
    }

    @SuppressWarnings("CollectionUndefinedEquality") // each stage is found by its identity
    private void run(Supplier<Revision> work, CompletableFuture<Revision> done) {
        if (waiting.remove(done)) {
            try {
                Revision result = work.get();
                feed.tell();
                done.complete(result);
            } catch (RuntimeException | Error e) {
                feed.tell();
                done.completeExceptionally(e);
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        feed.close();
        failWaiting();
        writeCopy();
        ownThread.close();
        store.close();
    }

    @SuppressWarnings("CollectionUndefinedEquality") // each stage is found by its identity
    private void failWaiting() {
        for (CompletableFuture<Revision> done : List.copyOf(waiting)) {
            if (waiting.remove(done)) {
                done.completeExceptionally(new IllegalStateException(
                        name() + " is closed as a source: open it again; nothing was changed"));
            }
        }
    }
}
