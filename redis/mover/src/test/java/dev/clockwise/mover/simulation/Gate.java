package dev.clockwise.mover.simulation;

import java.util.ArrayList;
import java.util.List;

/** A one-shot latch in simulated time, typically the end of a fault. Opening it runs its callbacks in order. */
final class Gate {
    private final List<Runnable> callbacks = new ArrayList<>();
    private boolean open;

    static Gate alreadyOpen() {
        Gate gate = new Gate();
        gate.open();
        return gate;
    }

    boolean isOpen() {
        return open;
    }

    void open() {
        if (!open) {
            open = true;
            callbacks.forEach(Runnable::run);
        }
    }

    /** Blocks the calling simulated thread until the gate opens. Returns false on timeout. */
    boolean await(Simulator simulator, long timeoutNanos) {
        Gate openedOrTimedOut = new Gate();
        whenOpen(openedOrTimedOut::open);
        simulator.schedule(timeoutNanos, openedOrTimedOut::open);
        simulator.await(wake -> openedOrTimedOut.whenOpen(() -> simulator.schedule(0, wake)));
        return open;
    }

    void whenOpen(Runnable action) {
        if (open) {
            action.run();
        } else {
            callbacks.add(action);
        }
    }
}
