package dev.clockwise.mover.simulation;

import java.util.ArrayDeque;
import java.util.Queue;

/** One direction of a {@link SimulatedConnection}. Delivers messages in order, with random latency. */
final class OneWayLink {
    private record Message(long dueNanos, Gate gate, Runnable onArrival) {}

    private final Simulator simulator;
    private final Queue<Message> messages = new ArrayDeque<>();
    private Gate gate = Gate.alreadyOpen();

    OneWayLink(Simulator simulator) {
        this.simulator = simulator;
    }

    /** Delays all messages sent from now on until the gate opens. */
    void delayUntil(Gate end) {
        gate = end;
    }

    void send(Runnable onArrival) {
        long latencyMicros = 20L + simulator.nextInt(simulator.chance(3) ? 3000 : 200);
        messages.add(new Message(simulator.nanoTime() + latencyMicros * Simulator.MICROS, gate, onArrival));
        if (messages.size() == 1) {
            scheduleNextDelivery();
        }
    }

    private void scheduleNextDelivery() {
        Message first = messages.element();
        first.gate()
                .whenOpen(() -> simulator.schedule(first.dueNanos() - simulator.nanoTime(), () -> {
                    first.onArrival().run();
                    messages.remove();
                    if (!messages.isEmpty()) {
                        scheduleNextDelivery();
                    }
                }));
    }
}
