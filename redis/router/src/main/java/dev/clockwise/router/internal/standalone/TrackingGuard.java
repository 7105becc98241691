package dev.clockwise.router.internal.standalone;

import dev.clockwise.Node;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the CLIENT TRACKING connection of a mover that has stopped reading. Redis queues an invalidation for each
 * write without limit, and that memory counts toward {@code maxmemory}. The mover restarts its copy when it resumes.
 * A mover's MONITOR connection also enables tracking, so that it is closed in the same way.
 *
 * <p>A node is polled from the start of a move until the move has ended and the mover has disconnected. Confined to one
 * event loop.
 */
public final class TrackingGuard implements TableWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(TrackingGuard.class);

    private static final long IDLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long ACTIVE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MIN_LIMIT_BYTES = 256 << 10;
    private static final long MAX_LIMIT_BYTES = 32 << 20;

    private record TrackingClient(String id, String address, long queuedBytes) {}

    private final FleetLoop loop;
    private final Set<Endpoint> watched = new HashSet<>();

    public TrackingGuard(FleetLoop loop) {
        this.loop = loop;
    }

    @Override
    public void onTableChanged(RoutingTable table) {
        if (table.isMoving()) {
            for (Node node : table.active()) {
                if (watched.add(Endpoint.of(node))) {
                    loop.schedule(ACTIVE_POLL_NANOS, new NodePoller(node)::poll);
                }
            }
        }
    }

    /**
     * Returns the output buffer limit: a quarter of the free memory, but at least 1% of {@code maxmemory} and at most
     * {@link #MAX_LIMIT_BYTES}.
     */
    private static long outputLimitBytes(InfoReply memory) {
        long max = memory.number("maxmemory");
        long free = max - memory.number("used_memory");
        return max == 0 ? MAX_LIMIT_BYTES : Math.min(MAX_LIMIT_BYTES, Math.max(max / 100, free / 4));
    }

    private final class NodePoller {
        private final Node node;
        private List<TrackingClient> trackers = List.of();

        /**
         * The number of tracking clients at the last full CLIENT LIST, which is slow and is repeated only if that
         * number changes.
         */
        private long countAtLastList;

        private long polls;

        NodePoller(Node node) {
            this.node = node;
        }

        void poll() {
            if (loop.isClosed() || !loop.table().isActive(node)) {
                watched.remove(Endpoint.of(node));
                return;
            }
            // New trackers are looked for at the idle rate. A cutover, which polling would lengthen, gets only those
            // polls.
            boolean recount = polls++ % (IDLE_POLL_NANOS / ACTIVE_POLL_NANOS) == 0 || trackers.isEmpty();
            if (!recount && loop.table().isSwitching()) {
                pollLater(true);
                return;
            }
            CompletableFuture<?> unused = CompletableFuture.completedFuture("clients")
                    .thenCompose(section -> recount
                            ? client().info(section).thenApply(info -> info.number("tracking_clients"))
                            : CompletableFuture.completedFuture(countAtLastList))
                    .thenCompose(this::refreshTrackers)
                    .thenCompose(listed -> closeStalled())
                    .whenComplete((done, error) -> pollLater(error == null));
        }

        private void pollLater(boolean answered) {
            if (trackers.isEmpty() && !loop.table().isMoving()) {
                watched.remove(Endpoint.of(node));
            } else {
                loop.schedule(answered && !trackers.isEmpty() ? ACTIVE_POLL_NANOS : IDLE_POLL_NANOS, this::poll);
            }
        }

        private CompletableFuture<Void> refreshTrackers(long trackingClients) {
            boolean listAll = trackingClients != countAtLastList && trackingClients > 0;
            if (!listAll && trackers.isEmpty()) {
                countAtLastList = trackingClients;
                return CompletableFuture.completedFuture(null);
            }
            List<String> arguments = new ArrayList<>();
            if (!listAll) {
                arguments.add("ID");
                trackers.forEach(tracker -> arguments.add(tracker.id()));
            }
            return client().clients(arguments.toArray(String[]::new)).thenAccept(clients -> {
                List<TrackingClient> found = clients.stream()
                        .filter(client -> client.name().isMover() && client.hasFlag('t'))
                        .map(client ->
                                new TrackingClient(Long.toString(client.id()), client.address(), client.number("omem")))
                        .toList();
                // A closed connection may have been replaced without changing the count, so force a full list next
                // time.
                countAtLastList = listAll || found.size() == trackers.size() ? trackingClients : 0;
                trackers = found;
            });
        }

        private CompletableFuture<Void> closeStalled() {
            List<TrackingClient> slow = trackers.stream()
                    .filter(tracker -> tracker.queuedBytes() > MIN_LIMIT_BYTES)
                    .toList();
            return slow.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : client().info("memory")
                            .thenAccept(info -> slow.stream()
                                    .filter(tracker -> tracker.queuedBytes() > outputLimitBytes(info))
                                    .forEach(this::close));
        }

        private void close(TrackingClient stalled) {
            CompletableFuture<?> unused = client().execute(
                            "CLIENT", "KILL", "ID", stalled.id(), "ADDR", stalled.address())
                    .thenRun(() -> LOG.warn(
                            "the mover at {} has stopped reading, and {} bytes were queued for it on"
                                    + " node {}: closed its tracking connection; resume the mover, or run"
                                    + " clockwise move --cancel",
                            stalled.address(),
                            stalled.queuedBytes(),
                            node.quotedId()));
        }

        private NodeClient client() {
            return loop.connections().shared(node).client();
        }
    }
}
