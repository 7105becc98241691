package dev.clockwise.cli.chaos;

/** Makes etcd reject all writes, as it does at its storage quota. Healing needs a majority of its members. */
record FullStore() implements Fault {
    @Override
    public void inject(Testbed testbed) {
        testbed.store.trySetFull(true);
    }

    @Override
    public void heal(Testbed testbed) {
        Testbed.await("the end of etcd's alarm", () -> testbed.store.trySetFull(false));
    }

    @Override
    public String toString() {
        return "full store";
    }
}
