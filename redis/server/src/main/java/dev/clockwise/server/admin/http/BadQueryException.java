package dev.clockwise.server.admin.http;

import java.io.Serial;

/** Signals invalid query parameters. The message is returned to the client with status 400. */
public final class BadQueryException extends IllegalArgumentException {

    @Serial
    private static final long serialVersionUID = 1;

    public BadQueryException(String message) {
        super(message);
    }

    public BadQueryException(String message, Throwable cause) {
        super(message, cause);
    }
}
