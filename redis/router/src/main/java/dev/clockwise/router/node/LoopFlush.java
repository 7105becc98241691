package dev.clockwise.router.node;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;

/**
 * One turn of an event loop: it reads all that has arrived, and then flushes. Used in that loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class LoopFlush implements Runnable {

    private final EventLoop loop;
    private final List<Outgoing> dirty = new ArrayList<>();
    private final List<Runnable> last = new ArrayList<>();
    private boolean scheduled;
    private long begun;

    LoopFlush(EventLoop loop) {
        this.loop = loop;
    }

    EventLoop loop() {
        return loop;
    }

    void add(Outgoing outgoing) {
        dirty.add(outgoing);
        begin();
    }

    /** Runs a task once, just before this turn's flush. What it sends leaves with the rest. */
    public void beforeFlush(Runnable task) {
        last.add(task);
        begin();
    }

    /** When this turn first had something to send, in nanoseconds. So the clock is not read for each command. */
    public long nanoTime() {
        begin();
        return begun;
    }

    private void begin() {
        if (!scheduled) {
            scheduled = true;
            begun = loop.ticker().nanoTime();
            loop.execute(this);
        }
    }

    @Override
    public void run() {
        for (int i = 0; i < last.size(); i++) {
            last.get(i).run();
        }
        last.clear();
        scheduled = false;
        for (int i = 0; i < dirty.size(); i++) {
            dirty.get(i).flush();
        }
        dirty.clear();
    }
}
