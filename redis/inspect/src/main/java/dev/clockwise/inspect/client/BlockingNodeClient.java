package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import io.netty.util.NetUtil;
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

/** The blocking facade of {@link AsyncNodeClient}. No event loop may call it. It throws {@link MoveException}. */
public final class BlockingNodeClient implements AutoCloseable {
    /** So many keys go into one command. Other clients of the node wait for it. */
    public static final int BATCH = 250;

    private static final int THREADS = 16;

    private final Node node;
    private final AsyncNodeClient line;
    private final long start = System.nanoTime();
    private final long nanos;
    private final ScanCursor cursor = ScanCursor.ofKeys();
    private Runnable afterClose = () -> {};
    private long seen;

    /** A client that may take so many nanoseconds in all. Each command has the timeouts of the connection, too. */
    public BlockingNodeClient(Nodes nodes, Node node, long nanos) {
        this.node = node;
        this.line = nodes.line(node);
        this.nanos = nanos;
    }

    /** Returns a client with its own event loop, for a router or a server outside any fleet. The timeout applies to each command. */
    public static BlockingNodeClient open(InetSocketAddress address, Duration timeout) {
        NodeOptions options =
                NodeOptions.of("client").withConnectTimeout(timeout).withReplyTimeout(timeout);
        Node node = Node.of(NetUtil.toSocketAddressString(address.getAddress().getHostAddress(), address.getPort()));
        Nodes nodes = Nodes.unnamed("clockwise-client", options);
        BlockingNodeClient client = new BlockingNodeClient(nodes, node, Long.MAX_VALUE);
        client.afterClose = nodes::close;
        return client;
    }

    /** Does the same for several nodes at a time, so that a silent one does not hold up the others. */
    public static <T> void each(Collection<T> nodes, Consumer<T> work) {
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

    /** The node at the other end. */
    public Node node() {
        return node;
    }

    /** Returns the reply to a {@linkplain Words#command command}, and throws if it is an error. */
    public Value ask(Object... parts) {
        return await(parts[0].toString(), line.ask(parts));
    }

    /** Returns the reply to a command, which may be a {@link Value.Error}. */
    public Value send(Object... parts) {
        return await(parts[0].toString(), line.send(Words.command(parts)));
    }

    /** Sends the command once for each key, in one pipeline. */
    public List<Value> askEach(String command, List<byte[]> keys) {
        List<CompletableFuture<Value>> replies =
                keys.stream().map(key -> line.ask(command, key)).toList();
        return replies.stream().map(reply -> await(command, reply)).toList();
    }

    /** The connection, for commands that are sent side by side. */
    public AsyncNodeClient line() {
        return line;
    }

    /** Waits for a result of the connection. {@code command} names it in an error. */
    public <T> T await(String command, CompletableFuture<T> reply) {
        long remaining = nanos - (System.nanoTime() - start);
        return await(reply, remaining, () -> "node " + node.quotedId() + " did not answer " + command + " in time");
    }

    /** Waits for a result with a timeout of its own. */
    public static <T> T await(CompletableFuture<T> reply, long timeoutNanos, Supplier<String> timeoutMessage) {
        try {
            return reply.get(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new MoveException(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
        } catch (TimeoutException e) {
            throw new MoveException(timeoutMessage.get(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MoveException("interrupted", e);
        }
    }

    /** The number that a reply must be. */
    public long number(Value reply) {
        if (reply instanceof Value.Number number) {
            return number.number();
        }
        throw line.noRedis();
    }

    /** A field of {@code INFO}. */
    public String field(String section, String name) {
        return await("INFO", line.field(section, name));
    }

    /** The fence of the node; negative if it has no true one. */
    public long fence() {
        return await("GETRANGE", line.fence());
    }

    /** The reply to {@code CLIENT LIST}. */
    public List<ClientEntry> clients() {
        return await("CLIENT", line.clients());
    }

    /** Whether {@link #nextKeys} has more to give within a budget of keys. */
    public boolean hasKeys(long budget) {
        return cursor.hasNext() && seen < budget;
    }

    /** The next step of the walk over the node's keys. The fence is left out. */
    public List<byte[]> nextKeys() {
        List<Value> page;
        try {
            page = cursor.advance(await("SCAN", line.ask(cursor.nextCommand(BATCH))));
        } catch (IllegalArgumentException notAPage) {
            throw line.noRedis();
        }
        List<byte[]> keys = new ArrayList<>();
        for (Value value : page) {
            if (value instanceof Value.Text key && !ReservedKeys.has(key.bytes())) {
                keys.add(key.bytes());
            }
        }
        seen += keys.size();
        return keys;
    }

    /** So many keys the walk has given. */
    public long seen() {
        return seen;
    }

    /** Whether the walk is over. */
    public boolean sawAll() {
        return !cursor.hasNext();
    }

    @Override
    public void close() {
        line.close();
        afterClose.run();
    }
}
