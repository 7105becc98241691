package dev.clockwise.mover.traffic;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.MonitorLine;
import dev.clockwise.wire.internal.reply.MonitorParser;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Samples a server's commands with MONITOR, in bursts if a continuous sample would exceed the {@link MonitorBudget}.
 *
 * <p>The reply to a PING queues behind the unread output, so the age of the last answered PING bounds the reader's lag.
 * A burst ends with RESET, which needs no permission and takes effect however congested the replies are. Its reply
 * proves that the server's buffer is empty, and no other burst starts before it. A server with a password may instead
 * drop the buffer and close the connection, because it allows a logged-out client only 1 KB of output. Confined to its own event loop.
 */
public final class LiveMonitor {

    /** Follows a sample. All methods run on one other thread, before {@link #watch} returns. */
    public interface Listener {
        /** Receives the connections that are open at the start of each burst, unless CLIENT LIST is denied. */
        void onClients(List<ClientEntry> clients);

        /** Receives each command before it is analyzed. */
        default void onCommand(MonitorLine line) {}

        /** Returns whether to continue. Called about ten times a second. */
        boolean continues(Duration elapsed);
    }

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int TICKS_PER_MEASUREMENT = 5;
    private static final int TICKS_PER_PROGRESS = 10;
    private static final long MIN_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A slow reply to RESET means that the server or the link was saturated, so the gap lasts this many times as long. */
    private static final int GAP_PER_DRAIN = 4;

    /** How long the unread output may take to arrive after the end of the sample. */
    private static final long FINAL_DRAIN_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final String NO_MEMORY = "the server has too little free memory for the output of MONITOR";
    private static final String BACKLOG = "the output of MONITOR was accumulating on the server";
    private static final String TOO_BUSY =
            "the output of MONITOR exceeded " + Formatting.bytes(MonitorBudget.MAX_BYTES_PER_SECOND) + " per second";

    private final NodeClientFactory factory;
    private final Node node;
    private final TrafficAnalyzer traffic;
    private final Listener listener;

    /** Reads INFO, which would otherwise wait behind the output. */
    private final AsyncNodeClient control;

    private final MonitorBudget budget = new MonitorBudget();
    private final MonitorParser parser = TrafficAnalyzer.newParser();
    private final CompletableFuture<Coverage> finished = new CompletableFuture<>();
    private CompletableFuture<?> measurement = CompletableFuture.completedFuture(null);

    /** The burst that is ready, running or draining; null while the next one connects. */
    private @Nullable Burst burst;

    private @Nullable Duration duration;
    private @Nullable String cutShortReason;
    private long startNanos;
    private long lastTickNanos;
    private long ticks;
    private long monitoredNanos;
    private int bursts;

    private LiveMonitor(NodeClientFactory factory, Node node, TrafficAnalyzer traffic, Listener listener) {
        this.factory = factory;
        this.node = node;
        this.traffic = traffic;
        this.listener = listener;
        this.control = factory.newClient(node);
    }

    /**
     * Passes a server's commands, and the gaps between them, to {@code traffic}. Ctrl-Z is ignored meanwhile.
     *
     * @throws MoveException if INFO or MONITOR is denied, or a connection fails
     */
    public static Coverage watch(
            Node node, UnaryOperator<NodeOptions> options, TrafficAnalyzer traffic, Listener listener) {
        SuspendGuard guard = SuspendGuard.open();
        try (guard;
                NodeClientFactory factory = NodeClientFactory.unfenced(options)) {
            LiveMonitor monitor = new LiveMonitor(factory, node, traffic, listener);
            monitor.failOnError(factory.runOnEventLoop(monitor::start));
            return BlockingNodeClient.await(monitor.finished, Long.MAX_VALUE, () -> "MONITOR did not finish");
        }
    }

    private CompletableFuture<Void> start() {
        return control.info("commandstats")
                .thenAccept(traffic::beginSample)
                .thenCompose(done -> measure())
                .thenCompose(done -> CompletableFuture.allOf(connect(0), factory.delay(MIN_GAP_NANOS)))
                .thenCompose(done -> measure())
                .thenRun(() -> {
                    startNanos = factory.nanoTime();
                    lastTickNanos = startNanos;
                    tick();
                });
    }

    private CompletableFuture<Void> measure() {
        long nanos = factory.nanoTime();
        return control.info("memory")
                .thenAcceptBoth(control.info("stats"), (memory, stats) -> budget.update(memory, stats, nanos));
    }

    private CompletableFuture<Void> connect(long gapNanos) {
        Burst next = new Burst(factory.nanoTime() + gapNanos);
        return next.client.execute("PING").thenRun(() -> burst = next);
    }

    private void tick() {
        if (finished.isDone()) {
            return;
        }
        long now = factory.nanoTime();
        budget.refill(now - lastTickNanos);
        lastTickNanos = now;
        ticks++;
        Duration elapsed = Duration.ofNanos(now - startNanos);
        if (duration == null && ticks % TICKS_PER_PROGRESS == 0 && !listener.continues(elapsed)) {
            duration = elapsed;
        }
        if (ticks % TICKS_PER_MEASUREMENT == 0 && measurement.isDone()) {
            measurement = measure();
            failOnError(measurement);
        }
        if (burst != null) {
            burst.advance(now);
        }
        failOnError(factory.delay(TICK_NANOS).thenRun(this::tick));
    }

