package dev.clockwise.server.document;

import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code admin} section of a server document, which configures the admin HTTP server.
 *
 * @param address the address to bind
 * @param tokens the accepted bearer tokens; may be empty only on loopback
 * @param tls the certificate and key; may be null only on loopback
 */
public record AdminSettings(
        InetSocketAddress address,
        List<String> tokens,
        @Nullable PemFiles tls) {

    /** Returns a description that hides the token. */
    @Override
    public String toString() {
        return "AdminSettings[address=" + address + ", token " + (tokens.isEmpty() ? "none" : "not shown") + ", tls="
                + tls + "]";
    }
}
