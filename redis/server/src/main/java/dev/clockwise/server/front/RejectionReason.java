package dev.clockwise.server.front;

import java.util.Locale;

/** The reasons for rejecting or disconnecting a client. */
public enum RejectionReason {
    /** The client's network is not allowed. */
    NETWORK("its address is not in the allow list"),
    /** The client limit was reached. */
    CLIENTS("the maximum number of clients (limits.clients) was reached"),
    /** No file descriptors are left for clients. */
    DESCRIPTORS("the remaining file descriptors are reserved for nodes and the admin server: raise ulimit -n"),
    /** Authentication failed. */
    PASSWORD("authentication failed"),
    /** The TLS handshake failed, or the handshake or login timed out. */
    HANDSHAKE("the TLS handshake or login did not complete within limits.handshake"),
    /** A request did not arrive completely in time. */
    REQUEST("a request did not arrive completely within limits.frame"),
    /** The client stopped reading replies. */
    OUTPUT("replies were left unread for longer than limits.unread"),
    /** The client was idle for too long. */
    IDLE("the connection was idle for longer than limits.idle");

    private final String description;

    RejectionReason(String description) {
        this.description = description;
    }

    /** Returns the description for log messages. */
    String description() {
        return description;
    }

    /** Returns the value of the {@code reason} metric label. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
