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
 * A client that writes once a millisecond and notes how long it waits. It allocates nothing while it runs, so it causes no
 * pause of its own. The commands that were due during a long wait count as having waited too.
 */
final class Probe implements AutoCloseable {

    private static final long PERIOD_NANOS = 1_000_000;
    private static final int MOST_TURNS = 600_000;

    private final Socket socket;
    private final List<byte[]> requests = new ArrayList<>();
    private final int depth;
    private final byte[] replies = new byte[8192];
    private final long[] sent = new long[MOST_TURNS];
    private final long[] answered = new long[MOST_TURNS];
    private final AtomicInteger turns = new AtomicInteger();
    private final AtomicInteger errors = new AtomicInteger();
    private volatile @Nullable IOException failure;

    /** A time by {@link System#nanoTime}. */
    record Span(long begin, long end) {
        double seconds() {
            return (end - begin) / 1e9;
        }
    }

    /** Sends the commands in a circle, so many at a time. Each reply must be one line. */
    Probe(int port, List<String> commands, int depth) throws IOException {
        this.depth = depth;
        for (int from = 0; from + depth <= commands.size(); from += depth) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            commands.subList(from, from + depth)
                    .forEach(line -> bytes.writeBytes(TestClient.request(TestClient.splitArguments(line))));
            requests.add(bytes.toByteArray());
        }
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        new Thread(this::run, "probe").start();
    }

    private void run() {
        try (InputStream in = socket.getInputStream();
                OutputStream out = socket.getOutputStream()) {
            long due = System.nanoTime();
            for (int turn = 0; turn < MOST_TURNS; turn = turns.incrementAndGet()) {
                LockSupport.parkNanos(due - System.nanoTime());
                sent[turn] = System.nanoTime();
                out.write(requests.get(turn % requests.size()));
                readReplies(in);
                answered[turn] = System.nanoTime();
                // Load catches up, to keep its rate. Single commands do not: the percentile counts those that were due.
                due = depth > 1 ? due + PERIOD_NANOS : Math.max(due + PERIOD_NANOS, answered[turn]);
            }
            throw new IOException("a probe runs for 10 minutes at most");
        } catch (IOException e) {
            failure = e;
        }
    }

    private void readReplies(InputStream in) throws IOException {
        boolean lineBegins = true;
        for (int missing = depth; missing > 0; ) {
            int count = in.read(replies);
            if (count < 0) {
                throw new EOFException("the router closed the connection");
            }
            for (int i = 0; i < count; i++) {
                if (lineBegins && replies[i] == '-') {
                    errors.incrementAndGet();
                }
                lineBegins = replies[i] == '\n';
                missing -= lineBegins ? 1 : 0;
            }
        }
    }

    /** The waits that overlap a span, in nanoseconds. */
    private LongStream waits(Span span) {
        int before = turns.get();
        Program.until("the probe is answered", () -> turns.get() > before || failure != null);
        assertThat(failure).isNull();
        return IntStream.range(0, turns.get())
                .filter(turn -> answered[turn] >= span.begin() && sent[turn] <= span.end())
                .mapToLong(turn -> answered[turn] - sent[turn]);
    }

    double longestMillis(Span span) {
        return waits(span).max().orElseThrow() / 1e6;
    }

    double percentileMillis(Span span, double percent) {
        long[] all = waits(span)
                .flatMap(wait -> LongStream.iterate(wait, left -> left > 0, left -> left - PERIOD_NANOS))
                .sorted()
                .toArray();
        return all[(int) (all.length * percent / 100)] / 1e6;
    }

    double commandsASecond(Span span) {
        return waits(span).count() * depth / span.seconds();
    }

    int errors() {
        return errors.get();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
