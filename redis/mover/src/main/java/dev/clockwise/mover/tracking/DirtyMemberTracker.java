package dev.clockwise.mover.tracking;

import static dev.clockwise.mover.server.AsyncLoops.done;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.key.Key;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandTrait;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which members (or fields) of big hashes, sets and sorted sets may have changed on a source. A key is abandoned
 * for good as soon as one of its changes is not fully known.
 *
 * <p>Dirty members are read again rather than replayed, so a superset is harmless: it may include options, and the
 * members of commands that failed or ran in another database. Expiry and eviction are not seen. They only remove
 * members, so the caller detects them by comparing lengths, or with {@code HashWitnesses}. Confined to the event loop.
 */
public final class DirtyMemberTracker {
    private static final long MAX_MEMORY_BYTES = 64 << 20;
    private static final Set<String> TYPES = Set.of("hash", "set", "zset");

    private final NodeClientFactory clientFactory;
    private final Node node;
    private final long maxMemoryBytes;
    private final Map<Key, Set<Key>> dirty = new HashMap<>();
    private final Map<Key, String> abandonReasons = new ConcurrentHashMap<>();
    private @Nullable WriteMonitor monitor;
    private @Nullable String failure;
    private long memoryBytes;

    public DirtyMemberTracker(NodeClientFactory clientFactory, Node node, long maxMemoryBytes) {
        this.clientFactory = clientFactory;
        this.node = node;
        this.maxMemoryBytes = Math.min(maxMemoryBytes, MAX_MEMORY_BYTES);
    }

    /** Returns whether a key has a supported type, and is neither tracked nor abandoned. */
    public boolean canTrack(Key key, String type) {
        return TYPES.contains(type) && !isTracked(key) && !abandonReasons.containsKey(key);
    }

    /** Connects ahead of {@link #track}, because a server may refuse new connections after a pause or a hold. */
    public void connect() {
        if (monitor == null && failure == null) {
            monitor = new WriteMonitor(clientFactory, node, this::onWrite, this::abandonAll);
        }
    }

    /** Starts tracking a key, or abandons it if MONITOR is unavailable. */
    public CompletableFuture<Void> track(Key key) {
        connect();
        dirty.put(key, new LinkedHashSet<>());
        if (failure != null) {
            abandon(key, failure);
        }
        return monitor == null ? done() : monitor.start();
    }

    public boolean isTracked(Key key) {
        return dirty.containsKey(key);
    }

    public int dirtyCount(Key key) {
        return dirty.getOrDefault(key, Set.of()).size();
    }

    /** Removes and returns the members that all writes so far have changed. Empty if the key has been abandoned. */
    public CompletableFuture<Optional<List<Key>>> drain(Key key) {
        return (monitor == null ? done() : monitor.sync())
                .thenApply(ignored -> Optional.ofNullable(dirty.replace(key, new LinkedHashSet<>()))
                        .map(members -> {
                            releaseMemory(members);
                            return List.copyOf(members);
                        }));
    }

    private void onWrite(String command, List<Key> arguments) {
        int last = arguments.size() - 1;
        switch (CommandId.of(command)) {
            case ZADD, ZINCRBY -> markDirty(arguments, last, 2);
            case GEOADD -> markDirty(arguments, last, 3);
            case SMOVE -> arguments.subList(0, 2).forEach(key -> markDirty(key, arguments.get(2)));
            case SWAPDB -> abandonAll("a client ran SWAPDB");
            default -> {
                if (CommandTrait.TAKES_FIELD_VALUE_PAIRS.appliesTo(command)) {
                    markDirty(arguments, last - 1, 2);
                } else if (CommandTrait.TAKES_MEMBER_LIST.appliesTo(command)) {
                    markDirty(arguments, last, 1);
                } else if (!CommandTrait.CHANGES_ONLY_EXPIRY.appliesTo(command)) { // the expiry is always copied
                    arguments.stream()
                            .filter(this::isTracked)
                            .forEach(key ->
                                    abandon(key, "a client used its name in " + command.toUpperCase(Locale.ROOT)));
                }
            }
        }
    }

    /** Marks every {@code step}-th argument, counting backward because options precede the members. */
    private void markDirty(List<Key> arguments, int lastMember, int step) {
        for (int i = lastMember; i > 0; i -= step) {
            markDirty(arguments.get(0), arguments.get(i));
        }
    }

    private void markDirty(Key key, Key member) {
        Set<Key> members = dirty.get(key);
        if (members != null && members.add(member)) {
            memoryBytes += member.memoryBytes();
            if (memoryBytes > maxMemoryBytes) {
                abandon(key, "the names of its changed members need too much memory");
            }
        }
    }

    private void releaseMemory(Set<Key> members) {
        memoryBytes -= members.stream().mapToLong(Key::memoryBytes).sum();
    }

    /** Stops tracking a key if it is tracked. MONITOR ends with the last key. */
    public void abandon(Key key, String reason) {
        Set<Key> members = dirty.remove(key);
        if (members != null) {
            releaseMemory(members);
            abandonReasons.put(key, reason);
            disconnectIfIdle();
        }
    }

    private void abandonAll(String reason) {
        failure = reason;
        List.copyOf(dirty.keySet()).forEach(key -> abandon(key, reason));
        disconnectIfIdle();
    }

    private void disconnectIfIdle() {
        if (dirty.isEmpty() && monitor != null) {
            monitor.close();
            monitor = null;
        }
    }

    /** Returns why a key was abandoned. Thread-safe. */
    public Optional<String> abandonReason(Key key) {
        return Optional.ofNullable(abandonReasons.get(key));
    }

    /** Closes the connection. Thread-safe. */
    public void close() {
        clientFactory.loop().execute(() -> abandonAll("the copy was stopped"));
    }
}
