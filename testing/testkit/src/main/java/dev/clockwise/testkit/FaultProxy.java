package dev.clockwise.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy in front of a local server that injects a {@link NetworkFault}, which tests can change at any time.
 *
 * <p>It listens on a free loopback port and keeps that port reserved even while refusing connections. A single thread
 * forwards all traffic. Thread-safe.
 */
public final class FaultProxy implements AutoCloseable {

    private static final int BACKLOG = 1024;

    private final Selector selector;
    /** Keeps the port bound without listening on it. */
    private final SocketChannel portReservation;

    private final InetSocketAddress address;
    private final Thread thread;
    private final long startNanos = System.nanoTime() - 1;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final List<ProxiedConnection> connections = new ArrayList<>();

    private final Map<ProxiedConnection, NetworkFault> connectionFaults = new HashMap<>();
    private final List<String> isolatedClients = new ArrayList<>();

    private volatile int targetPort;
    private volatile boolean closed;
    private final AtomicInteger acceptedCount = new AtomicInteger();
    private final AtomicInteger requestChunks = new AtomicInteger();
    private volatile int openCount;
    private @Nullable ServerSocketChannel listener;
    private NetworkFault fault = NetworkFault.NONE;

    private FaultProxy(InetSocketAddress bindAddress, int targetPort) throws IOException {
        this.targetPort = targetPort;
        selector = Selector.open();
        portReservation = SocketChannel.open();
        boolean listening = false;
        try {
            portReservation.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            portReservation.bind(bindAddress);
            address = (InetSocketAddress) portReservation.getLocalAddress();
            listen();
            listening = true;
        } finally {
            if (!listening) {
                portReservation.close();
                selector.close();
            }
        }
        thread = new Thread(this::run, "fault-proxy-" + address.getPort());
        thread.setDaemon(true);
    }

