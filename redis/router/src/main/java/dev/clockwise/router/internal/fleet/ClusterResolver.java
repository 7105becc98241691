package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.table.ClusterFeed;
import dev.clockwise.router.internal.table.ResolvedRevision;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the Redis Cluster that a topology document {@linkplain ClusterReference refers to}, and reports a {@link ResolvedRevision} whenever the document or the cluster changes. A document without a cluster is passed on immediately.
 *
 * <p>The cluster is opened on a background thread, with retries. If it cannot be opened, a move into it is still reported, with an unreachable target, so that the router keeps serving the sources. A document that routes keys to it is not reported until it is open, except at startup. Thread-safe.
 */
final class ClusterResolver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);
    private static final long RETRY_DELAY_MILLIS = 1_000;
    private static final Topology UNREACHABLE = Topology.of(Node.of("cluster").withAddress(NodeAddress.UNKNOWN_HOST));

    /** Opening and closing a cluster block, so they must not run on an event loop or on the store's thread. */
    private static final Executor BACKGROUND = task -> {
        Thread thread = new Thread(task, "clockwise-cluster-resolver");
        thread.setDaemon(true);
        thread.start();
    };

    private final Function<String, ClusterFeed> opener;
    private Consumer<ResolvedRevision> listener = resolved -> {};

    /** The newest document, which may be waiting for its cluster to open. */
    private Revision latest;

    private ResolvedRevision current;
    private @Nullable String openingUri;
    private boolean closed;
    private volatile @Nullable ClusterFeed cluster;
    private volatile @Nullable String openError;
    private volatile @Nullable String refreshError;

    /** Resolves the first document. Blocks for one attempt to open its cluster. */
    ClusterResolver(Revision initial, Function<String, ClusterFeed> opener) {
        this.opener = opener;
        latest = initial;
        current = resolve(initial, null, 0);
        openingUri = ClusterReference.uriIn(initial).orElse(null);
        if (openingUri != null) {
            open(openingUri);
        }
    }

    private static ResolvedRevision resolve(Revision document, @Nullable ClusterFeed feed, long viewNumber) {
        return ClusterReference.uriIn(document).isEmpty()
                ? ResolvedRevision.of(document, null)
                : new ResolvedRevision(
                        document,
                        ClusterReference.expand(
                                document,
                                feed == null ? UNREACHABLE : feed.current().topology()),
                        feed,
                        viewNumber);
    }

    synchronized ResolvedRevision current() {
        return current;
    }

    /** Sets the listener and reports the current revision to it. The listener is called with this object's lock held. */
    synchronized void setListener(Consumer<ResolvedRevision> newListener) {
        listener = newListener;
        listener.accept(current);
    }

    /** Returns the open cluster, or null if there is none. */
    @Nullable
    ClusterFeed cluster() {
        return cluster;
    }

    /** Returns why the cluster cannot be read, or null if it can. */
    @Nullable
    String error() {
        String error = openError;
        return error == null ? refreshError : error;
    }

    synchronized void onDocument(Revision document) {
        latest = document;
        Optional<String> uri = ClusterReference.uriIn(document);
        if (uri.isEmpty() || (cluster != null && uri.equals(ClusterReference.uriIn(current.document())))) {
            openingUri = null;
            openError = null;
            report(document, uri.isEmpty() ? null : cluster);
        } else if (!uri.get().equals(openingUri)) {
            openingUri = uri.get();
            openError = null;
            BACKGROUND.execute(() -> open(uri.get()));
        } else if (openError != null && document.next().isPresent()) {
            report(document, null);
        }
    }

    private synchronized boolean isOpening(String uri) {
        return !closed && uri.equals(openingUri);
    }

    private void open(String uri) {
        try {
            if (isOpening(uri)) {
                onOpened(uri, opener.apply(uri));
            }
        } catch (RuntimeException e) {
            onOpenFailed(uri, String.valueOf(e.getMessage()));
        }
    }

    private synchronized void onOpened(String uri, ClusterFeed feed) {
        if (!isOpening(uri)) {
            BACKGROUND.execute(feed::close);
            return;
        }
        openingUri = null;
        openError = null;
        Subscription unused = feed.watch(new ViewListener(feed)); // ends when the feed is closed
        report(latest, feed);
    }

    private synchronized void onOpenFailed(String uri, String error) {
        if (!isOpening(uri)) {
            return;
        }
        if (!error.equals(openError)) {
            LOG.warn("cannot open the cluster in topology version {}, retrying: {}", latest.version(), error);
        }
        openError = error;
        if (latest.next().isPresent() && latest.version() > current.document().version()) {
            report(latest, null);
        }
        CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS, BACKGROUND)
                .execute(() -> open(uri));
    }

    private void report(Revision document, @Nullable ClusterFeed feed) {
        ClusterFeed previous = cluster;
        cluster = feed;
        if (previous != null && previous != feed) {
            refreshError = null;
            BACKGROUND.execute(previous::close);
        }
        current = resolve(document, feed, current.viewNumber() + 1);
        listener.accept(current);
    }

    private final class ViewListener implements TopologySource.Listener {
        private final ClusterFeed feed;

        ViewListener(ClusterFeed feed) {
            this.feed = feed;
        }

        @Override
        public void onRevision(Revision view) {
            ifCurrent(() -> {
                refreshError = null;
                report(current.document(), feed);
            });
        }

        @Override
        public void onError(RuntimeException error) {
            ifCurrent(() -> refreshError = error.getMessage());
        }

        @Override
        public void onRecovery() {
            ifCurrent(() -> refreshError = null);
        }

        private void ifCurrent(Runnable update) {
            synchronized (ClusterResolver.this) {
                if (feed == cluster && !closed) {
                    update.run();
                }
            }
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        ClusterFeed feed = cluster;
        if (feed != null) {
            feed.close();
        }
    }
}
