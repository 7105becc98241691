package dev.clockwise.router.route;

/** A request cannot be served, and nothing of it was sent. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** A refusal with the error that the client gets. */
    public RefusedException(String error) {
        super(error, null, false, false);
    }

    /** The error, with its code as the first word. */
    public String error() {
        return String.valueOf(getMessage());
    }
}
