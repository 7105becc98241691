package dev.clockwise.server.admin.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the token, host, method and origin of admin requests. Thread-safe. */
public final class AdminAccessControl {

    private static final String BEARER_PREFIX = "Bearer ";

    private final boolean requiresToken;

    /** The SHA-256 digests of the tokens. Comparing digests keeps the comparison time independent of the input. */
    private volatile List<byte[]> tokenDigests;

    public AdminAccessControl(@Nullable String token) {
        requiresToken = token != null;
        tokenDigests = token == null ? List.of() : List.of(digest(token));
    }

    public void setTokens(List<String> tokens) {
        tokenDigests = tokens.stream().map(AdminAccessControl::digest).toList();
    }

    /**
     * Returns an error response if the request is not allowed, or null if it is.
     *
     * @param isPublicPath whether the request is for a static file or a liveness or readiness probe, which need no
     *     token
     * @param allowedMethods the HTTP methods that the path supports
     */
    public @Nullable AdminResponse check(HttpRequest request, boolean isPublicPath, List<String> allowedMethods) {
        HttpHeaders headers = request.headers();
        String method = request.method().name();
        if (requiresToken && !isPublicPath && !hasValidToken(headers.get("Authorization"))) {
            return AdminResponse.error(
                            401, "a valid admin token is required: send the header Authorization: Bearer TOKEN")
                    .withHeader("WWW-Authenticate", "Bearer");
        }
        if (!requiresToken && !isIpOrLocalhost(headers.get("Host"))) {
            return AdminResponse.error(421, "the Host header must be an IP address or localhost");
        }
        if (!allowedMethods.contains(method)) {
            return AdminResponse.error(405, "this path supports only " + String.join(" and ", allowedMethods))
                    .withHeader("Allow", String.join(", ", allowedMethods));
        }
        if (method.equals("POST") && !isSameOrigin(headers)) {
            return AdminResponse.error(403, "cross-origin POST requests are not allowed; nothing was run");
        }
        return null;
    }

    /**
     * Returns whether the request is same-origin. Prefers {@code Sec-Fetch-Site}, because a proxy may rewrite
     * {@code Host}. Requests without an origin, such as from curl, are allowed.
     */
    private static boolean isSameOrigin(HttpHeaders headers) {
        String site = headers.get("Sec-Fetch-Site");
        if (site != null) {
            return site.equals("same-origin");
        }
        String origin = headers.get("Origin");
        return origin == null || origin.endsWith("://" + headers.get("Host"));
    }

    private boolean hasValidToken(@Nullable String authorization) {
        boolean bearer =
                authorization != null && authorization.regionMatches(true, 0, BEARER_PREFIX, 0, BEARER_PREFIX.length());
        String presented = bearer && authorization != null ? authorization.substring(BEARER_PREFIX.length()) : "";
        return tokenDigests.stream().anyMatch(expected -> MessageDigest.isEqual(expected, digest(presented.trim())));
    }

    /**
     * Returns whether the host is an IP address or localhost. Other names are rejected to prevent DNS rebinding attacks
     * through a local browser.
     */
    private static boolean isIpOrLocalhost(@Nullable String host) {
        return host == null || host.matches("(?i)(localhost|[0-9.]+|\\[[0-9a-f:.%]+])(:[0-9]+)?");
    }

    private static byte[] digest(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
