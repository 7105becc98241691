package dev.clockwise.cli.chaos;

import java.util.ArrayList;
import java.util.List;

/** Starts a slow move, and waits until it transfers keys. Healing lets it continue, or kills the mover if it is still running. */
record Move(List<String> options, boolean killsMover) implements Fault {
    @Override
    public void inject(Testbed testbed) throws Exception {
        if (!testbed.mover.isAlive()) {
            List<String> arguments = new ArrayList<>(testbed.fleetArguments("move", "--yes", "--throttle=100keys/s"));
            arguments.addAll(options);
            String before = testbed.backend.moveProgress();
            testbed.startMover(arguments);
            Testbed.await(
                    "the move",
                    () -> !testbed.mover.isAlive()
                            || !testbed.backend.moveProgress().equals(before));
        }
    }

    @Override
    public void heal(Testbed testbed) {
        if (killsMover) {
            testbed.mover.kill();
        }
    }

    @Override
    public String toString() {
        return "move " + String.join(" ", options.subList(0, 2)) + (killsMover ? ", whose mover is killed" : "");
    }
}
