package dev.clockwise.router.cluster;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.store.StoreAddress;
import dev.clockwise.topology.store.StoreException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The name of a Redis Cluster: {@code cluster://USER:PASSWORD@HOST:PORT,HOST:PORT?OPTION=VALUE}. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class ClusterAddress {

    private static final String SCHEME = "cluster://";
    private static final int REDIS_PORT = 6379;
    private static final int LONGEST_WAIT_SECONDS = 600;
    private static final Pattern WAIT = option("wait");
    private static final Pattern VERIFY = option("verify");
    private static final Pattern TIME = Pattern.compile("([0-9]{1,6})(ms|s)");

    private final StoreAddress parts;
    private final Duration wait;
    private final @Nullable SslContext tls;

    /** The name that every node's certificate may have, under {@code verify=seed}; otherwise null. */
    private final @Nullable String seedName;

    /** The host name that each server announces. Its certificate may have that name instead of its address. */
    private final Map<String, String> announcedNames = new ConcurrentHashMap<>();

    private ClusterAddress(StoreAddress parts, Duration wait, @Nullable String seedName) {
        this.seedName = seedName;
        this.parts = parts;
        this.wait = wait;
        this.tls = parts.tls() ? readTls(parts) : null;
    }

    private static Pattern option(String name) {
        return Pattern.compile("(?<=[?&])" + name + "=([^&@]*)(?:&(?=[^@]*$)|$)");
    }

    /** Whether a name of a topology has the scheme of a cluster. */
    public static boolean isName(String name) {
        return name.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
    }

    /**
     * Reads a name, and the files that it names.
     *
     * @throws StoreException if it is wrong; the message has no secret
     */
    public static ClusterAddress parse(String name) {
        Matcher wait = WAIT.matcher(name);
        String time = wait.find() ? wait.group(1) : "0s";
        Matcher verify = VERIFY.matcher(wait.replaceFirst(""));
        String verified = verify.find() ? verify.group(1) : null;
        String rest = verify.replaceFirst("").replaceFirst("[?&]$", "").replaceFirst("/0?(?=(\\?[^@]*)?$)", "");
        StoreAddress parts = StoreAddress.parseRedis(rest, REDIS_PORT)
                .filter(read -> isName(name) && read.path().isEmpty())
                .orElseThrow(() -> new StoreException(
                        SCHEME + "...", "this is no name of a cluster: write " + SCHEME + "HOST:PORT,HOST:PORT"));
        if (!parts.user().isEmpty() && parts.password().isEmpty()) {
            throw new StoreException(
                    parts.shown(),
                    "the login has no password: write :PASSWORD@ or USER:PASSWORD@ before the hosts, or add ?password-file=FILE");
        }
        return new ClusterAddress(parts, time(parts, time), verified == null ? null : seedName(parts, verified));
    }

    private static String seedName(StoreAddress parts, String verified) {
        if (!verified.equals("seed")) {
            throw new StoreException(
                    parts.shown(), "verify must be seed (was " + verified + "): write verify=seed, or leave it out");
        }
        if (!parts.tls()) {
            throw new StoreException(parts.shown(), "verify=seed needs TLS: add tls=true");
        }
        return parts.members().stream()
                .map(ClusterAddress::host)
                .filter(ServerNameSslContext::isDnsName)
                .findFirst()
                .orElseThrow(() -> new StoreException(
                        parts.shown(), "verify=seed needs a DNS name: write the name in the certificate as the host"));
    }

    static String host(String server) {
        return server.substring(0, server.lastIndexOf(':'));
    }

    private static Duration time(StoreAddress parts, String text) {
        Matcher time = TIME.matcher(text);
        long millis =
                time.matches() ? Long.parseLong(time.group(1)) * (time.group(2).equals("s") ? 1000 : 1) : -1;
        if (millis < 0 || millis > 1000L * LONGEST_WAIT_SECONDS) {
            throw new StoreException(
                    parts.shown(),
                    "wait must be a time from 0s to " + LONGEST_WAIT_SECONDS + "s (was " + text + "): write wait=20s");
        }
        return Duration.ofMillis(millis);
    }

    private static @Nullable SslContext readTls(StoreAddress parts) {
        Path ca = parts.ca();
        Path identity = parts.identity();
        if (ca == null && identity == null) {
            return null;
        }
        try {
            SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
            if (ca != null) {
                builder.trustManager(ca.toFile());
            }
            if (identity != null) {
                builder.keyManager(identity.toFile(), identity.toFile());
            }
            return builder.build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new StoreException(
                    parts.shown(),
                    "the files of TLS cannot be used (" + e.getMessage()
                            + "): give PEM, and in identity both the certificate and its key in PKCS #8",
                    e);
        }
    }

    /** The servers that are asked first, each as {@code HOST:PORT}. */
    public List<String> seeds() {
        return parts.members();
    }

    /** The node at {@code HOST:PORT}, with this cluster's login. That text is its id. */
    public Node node(String server) {
        boolean hasNoAddress = server.startsWith(ClusterMember.NO_ADDRESS_PREFIX) && !server.contains(":");
        return Node.of(server)
                .withAddress(NodeAddress.text(
                        hasNoAddress ? NodeAddress.UNKNOWN_HOST : server, parts.tls(), parts.user(), parts.password()));
    }

    /** Parses a server's reply to {@code CLUSTER NODES}, and records the announced host names for TLS. */
    public ClusterView parseView(String server, String reply, EndpointType endpointType) {
        ClusterView view = ClusterView.parse(reply, NodeAddress.of(node(server)), endpointType);
        view.members().stream()
                .filter(member -> hasTls() && !member.hostname().isEmpty())
                .forEach(member -> announcedNames.put(member.server(), member.hostname()));
        return view;
    }

    /** Whether the nodes speak TLS. */
    public boolean hasTls() {
        return parts.tls();
    }

    /** Returns the options with the TLS settings of this name. */
    public NodeOptions secured(NodeOptions options) {
        return !hasTls()
                ? options
                : options.withTls(new ServerNameSslContext(
                        tls == null ? options.tlsContext() : tls,
                        server -> seedName == null ? announcedNames.getOrDefault(server, "") : seedName));
    }

    /** How long a command waits for a failover. */
    public Duration failoverWait() {
        return wait;
    }

    /** The name without its login and options. */
    @Override
    public String toString() {
        return parts.shown();
    }
}
