package dev.clockwise.cli.terminal;

/** Bad input or a failed read or write, reported to the user in one line; the command ends with exit code 2. */
public final class Fault extends RuntimeException {

    private static final long serialVersionUID = 1;

    public Fault(String line) {
        super(line);
    }

    public Fault(String line, Throwable cause) {
        super(line, cause);
    }
}
