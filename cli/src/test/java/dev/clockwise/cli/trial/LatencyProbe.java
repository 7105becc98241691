package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends a request every millisecond and records its latency. It does not allocate while running, so it
 * causes no GC pauses. Percentiles are corrected for coordinated omission: they include the requests that would have
 * been sent during a slow one.
 */
final class LatencyProbe implements AutoCloseable {

    private static final long PERIOD_NANOS = 1_000_000;
    private static final int MAX_SAMPLES = 600_000;

    private final Socket socket;
    private final List<byte[]> requests = new ArrayList<>();
    private final int pipelineDepth;
    private final byte[] readBuffer = new byte[8192];
    private final long[] sentAtNanos = new long[MAX_SAMPLES];
    private final long[] repliedAtNanos = new long[MAX_SAMPLES];
    private final AtomicInteger sampleCount = new AtomicInteger();
    private final AtomicInteger errorCount = new AtomicInteger();
    private volatile @Nullable IOException failure;

    /** A time interval, in {@link System#nanoTime} values. */
    record Interval(long startNanos, long endNanos) {
        double seconds() {
            return (endNanos - startNanos) / 1e9;
        }
    }

    /** Starts cycling through the commands, {@code pipelineDepth} at a time. Each reply must be a single line. */
    LatencyProbe(int port, List<String> commands, int pipelineDepth) throws IOException {
        this.pipelineDepth = pipelineDepth;
        for (int from = 0; from + pipelineDepth <= commands.size(); from += pipelineDepth) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            commands.subList(from, from + pipelineDepth)
                    .forEach(command -> bytes.writeBytes(TestClient.request(TestClient.splitArguments(command))));
            requests.add(bytes.toByteArray());
        }
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        new Thread(this::run, "probe").start();
    }

    private void run() {
        try (InputStream in = socket.getInputStream();
                OutputStream out = socket.getOutputStream()) {
            long nextSendNanos = System.nanoTime();
            for (int sample = 0; sample < MAX_SAMPLES; sample = sampleCount.incrementAndGet()) {
                LockSupport.parkNanos(nextSendNanos - System.nanoTime());
                sentAtNanos[sample] = System.nanoTime();
                out.write(requests.get(sample % requests.size()));
                readReplies(in);
                repliedAtNanos[sample] = System.nanoTime();
                // A pipelined probe generates load, so it catches up after a delay. Otherwise, missed requests are
                // skipped, and percentileMillis accounts for them.
                nextSendNanos = pipelineDepth > 1
                        ? nextSendNanos + PERIOD_NANOS
                        : Math.max(nextSendNanos + PERIOD_NANOS, repliedAtNanos[sample]);
            }
            throw new IOException("a probe runs for 10 minutes at most");
        } catch (IOException e) {
            failure = e;
        }
    }

    private void readReplies(InputStream in) throws IOException {
        boolean atLineStart = true;
        for (int pendingReplies = pipelineDepth; pendingReplies > 0; ) {
            int count = in.read(readBuffer);
            if (count < 0) {
                throw new EOFException("the router closed the connection");
            }
            for (int i = 0; i < count; i++) {
                if (atLineStart && readBuffer[i] == '-') {
                    errorCount.incrementAndGet();
                }
                atLineStart = readBuffer[i] == '\n';
                pendingReplies -= atLineStart ? 1 : 0;
            }
        }
    }

    /** Returns the latencies of the requests that overlap the interval. */
    private LongStream latenciesNanos(Interval interval) {
        int previousCount = sampleCount.get();
        ChildProcess.waitUntil(
                "the probe receives a reply", () -> sampleCount.get() > previousCount || failure != null);
        assertThat(failure).isNull();
        return IntStream.range(0, sampleCount.get())
                .filter(sample ->
                        repliedAtNanos[sample] >= interval.startNanos() && sentAtNanos[sample] <= interval.endNanos())
                .mapToLong(sample -> repliedAtNanos[sample] - sentAtNanos[sample]);
    }

    double maxMillis(Interval interval) {
        return latenciesNanos(interval).max().orElseThrow() / 1e6;
    }

    double percentileMillis(Interval interval, double percent) {
        long[] sorted = latenciesNanos(interval)
                .flatMap(latency ->
                        LongStream.iterate(latency, remaining -> remaining > 0, remaining -> remaining - PERIOD_NANOS))
                .sorted()
                .toArray();
        return sorted[(int) (sorted.length * percent / 100)] / 1e6;
    }

    double commandsPerSecond(Interval interval) {
        return latenciesNanos(interval).count() * pipelineDepth / interval.seconds();
    }

    int errorCount() {
        return errorCount.get();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
