package dev.clockwise.server.admin.http;

import dev.clockwise.server.document.AdminSettings;
import dev.clockwise.server.document.PemFiles;
import dev.clockwise.server.front.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the admin HTTP server. Any address other than loopback requires both a token and TLS.
 *
 * @param address the address to bind; port 0 picks a free port
 * @param token the bearer token that requests must present, or null for none; never logged
 * @param tls the certificate files, which are reloaded on change, or null for plain HTTP
 */
public record AdminOptions(
        InetSocketAddress address,
        @Nullable String token,
        @Nullable TlsFiles tls) {

    public static final int DEFAULT_PORT = 7070;

    public static final int MIN_TOKEN_LENGTH = 16;

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if a non-loopback address lacks a token or TLS, or if the token is too short or
     *     not visible ASCII
     */
    public AdminOptions {
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("cannot resolve the admin address " + address.getHostString()
                    + ": use an address of this machine, such as 127.0.0.1; nothing was started");
        }
        if (!address.getAddress().isLoopbackAddress() && (token == null || tls == null)) {
            String missing = token != null ? "no TLS" : tls != null ? "no token" : "neither";
            throw new IllegalArgumentException("the non-loopback admin address "
                    + address.getAddress().getHostAddress() + " requires a token and TLS, but has " + missing
                    + ": configure both, or bind to 127.0.0.1; nothing was started");
        }
        if (token != null && !token.matches("[!-~]{" + MIN_TOKEN_LENGTH + ",}")) {
            throw new IllegalArgumentException("the admin token must have at least " + MIN_TOKEN_LENGTH
                    + " visible ASCII characters and no whitespace (had " + token.length()
                    + " characters): generate one with openssl rand -hex 32; nothing was started");
        }
    }

    /**
     * Creates options from the {@code admin} section of a server document.
     *
     * @throws IOException if the TLS files cannot be read or the key does not match the certificate
     */
    public static AdminOptions of(AdminSettings settings) throws IOException {
        PemFiles tls = settings.tls();
        return new AdminOptions(
                settings.address(),
                settings.tokens().isEmpty() ? null : settings.tokens().get(0),
                tls == null ? null : TlsFiles.open(tls.certificate(), tls.key()));
    }

    /** Creates options for the loopback address, without a token or TLS. */
    public static AdminOptions loopback(int port) {
        return new AdminOptions(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), null, null);
    }

    /** Returns a description that hides the token. */
    @Override
    public String toString() {
        return "AdminOptions[address=" + address + ", token=" + (token == null ? "none" : "(hidden)") + ", tls="
                + (tls == null ? "none" : tls)
                + "]";
    }
}
