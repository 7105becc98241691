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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The name of a Redis Cluster: {@code cluster://USER:PASSWORD@HOST:PORT,HOST:PORT?OPTION=VALUE}. Immutable.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class ClusterAddress {

    private static final String SCHEME = "cluster://";
    private static final int REDIS_PORT = 6379;
    private static final int LONGEST_WAIT_SECONDS = 600;
    private static final Pattern WAIT = Pattern.compile("(?<=[?&])wait=([^&@]*)(?:&(?=[^@]*$)|$)");
    private static final Pattern TIME = Pattern.compile("([0-9]{1,6})(ms|s)");

    private final StoreAddress parts;
    private final Duration wait;
    private final @Nullable SslContext tls;

    private ClusterAddress(StoreAddress parts, Duration wait) {
        this.parts = parts;
        this.wait = wait;
        this.tls = parts.tls() ? readTls(parts) : null;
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
        String rest = wait.replaceFirst("").replaceFirst("[?&]$", "").replaceFirst("/0?(?=(\\?[^@]*)?$)", "");
        StoreAddress parts = StoreAddress.parseRedis(rest, REDIS_PORT)
                .filter(read -> isName(name) && read.path().isEmpty())
                .orElseThrow(() -> new StoreException(
                        SCHEME + "...", "this is no name of a cluster: write " + SCHEME + "HOST:PORT,HOST:PORT"));
        if (!parts.user().isEmpty() && parts.password().isEmpty()) {
            throw new StoreException(
                    parts.shown(),
                    "the login has no password: write :PASSWORD@ or USER:PASSWORD@ before the hosts, or add ?password-file=FILE");
        }
        return new ClusterAddress(parts, time(parts, time));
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
        return Node.of(server).withAddress(NodeAddress.text(server, parts.tls(), parts.user(), parts.password()));
    }

    /** Whether the nodes speak TLS. */
    public boolean hasTls() {
        return parts.tls();
    }

    /** The options with the TLS files of this name, if it has some. */
    public NodeOptions secured(NodeOptions options) {
        return tls == null ? options : options.withTls(tls);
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
