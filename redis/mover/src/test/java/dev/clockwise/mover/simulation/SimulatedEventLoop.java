package dev.clockwise.mover.simulation;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** A Netty event loop whose iterations are {@link Simulator} events. A task that throws fails the run. */
final class SimulatedEventLoop extends AbstractScheduledEventExecutor implements EventLoop {
    private final Simulator simulator;
    private final SimulatedProcess process;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean running;
    private long nextWakeupNanos = Long.MAX_VALUE;

    SimulatedEventLoop(Simulator simulator, SimulatedProcess process) {
        this.simulator = simulator;
        this.process = process;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!running && tasks.size() == 1) {
            process.schedule(simulator.nextInt(20) * Simulator.MICROS, this::runTasks);
        }
    }

    /** Runs a task as if in this loop. */
    void runInside(Runnable task) {
        running = true;
        task.run();
        running = false;
    }

    /** Runs the queued tasks and the timers that are due. */
    void runTasks() {
        running = true;
        fetchFromScheduledTaskQueue(tasks);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        running = false;
        long deadlineNanos = nextScheduledTaskDeadlineNanos();
        if (deadlineNanos >= 0 && (deadlineNanos < nextWakeupNanos || nextWakeupNanos <= simulator.nanoTime())) {
            nextWakeupNanos = deadlineNanos;
            process.schedule(deadlineNanos - simulator.nanoTime(), this::runTasks);
        }
    }

    @Override
    public Ticker ticker() {
        return simulator;
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return running;
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @SuppressWarnings("deprecation") // required by the interface
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        return terminationFuture();
    }

    @Override
    public Future<?> terminationFuture() {
        return newPromise();
    }

    @Override
    @SuppressWarnings("deprecation") // required by the interface
    public void shutdown() {}

    @Override
    public boolean isShuttingDown() {
        return false;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
    }
}
