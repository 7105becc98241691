package dev.clockwise.cli.terminal;

/**
 * Signals invalid input or an I/O error. The message is shown to the user on one line, and the command exits with code
 * 2.
 */
public final class CliException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public CliException(String message) {
        super(message);
    }

    public CliException(String message, Throwable cause) {
        super(message, cause);
    }
}
