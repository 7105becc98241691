package dev.clockwise.server.admin;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Who may ask, and how. Thread-safe. */
final class Gate {

    private static final String SCHEME = "Bearer ";

    /** The digest of the token, so that comparing takes as long whatever is given. */
    private final byte @Nullable [] token;

    Gate(@Nullable String token) {
        this.token = token == null ? null : digest(token);
    }

    /**
     * The refusal of a request; null where it is let in.
     *
     * @param needsNoToken whether it asks for a file of the page, or is a probe
     * @param methods those that its path answers
     */
    @Nullable
    Answer refuse(HttpRequest request, boolean needsNoToken, List<String> methods) {
        HttpHeaders headers = request.headers();
        String method = request.method().name();
        if (token != null && !needsNoToken && !knows(token, headers.get("Authorization"))) {
            return Answer.error(401, "a token is needed: send Authorization: Bearer and the admin's token")
                    .with("WWW-Authenticate", "Bearer");
        }
        if (token == null && !isPlainHost(headers.get("Host"))) {
            return Answer.error(421, "the Host must be an address or localhost: ask by one of these");
        }
        if (!methods.contains(method)) {
            return Answer.error(405, "this path answers only " + String.join(" and ", methods))
                    .with("Allow", String.join(", ", methods));
        }
        if (method.equals("POST") && !isSameOrigin(headers)) {
            return Answer.error(
                    403, "a page of another origin may not POST: use the admin's own page; nothing was run");
        }
        return null;
    }

    /** The browser's own verdict comes first, because a proxy may change the Host. Programs such as curl name no origin. */
    private static boolean isSameOrigin(HttpHeaders headers) {
        String site = headers.get("Sec-Fetch-Site");
        if (site != null) {
            return site.equals("same-origin");
        }
        String origin = headers.get("Origin");
        return origin == null || origin.endsWith("://" + headers.get("Host"));
    }

    private static boolean knows(byte[] token, @Nullable String authorization) {
        boolean bearer = authorization != null && authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
        String given = bearer && authorization != null ? authorization.substring(SCHEME.length()) : "";
        return MessageDigest.isEqual(token, digest(given.trim()));
    }

    /**
     * Whether a host is an address or this machine. A name that leads here may be that of a page somewhere, whose scripts
     * a browser on this machine would let read what we answer.
     */
    private static boolean isPlainHost(@Nullable String host) {
        return host == null || host.matches("(?i)(localhost|[0-9.]+|\\[[0-9a-f:.%]+])(:[0-9]+)?");
    }

    private static byte[] digest(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
