package dev.clockwise.cli.chaos;

/** Suspends a process with SIGSTOP. Its kernel still accepts connections and data. */
record Pause(Machine machine) implements Fault {
    @Override
    public void inject(Testbed testbed) throws Exception {
        machine.setPaused(true);
    }

    @Override
    public void heal(Testbed testbed) throws Exception {
        machine.setPaused(false);
    }

    @Override
    public String toString() {
        return "pause of " + machine;
    }
}
