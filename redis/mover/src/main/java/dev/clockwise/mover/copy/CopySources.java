package dev.clockwise.mover.copy;

import static dev.clockwise.mover.server.AsyncLoops.concurrently;
import static dev.clockwise.mover.server.AsyncLoops.done;
import static dev.clockwise.mover.server.AsyncLoops.repeatWhile;
import static dev.clockwise.mover.server.AsyncLoops.sequentially;

import dev.clockwise.Node;
import dev.clockwise.router.internal.resharding.MovingKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * The {@link CopySource} of each source server and database. A database is added on all servers when any of them has
 * keys in it, so empty databases cost nothing. Long tasks run in one database at a time, which keeps each server within
 * the throttle. Only the getters are thread-safe.
 */
final class CopySources {

    private static final long DRAIN_INTERVAL_NANOS = 5_000_000;

    private final CopySource.Shared shared;
    private final Map<String, SourceServer> servers = new LinkedHashMap<>();
    /** The sources by database, and then by server address. */
    private final Map<Integer, Map<String, CopySource>> byDatabase = new ConcurrentSkipListMap<>();

    CopySources(CopySource.Shared shared, List<Node> nodes) {
        this.shared = shared;
        nodes.forEach(node -> servers.put(MovingKeys.server(node), new SourceServer(shared, node)));
    }

    Collection<SourceServer> servers() {
        return servers.values();
    }

    Set<Integer> databases() {
        return byDatabase.keySet();
    }

    /** Returns the sources of a database by server address; none if it has not been added. */
    Map<String, CopySource> inDatabase(int database) {
        return byDatabase.getOrDefault(database, Map.of());
    }

    List<CopySource> all() {
        List<CopySource> all = new ArrayList<>();
        byDatabase.values().forEach(sources -> all.addAll(sources.values()));
        return all;
    }

    /** Returns the databases in use that have not been added. */
    CompletableFuture<Set<Integer>> findNewDatabases() {
        Set<Integer> found = new TreeSet<>();
        return concurrently(servers(), server -> server.readKeyCounts().thenAccept(keys -> found.addAll(keys.keySet())))
                .thenApply(read -> {
                    found.removeAll(databases());
                    return found;
                });
    }

    /** Adds databases, and copies each of their small keys once. */
    CompletableFuture<Void> addAndCopy(Set<Integer> databases) {
        List<CopySource> added = new ArrayList<>();
        for (int database : databases) {
            Map<String, CopySource> sources = new LinkedHashMap<>();
            servers.forEach((address, server) -> sources.put(address, server.addDatabase(database)));
            byDatabase.put(database, sources);
            added.addAll(sources.values());
        }
        return concurrently(added, source -> source.dirtyTracker().readCounters())
                .thenCompose(read -> runWhileDraining(databases, CopySource::copyAll));
    }

    /** Runs a short task on all sources at once. */
    CompletableFuture<Void> runConcurrently(Function<CopySource, CompletableFuture<?>> task) {
        return concurrently(all(), task);
    }

    /** Runs a task in one database after another. */
    CompletableFuture<Void> runByDatabase(Function<CopySource, CompletableFuture<?>> task) {
        return sequentially(byDatabase.values(), sources -> concurrently(sources.values(), task));
    }

    /** Runs a long task in one database after another. Idle sources keep their dirty keys within the memory limit. */
    CompletableFuture<Void> runWhileDraining(
            Set<Integer> databases, Function<CopySource, CompletableFuture<Void>> task) {
        return sequentially(databases, database -> {
            Set<CopySource> working = new HashSet<>(inDatabase(database).values());
            return runConcurrently(source -> (working.contains(source) ? task.apply(source) : done())
                    .thenCompose(finished -> {
                        working.remove(source);
                        return repeatWhile(() -> !working.isEmpty(), () -> drain(source));
                    }));
        });
    }

    private CompletableFuture<Void> drain(CopySource source) {
        shared.abortSignal().throwIfAborted();
        return source.copyDirtyIfNearLimit()
                .thenCompose(drained -> shared.clientFactory().delay(DRAIN_INTERVAL_NANOS));
    }
}
