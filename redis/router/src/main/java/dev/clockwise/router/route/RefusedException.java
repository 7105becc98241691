package dev.clockwise.router.route;

/** Thrown when a request is rejected before anything has been sent. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with the error for the client. */
    public RefusedException(String error) {
        super(error, null, false, false);
    }

    /** Returns the error, starting with its prefix. */
    public String error() {
        return String.valueOf(getMessage());
    }
}
