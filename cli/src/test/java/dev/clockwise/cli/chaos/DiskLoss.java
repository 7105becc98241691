package dev.clockwise.cli.chaos;

/** Kills a Redis server, and restarts it without its data. */
record DiskLoss(Machine server) implements Fault {
    @Override
    public void inject(Testbed testbed) throws Exception {
        server.kill();
        server.loseDisk();
    }

    @Override
    public void heal(Testbed testbed) throws Exception {
        server.start();
    }

    @Override
    public String toString() {
        return "crash of " + server + " with the loss of its disk";
    }
}
