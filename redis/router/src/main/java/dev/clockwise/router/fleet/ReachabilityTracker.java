package dev.clockwise.router.fleet;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Combines the connection results of all event loops into a {@link ReachabilitySnapshot}. Not thread-safe. */
final class ReachabilityTracker {

    /** For each server, the event loops whose last connect has failed. */
    private final Map<String, Set<Object>> failingLoops = new HashMap<>();

    private final Map<String, String> causes = new HashMap<>();
    private long newestSeenVersion;
    private boolean awaitingFailover;
    private long changes;

    /** Returns whether the server was reachable before. */
    boolean onConnectFailed(String server, Object loop, String reason) {
        failingLoops.computeIfAbsent(server, none -> new HashSet<>()).add(loop);
        return causes.put(server, reason) == null;
    }

    /** Returns why a server is unreachable; null if it is reachable. */
    @Nullable
    String cause(String server) {
        return causes.get(server);
    }

    /** Returns whether the server was unreachable, and no longer is. */
    boolean onConnected(String server, Object loop) {
        Set<Object> loops = failingLoops.get(server);
        if (loops == null || !loops.remove(loop) || !loops.isEmpty()) {
            return false;
        }
        remove(server);
        return true;
    }

    void remove(String server) {
        failingLoops.remove(server);
        causes.remove(server);
    }

    /** Returns whether the version differs from the previous one. */
    boolean onVersionSeen(long version) {
        boolean changed = version != newestSeenVersion;
        newestSeenVersion = version;
        return changed;
    }

    void setAwaitingFailover(boolean awaiting) {
        awaitingFailover = awaiting;
    }

    /** Returns a snapshot with an incremented change count. */
    ReachabilitySnapshot nextSnapshot() {
        return new ReachabilitySnapshot(Map.copyOf(causes), newestSeenVersion, awaitingFailover, ++changes);
    }
}
