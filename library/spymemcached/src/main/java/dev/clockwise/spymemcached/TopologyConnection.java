package dev.clockwise.spymemcached;

import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import net.spy.memcached.ConnectionFactory;
import net.spy.memcached.MemcachedConnection;
import net.spy.memcached.MemcachedNode;
import net.spy.memcached.ops.Operation;

/**
 * Applies topology changes on the client's I/O thread: connects to the new servers, switches the locator, and
 * disconnects from the removed servers. Requests that are pending on a removed server get one operation timeout to
 * complete.
 */
final class TopologyConnection extends MemcachedConnection {
    private final TopologySource source;
    private final Subscription subscription;
    private final TopologyLocator topologyLocator;
    private final long timeoutNanos;
    private final Map<SocketAddress, MemcachedNode> servers = new HashMap<>();

    /** Removed servers, with the time of their removal. */
    private final Map<MemcachedNode, Long> drainingSinceNanos = new HashMap<>();

    /**
     * Maps each new server that is still on its first connection attempt to the start time of that attempt. The new
     * topology is applied once this map is empty.
     */
    private final Map<MemcachedNode, Long> connectingSinceNanos = new HashMap<>();

    private volatile ResolvedTopology targetTopology;

    TopologyConnection(ConnectionFactory factory, TopologySource source, ResolvedTopology initial) throws IOException {
        super(
                factory.getReadBufSize(),
                factory,
                List.of(),
                factory.getInitialObservers(),
                factory.getFailureMode(),
                factory.getOperationFactory());
        this.source = source;
        this.topologyLocator = (TopologyLocator) locator;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(factory.getOperationTimeout());
        this.targetTopology = initial;
        connect(initial);
        this.subscription = source.watch(this::prepare);
        setName("Memcached IO for " + source.name());
        super.start();
    }

    /** Does nothing, because the superclass constructor calls this method before this class's fields are set. */
    @Override
    public synchronized void start() {}

    /** Resolves addresses and builds the placement outside the I/O thread. */
    private synchronized void prepare(Revision revision) {
        if (shutDown || revision.version() < source.current().version()) {
            return;
        }
        try {
            targetTopology = ResolvedTopology.of(revision.topology());
            selector.wakeup();
        } catch (UnknownHostException | IllegalArgumentException e) {
            getLogger()
                    .warn(
                            "ignoring version %d of %s: %s; the last valid topology stays active",
                            revision.version(), source.name(), e.getMessage());
            if (e instanceof UnknownHostException) {
                CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS).execute(() -> prepare(revision));
            }
        }
    }

    @Override
    public void handleIO() throws IOException {
        super.handleIO();
        ResolvedTopology next = targetTopology;
        if (!shutDown && (!connectingSinceNanos.isEmpty() || !next.equals(topologyLocator.topology()))) {
            connect(next);
            // A new server's reconnect count is 1 until its first connection attempt succeeds or fails.
            connectingSinceNanos
                    .entrySet()
                    .removeIf(entry -> entry.getKey().getReconnectCount() != 1 || hasTimedOut(entry.getValue()));
            if (connectingSinceNanos.isEmpty()) {
                switchTo(next);
            }
        }
        closeDrainedServers();
    }

    private void connect(ResolvedTopology topology) throws IOException {
        for (InetSocketAddress address : topology.servers()) {
            if (!servers.containsKey(address)) {
                MemcachedNode server = createConnections(List.of(address)).get(0);
                servers.put(address, server);
                connectingSinceNanos.put(server, System.nanoTime());
            }
        }
        // The superclass finishes a connect only if the locator lists the server.
        topologyLocator.update(topologyLocator.topology(), servers);
    }

    private void switchTo(ResolvedTopology next) {
        List<MemcachedNode> before = List.copyOf(servers.values());
        servers.keySet().retainAll(Set.copyOf(next.servers()));
        topologyLocator.update(next, servers);
        before.forEach(this::drainIfRemoved);
    }

    private void drainIfRemoved(MemcachedNode server) {
        if (!server.equals(servers.get(server.getSocketAddress()))) {
            drainingSinceNanos.putIfAbsent(server, System.nanoTime());
        }
    }

    private void closeDrainedServers() throws IOException {
        // The superclass may reopen an old connection if its address is added back.
        for (SelectionKey key : selector.keys()) {
            if (key.isValid()) {
                drainIfRemoved((MemcachedNode) key.attachment());
            }
        }
        for (Map.Entry<MemcachedNode, Long> entry :
                Map.copyOf(drainingSinceNanos).entrySet()) {
            boolean timedOut = hasTimedOut(entry.getValue());
            if (timedOut || !entry.getKey().isActive()) {
                cancelAndClose(entry.getKey());
            }
            if (timedOut) {
                drainingSinceNanos.remove(entry.getKey());
            }
        }
    }

    private boolean hasTimedOut(long sinceNanos) {
        return System.nanoTime() - sinceNanos >= timeoutNanos;
    }

    private void cancelAndClose(MemcachedNode server) throws IOException {
        addedQueue.removeIf(server::equals);
        server.destroyInputQueue().forEach(Operation::cancel);
        while (server.hasReadOp()) {
            server.removeCurrentReadOp().cancel();
        }
        while (server.hasWriteOp()) {
            server.removeCurrentWriteOp().cancel();
        }
        if (server.getChannel() != null) {
            server.getChannel().close();
        }
    }

    /** Runs the I/O loop until the client is shut down. */
    @Override
    public void run() {
        try {
            super.run();
            servers.values().forEach(server -> drainingSinceNanos.put(server, 0L));
            for (MemcachedNode server : drainingSinceNanos.keySet()) {
                cancelAndClose(server);
            }
        } catch (IOException e) {
            getLogger().warn("a connection could not be closed", e);
        } finally {
            subscription.close();
        }
    }
}
