package dev.clockwise.cli.chaos;

import java.time.Duration;
import java.util.List;

/** Kills processes one after the other, and restarts them with their disks. */
record Crash(List<Machine> machines, Duration interval) implements Fault {
    static Crash of(Machine machine) {
        return new Crash(List.of(machine), Duration.ZERO);
    }

    @Override
    public void inject(Testbed testbed) throws Exception {
        for (Machine machine : machines) {
            machine.kill();
            testbed.recordConditions();
            Thread.sleep(interval.toMillis());
        }
    }

    @Override
    public void heal(Testbed testbed) throws Exception {
        for (Machine machine : machines) {
            machine.start();
        }
    }

    @Override
    public String toString() {
        return "crash of " + machines + (interval.isZero() ? "" : ", " + interval.toMillis() + " ms apart");
    }
}
