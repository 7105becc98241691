package dev.clockwise.router.membership;

import dev.clockwise.router.connection.DisconnectReason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Combines the connection results of all event loops into a {@link ReachabilitySnapshot}. Not thread-safe. */
public final class ReachabilityTracker {

    /** For each server, the event loops whose last connection attempt failed. */
    private final Map<String, Set<Object>> failingLoops = new HashMap<>();

    private final Map<String, DisconnectReason> causes = new HashMap<>();
    private long newestSeenVersion;
    private boolean awaitingFailover;
    private long changes;

    /** Records a failed connection attempt. Returns true if the server has just become unreachable. */
    public boolean onConnectFailed(String server, Object loop, DisconnectReason reason) {
        failingLoops.computeIfAbsent(server, unused -> new HashSet<>()).add(loop);
        return causes.put(server, reason) == null;
    }

    /** Returns why a server is unreachable; null if it is reachable. */
    public @Nullable DisconnectReason cause(String server) {
        return causes.get(server);
    }

    /** Records a successful connection. Returns true if the server has just become reachable from all event loops. */
    public boolean onConnected(String server, Object loop) {
        Set<Object> loops = failingLoops.get(server);
        if (loops == null || !loops.remove(loop) || !loops.isEmpty()) {
            return false;
        }
        remove(server);
        return true;
    }

    public void remove(String server) {
        failingLoops.remove(server);
        causes.remove(server);
    }

    /**
     * Records a topology version that a server has reported. Returns true if it differs from the previously recorded
     * version.
     */
    public boolean onVersionSeen(long version) {
        boolean changed = version != newestSeenVersion;
        newestSeenVersion = version;
        return changed;
    }

    public void setAwaitingFailover(boolean awaiting) {
        awaitingFailover = awaiting;
    }

    /** Returns a snapshot with an incremented change count. */
    public ReachabilitySnapshot nextSnapshot(Set<String> unconfirmed) {
        Map<String, String> texts = new HashMap<>();
        causes.forEach((server, cause) -> texts.put(server, cause.text()));
        return new ReachabilitySnapshot(Map.copyOf(texts), unconfirmed, newestSeenVersion, awaitingFailover, ++changes);
    }
}
