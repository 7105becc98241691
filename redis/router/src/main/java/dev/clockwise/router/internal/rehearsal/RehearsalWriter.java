package dev.clockwise.router.internal.rehearsal;

import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.fence.ReservedHashes;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.BackgroundTasks;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.RoutingTable;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronizes a router's records with the hash at the server: it reads the hash, and writes the fields that differ.
 * Routers that do so concurrently can lose a count, but not a record. Thread-safe;
 * the work runs in one event loop.
 */
public final class RehearsalWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RehearsalWriter.class);
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);

    /** The number of intervals after which a router without new records checks that the hash is intact. */
    private static final int IDLE_INTERVALS = 5;

    /** The time within which every running router has restored the records that a server has lost. */
    public static final Duration RESTORE_TIME = WRITE_INTERVAL.multipliedBy(IDLE_INTERVALS + 2);

    private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

    private final FleetLoop loop;
    private final RehearsalRecorder recorder;
    private volatile RehearsalState known = RehearsalState.EMPTY;
    private volatile @Nullable String error;
    private volatile @Nullable Future<?> timer;

    /** The latest synchronization. It never fails. */
    private CompletableFuture<Void> latest = CompletableFuture.completedFuture(null);

    private int idleIntervals;

    /** The scripts of the {@link FailureCount} that were sent in the current period. */
    private List<String> counted = List.of();

    /** Creates a writer, which is inactive until {@link #start} is called. */
    public RehearsalWriter(FleetLoop loop, RehearsalRecorder recorder) {
        this.loop = loop;
        this.recorder = recorder;
    }

    /** Starts to write periodically. Call at most once. */
    public void start() {
        timer = BackgroundTasks.repeat(loop.eventLoop(), WRITE_INTERVAL, this::tick);
    }

    /** Returns the records of all routers, as of the last synchronization. */
    public RehearsalState state() {
        return known;
    }

    /** Returns why the last synchronization failed, if it did. */
    public Optional<String> error() {
        return Optional.ofNullable(error);
    }

    private void tick() {
        boolean idle = recorder.isEmpty() && known.period() != null && error == null;
        if (latest.isDone() && (!idle || ++idleIntervals >= IDLE_INTERVALS)) {
            latest = synchronize();
        }
    }

    /** Synchronizes now. The result completes when {@link #state} is current or the attempt has failed. */
    public CompletableFuture<Void> refresh() {
        return CompletableFuture.completedFuture(null)
                .thenComposeAsync(
                        unused -> {
                            latest = latest.thenComposeAsync(done -> synchronize(), loop.eventLoop());
                            return latest;
                        },
                        loop.eventLoop());
    }

    private CompletableFuture<Void> synchronize() {
        idleIntervals = 0;
        RoutingTable table = loop.table();
        if (!RehearsalRecorder.isRehearsing(table) || loop.isClosed()) {
            recorder.clear();
            known = RehearsalState.EMPTY;
            error = null;
            return CompletableFuture.completedFuture(null);
        }
        NodeConnection connection = loop.connections().shared(table.active().get(0));
        if (!mayWrite(table) || !connection.isReady()) {
            return CompletableFuture.completedFuture(null);
        }
        return RehearsalFormat.readFields(connection.client())
                .thenCompose(stored -> write(connection, stored))
                .handle((done, failure) -> {
                    error = failure == null
                            ? null
                            : NodeClient.CommandFailure.of(failure).error();
                    return null;
                });
    }

    /** Returns false once a move's cutover has begun, because a move that adds nodes then deletes the hash. */
    private static boolean mayWrite(RoutingTable table) {
        return RehearsalRecorder.isRehearsing(table) && !table.isSwitching();
    }

    private CompletableFuture<?> write(NodeConnection connection, Map<String, String> storedFields) {
        RoutingTable table = loop.table();
        if (!mayWrite(table) || !table.isActive(connection.node())) {
            return CompletableFuture.completedFuture(null);
        }
        RehearsalSettings settings = RehearsalSettings.of(table.placement());
        RehearsalState stored = RehearsalFormat.parse(storedFields);
        RehearsalState next = known.reconcile(
                stored,
                recorder.drain(settings),
                settings,
                connection.runId(),
                Instant.ofEpochMilli(System.currentTimeMillis()));
        logRestart(known.period(), stored.period(), next.period());
        NodeClient client = connection.client();
        List<String> scripts = FailureCount.scriptsOf(next, settings);
        if (!scripts.equals(counted) || !Objects.equals(known.period(), next.period())) {
            for (String script : scripts) {
                CompletableFuture<?> unused = client.execute("SCRIPT", "LOAD", script); // an ACL may deny it
            }
            counted = scripts;
        }
        known = next;

        Map<String, String> fields = RehearsalFormat.format(next);
        Map<String, String> changed = new LinkedHashMap<>(fields);
        changed.entrySet().removeAll(storedFields.entrySet());
        List<String> obsolete = storedFields.keySet().stream()
                .filter(field -> !fields.containsKey(field))
                .toList();
        boolean onlyCountsChange =
                storedFields.keySet().containsAll(changed.keySet()) && !changed.containsKey(RehearsalFormat.PERIOD);
        CompletableFuture<?> written;
        if (changed.isEmpty()) {
            written = CompletableFuture.completedFuture(null);
        } else if (onlyCountsChange) {
            // On a full server, a script for each new count would look like client traffic to a preflight.
            written = ReservedHashes.trySet(client, ReservedKeys.REHEARSAL, changed);
        } else {
            written = ReservedHashes.set(client, ReservedKeys.REHEARSAL, changed)
                    .whenComplete((reply, failure) -> {
                        if (failure != null) {
                            // Without its period, the hash does not look complete.
                            CompletableFuture<?> unused =
                                    client.execute("HDEL", ReservedKeys.REHEARSAL, RehearsalFormat.PERIOD);
                        }
                    });
        }
        return obsolete.isEmpty()
                ? written
                : written.thenCompose(unused -> client.execute("HDEL", ReservedKeys.REHEARSAL, obsolete));
    }

    /** Logs a restart by this router, unless the last one had the same cause. */
    private static void logRestart(
            @Nullable CheckedPeriod previous, @Nullable CheckedPeriod stored, @Nullable CheckedPeriod next) {
        if (next != null
                && (stored == null || !stored.since().equals(next.since()))
                && (previous == null || previous.cause() != next.cause())) {
            next.warning().ifPresent(warning -> LOG.info("rehearsal: {}", warning));
        }
    }

    /** Stops the timer, and writes the records that the server lacks. Blocks briefly. Call this before closing the fleet. */
    @Override
    public void close() {
        Future<?> running = timer;
        timer = null;
        if (running == null) {
            return;
        }
        running.cancel(false);
        if (!(recorder.isEmpty() && known.records().isEmpty())
                && !loop.eventLoop().inEventLoop()) {
            refresh()
                    .completeOnTimeout(null, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
