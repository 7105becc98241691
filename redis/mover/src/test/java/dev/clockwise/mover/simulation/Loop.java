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

/** An event loop whose turns are events of the world. A task that throws ends the run. */
final class Loop extends AbstractScheduledEventExecutor implements EventLoop {
    private final World world;
    private final Program program;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean running;
    private long alarm = Long.MAX_VALUE;

    Loop(World world, Program program) {
        this.world = world;
        this.program = program;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!running && tasks.size() == 1) {
            program.after(world.below(20) * World.MICROS, this::turn);
        }
    }

    private void turn() {
        running = true;
        fetchFromScheduledTaskQueue(tasks);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        running = false;
        long next = nextScheduledTaskDeadlineNanos();
        if (next >= 0 && (next < alarm || alarm <= world.nanoTime())) {
            alarm = next;
            program.after(next - world.nanoTime(), this::turn);
        }
    }

    @Override
    public Ticker ticker() {
        return world;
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
    @SuppressWarnings("deprecation") // the interface demands it
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public Future<?> shutdownGracefully(long quiet, long timeout, TimeUnit unit) {
        return terminationFuture();
    }

    @Override
    public Future<?> terminationFuture() {
        return newPromise();
    }

    @Override
    @SuppressWarnings("deprecation") // the interface demands it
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
