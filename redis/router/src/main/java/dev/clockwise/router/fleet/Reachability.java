package dev.clockwise.router.fleet;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the {@link Reach} of a router from its event loops. Not thread-safe. */
final class Reachability {

    /** For each server, the event loops whose last connect has failed. */
    private final Map<String, Set<Object>> refusing = new HashMap<>();

    private final Map<String, String> causes = new HashMap<>();
    private long newest;
    private boolean patient;
    private long changes;

    /** Returns whether the server was reachable before. */
    boolean refused(String server, Object loop, String why) {
        refusing.computeIfAbsent(server, none -> new HashSet<>()).add(loop);
        return causes.put(server, why) == null;
    }

    /** Returns why a server is unreachable; null if it is reachable. */
    @Nullable
    String cause(String server) {
        return causes.get(server);
    }

    /** Returns whether the server was unreachable, and no longer is. */
    boolean connected(String server, Object loop) {
        Set<Object> loops = refusing.get(server);
        if (loops == null || !loops.remove(loop) || !loops.isEmpty()) {
            return false;
        }
        forget(server);
        return true;
    }

    /** Nobody connects to this server any more. */
    void forget(String server) {
        refusing.remove(server);
        causes.remove(server);
    }

    /** Returns whether the version is news. */
    boolean sawVersion(long version) {
        boolean news = version != newest;
        newest = version;
        return news;
    }

    void patient(boolean now) {
        patient = now;
    }

    /** The present state, as one more change. */
    Reach next() {
        return new Reach(Map.copyOf(causes), newest, patient, ++changes);
    }
}
