package dev.clockwise.topology.store;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the stores on several servers share. A call is repeated until a member answers. A write whose answer was lost is
 * settled. A watch is checked each second, because a connection can go silent.
 */
abstract sealed class EnsembleStore implements Store permits EtcdStore, ZooKeeperStore {

    /** History entries lie below the document's path. Their names are this and the version. */
    static final String ENTRY = "version-";

    private static final Pattern ENTRY_NAME = Pattern.compile(ENTRY + "[0-9]{1,19}");

    /** Longer than the election of a leader. */
    private static final int PATIENCE_SECONDS = 5;

    private static final int RETRY_MILLIS = 100;
    private static final int CHECK_MILLIS = 1000;

    /** One try. An {@link IOException} says that another try may succeed. A {@link StoreException} is final. */
    interface Attempt<T> {
        T run() throws IOException, InterruptedException;
    }

    final StoreAddress address;
    private final CountDownLatch closed = new CountDownLatch(1);

    EnsembleStore(StoreAddress address) {
        this.address = address;
    }

    /** Tries to read the newest bytes at a path. */
    abstract Optional<Content> tryRead(String path) throws IOException, InterruptedException;

    /** Tries to list names below the document's path. */
    abstract List<String> tryList() throws IOException, InterruptedException;

    /** Tries {@link #replace} once. */
    abstract boolean tryReplace(@Nullable Content expected, byte[] document, Map<Long, byte[]> added, Set<Long> dropped)
            throws IOException, InterruptedException;

    /** Sends a write that needs the rights of {@link #replace} and cannot take effect. Returns whether it was let in. */
    abstract boolean tryRights() throws IOException, InterruptedException;

    /** Renews the watch if it needs that. Returns the document's stamp, or 0 if there is none. One thread calls it. */
    abstract long tryWatch(Watcher watcher) throws IOException, InterruptedException;

    /** Ends the connections. May be called twice. */
    abstract void disconnect();

    @Override
    public String name() {
        return address.shown();
    }

    @Override
    public Optional<Content> read() {
        return patiently(() -> tryRead(address.path()));
    }

    @Override
    public Optional<byte[]> entry(long version) {
        return patiently(() -> tryRead(entryPath(version))).map(Content::bytes);
    }

    @Override
    public List<Long> versions() {
        return patiently(this::tryList).stream()
                .filter(ENTRY_NAME.asMatchPredicate())
                .map(name -> Long.parseUnsignedLong(name.substring(ENTRY.length())))
                .sorted()
                .toList();
    }

    @Override
    public boolean mayReplace() {
        return patiently(this::tryRights);
    }

    String entryPath(long version) {
        return address.path() + "/" + ENTRY + version;
    }

    /*
     * A read cannot settle a lost write: the write may still be on its way. So it is sent again with the same stamp. At
     * most one copy can succeed, and after any answer no copy can succeed later.
     */
    @Override
    public boolean replace(@Nullable Content expected, byte[] document, Map<Long, byte[]> added, Set<Long> dropped) {
        AtomicBoolean unanswered = new AtomicBoolean();
        try {
            boolean replaced = patiently(() -> {
                try {
                    return tryReplace(expected, document, added, dropped);
                } catch (IOException | InterruptedException e) {
                    unanswered.set(true);
                    throw e;
                }
            });
            return replaced || (unanswered.get() && isInHistory(added));
        } catch (StoreException e) {
            if (!unanswered.get()) {
                throw e;
            }
            throw new StoreException(
                    name(),
                    "the store did not confirm the change, so it may or may not hold: read the history before you try again",
                    e);
        }
    }

    private boolean isInHistory(Map<Long, byte[]> added) {
        long version = Collections.max(added.keySet());
        Optional<byte[]> found = entry(version);
        if (found.isEmpty() && versions().stream().anyMatch(other -> other > version)) {
            throw new StoreException(name(), "version " + version + " may have left the history already");
        }
        return found.isPresent() && Arrays.equals(found.get(), added.get(version));
    }

    private <T> T patiently(Attempt<T> attempt) {
        long begin = System.nanoTime();
        try {
            for (int tries = 1; !closed.await(tries == 1 ? 0 : RETRY_MILLIS, TimeUnit.MILLISECONDS); tries++) {
                try {
                    return attempt.run();
                } catch (IOException e) {
                    if (tries > 1 && System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
                        throw new StoreException(
                                name(),
                                "the store did not answer within " + PATIENCE_SECONDS + " s (" + e.getMessage()
                                        + "): check the addresses, TLS, and that most members run",
                                e);
                    }
                }
            }
            throw new StoreException(name(), "the store is closed");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(name(), "the wait for the store was interrupted", e);
        }
    }

    @Override
    public void watch(Watcher watcher) {
        Thread thread = new Thread(() -> follow(watcher), "clockwise-store-watch");
        thread.setDaemon(true);
        thread.start();
    }

    private void follow(Watcher watcher) {
        OptionalLong reported = OptionalLong.empty();
        try {
            do {
                try {
                    OptionalLong stamp = OptionalLong.of(patiently(() -> tryWatch(watcher)));
                    if (!stamp.equals(reported)) {
                        reported = stamp;
                        watcher.onChange();
                    }
                } catch (RuntimeException e) {
                    reported = OptionalLong.empty();
                    if (closed.getCount() > 0) {
                        watcher.onAway(
                                e instanceof StoreException known
                                        ? known
                                        : new StoreException(name(), "the watch failed: " + e, e));
                    }
                }
            } while (!closed.await(CHECK_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            disconnect(); // The last check may have renewed the watch after close.
        }
    }

    @Override
    public void close() {
        closed.countDown();
        disconnect();
    }
}
