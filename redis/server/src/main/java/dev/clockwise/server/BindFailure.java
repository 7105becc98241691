package dev.clockwise.server;

import dev.clockwise.topology.internal.text.HostAndPort;
import java.net.InetSocketAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Describes a failure to bind a listening socket, with the operating system's reason and a remedy. Immutable. */
public final class BindFailure {

    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    private enum Kind {
        IN_USE("Address already in use"),
        NOT_LOCAL("Cannot assign requested address"),
        FORBIDDEN("Permission denied"),
        OTHER("");

        private final String osMessage;

        Kind(String osMessage) {
            this.osMessage = osMessage;
        }
    }

    private final InetSocketAddress address;
    private final String reason;
    private final Kind kind;

    /**
     * Creates a description from a bind exception.
     *
     * @param address the address that could not be bound
     * @param cause the exception, whose message may wrap the operating system's error text
     */
    public BindFailure(InetSocketAddress address, @Nullable Throwable cause) {
        this.address = address;
        String message = cause == null ? "closed" : String.valueOf(cause.getMessage());
        kind = classify(message);
        reason = kind == Kind.OTHER
                ? message.replaceFirst("^bind\\(\\.\\.\\) failed with error\\(-?[0-9]+\\): ", "")
                : kind.osMessage;
    }

    private static Kind classify(String message) {
        String lower = message.toLowerCase(Locale.ROOT);
        for (Kind candidate : Kind.values()) {
            if (lower.contains(candidate.osMessage.toLowerCase(Locale.ROOT))) {
                return candidate;
            }
        }
        return Kind.OTHER;
    }

    /** Returns the address as host:port, with IPv6 hosts in brackets. */
    public String hostAndPort() {
        return new HostAndPort(address.getHostString(), address.getPort()).toString();
    }

    /** Returns advice on how to fix the failure. */
    public String remedy() {
        return switch (kind) {
            case IN_USE -> "stop the process that is using the port, or choose another port, or 0 for any free one";
            case NOT_LOCAL -> "use an address of this machine";
            case FORBIDDEN ->
                address.getPort() < FIRST_UNPRIVILEGED_PORT
                        ? "use port 1024 or higher, or allow this user to bind privileged ports"
                        : "use another port, or check security policies such as SELinux";
            case OTHER -> "use another address";
        };
    }

    /** Returns the full message, such as {@code cannot listen on 127.0.0.1:80 (Permission denied): …}. */
    @Override
    public String toString() {
        return "cannot listen on " + hostAndPort() + " (" + reason + "): " + remedy();
    }
}
