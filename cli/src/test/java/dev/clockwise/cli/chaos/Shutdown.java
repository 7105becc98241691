package dev.clockwise.cli.chaos;

/** Stops a process with SIGTERM, and restarts it. */
record Shutdown(Machine machine) implements Fault {
    @Override
    public void inject(Testbed testbed) throws Exception {
        machine.terminate();
    }

    @Override
    public void heal(Testbed testbed) throws Exception {
        machine.start();
    }

    @Override
    public String toString() {
        return "shutdown of " + machine;
    }
}
