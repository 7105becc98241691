package dev.clockwise.cli.terminal;

/** Exit codes of every command. */
public final class Exit {

    /** All is well. */
    public static final int FINE = 0;
    /** A key has no owner, keys move between nodes that did not change, or a check found something. */
    public static final int FOUND = 1;
    /** Bad input, or a read or write that failed. */
    public static final int FAULT = 2;

    private Exit() {}
}
