package dev.clockwise.cli.terminal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * Intercepts Ctrl-C and SIGTERM and delays JVM exit until this object is closed. The exit code is then 130 for Ctrl-C
 * or 143 for SIGTERM. Not reusable.
 */
public final class ShutdownSignal implements AutoCloseable {

    private final CountDownLatch received = new CountDownLatch(1);
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Thread hook;

    /** Installs the shutdown hook. */
    public ShutdownSignal() {
        this(() -> {});
    }

    /** Installs the shutdown hook, which runs {@code onSignal} on its own thread. */
    public ShutdownSignal(Runnable onSignal) {
        hook = new Thread(
                () -> {
                    received.countDown();
                    onSignal.run();
                    closed.join();
                },
                "clockwise-end");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Waits for the signal. */
    public void await() throws InterruptedException {
        received.await();
    }

    /** Allows the JVM to exit. */
    @Override
    public void close() {
        closed.complete(true);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ignored) {
            // Shutdown is already in progress.
        }
    }
}
