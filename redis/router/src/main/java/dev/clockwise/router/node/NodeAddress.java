package dev.clockwise.router.node;

import dev.clockwise.Node;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a node listens, and who the router is to it.
 *
 * @param host a name, which is resolved anew at each connect, or an address
 * @param port the port
 * @param tls whether it is spoken to by TLS: {@code rediss://}
 * @param user the user's name; null for none, or the default user
 * @param password the password; null for none. Never shown.
 * @param group the Sentinels that know the server; null if there are none. With them, host and port are those of the first one
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public record NodeAddress(
        String host,
        int port,
        boolean tls,
        @Nullable String user,
        @Nullable String password,
        @Nullable SentinelAddress group) {

    /** The address of one server. */
    public NodeAddress(String host, int port, boolean tls, @Nullable String user, @Nullable String password) {
        this(host, port, tls, user, password, null);
    }

    /** The address of a node that waits for {@code clockwise up} to start its server. It names no host. */
    public static final String EMBEDDED = "embedded";

    /** The host of a cluster node that has lost its address. It is never resolved. */
    public static final String UNKNOWN_HOST = "noaddr.invalid";

    /** The remedy for a user or password that cannot be distinguished from the rest of an address. */
    public static final String ENCODE_LOGIN =
            "in the user and password, write / as %2F, ? as %3F, # as %23, % as %25, a space as %20 and @ as %40";

    /** The login reaches to the last {@code @} before the path. */
    private static final Pattern PARTS =
            Pattern.compile("(?is)(?<scheme>rediss?)://(?:(?<login>[^/?#]*)@)?(?<server>[^/?#]*)(?<rest>.*)");

    private static final Pattern UNENCODED = Pattern.compile("%(?!\\p{XDigit}{2})|[\\s\\p{Cntrl}]");

    private static final int REDIS_PORT = 6379;
    private static final String IN_ID = "the id of a node names a user or password, and ids are shown everywhere: give"
            + " the node an id, and an address of its own; nothing was changed";

    /**
     * The address of a node: its attribute, or its id where it has none. {@code redis://user:password@host:port},
     * {@code rediss://…} for TLS, {@code host:port}, or a host with Redis's port. Nothing follows the port but {@code /}
     * or {@code /0}. The scheme may have any case, the host underscores, and the password an {@code @}.
     *
     * @throws IllegalArgumentException if that is no address; the message does not show a password
     */
    public static NodeAddress of(Node node) {
        String text = node.address() == null ? node.id() : node.address();
        if (node.address() != null && text.startsWith("memcached://")) {
            throw new IllegalArgumentException("node " + node.quotedId() + " is a memcached server, and the router"
                    + " serves only Redis: keep your memcached proxy for this pool; nothing was changed");
        }
        if (EMBEDDED.equals(node.address())) {
            throw new IllegalArgumentException("node " + node.quotedId() + " is embedded, and has no server now:"
                    + " serve its file with clockwise up -t FILE; nothing was changed");
        }
        NodeAddress watched = SentinelAddress.read(node, text);
        if (watched != null) {
            return watched;
        }
        Matcher parts = PARTS.matcher(text.contains("://") ? text : "redis://" + bracketed(text));
        if (!parts.matches()) {
            throw refused(node);
        }
        String login = parts.group("login");
        String rest = parts.group("rest");
        if (node.address() == null && text.contains("@")) {
            throw new IllegalArgumentException(IN_ID);
        }
        if (rest.contains("@") || (login != null && UNENCODED.matcher(login).find())) {
            throw new IllegalArgumentException(
                    whose(node) + " has a login that cannot be read: " + ENCODE_LOGIN + "; nothing was changed");
        }
        String server = parts.group("server");
        URI uri;
        try {
            // URI takes no underscore in a host, but DNS and Docker Compose do.
            uri = new URI("redis://" + server.replace('_', 'x') + rest);
        } catch (URISyntaxException e) {
            throw refused(node);
        }
        int port = uri.getPort() < 0 ? REDIS_PORT : uri.getPort();
        if (uri.getHost() == null || port == 0 || port > 65_535) {
            throw refused(node);
        }
        requireNothingElse(node, uri);
        int end = uri.getHost().length();
        String host = server.startsWith("[") ? server.substring(1, end - 1) : server.substring(0, end);
        String[] secrets = login == null ? new String[0] : login.split(":", 2);
        String user = secrets.length == 2 && !secrets[0].isEmpty() ? decoded(secrets[0]) : null;
        String password = secrets.length == 0 ? null : decoded(secrets[secrets.length - 1]);
        return new NodeAddress(host, port, parts.group("scheme").equalsIgnoreCase("rediss"), user, password);
    }

    /** Refuses a database above all, which would be left out and another one served. */
    private static void requireNothingElse(Node node, URI uri) {
        String path = uri.getRawPath();
        boolean bare = path.isEmpty() || path.equals("/") || path.equals("/0");
        if (!bare || uri.getRawQuery() != null || uri.getRawFragment() != null) {
            throw new IllegalArgumentException(whose(node)
                    + " must end with the port, for a router serves database 0 of a node, without options (had a"
                    + (bare ? " query behind it): " : " path behind it): move the keys to database 0, then ")
                    + "remove what follows the port; nothing was changed");
        }
    }

    /** An IPv6 address without a port gets its brackets. */
    private static String bracketed(String text) {
        boolean six = text.indexOf(':') != text.lastIndexOf(':') && !text.startsWith("[");
        return six ? "[" + text + "]" : text;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static IllegalArgumentException refused(Node node) {
        if (node.address() == null && node.id().contains("@")) {
            return new IllegalArgumentException(IN_ID);
        }
        return new IllegalArgumentException(
                whose(node)
                        + " must be redis://host:port, rediss://host:port (TLS) or host:port (was something else): give it one; nothing was changed");
    }

    private static String whose(Node node) {
        return node.address() == null
                ? "node " + node.quotedId() + " has no address, and its id"
                : "the address of node " + node.quotedId();
    }

    /** The address of a node at {@code host:port}. An empty user or password is none. */
    public static String text(String server, boolean tls, String user, String password) {
        String login = password.isEmpty() ? "" : encoded(user) + ":" + encoded(password) + "@";
        return (tls ? "rediss://" : "redis://") + login + server;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** This login at another server. */
    NodeAddress at(String otherHost, int otherPort) {
        return new NodeAddress(otherHost, otherPort, tls, user, password);
    }

    /** Host and port, or the Sentinels and their name of the primary. */
    @Override
    public String toString() {
        if (group != null) {
            return group.toString();
        }
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
