package dev.clockwise.router.standalone;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.wire.reply.InfoReply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the tracking connection of a mover that has stopped reading. Redis queues a message for each write, without a
 * limit, and that memory counts toward {@code maxmemory}. The mover begins its copy again when it resumes.
 *
 * <p>A node is polled from the start of a move until the move has ended and its mover's connections are gone. Used in one
 * event loop.
 */
public final class TrackingGuard implements TableWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(TrackingGuard.class);

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long TRACKED_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long SMALLEST_LIMIT = 256 << 10;
    private static final long LARGEST_LIMIT = 32 << 20;

    private record Tracker(String id, String address, long queuedBytes) {}

    private final FleetLoop loop;
    private final Set<Endpoint> watched = new HashSet<>();

    public TrackingGuard(FleetLoop loop) {
        this.loop = loop;
    }

    @Override
    public void changed(RoutingTable now) {
        if (now.isMoving()) {
            for (Node node : now.active()) {
                if (watched.add(Endpoint.of(node))) {
                    loop.after(TRACKED_NANOS, new Watch(node)::poll);
                }
            }
        }
    }

    /** Returns a quarter of the free memory, or a hundredth of a full server's, within fixed bounds. */
    private static long limit(InfoReply memory) {
        long max = memory.number("maxmemory");
        long free = max - memory.number("used_memory");
        return max == 0 ? LARGEST_LIMIT : Math.min(LARGEST_LIMIT, Math.max(max / 100, free / 4));
    }

    private final class Watch {
        private final Node node;
        private List<Tracker> trackers = List.of();

        /** The number of tracking clients when all connections were listed last. A full list is slow. */
        private long listedAt;

        Watch(Node node) {
            this.node = node;
        }

        void poll() {
            if (loop.isClosed() || !loop.table().isActive(node)) {
                watched.remove(Endpoint.of(node));
                return;
            }
            CompletableFuture<?> unused = CompletableFuture.completedFuture("clients")
                    .thenCompose(section -> client().info(section))
                    .thenCompose(info -> list(info.number("tracking_clients")))
                    .thenCompose(listed -> closeStalled())
                    .whenComplete((done, problem) -> pollLater(problem == null));
        }

        private void pollLater(boolean answered) {
            if (trackers.isEmpty() && !loop.table().isMoving()) {
                watched.remove(Endpoint.of(node));
            } else {
                loop.after(answered && !trackers.isEmpty() ? TRACKED_NANOS : IDLE_NANOS, this::poll);
            }
        }

        private CompletableFuture<Void> list(long trackingClients) {
            boolean all = trackingClients != listedAt && trackingClients > 0;
            if (!all && trackers.isEmpty()) {
                listedAt = trackingClients;
                return CompletableFuture.completedFuture(null);
            }
            List<String> words = new ArrayList<>();
            if (!all) {
                words.add("ID");
                trackers.forEach(each -> words.add(each.id()));
            }
            return client().clients(words.toArray(String[]::new)).thenAccept(clients -> {
                List<Tracker> found = clients.stream()
                        .filter(client -> client.name().isMover() && client.hasFlag('t'))
                        .map(client -> new Tracker(Long.toString(client.id()), client.address(), client.number("omem")))
                        .toList();
                // One that is gone may have been replaced, so the count says nothing any more.
                listedAt = all || found.size() == trackers.size() ? trackingClients : 0;
                trackers = found;
            });
        }

        private CompletableFuture<Void> closeStalled() {
            List<Tracker> slow = trackers.stream()
                    .filter(each -> each.queuedBytes() > SMALLEST_LIMIT)
                    .toList();
            return slow.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : client().info("memory")
                            .thenAccept(info -> slow.stream()
                                    .filter(each -> each.queuedBytes() > limit(info))
                                    .forEach(this::close));
        }

        private void close(Tracker stalled) {
            CompletableFuture<?> unused = client().ask("CLIENT", "KILL", "ID", stalled.id(), "ADDR", stalled.address())
                    .thenRun(() -> LOG.warn(
                            "the mover at {} does not read, and {} bytes were queued for it at node {}: its tracking connection"
                                    + " is closed; resume the mover, or run clockwise move --cancel",
                            stalled.address(),
                            stalled.queuedBytes(),
                            node.quotedId()));
        }

        private NodeClient client() {
            return NodeClient.over(loop.to(node));
        }
    }
}
