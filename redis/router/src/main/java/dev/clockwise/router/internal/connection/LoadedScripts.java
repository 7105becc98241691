package dev.clockwise.router.internal.connection;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that were loaded on one channel. A new channel starts with none, because it may lead to another server or
 * to a restarted one. Confined to one event loop.
 */
public final class LoadedScripts {
    private static final int MAX_SCRIPTS = 1024;

    /** The attempts to load one script. */
    public static final class Load {
        private long version;
        private byte @Nullable [] serverSha;

        /** Returns the script's version at the latest attempt. */
        public long version() {
            return version;
        }

        /** Returns the SHA with which the server has last replied; null until then, or if it refused the script. */
        public byte @Nullable [] serverSha() {
            return serverSha;
        }

        public void confirm(byte @Nullable [] sha) {
            serverSha = sha;
        }
    }

    private final Map<String, Load> loads = new LinkedHashMap<>(16, 0.75f, true);
    private boolean serverFull;

    public @Nullable Load find(String sha) {
        return loads.get(sha);
    }

    /** Records a new attempt. */
    public Load start(String sha, long version) {
        Load load = loads.computeIfAbsent(sha, absent -> new Load());
        load.version = version;
        if (loads.size() > MAX_SCRIPTS) {
            loads.remove(loads.keySet().iterator().next());
        }
        return load;
    }

    /** Returns whether the server's script cache had no room for the latest new script. */
    public boolean isServerFull() {
        return serverFull;
    }

    public void setServerFull(boolean full) {
        serverFull = full;
    }

    public void remove(String sha) {
        loads.remove(sha);
    }

    public void clear() {
        loads.clear();
        serverFull = false;
    }
}
