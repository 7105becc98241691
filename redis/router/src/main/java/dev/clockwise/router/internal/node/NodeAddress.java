package dev.clockwise.router.internal.node;

import dev.clockwise.Node;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A node's network address and credentials.
 *
 * @param host an IP address, or a host name that a {@code HostResolver} resolves periodically
 * @param port the port
 * @param tls whether to use TLS ({@code rediss://})
 * @param user the user name, or null for the default user
 * @param password the password, or null; never displayed
 * @param sentinelAddress the Sentinels that monitor the server, or null. If set, host and port are those of the first Sentinel.
 */
public record NodeAddress(
        String host,
        int port,
        boolean tls,
        @Nullable String user,
        @Nullable String password,
        @Nullable SentinelAddress sentinelAddress) {

    /** Creates the address of a server without Sentinels. */
    public NodeAddress(String host, int port, boolean tls, @Nullable String user, @Nullable String password) {
        this(host, port, tls, user, password, null);
    }

    /** The placeholder address of a node whose server is started by {@code clockwise up}. */
    public static final String EMBEDDED = "embedded";

    /** The host of a cluster node that has lost its address. It is never resolved. */
    public static final String UNKNOWN_HOST = "noaddr.invalid";

    /** The remedy for a user or password that cannot be distinguished from the rest of an address. */
    public static final String ENCODING_HINT =
            "in the user and password, write / as %2F, ? as %3F, # as %23, % as %25, a space as %20 and @ as %40";

    /** Splits a URI into its parts. The credentials extend to the last {@code @} before the path. */
    private static final Pattern PARTS =
            Pattern.compile("(?is)(?<scheme>rediss?)://(?:(?<login>[^/?#]*)@)?(?<server>[^/?#]*)(?<rest>.*)");

    private static final Pattern UNENCODED = Pattern.compile("%(?!\\p{XDigit}{2})|[\\s\\p{Cntrl}]");

    private static final int REDIS_PORT = 6379;

    private static final Map<Node, NodeAddress> PARSED = Collections.synchronizedMap(new WeakHashMap<>());

    private static final String CREDENTIALS_IN_ID_ERROR =
            "a node id contains a user or password, and ids appear in logs and errors: give the node a separate"
                    + " id and address; nothing was changed";

    /**
     * Parses a node's address, or its id if it has no address. Accepts {@code redis://user:password@host:port},
     * {@code rediss://…} for TLS, {@code host:port}, and a host alone for port 6379. Only {@code /} or {@code /0} may
     * follow the port. The scheme is case-insensitive, the host may contain underscores, and the password may contain
     * {@code @}.
     *
     * @throws IllegalArgumentException if the address is invalid; the message contains no password
     */
    public static NodeAddress of(Node node) {
        NodeAddress address = PARSED.get(node);
        if (address == null) {
            address = parse(node);
            PARSED.put(node, address);
        }
        return address;
    }

    /** Thrown for an invalid address to which {@link #ENCODING_HINT} applies. */
    public static final class EncodingException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        EncodingException(String message) {
            super(message);
        }
    }

    private static NodeAddress parse(Node node) {
        String text = node.address() == null ? node.id() : node.address();
        if (node.address() != null && text.startsWith("memcached://")) {
            throw new IllegalArgumentException("node " + node.quotedId() + " is a memcached server, and the router"
                    + " serves only Redis: keep your memcached proxy for this pool; nothing was changed");
        }
        if (node.address() != null && text.toLowerCase(Locale.ROOT).startsWith("cluster://")) {
            throw new IllegalArgumentException(
                    "node " + node.quotedId()
                            + " is a Redis Cluster, which must be the only node of its topology: use clockwise move TOPOLOGY cluster://HOSTS; nothing was changed");
        }
        if (EMBEDDED.equals(node.address())) {
            throw new IllegalArgumentException(
                    "node " + node.quotedId()
                            + " is embedded, and its server is not running: start it with clockwise up -t FILE; nothing was changed");
        }
        NodeAddress parsed = SentinelAddress.parse(node, text);
        if (parsed != null) {
            return parsed;
        }
        Matcher parts = PARTS.matcher(text.contains("://") ? text : "redis://" + bracketIpv6Host(text));
        if (!parts.matches()) {
            throw invalidAddress(node);
        }
        String login = parts.group("login");
        String rest = parts.group("rest");
        if (node.address() == null && text.contains("@")) {
            throw new IllegalArgumentException(CREDENTIALS_IN_ID_ERROR);
        }
        if (rest.contains("@") || (login != null && UNENCODED.matcher(login).find())) {
            throw new EncodingException(describeSubject(node) + " has an invalid user or password: " + ENCODING_HINT
                    + "; nothing was changed");
        }
        HostAndPort server;
        try {
            server = HostAndPort.parse(parts.group("server"), REDIS_PORT);
        } catch (IllegalArgumentException mayContainSecret) {
            throw invalidAddress(node);
        }
        requireNoPathOrQuery(node, rest);
        String[] credentials = login == null ? new String[0] : login.split(":", 2);
        String user = credentials.length == 2 && !credentials[0].isEmpty() ? decode(credentials[0]) : null;
        String password = credentials.length == 0 ? null : decode(credentials[credentials.length - 1]);
        return new NodeAddress(
                server.host(), server.port(), parts.group("scheme").equalsIgnoreCase("rediss"), user, password);
    }

    /** Rejects a path or query. Ignoring a database number would silently serve the wrong database. */
    private static void requireNoPathOrQuery(Node node, String rest) {
        String path = rest.split("[?#]", 2)[0];
        boolean bare = path.isEmpty() || path.equals("/") || path.equals("/0");
        if (!bare || !path.equals(rest)) {
            throw new IllegalArgumentException(describeSubject(node)
                    + " must end with the port, because a node address takes no database and no options (found a"
                    + (bare
                            ? " query): "
                            : " path): set databases in the topology and let clients select theirs, or move the keys to database 0; then ")
                    + "remove what follows the port; nothing was changed");
        }
    }

    /** Adds brackets to an IPv6 address that has no port. */
    private static String bracketIpv6Host(String text) {
        boolean ipv6 = text.indexOf(':') != text.lastIndexOf(':') && !text.startsWith("[");
        return ipv6 ? "[" + text + "]" : text;
    }

    private static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static IllegalArgumentException invalidAddress(Node node) {
        if (node.address() == null && node.id().contains("@")) {
            return new IllegalArgumentException(CREDENTIALS_IN_ID_ERROR);
        }
        return new IllegalArgumentException(describeSubject(node)
                + " must be redis://host:port, rediss://host:port (TLS) or host:port: set a valid address;"
                + " nothing was changed");
    }

    private static String describeSubject(Node node) {
        return node.address() == null
                ? "node " + node.quotedId() + " has no address, and its id"
                : "the address of node " + node.quotedId();
    }

    /** Formats the URI of the server at {@code host:port}. An empty password omits the credentials. */
    public static String format(String server, boolean tls, String user, String password) {
        String login = password.isEmpty() ? "" : encode(user) + ":" + encode(password) + "@";
        return (tls ? "rediss://" : "redis://") + login + server;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns the URI of another server with the same credentials and TLS setting. */
    public String uriOf(String otherHost, int otherPort) {
        return format(
                withServer(otherHost, otherPort).toString(),
                tls,
                Objects.requireNonNullElse(user, ""),
                Objects.requireNonNullElse(password, ""));
    }

    /** Returns a copy with another host and port. */
    public NodeAddress withServer(String otherHost, int otherPort) {
        return new NodeAddress(otherHost, otherPort, tls, user, password);
    }

    /** Returns the host and port, or the Sentinels and the primary's name, without credentials. */
    @Override
    public String toString() {
        if (sentinelAddress != null) {
            return sentinelAddress.toString();
        }
        return new HostAndPort(host, port).toString();
    }
}
