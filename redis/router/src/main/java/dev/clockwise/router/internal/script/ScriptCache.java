package dev.clockwise.router.internal.script;

import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The bodies of the scripts that clients have sent to this router. Thread-safe.
 *
 * <p>A client may send a body once, and call it by its SHA much later, so neither recency nor frequency shows which
 * scripts are in use. Instead, each connection holds the scripts that it has sent or called, and the connection that
 * holds the most releases some when memory is short. Only scripts that no connection holds are evicted, starting with
 * one-off scripts: those that were sent only with EVAL.
 */
public final class ScriptCache {
    static final int MAX_HELD_PER_CONNECTION = 256;
    static final int MAX_HELD_BYTES = 8 << 20;
    static final int MAX_RELEASED_BYTES = 4 << 20;

    /** Approximate memory per script, excluding its body. */
    private static final int ENTRY_OVERHEAD_BYTES = 512;

    private static final Entry[] NO_ENTRIES = {};

    private static final class Entry {
        final byte[] body;
        final byte[] sha;
        final Script script;

        /** Whether a client has loaded the script or referred to it by its SHA. */
        volatile boolean reused;

        /** When a connection last held the script after it was {@link #reused}; 0 if none has. */
        long lastUseMillis;

        boolean loaded;
        int holderCount;

        Entry(Script script) {
            this.script = script;
            this.body = script.body();
            this.sha = script.sha().getBytes(StandardCharsets.US_ASCII);
        }

        int bytes() {
            return body.length + ENTRY_OVERHEAD_BYTES;
        }
    }

    /** Read without the lock, so that calls of unknown scripts do not contend for it. */
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    /** The holders that hold any script, smallest first. */
    private final NavigableSet<Holder> holders =
            new TreeSet<>(Comparator.comparingLong(Holder::usage).thenComparingLong(holder -> holder.id));

    private final Set<Entry> releasedOneOffs = new LinkedHashSet<>();
    private final Set<Entry> releasedReused = new LinkedHashSet<>();
    private long heldBytes;
    private long releasedBytes;

    /** Returns the holder for a new connection, which has an id that is unique within the router. */
    public Holder newHolder(long id) {
        return new Holder(id);
    }

    /** Forgets all scripts. */
    public synchronized void clear() {
        List.copyOf(holders).forEach(Holder::releaseAll);
        entries.clear();
        releasedOneOffs.clear();
        releasedReused.clear();
        releasedBytes = 0;
    }

    /** Passes each script that a server has compiled, with the time of its last use by SHA, or 0 if there was none. */
    synchronized void forEachAccepted(long nowMillis, BiConsumer<Script, Long> action) {
        for (Entry entry : entries.values()) {
            if (entry.script.isAccepted()) {
                action.accept(entry.script, entry.reused && entry.holderCount > 0 ? nowMillis : entry.lastUseMillis);
            }
        }
    }

    /** Returns the bodies of the scripts that were most recently sent with SCRIPT LOAD. */
    public synchronized List<byte[]> loadedBodies(int maxCount) {
        return entries.values().stream()
                .filter(entry -> entry.loaded)
                .sorted(Comparator.comparingLong(entry -> -entry.script.version()))
                .limit(maxCount)
                .map(entry -> entry.body)
                .toList();
    }

    private void enforceLimits() {
        while (heldBytes > MAX_HELD_BYTES) {
            holders.last().releaseMiddle();
        }
        while (releasedBytes > MAX_RELEASED_BYTES) {
            evict((releasedOneOffs.isEmpty() ? releasedReused : releasedOneOffs)
                    .iterator()
                    .next());
        }
    }

    private void evict(Entry released) {
        removeFromReleased(released);
        entries.remove(released.script.sha());
    }

    private void addToReleased(Entry entry) {
        releasedBytes += entry.bytes();
        (entry.reused ? releasedReused : releasedOneOffs).add(entry);
    }

    private void removeFromReleased(Entry entry) {
        if (releasedOneOffs.remove(entry) || releasedReused.remove(entry)) {
            releasedBytes -= entry.bytes();
        }
    }

    /** The scripts of one connection. Finding one that it already holds takes no lock, no digest and no copy. */
    public final class Holder {
        private final long id;

        /** In the order of first use. Replaced, under the cache's lock, and never modified. */
        private volatile Entry[] held = NO_ENTRIES;

        private long bytes;
        private volatile boolean hasHeld;

        private Holder(long id) {
            this.id = id;
        }

