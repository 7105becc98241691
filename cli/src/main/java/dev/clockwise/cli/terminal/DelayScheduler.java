package dev.clockwise.cli.terminal;

import java.util.Timer;
import java.util.TimerTask;

/** Schedules cancelable delayed tasks. */
public interface DelayScheduler {

    /** Runs {@code task} on another thread after the delay. Returns an action that cancels it. */
    Runnable schedule(long delayNanos, Runnable task);

    /** The default implementation, which uses a daemon timer thread. */
    static Runnable scheduleWithTimer(long delayNanos, Runnable task) {
        Timer timer = new Timer("clockwise progress", true);
        timer.schedule(
                new TimerTask() {
                    @Override
                    public void run() {
                        task.run();
                    }
                },
                delayNanos / 1_000_000);
        return timer::cancel;
    }
}
