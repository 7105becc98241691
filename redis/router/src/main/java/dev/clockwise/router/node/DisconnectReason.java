package dev.clockwise.router.node;

/** Why a channel was closed or could not be opened. {@code text} is a human-readable line. */
record DisconnectReason(Kind kind, String text) {
    static final DisconnectReason BUSY = new DisconnectReason(Kind.BUSY, "the server is busy running a script");
    static final DisconnectReason TIMEOUT = new DisconnectReason(Kind.TIMEOUT, "did not reply in time");

    /** The categories that the router handles differently. */
    enum Kind {
        /** The node is alive but is running a script. */
        BUSY,
        TIMEOUT,
        /** The node closed an established connection. */
        CLOSED_BY_PEER,
        OTHER
    }

    static DisconnectReason of(String text) {
        return new DisconnectReason(Kind.OTHER, text);
    }
}
