package dev.clockwise.cli.chaos;

/** A fault that lasts until it is healed. Its {@code toString} appears in the timeline. */
interface Fault {
    void inject(Testbed testbed) throws Exception;

    void heal(Testbed testbed) throws Exception;
}
