package dev.clockwise.cli.terminal;

/** The exit codes shared by all subcommands. */
public final class ExitCodes {

    /** Success. */
    public static final int OK = 0;
    /** The command ran and reported a finding, difference or warning. */
    public static final int PROBLEM_FOUND = 1;
    /** Invalid input or an I/O error. */
    public static final int ERROR = 2;

    private ExitCodes() {}
}
