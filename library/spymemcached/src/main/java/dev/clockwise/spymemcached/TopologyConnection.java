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
 * Carries out a change in three steps, in the client's I/O thread. It connects to the servers that join. Then it switches
 * the locator. The servers that left may still answer for one operation timeout, and then they are closed.
 */
final class TopologyConnection extends MemcachedConnection {
    private final TopologySource source;
    private final Subscription subscription;
    private final TopologyLocator owners;
    private final long timeoutNanos;
    private final Map<SocketAddress, MemcachedNode> servers = new HashMap<>();

    /** The servers that left, and when they did. */
    private final Map<MemcachedNode, Long> left = new HashMap<>();

    /** The servers that keys wait for, and since when. */
    private final Map<MemcachedNode, Long> joining = new HashMap<>();

    private volatile Layout wanted;

    TopologyConnection(ConnectionFactory factory, TopologySource source, Layout first) throws IOException {
        super(
                factory.getReadBufSize(),
                factory,
                List.of(),
                factory.getInitialObservers(),
                factory.getFailureMode(),
                factory.getOperationFactory());
        this.source = source;
        this.owners = (TopologyLocator) locator;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(factory.getOperationTimeout());
        this.wanted = first;
        connect(first);
        this.subscription = source.watch(this::prepare);
        setName("Memcached IO for " + source.name());
        super.start();
    }

    /** Does nothing. The superclass calls it too early, before the fields here are set. */
    @Override
    public synchronized void start() {}

    /** Does the slow work outside of the I/O thread. */
    private synchronized void prepare(Revision revision) {
        if (shutDown || revision.version() < source.current().version()) {
            return;
        }
        try {
            wanted = Layout.of(revision.topology());
            selector.wakeup();
        } catch (UnknownHostException | IllegalArgumentException refused) {
            getLogger()
                    .warn(
                            "version %d of %s is not used: %s; the last good topology stays active",
                            revision.version(), source.name(), refused.getMessage());
            if (refused instanceof UnknownHostException) {
                CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS).execute(() -> prepare(revision));
            }
        }
    }

    @Override
    public void handleIO() throws IOException {
        super.handleIO();
        Layout next = wanted;
        if (!shutDown && (!joining.isEmpty() || !next.equals(owners.layout()))) {
            connect(next);
            // The count of a new server is 1 until its first connect succeeds or fails.
            joining.entrySet().removeIf(each -> each.getKey().getReconnectCount() != 1 || isOver(each.getValue()));
            if (joining.isEmpty()) {
                switchTo(next);
            }
        }
        closeThoseThatLeft();
    }

    private void connect(Layout layout) throws IOException {
        for (InetSocketAddress address : layout.servers()) {
            if (!servers.containsKey(address)) {
                MemcachedNode server = createConnections(List.of(address)).get(0);
                servers.put(address, server);
                joining.put(server, System.nanoTime());
            }
        }
        // The superclass finishes a connect only if the locator lists the server.
        owners.use(owners.layout(), servers);
    }

    private void switchTo(Layout next) {
        List<MemcachedNode> before = List.copyOf(servers.values());
        servers.keySet().retainAll(Set.copyOf(next.servers()));
        owners.use(next, servers);
        before.forEach(this::noteIfLeft);
    }

    private void noteIfLeft(MemcachedNode server) {
        if (!server.equals(servers.get(server.getSocketAddress()))) {
            left.putIfAbsent(server, System.nanoTime());
        }
    }

    private void closeThoseThatLeft() throws IOException {
        // The superclass may open an old connection again when its address has returned.
        for (SelectionKey key : selector.keys()) {
            if (key.isValid()) {
                noteIfLeft((MemcachedNode) key.attachment());
            }
        }
        for (Map.Entry<MemcachedNode, Long> each : Map.copyOf(left).entrySet()) {
            boolean over = isOver(each.getValue());
            if (over || !each.getKey().isActive()) {
                cancelAndClose(each.getKey());
            }
            if (over) {
                left.remove(each.getKey());
            }
        }
    }

    private boolean isOver(long since) {
        return System.nanoTime() - since >= timeoutNanos;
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

    /** Serves until the client is shut down. */
    @Override
    public void run() {
        try {
            super.run();
            servers.values().forEach(server -> left.put(server, 0L));
            for (MemcachedNode server : left.keySet()) {
                cancelAndClose(server);
            }
        } catch (IOException failed) {
            getLogger().warn("a connection could not be closed", failed);
        } finally {
            subscription.close();
        }
    }
}
