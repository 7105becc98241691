package dev.clockwise.server.admin;

import java.io.Serial;

/** Signals invalid query parameters. The message is returned to the client with status 400. */
final class BadQueryException extends IllegalArgumentException {

    @Serial
    private static final long serialVersionUID = 1;

    BadQueryException(String message) {
        super(message);
    }

    BadQueryException(String message, Throwable cause) {
        super(message, cause);
    }
}
