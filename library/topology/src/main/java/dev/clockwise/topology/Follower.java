package dev.clockwise.topology;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Scheduler;
import dev.clockwise.topology.store.Store;
import dev.clockwise.topology.store.StoreException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps a feed at the document of a store. It reads when the store reports a change, and tries again while that fails. Thread-safe. */
final class Follower implements Store.Watcher {
    private static final Duration RETRY = Duration.ofMillis(500);

    /** A good document that was read. */
    record Found(Store.Content content, Revision revision) {}

    /** Held from a read until its result is adopted. Else a slow read would look like a store that ran back. */
    final Object turn = new Object();
    /** Used under {@link #turn}. */
    private final KnownDocuments known = new KnownDocuments();

    private final Store store;
    private final TopologyFeed feed;
    private final Scheduler scheduler;
    private final @Nullable LocalCopy copy;
    private final Consumer<Revision> check;
    private final AtomicBoolean readIsDue = new AtomicBoolean();
    private final AtomicBoolean retryIsDue = new AtomicBoolean();
    private final AtomicReference<Store.@Nullable Content> news = new AtomicReference<>();
    private volatile boolean closed;
    /** Why the store's watch does not work; null while it does. */
    private volatile @Nullable StoreException blind;
    /** The last good document that was read, so that it is parsed only once. */
    private @Nullable Found last;

    Follower(
            Store store,
            TopologyFeed feed,
            Scheduler scheduler,
            @Nullable LocalCopy copy,
            Consumer<Revision> check,
            @Nullable Found found) {
        this.store = store;
        this.feed = feed;
        this.scheduler = scheduler;
        this.copy = copy;
        this.check = check;
        this.last = found;
        store.hurry(feed.current().state() != Revision.State.PLAIN);
    }

    static Revision checked(Store store, Revision found, Consumer<Revision> check) {
        try {
            check.accept(found);
        } catch (IllegalArgumentException e) {
            throw new DocumentException(
                    store.name(), "version " + found.version() + " was refused: " + e.getMessage(), e);
        }
        return found;
    }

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

    private void refreshAfter(Duration delay, AtomicBoolean due) {
        if (!closed && due.compareAndSet(false, true)) {
            scheduler.after(delay, () -> {
                due.set(false);
                refresh();
            });
        }
    }

    /** Reads the store on this thread, and notifies the listeners. Returns whether the store holds the current revision. */
    boolean refresh() {
        if (closed) {
            return false;
        }
        try {
            take();
            return true;
        } catch (DocumentException e) {
            return false;
        } catch (RuntimeException e) {
            feed.fail(new StoreException(store.name(), "reading it failed: " + e, e));
            refreshAfter(RETRY, retryIsDue);
            return false;
        } finally {
            feed.tell();
        }
    }

    /** Reads the store and adopts what it has. A problem is noted for the listeners, and thrown. */
    Found take() {
        synchronized (turn) {
            try {
                Store.Content content = store.read()
                        .orElseThrow(() -> store.missing("publish it again with a version above "
                                + feed.current().version()));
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
                ? store.parse(content, feed.current().topology().nodes().size())
                : revision;
        checked(store, revision, check);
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
            } catch (RuntimeException e) {
                return false;
            }
        }
    }

    /** Call it under {@link #turn}. */
    @Nullable
    Found last() {
        return last;
    }

    /** Returns the document of a revision, in the format of its predecessor. Call it under {@link #turn}. */
    byte[] serialize(Revision revision, Store.Content previous) {
        return known.write(revision, previous);
    }

    /** Serves a revision that the store holds. Call it under {@link #turn}. */
    void adopt(Revision revision, byte[] document) {
        if (closed) {
            return;
        }
        if (copy != null && revision.version() > feed.current().version()) {
            copy.follow(feed.current(), revision, document, scheduler);
        }
        feed.adopt(revision, blind);
        store.hurry(revision.state() != Revision.State.PLAIN);
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        feed.close();
        if (copy != null) {
            copy.flush();
        }
    }
}
