package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Holder;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What copies and polls have shown about the servers: which are full, and whose dumps others cannot read. Thread-safe. */
final class ServerTraits {
    private final Set<String> full = ConcurrentHashMap.newKeySet();
    private final Set<String> copiedByElements = ConcurrentHashMap.newKeySet();

    void setFull(Holder holder, boolean isFull) {
        if (isFull) {
            full.add(holder.server());
        } else if (!full.isEmpty()) {
            full.remove(holder.server());
        }
    }

    boolean isAnyFull() {
        return !full.isEmpty();
    }

    boolean isFull(Holder holder) {
        return full.contains(holder.server());
    }

    void useElements(Holder source) {
        copiedByElements.add(source.server());
    }

    boolean needsElements(Holder source) {
        return copiedByElements.contains(source.server());
    }

    /** Forgets the formats, and the servers that have left. A server that was upgraded rejoins under a new version. */
    void onNewVersion(Set<String> servers) {
        copiedByElements.clear();
        full.retainAll(servers);
    }
}