        /** Returns the script whose body is the given argument if this connection holds it, and otherwise null. */
        public @Nullable Script findByBody(Request request, int argument) {
            int length = request.length(argument);
            for (Entry entry : held) {
                if (entry.body.length == length
                        && request.frame()
                                .nioBuffer(request.start(argument), length)
                                .equals(ByteBuffer.wrap(entry.body))) {
                    return entry.script;
                }
            }
            return null;
        }

        /** Returns and holds the script whose SHA is the given argument, or returns null if the router lacks it. */
        public @Nullable Script findBySha(Request request, int argument) {
            if (request.length(argument) != Script.SHA_LENGTH) {
                return null;
            }
            for (Entry entry : held) {
                if (entry.reused && startsWith(request.frame(), request.start(argument), entry.sha)) {
                    return entry.script;
                }
            }
            String sha = request.argument(argument)
                    .toString(StandardCharsets.ISO_8859_1)
                    .toLowerCase(Locale.ROOT);
            if (!entries.containsKey(sha)) {
                return null;
            }
            synchronized (ScriptCache.this) {
                Entry entry = entries.get(sha);
                if (entry == null) {
                    return null;
                }
                entry.reused = true;
                hold(entry);
                enforceLimits();
                return entry.script;
            }
        }

        /**
         * Adds and holds a script, unless it is too large. Returns the cache's instance of it.
         *
         * @param loaded whether the client sent it with SCRIPT LOAD rather than EVAL
         */
        public Script add(Script script, boolean loaded) {
            if (script.body().length + ENTRY_OVERHEAD_BYTES > MAX_RELEASED_BYTES) {
                return script;
            }
            synchronized (ScriptCache.this) {
                Entry entry = entries.computeIfAbsent(script.sha(), absent -> new Entry(script));
                if (loaded) {
                    entry.script.requireReload();
                    entry.loaded = true;
                    entry.reused = true;
                }
                hold(entry);
                enforceLimits();
                return entry.script;
            }
        }

        /** Releases a script that does not compile, and evicts it unless another connection holds it. */
        public void discard(Script script) {
            synchronized (ScriptCache.this) {
                Entry entry = entries.get(script.sha());
                int index = Arrays.asList(held).indexOf(entry);
                if (index >= 0) {
                    release(index);
                }
                if (entry != null && entry.holderCount == 0) {
                    evict(entry);
                }
            }
        }

        /** Releases all scripts, after the connection has closed. */
        public void close() {
            if (hasHeld) {
                synchronized (ScriptCache.this) {
                    releaseAll();
                    enforceLimits();
                }
            }
        }

        /**
         * Returns the larger of this holder's shares of the byte limit and of the count limit, in bytes. Many small
         * one-off scripts thus weigh more than a library of a few large scripts.
         */
        private long usage() {
            return Math.max(bytes, (long) held.length * (MAX_HELD_BYTES / MAX_HELD_PER_CONNECTION));
        }

        private void hold(Entry entry) {
            if (Arrays.asList(held).contains(entry)) {
                return;
            }
            if (entry.holderCount++ == 0) {
                removeFromReleased(entry);
                heldBytes += entry.bytes();
            }
            hasHeld = true;
            Entry[] more = Arrays.copyOf(held, held.length + 1);
            more[held.length] = entry;
            update(more, entry.bytes());
            if (more.length > MAX_HELD_PER_CONNECTION) {
                releaseMiddle();
            }
        }

        /** Keeps both the scripts that an application sent when it started, and those that it is about to call. */
        private void releaseMiddle() {
            release((held.length - 1) / 2);
        }

        private void releaseAll() {
            while (held.length > 0) {
                release(0);
            }
        }

        private void release(int index) {
            Entry entry = held[index];
            Entry[] fewer = Arrays.copyOf(held, held.length - 1);
            System.arraycopy(held, index + 1, fewer, index, fewer.length - index);
            update(fewer, -entry.bytes());
            if (--entry.holderCount == 0) {
                entry.lastUseMillis = entry.reused ? System.currentTimeMillis() : 0;
                heldBytes -= entry.bytes();
                addToReleased(entry);
            }
        }

        private void update(Entry[] next, int addedBytes) {
            holders.remove(this);
            held = next;
            bytes += addedBytes;
            if (next.length > 0) {
                holders.add(this);
            }
        }
    }

    private static boolean startsWith(ByteBuf frame, int start, byte[] prefix) {
        for (int i = 0; i < prefix.length; i++) {
            if (frame.getByte(start + i) != prefix[i]) {
                return false;
            }
        }
        return true;
    }
}
