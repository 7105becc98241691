package dev.clockwise.cli.terminal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * Catches Ctrl-C and SIGTERM, and keeps the process alive until this is closed. The exit code is then 130 after Ctrl-C, and
 * 143 after SIGTERM. For one use.
 */
public final class EndSignal implements AutoCloseable {

    private final CountDownLatch end = new CountDownLatch(1);
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Thread hook;

    /** Catches the signal from now on. */
    public EndSignal() {
        this(() -> {});
    }

    /** Catches the signal from now on, and then runs {@code reaction} on another thread. */
    public EndSignal(Runnable reaction) {
        hook = new Thread(
                () -> {
                    end.countDown();
                    reaction.run();
                    closed.join();
                },
                "clockwise-end");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Waits for the signal. */
    public void await() throws InterruptedException {
        end.await();
    }

    /** The process may end. */
    @Override
    public void close() {
        closed.complete(true);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ignored) {
            // The signal has come, and the process is ending.
        }
    }
}
