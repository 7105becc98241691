package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.internal.text.HostAndPort;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.reply.ScanCursor;
import dev.clockwise.wire.resp.Value;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A blocking wrapper for {@link AsyncNodeClient}. Must not be called from an event loop. Failures are thrown as
 * {@link MoveException}.
 */
public final class BlockingNodeClient implements AutoCloseable {
    /** The number of keys per command, kept small because each command blocks the node's other clients. */
    public static final int BATCH_SIZE = 250;

    private static final int THREADS = 16;

    private final Node node;
    private final AsyncNodeClient async;
    private final long startNanos = System.nanoTime();
    private final long budgetNanos;
    private final ScanCursor cursor = ScanCursor.ofKeys();
    private Runnable afterClose = () -> {};
    private long scannedKeys;

    /** Creates a client with a total time budget. The connection's timeouts also apply to each command. */
    public BlockingNodeClient(NodeClientFactory factory, Node node, long budgetNanos) {
        this(factory, node, 0, budgetNanos);
    }

    /** Creates a client for one database. */
    public BlockingNodeClient(NodeClientFactory factory, Node node, int database, long budgetNanos) {
        this.node = node;
        this.async = factory.newClient(node, database);
        this.budgetNanos = budgetNanos;
    }

    /** Returns a client with its own event loop, for a router or a server outside any fleet. The timeout applies to each command. */
    public static BlockingNodeClient open(InetSocketAddress address, Duration timeout) {
        NodeOptions options =
                NodeOptions.of("client").withConnectTimeout(timeout).withReplyTimeout(timeout);
        Node node = Node.of(HostAndPort.of(address).toString());
        NodeClientFactory factory = NodeClientFactory.unnamed("clockwise-client", options);
        BlockingNodeClient client = new BlockingNodeClient(factory, node, Long.MAX_VALUE);
        client.afterClose = factory::close;
        return client;
    }

    /**
     * Runs {@code work} for the nodes concurrently and waits for all of them, so that an unresponsive node does not
     * delay the others.
     */
    public static <T> void forEachConcurrently(Collection<T> nodes, Consumer<T> work) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, task -> new Thread(task, "clockwise-visit"));
        try {
            CompletableFuture.allOf(nodes.stream()
                            .map(node -> CompletableFuture.runAsync(() -> work.accept(node), threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } finally {
            threads.shutdown();
        }
    }

    public Node node() {
        return node;
    }

    /** Sends a {@linkplain RespConversions#command command} and returns its reply. Throws if the reply is an error. */
    public Value call(Object... arguments) {
        return await(arguments[0].toString(), async.execute(arguments));
    }

    /** Sends a command and returns its reply, which may be a {@link Value.Error}. */
    public Value send(Object... arguments) {
        return await(arguments[0].toString(), async.send(RespConversions.command(arguments)));
    }

    /** Keeps later reads from affecting the eviction order, if the server supports and allows that. Does not block. */
    public void disableTouch() {
        CompletableFuture<?> unused = async.execute("CLIENT", "NO-TOUCH", "ON");
    }

    /** Sends the command once for each key, in one pipeline. */
    public List<Value> callForEachKey(String command, List<byte[]> keys) {
        List<CompletableFuture<Value>> replies =
                keys.stream().map(key -> async.execute(command, key)).toList();
        return replies.stream().map(reply -> await(command, reply)).toList();
    }

    /** Returns the underlying asynchronous client, for pipelining. */
    public AsyncNodeClient async() {
        return async;
    }

    /** Waits for a reply within the remaining time budget. {@code command} is used in the error message. */
    public <T> T await(String command, CompletableFuture<T> reply) {
        long remainingNanos = budgetNanos - (System.nanoTime() - startNanos);
        return await(
                reply, remainingNanos, () -> "node " + node.quotedId() + " did not reply to " + command + " in time");
    }

    /** Waits for a result with an explicit timeout. */
    public static <T> T await(CompletableFuture<T> reply, long timeoutNanos, Supplier<String> timeoutMessage) {
        try {
            return reply.get(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new MoveException(String.valueOf(cause.getMessage()), cause);
        } catch (TimeoutException e) {
            throw new MoveException(timeoutMessage.get(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MoveException("interrupted", e);
        }
    }

    /** Returns the value of an integer reply, or throws for any other type. */
    public long requireInteger(Value reply) {
        if (reply instanceof Value.Number number) {
            return number.number();
        }
        throw async.notRedisError();
    }

    /** Returns a field of {@code INFO}. */
    public String infoField(String section, String name) {
        return await("INFO", async.infoField(section, name));
    }

    /**
     * Reads the server's fence, the topology version below which routers are locked out. Returns a negative number if
     * there is no valid fence.
     */
    public long readFence() {
        return await("GETRANGE", async.readFence());
    }

    /** Returns the parsed reply to {@code CLIENT LIST}. */
    public List<ClientEntry> clients() {
        return await("CLIENT", async.clients());
    }

    /** Returns whether the scan is unfinished and has returned fewer than {@code maxKeys} keys. */
    public boolean hasMoreKeys(long maxKeys) {
        return cursor.hasNext() && scannedKeys < maxKeys;
    }

    /** Returns the next batch of keys from {@code SCAN}, excluding Clockwise's reserved keys. */
    public List<byte[]> nextKeys() {
        List<Value> page;
        try {
            page = cursor.advance(await("SCAN", async.execute(cursor.nextCommand(BATCH_SIZE))));
        } catch (IllegalArgumentException e) {
            throw async.notRedisError();
        }
        List<byte[]> keys = new ArrayList<>();
        for (Value value : page) {
            if (value instanceof Value.Text key && !ReservedKeys.contains(key.bytes())) {
                keys.add(key.bytes());
            }
        }
        scannedKeys += keys.size();
        return keys;
    }

    /** Returns the number of keys that the scan has returned. */
    public long scannedKeys() {
        return scannedKeys;
    }

    public boolean isScanComplete() {
        return !cursor.hasNext();
    }

    @Override
    public void close() {
        async.close();
        afterClose.run();
    }
}
