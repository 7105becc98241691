package dev.clockwise.router.route;

/** A request must wait. Nothing of it was sent or noted, so it can be served again. */
public final class HeldException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** It has no stack trace, so it is cheap. */
    public HeldException() {
        super(null, null, false, false);
    }
}
