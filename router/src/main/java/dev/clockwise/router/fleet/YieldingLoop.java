package dev.clockwise.router.fleet;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that can give way to other programs for a while. A thread without rights cannot raise its priority again.
 * So a second thread of the lowest priority does the work meanwhile, and the first one waits. They never work at once.
 *
 * <p>Linux heeds the priority only if Java has the options that the launcher gives to a move.
 */
public final class YieldingLoop extends SingleThreadIoEventLoop {
    /** After so long, tasks make room for input and output. */
    private static final long TASKS_NANOS = 100_000_000;

    private final ExecutorService standIn;
    private volatile @Nullable Thread standInThread;
    private volatile boolean givesWay;

    YieldingLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory handlers, String name) {
        super(group, executor, handlers);
        this.standIn =
                Executors.newSingleThreadExecutor(new DefaultThreadFactory(name + "-low", true, Thread.MIN_PRIORITY));
    }

    /** Chooses the thread. Call it in the loop; it counts from the next round. */
    public void giveWay(boolean on) {
        givesWay = on;
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return super.inEventLoop(thread) || thread.equals(standInThread);
    }

    @Override
    protected void run() {
        try {
            super.run();
        } finally {
            standIn.shutdown();
        }
    }

    @Override
    protected int runIo() {
        if (!givesWay) {
            return super.runIo();
        }
        CompletableFuture.runAsync(this::runRounds, standIn).join();
        return 0; // It must not wait for events now: the stand-in may have taken the wake-up for the end.
    }

    private void runRounds() {
        if (standInThread == null) {
            standInThread = Thread.currentThread();
            enterIdleClass();
        }
        while (givesWay && !isShuttingDown()) {
            super.runIo();
            runAllTasks(TASKS_NANOS);
        }
    }

    /** Even at nice 19, Linux lets a thread finish its time slice. In the idle class it must leave the core at once. */
    private static void enterIdleClass() {
        if (!Boolean.getBoolean("clockwise.idle")) {
            return;
        }
        try {
            String thread = String.valueOf(
                    Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName());
            new ProcessBuilder("chrt", "--idle", "--pid", "0", thread).start();
        } catch (IOException noChrt) {
            // The lowest usual priority has to do.
        }
    }
}
