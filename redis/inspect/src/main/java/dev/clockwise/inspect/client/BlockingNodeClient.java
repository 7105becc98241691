package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.wire.resp.Value;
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

/** A blocking client of one node. Its methods wait, so no event loop may call them. They throw {@link MoveException}. */
public final class BlockingNodeClient implements AutoCloseable {
    /** A pattern for the last commands of monitors, Sentinels and subscribers, as {@code CLIENT LIST} notifies them. */
    public static final String NO_KEYS = "NULL|auth|hello|ping|info|config|client|command|slowlog|latency|memory|dbsize"
            + "|scan|time|role|acl|debug|monitor|publish|[a-z]*subscribe";

    /** So many keys go into one command. Other clients of the node wait for it. */
    public static final int BATCH = 250;

    private static final int THREADS = 16;

    private final Node node;
    private final AsyncNodeClient line;
    private final long start = System.nanoTime();
    private final long nanos;
    private String cursor = "0";
    private boolean sawAll;
    private long seen;

    /** A client that may take so many nanoseconds in all. Each command has the timeouts of the connection, too. */
    public BlockingNodeClient(Nodes nodes, Node node, long nanos) {
        this.node = node;
        this.line = nodes.line(node);
        this.nanos = nanos;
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

    /** The reply to a command. */
    public Value ask(String... words) {
        return await(words[0], line.ask(List.of(words), List.of()));
    }

    /** The reply to a command on keys. */
    public Value ask(String command, List<byte[]> keys) {
        return await(command, line.ask(List.of(command), keys));
    }

    /** Sends the command once for each key, in one pipeline. */
    public List<Value> askEach(String command, List<byte[]> keys) {
        List<CompletableFuture<Value>> replies = keys.stream()
                .map(key -> line.ask(List.of(command), List.of(key)))
                .toList();
        return replies.stream().map(reply -> await(command, reply)).toList();
    }

    /** The connection, for commands that are sent side by side. */
    public AsyncNodeClient line() {
        return line;
    }

    /** Waits for a result of the connection. {@code command} names it in an error. */
    public <T> T await(String command, CompletableFuture<T> reply) {
        try {
            return reply.get(nanos - (System.nanoTime() - start), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new MoveException(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
        } catch (TimeoutException e) {
            throw new MoveException("node " + node.quotedId() + " did not answer " + command + " in time", e);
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
    public String clients() {
        return ask("CLIENT", "LIST").toString();
    }

    /** Whether {@link #nextKeys} has more to give within a budget of keys. */
    public boolean hasKeys(long budget) {
        return !sawAll && seen < budget;
    }

    /** The next step of the walk over the node's keys. The fence is left out. */
    public List<byte[]> nextKeys() {
        if (!(ask("SCAN", cursor, "COUNT", Integer.toString(BATCH)) instanceof Value.Values page
                && page.values().size() == 2
                && page.values().get(1) instanceof Value.Values found)) {
            throw line.noRedis();
        }
        List<byte[]> keys = new ArrayList<>();
        for (Value value : found.values()) {
            if (value instanceof Value.Text key && !ReservedKeys.has(key.bytes())) {
                keys.add(key.bytes());
            }
        }
        cursor = page.values().get(0).toString();
        sawAll = cursor.equals("0");
        seen += keys.size();
        return keys;
    }

    /** So many keys the walk has given. */
    public long seen() {
        return seen;
    }

    /** Whether the walk is over. */
    public boolean sawAll() {
        return sawAll;
    }

    @Override
    public void close() {
        line.close();
    }
}
