package dev.clockwise.mover.simulation;

import java.util.ArrayDeque;
import java.util.Queue;

/** One direction of a connection. Its messages may be late, but they keep their order. */
final class Lane {
    private record Message(long due, Gate gate, Runnable arrival) {}

    private final World world;
    private final Queue<Message> messages = new ArrayDeque<>();
    private Gate gate = Gate.opened();

    Lane(World world) {
        this.world = world;
    }

    /** What is sent from now on does not arrive before the gate opens. */
    void holdUntil(Gate end) {
        gate = end;
    }

    void send(Runnable arrival) {
        long micros = 20L + world.below(world.chance(3) ? 3000 : 200);
        messages.add(new Message(world.nanoTime() + micros * World.MICROS, gate, arrival));
        if (messages.size() == 1) {
            carryFirst();
        }
    }

    private void carryFirst() {
        Message first = messages.element();
        first.gate()
                .then(() -> world.after(first.due() - world.nanoTime(), () -> {
                    first.arrival().run();
                    messages.remove();
                    if (!messages.isEmpty()) {
                        carryFirst();
                    }
                }));
    }
}
