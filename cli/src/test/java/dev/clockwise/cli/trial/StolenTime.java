package dev.clockwise.cli.trial;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Finds the seconds in which a virtual machine had its processors for itself. It finds none outside Linux. */
final class StolenTime implements AutoCloseable {

    private static final Path COUNTERS = Path.of("/proc/stat");

    /** Linux counts in ticks of 10 ms. So one tick can be the sum of many seconds. */
    private static final int MOST_TICKS = 1;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<Probe.Span> quiet = new CopyOnWriteArrayList<>();
    private long lastTicks;
    private long lastLook = System.nanoTime();

    StolenTime() {
        if (Files.exists(COUNTERS)) {
            lastTicks = ticks();
            Future<?> unused = thread.scheduleAtFixedRate(this::look, 1, 1, TimeUnit.SECONDS);
        }
    }

    private void look() {
        long ticks = ticks();
        long now = System.nanoTime();
        if (ticks - lastTicks <= MOST_TICKS) {
            quiet.add(new Probe.Span(lastLook, now));
        }
        lastTicks = ticks;
        lastLook = now;
    }

    private static long ticks() {
        try {
            return Long.parseLong(Files.readAllLines(COUNTERS).get(0).split(" +", -1)[8]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The quiet parts of some spans. */
    List<Probe.Span> quiet(List<Probe.Span> spans) {
        return spans.stream()
                .flatMap(span -> quiet.stream()
                        .map(second -> new Probe.Span(
                                Math.max(span.begin(), second.begin()), Math.min(span.end(), second.end()))))
                .filter(part -> part.begin() < part.end())
                .toList();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
