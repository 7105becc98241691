package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Holder;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What copies and polls have shown about the servers: which are full, and whose dumps others cannot read. Thread-safe. */
final class ServerConditions {
    private static final Logger LOG = LoggerFactory.getLogger(ServerConditions.class);

    /** A server at its limit is full and not full by turns, so the log names it once for each version. */
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    private final Set<String> full = ConcurrentHashMap.newKeySet();
    private final Set<String> copiedByElements = ConcurrentHashMap.newKeySet();

    void setFull(Holder holder, boolean isFull) {
        if (!isFull) {
            full.remove(holder.server());
        } else if (full.add(holder.server()) && logged.add(holder.server())) {
            LOG.warn(
                    "{} is at its maxmemory, so writes that would grow its keys get OOM: delete keys, or raise its maxmemory",
                    holder);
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
        logged.clear();
        copiedByElements.clear();
        full.retainAll(servers);
    }
}
