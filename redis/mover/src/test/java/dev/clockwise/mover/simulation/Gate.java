package dev.clockwise.mover.simulation;

import java.util.ArrayList;
import java.util.List;

/** Keeps work waiting until it opens. It opens once, and lets the work go in its order. */
final class Gate {
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean open;

    static Gate opened() {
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
            waiting.forEach(Runnable::run);
        }
    }

    /** Lets sequential code wait until it opens. Returns false if the time was over first. */
    boolean await(World world, long nanos) {
        Gate either = new Gate();
        then(either::open);
        world.after(nanos, either::open);
        world.await(wake -> either.then(() -> world.after(0, wake)));
        return open;
    }

    void then(Runnable work) {
        if (open) {
            work.run();
        } else {
            waiting.add(work);
        }
    }
}
