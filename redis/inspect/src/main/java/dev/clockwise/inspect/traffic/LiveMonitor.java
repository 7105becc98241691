package dev.clockwise.inspect.traffic;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.MonitorLine;
import dev.clockwise.wire.reply.MonitorParser;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Runs MONITOR on a server for a limited time. */
public final class LiveMonitor {

    private static final long POLL_NANOS = 100_000_000;

    /** The server buffers what the monitor has not yet read, so a larger backlog ends the sample. */
    private static final long MAX_BACKLOG_BYTES = 64 << 20;

    private final MonitorParser parser = TrafficAnalyzer.newParser();
    private final Consumer<MonitorLine> sink;
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

    /** The reply to a PING queues behind the backlog. */
    private long bytesSincePong;

    private LiveMonitor(Consumer<MonitorLine> sink) {
        this.sink = sink;
    }

    /**
     * Passes a server's commands to {@code sink}. All callbacks run on one other thread, before this method returns.
     *
     * @param clients receives the connections that are open at the start, unless CLIENT LIST is denied
     * @param continues asked ten times a second, with the elapsed time
     * @return false if the sample ended early, because the server has too much traffic
     * @throws MoveException if MONITOR is denied, or the connection fails
     */
    public static boolean watch(
            Node node,
            UnaryOperator<NodeOptions> options,
            Consumer<List<ClientEntry>> clients,
            Consumer<MonitorLine> sink,
            Predicate<Duration> continues) {
        LiveMonitor monitor = new LiveMonitor(sink);
        try (NodeClientFactory factory = NodeClientFactory.unfenced(options)) {
            AsyncNodeClient client = factory.newTrackingClient(node, monitor::onPush, () -> {});
            CompletableFuture<?> unused = factory.runOnEventLoop(() -> {
                        // One pipeline, so that each connection is either listed or seen from its start.
                        CompletableFuture<?> unusedList = client.clients().thenAccept(clients);
                        return client.execute("MONITOR")
                                .thenRun(() -> monitor.poll(factory, client, factory.nanoTime(), continues));
                    })
                    .exceptionally(monitor::fail);
            return BlockingNodeClient.await(monitor.finished, Long.MAX_VALUE, () -> "MONITOR did not finish");
        }
    }

    private void poll(
            NodeClientFactory factory, AsyncNodeClient client, long startNanos, Predicate<Duration> continues) {
        bytesSincePong = 0;
        if (finished.isDone() || !continues.test(Duration.ofNanos(factory.nanoTime() - startNanos))) {
            finished.complete(true);
            return;
        }
        CompletableFuture<?> unused = factory.delay(POLL_NANOS)
                .thenCompose(elapsed -> client.execute("PING"))
                .thenRun(() -> poll(factory, client, startNanos, continues))
                .exceptionally(this::fail);
    }

    private Void fail(Throwable error) {
        finished.completeExceptionally(error);
        return null;
    }

    private void onPush(Value message) {
        if (finished.isDone() || !(message instanceof Value.Text text)) {
            return;
        }
        parser.append(text.bytes(), 0, text.bytes().length);
        MonitorLine line = parser.endLine();
        if (line != null && !line.word(0).equals("PING")) {
            sink.accept(line);
        }
        bytesSincePong += text.bytes().length;
        if (bytesSincePong > MAX_BACKLOG_BYTES) {
            finished.complete(false);
        }
    }
}
