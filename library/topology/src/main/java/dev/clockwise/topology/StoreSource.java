package dev.clockwise.topology;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Scheduler;
import dev.clockwise.topology.store.SchedulerThread;
import dev.clockwise.topology.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topology in any {@link Store}. It reads when the store reports a change, and tries again while that fails.
 *
 * <p>Thread-safe. Listeners are notified, and stages complete, on threads of the scheduler. Neither may wait there for
 * a stage of this source.
 */
public final class StoreSource implements TopologySource {

    private static final Logger LOG = LoggerFactory.getLogger(StoreSource.class);

    private final Store store;
    private final History history;
    private final TopologyFeed feed;
    private final SchedulerThread ownThread = new SchedulerThread("clockwise-topology");
    private final Scheduler scheduler;
    private final Follower follower;
    private final Publisher publisher;
    private final Set<CompletableFuture<Revision>> waiting = ConcurrentHashMap.newKeySet();
    private @Nullable CompletionStage<Revision> nextRead;

    private StoreSource(Builder builder, @Nullable LocalCopy copy, Revision first, Follower.@Nullable Found found) {
        this.store = builder.store;
        this.history = new History(store);
        this.scheduler = builder.scheduler == null ? ownThread : builder.scheduler;
        this.feed = new TopologyFeed(store.name(), first);
        this.follower = new Follower(store, feed, scheduler, copy, builder.check, found);
        this.publisher = new Publisher(store.name(), history, follower, builder.check);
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
                store.watch(source.follower);
                return source;
            } catch (RuntimeException e) {
                store.close();
                throw e;
            }
        }

        private StoreSource fromStore(@Nullable LocalCopy copy) {
            Store.Content content =
                    store.read().orElseThrow(() -> store.missing("publish one with clockwise topology apply"));
            Revision first = Follower.checked(store, store.parse(content, 0), check);
            if (copy != null) {
                copy.keep(first.version(), content.bytes());
            }
            return new StoreSource(this, copy, first, new Follower.Found(content, first));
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
        return Publisher.create(store, first, command, overCorrupt);
    }

    /** The history of a store whose document is corrupt or gone, oldest first. */
    public static List<HistoryEntry> recorded(Store store) {
        return new History(store).all();
    }

    /** Reads the store on this thread, and notifies the listeners. Returns whether the store holds the current revision. */
    public boolean refresh() {
        return follower.refresh();
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public boolean isRemote() {
        return store.isRemote();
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
        return later(() -> follower.take().revision());
    }

    /** Callers share a read that has not begun yet. So reads do not pile up while the store is slow. */
    @Override
    public synchronized CompletionStage<Revision> readNewest() {
        if (nextRead == null) {
            nextRead = later(() -> {
                synchronized (this) {
                    nextRead = null;
                }
                store.requireNewest();
                return follower.take().revision();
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
        return later(() -> publisher.propose(expectedVersion, next, command, noActiveNode));
    }

    /** Runs work by the scheduler. Listeners are notified before its stage completes. */
    private CompletionStage<Revision> later(Supplier<Revision> work) {
        CompletableFuture<Revision> done = new CompletableFuture<>();
        waiting.add(done);
        if (follower.isClosed()) {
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
        follower.close();
        failWaiting();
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
