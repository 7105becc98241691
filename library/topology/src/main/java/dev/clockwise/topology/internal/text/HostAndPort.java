package dev.clockwise.topology.internal.text;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;

/**
 * A network address of the form {@code HOST:PORT}, with an IPv6 host in brackets.
 *
 * @param host a host name or an IP address, without brackets
 */
public record HostAndPort(String host, int port) {

    /** As a default port, makes the port mandatory. */
    public static final int PORT_REQUIRED = -1;

    private static final int MAX_PORT = 65_535;

    /**
     * Parses the address of a server.
     *
     * @throws IllegalArgumentException if the host or the port is invalid
     */
    public static HostAndPort parse(String text, int defaultPort) {
        return parse(text, defaultPort, 1);
    }

    /** Parses an address to listen on, where port 0 selects a free port. Fails like {@link #parse}. */
    public static HostAndPort parseListenAddress(String text) {
        return parse(text, PORT_REQUIRED, 0);
    }

    private static HostAndPort parse(String text, int defaultPort, int minPort) {

        URI uri;
        try {
            // java.net.URI rejects underscores in host names, but DNS and Docker Compose allow them.
            uri = new URI("//" + text.replace('_', 'x')).parseServerAuthority();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(text + " is not a valid host name: correct it", e);
        }
        if (uri.getHost() == null
                || uri.getUserInfo() != null
                || uri.getRawAuthority().length() != text.length()) {
            throw new IllegalArgumentException("an address must have only a host and a port");
        }
        int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
        if (port < minPort || port > MAX_PORT) {
            throw new IllegalArgumentException(
                    "a port must be " + minPort + " to " + MAX_PORT + " (was " + (port < 0 ? "missing" : port) + ")");
        }
        int end = uri.getHost().length();
        return new HostAndPort(text.startsWith("[") ? text.substring(1, end - 1) : text.substring(0, end), port);
    }

    /**
     * Adds the brackets to an IPv6 host that another system has written without them, before {@code :PORT}. Other
     * addresses and paths are unchanged.
     */
    public static String bracketed(String address) {
        int colon = address.lastIndexOf(':');
        boolean isBareIpv6 = colon > address.indexOf(':') && !address.contains("[") && !address.contains("/");
        return isBareIpv6 ? "[" + address.substring(0, colon) + "]" + address.substring(colon) : address;
    }

    /** Returns the IP address and the port of a resolved socket address. */
    public static HostAndPort of(InetSocketAddress address) {
        return new HostAndPort(address.getAddress().getHostAddress(), address.getPort());
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