    /**
     * Starts a proxy with no fault.
     *
     * @param targetPort the server's loopback port; the server need not be running yet
     * @throws IOException if the proxy cannot listen
     */
    public static FaultProxy start(int targetPort) throws IOException {
        return start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), targetPort);
    }

    /** Starts a proxy at a chosen address, such as the server's own port at 127.0.0.2. */
    public static FaultProxy start(InetSocketAddress bindAddress, int targetPort) throws IOException {
        FaultProxy proxy = new FaultProxy(bindAddress, targetPort);
        proxy.thread.start();
        return proxy;
    }

    /** Returns the proxy's loopback port. */
    public int port() {
        return address.getPort();
    }

    /**
     * Forwards future connections to another server.
     *
     * @param port the server's loopback port
     */
    public void setTarget(int port) {
        targetPort = port;
    }

    /**
     * Applies a fault to all connections. A connection whose data has already been dropped or corrupted keeps its
     * previous fault.
     *
     * @param newFault the fault, or {@link NetworkFault#NONE}
     * @throws IOException if the proxy cannot resume listening
     */
    public void setFault(NetworkFault newFault) throws IOException {
        runOnProxyThread(() -> {
            fault = newFault;
            connectionFaults.clear();
            isolatedClients.clear();
            if (newFault.kind() == NetworkFault.Kind.REFUSING) {
                stopListening();
                connections.forEach(connection -> connection.close(true));
            } else {
                listen();
            }
        });
    }

    /**
     * Applies a fault only to the currently open connections, until the next {@link #setFault}.
     *
     * @throws IOException if the proxy is closed
     */
    public void setFaultOnExisting(NetworkFault connectionFault) throws IOException {
        runOnProxyThread(() -> connections.forEach(connection -> connectionFaults.put(connection, connectionFault)));
    }

    /**
     * Applies a fault to one open connection, until the next {@link #setFault}.
     *
     * @param sourcePort the port from which the server sees the connection
     */
    public void setFaultOnConnection(int sourcePort, NetworkFault connectionFault) throws IOException {
        runOnProxyThread(() -> connections.stream()
                .filter(connection -> connection.sourcePort() == sourcePort)
                .forEach(connection -> connectionFaults.put(connection, connectionFault)));
    }

    /**
     * Stops forwarding for one client's existing and new connections, until the next {@link #setFault}.
     *
     * @param name text that identifies the client in the first bytes that it sends on each connection
     */
    public void isolateClient(String name) throws IOException {
        runOnProxyThread(() -> isolatedClients.add(name));
    }

    /**
     * Resets all open connections.
     *
     * @throws IOException if the proxy is closed
     */
    public void resetAll() throws IOException {
        runOnProxyThread(() -> connections.forEach(connection -> connection.close(true)));
    }

    /** Returns the total number of connections accepted. */
    public int acceptedCount() {
        return acceptedCount.get();
    }

    /** Returns how many chunks of requests have been read. A client that awaits each reply causes at least one per request. */
    public int requestChunks() {
        return requestChunks.get();
    }

    /** Returns the number of currently open connections. */
    public int openConnections() {
        return openCount;
    }

    @FunctionalInterface
    private interface Task {
        void run() throws IOException;
    }

    /** Runs a task on the proxy thread and waits for it to finish. */
    private void runOnProxyThread(Task task) throws IOException {
        CompletableFuture<Optional<IOException>> done = new CompletableFuture<>();
        tasks.add(() -> {
            try {
                task.run();
                done.complete(Optional.empty());
            } catch (IOException failure) {
                done.complete(Optional.of(failure));
            }
        });
        selector.wakeup();
        if (closed) {
            throw new IOException("the proxy is closed");
        }
        Optional<IOException> failure = done.join();
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private void listen() throws IOException {
        if (listener == null) {
            ServerSocketChannel opened = ServerSocketChannel.open();
            opened.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            opened.configureBlocking(false);
            opened.bind(address, BACKLOG);
            opened.register(selector, SelectionKey.OP_ACCEPT);
            listener = opened;
        }
    }

    private void stopListening() throws IOException {
        if (listener != null) {
            listener.close();
            /* The port is released only after the selector deregisters the channel. */
            selector.selectNow();
            listener = null;
        }
    }

    private void run() {
        try {
            long wakeupNanos = Long.MAX_VALUE;
            while (!closed) {
                select(wakeupNanos);
                selector.selectedKeys().clear();
                accept();
                for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                    task.run();
                }
                wakeupNanos = forwardAll();
            }
        } catch (IOException e) {
            throw new IllegalStateException("the proxy on port " + port() + " failed", e);
        } finally {
            closed = true;
            shutDown();
        }
    }

    private long nowNanos() {
        return System.nanoTime() - startNanos;
    }

    private void select(long wakeupNanos) throws IOException {
        if (wakeupNanos == Long.MAX_VALUE) {
            selector.select();
        } else {
            long millis = TimeUnit.NANOSECONDS.toMillis(wakeupNanos - nowNanos());
            selector.select(Math.max(1, millis));
        }
    }

    private void accept() throws IOException {
        if (listener == null) {
            return;
        }
        for (SocketChannel client = listener.accept(); client != null; client = listener.accept()) {
            SocketChannel target = SocketChannel.open();
            target.configureBlocking(false);
            boolean reachable = tryConnect(target);
            ProxiedConnection connection =
                    new ProxiedConnection(client, target, selector, requestChunks::incrementAndGet);
            acceptedCount.incrementAndGet();
            if (reachable) {
                connections.add(connection);
            } else {
                connection.close(true);
            }
        }
    }

    /** Starts connecting, and returns false if the target refuses immediately. */
    private boolean tryConnect(SocketChannel target) {
        try {
            boolean unused = target.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private long forwardAll() {
        long nowNanos = nowNanos();
        long wakeupNanos = Long.MAX_VALUE;
        for (ProxiedConnection connection : connections) {
            if (!connection.isClosed()) {
                wakeupNanos = Math.min(wakeupNanos, connection.forward(faultOf(connection), nowNanos));
            }
        }
        connections.removeIf(ProxiedConnection::isClosed);
        openCount = connections.size();
        return wakeupNanos;
    }

    private NetworkFault faultOf(ProxiedConnection connection) {
        for (String name : isolatedClients) {
            if (connection.firstClientBytes().contains(name)) {
                return NetworkFault.STALLED;
            }
        }
        return connectionFaults.getOrDefault(connection, fault);
    }

    private void shutDown() {
        connections.forEach(connection -> connection.close(true));
        openCount = 0;
        try {
            stopListening();
            portReservation.close();
            selector.close();
        } catch (IOException e) {
            throw new IllegalStateException("the proxy on port " + port() + " could not be closed", e);
        }
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    /** Resets all connections, frees the port and stops the thread. Idempotent. */
    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
