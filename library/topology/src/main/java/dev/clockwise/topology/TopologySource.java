package dev.clockwise.topology;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.file.FileStore;
import dev.clockwise.topology.store.StoreException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The one place from which all routers learn the current topology, and through which it is changed.
 *
 * <p>Versions never run back: a source adopts a topology only when its version is above that of the one it holds. An update
 * that cannot be read, or breaks this rule, is reported to listeners and the last good topology stays. Thread-safe.
 */
public interface TopologySource extends AutoCloseable {

    /**
     * Follows {@code zk://HOSTS/PATH}, {@code etcd://HOSTS/KEY} or a file. {@link StoreSource#builder} has more options.
     *
     * @throws DocumentException if the store cannot be read or holds no topology
     */
    static StoreSource open(String name) {
        return StoreSource.builder(Stores.open(name)).open();
    }

    /**
     * Follows a file.
     *
     * @throws DocumentException if it cannot be read or holds no topology
     */
    static StoreSource open(Path file) {
        return StoreSource.builder(new FileStore(file)).open();
    }

    /**
     * Hears of changes. A source informs its listeners one after the other; what one of them throws is logged and
     * disturbs neither the source nor the others. A listener may call its source.
     */
    @FunctionalInterface
    interface Listener {

        /**
         * A topology holds from now on. Versions rise from call to call; one that was replaced before it could be reported is
         * left out.
         */
        void onRevision(Revision revision);

        /**
         * An update failed, and the topology reported last still holds. A {@link StoreException} means that the store is unreachable.
         * Does nothing by default; sources log it as well.
         */
        default void onError(RuntimeException problem) {}

        /**
         * What is there is the topology reported last again, after an update that failed. Does nothing by default; sources
         * log it as well.
         */
        default void onRecovery() {}
    }

    /** The topology that this source holds: what it last read or published itself. Does not wait, O(1). */
    Revision current();

    /** What messages call this source. It holds no secret. */
    String name();

    /** Asks the store itself, after this call. The stage fails if the store is unreachable or its document is refused. */
    CompletionStage<Revision> read();

    /**
     * Like {@link #read}, and it proves that nothing newer was published before this call. Fences are written by it. So it
     * fails for a source that has only a copy that may be late, such as a mounted ConfigMap.
     */
    default CompletionStage<Revision> readNewest() {
        return read();
    }

    /**
     * Whether this process has the right to publish. It changes nothing. The stage fails if that is unknown, which is the
     * default.
     */
    default CompletionStage<Boolean> mayPublish() {
        return CompletableFuture.failedStage(new UnsupportedOperationException(name() + " does not report its rights"));
    }

    /** Whether others may publish while this process cannot read the store. That is not so for a file. */
    boolean isRemote();

    /** All that the history still has, oldest first. The last entry is the current one. Waits for the store. */
    default List<HistoryEntry> history() {
        return history(0, Long.MAX_VALUE);
    }

    /**
     * The entries from one version to another, both included. Waits for the store.
     *
     * @throws StoreException if the store is unreachable
     */
    List<HistoryEntry> history(long first, long last);

    /**
     * Informs the listener the current topology, then each that follows it, until the subscription or the source is
     * closed.
     *
     * <p>The first call comes at once where no other listener is being informed, else soon after, on that thread.
     */
    Subscription watch(Listener listener);

    /** Publishes a topology with at least one active node; see {@link #propose(long, Revision, String, NoActiveNode)}. */
    default CompletionStage<Revision> propose(long expectedVersion, Revision next, String command) {
        return propose(expectedVersion, next, command, NoActiveNode.REFUSED);
    }

    /**
     * Publishes a topology if the source is still at the version expected. Of all who propose at one version, on all
     * machines, at most one succeeds.
     *
     * <p>On success the stage gives the topology published, and {@link #current()} is that or a later one. Otherwise it
     * fails, and nothing was changed except where the problem says that this is unknown:
     *
     * <ul>
     *   <li>{@link VersionConflictException}: the source is at another version, which {@link #current()} has reached by
     *       then.
     *   <li>{@link IllegalArgumentException}: {@code next} is not above {@code expectedVersion}, has too low an epoch, has no
     *       active node, or cannot be written or placed; its subclass {@link DocumentException}: the store cannot be
     *       read or written.
     *   <li>{@link IllegalStateException}: the source is closed.
     * </ul>
     *
     * @param next mostly {@code current().then(topology)}
     * @param command what the history reports as the cause; passwords in it are left out
     */
    CompletionStage<Revision> propose(long expectedVersion, Revision next, String command, NoActiveNode noActiveNode);

    /** Stops watching: listeners hear nothing more, {@link #current()} stays as it is. Does nothing the second time. */
    @Override
    void close();
}
