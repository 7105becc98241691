package dev.clockwise.server.document;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The {@code admin} section of a server document, which configures the admin HTTP server.
 *
 * @param address the address to bind
 * @param token the required bearer token; may be null only on loopback
 * @param tls the certificate and key; may be null only on loopback
 */
public record AdminSettings(
        InetSocketAddress address,
        @Nullable String token,
        @Nullable PemFiles tls) {

    /** Returns a description that hides the token. */
    @Override
    public String toString() {
        return "AdminSettings[address=" + address + ", token " + (token == null ? "none" : "not shown") + ", tls=" + tls
                + "]";
    }
}