    private void cutShort(String reason) {
        cutShortReason = cutShortReason == null ? reason : cutShortReason;
    }

    /** Ends the sample, or prepares the next burst. The end of {@code truncated} output is part of the gap. */
    private void afterBurst(boolean truncated, long drainNanos) {
        burst = null;
        if (cutShortReason == null) {
            finish();
            return;
        }
        failOnError(control.info("commandstats").thenAccept(calls -> {
            traffic.endBurst(calls, truncated);
            if (duration == null) {
                failOnError(connect(Math.max(MIN_GAP_NANOS, GAP_PER_DRAIN * drainNanos)));
            } else {
                traffic.findUnseenCommands(calls);
                finish();
            }
        }));
    }

    private void finish() {
        Duration total = duration == null ? Duration.ofNanos(factory.nanoTime() - startNanos) : duration;
        finished.complete(new Coverage(total, Duration.ofNanos(monitoredNanos), bursts, cutShortReason));
    }

    private void failOnError(CompletableFuture<?> step) {
        CompletableFuture<?> unused = step.exceptionally(error -> {
            finished.completeExceptionally(error);
            return null;
        });
    }

    private enum State {
        READY,
        RUNNING,
        DRAINING,
        CLOSED
    }

    /** One run of MONITOR. It has its own connection, because RESET logs the client out. */
    private final class Burst {
        private final AsyncNodeClient client = factory.newTrackingClient(node, this::onPush, () -> {});
        private final long earliestStartNanos;
        private State state = State.READY;
        private long startedNanos;
        private long runNanos;
        private long bytes;

        /** All output from before this time has been read. */
        private long readUntilNanos;

        Burst(long earliestStartNanos) {
            this.earliestStartNanos = earliestStartNanos;
        }

        void advance(long now) {
            switch (state) {
                case READY -> startIfAllowed(now);
                case RUNNING -> continueIfAllowed(now);
                case DRAINING -> {
                    if (duration != null && now - startNanos - duration.toNanos() > FINAL_DRAIN_NANOS) {
                        close(true);
                    }
                }
                case CLOSED -> {}
            }
        }

        private void startIfAllowed(long now) {
            if (duration != null) {
                close(false);
            } else if (!budget.hasMemoryFor(TICK_NANOS)) {
                cutShort(NO_MEMORY);
                budget.decayBurstRate(TICK_NANOS);
            } else if (now - earliestStartNanos >= 0 && budget.hasCreditForBurst()) {
                state = State.RUNNING;
                bursts++;
                startedNanos = now;
                readUntilNanos = now;
                // One pipeline, so that each connection is either listed or seen from its start.
                CompletableFuture<?> unused = client.clients().thenAccept(clients -> {
                    clients.forEach(entry -> spend(entry.line().length()));
                    listener.onClients(clients);
                });
                failOnError(client.execute("MONITOR"));
            }
        }

        private void continueIfAllowed(long now) {
            long lagAtNextTick = now + TICK_NANOS - readUntilNanos;
            if (duration != null) {
                stop();
            } else if (budget.allowsLag(lagAtNextTick)) {
                failOnError(client.execute("PING").handle((pong, error) -> onPong(now, error)));
            } else {
                cutShort(budget.hasMemoryFor(lagAtNextTick) ? BACKLOG : NO_MEMORY);
                stop();
            }
        }

        private @Nullable Void onPong(long sentNanos, @Nullable Throwable error) {
            if (error != null && state == State.RUNNING) {
                finished.completeExceptionally(error);
            } else if (error == null) {
                readUntilNanos = sentNanos;
            }
            return null;
        }

        private void stop() {
            state = State.DRAINING;
            runNanos = factory.nanoTime() - startedNanos;
            monitoredNanos += runNanos;
            // RESET also ends the formatting. If a server has renamed it, QUIT at least ends the buffering.
            CompletableFuture<?> unused = client.send(RespConversions.command("RESET"));
            failOnError(client.execute("QUIT").handle((ok, error) -> {
                budget.recordBurst(bytes, Math.max(TICK_NANOS, runNanos));
                close(error != null);
                return null;
            }));
        }

        private void close(boolean truncated) {
            if (state != State.CLOSED) {
                long drainNanos = state == State.DRAINING ? factory.nanoTime() - startedNanos - runNanos : 0;
                state = State.CLOSED;
                client.abort();
                if (truncated) {
                    monitoredNanos -= startedNanos + runNanos - readUntilNanos;
                    cutShort(BACKLOG);
                }
                afterBurst(truncated, drainNanos);
            }
        }

        private void onPush(Value message) {
            if (state == State.CLOSED || finished.isDone() || !(message instanceof Value.Text text)) {
                return;
            }
            bytes += text.bytes().length;
            spend(text.bytes().length);
            parser.append(text.bytes(), 0, text.bytes().length);
            MonitorLine line = parser.endLine();
            if (line != null && !isProbe(line)) {
                listener.onCommand(line);
                traffic.accept(line);
            }
        }

        private void spend(long outputBytes) {
            if (!budget.spend(outputBytes) && state == State.RUNNING) {
                cutShort(TOO_BUSY);
                stop();
            }
        }
    }

    /** Returns whether this class could have sent a command. Its addresses are unknown if CLIENT is denied. */
    private static boolean isProbe(MonitorLine line) {
        String name = line.word(0);
        return name.equals("PING") || (name.equals("INFO") && line.word(1).matches("memory|stats"));
    }
}
