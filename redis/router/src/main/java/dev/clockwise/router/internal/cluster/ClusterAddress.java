package dev.clockwise.router.internal.cluster;

import dev.clockwise.Node;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.node.NodeLogin;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.internal.secret.ClientTls;
import dev.clockwise.topology.internal.secret.Credential;
import dev.clockwise.topology.internal.store.StoreAddress;
import dev.clockwise.topology.internal.store.StoreException;
import dev.clockwise.topology.internal.text.Durations;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A parsed Redis Cluster URI: {@code cluster://USER:PASSWORD@HOST:PORT,HOST:PORT?OPTION=VALUE}. Thread-safe. */
public final class ClusterAddress {

    private static final String SCHEME = "cluster://";
    private static final int REDIS_PORT = 6379;
    private static final int MAX_WAIT_SECONDS = 600;
    private static final Pattern WAIT_OPTION = optionPattern("wait");
    private static final Pattern VERIFY_OPTION = optionPattern("verify");

    /** The form of a duration in an address, which is stored in topology documents. */
    private static final Pattern WAIT_FORMAT = Pattern.compile("[0-9]{1,6}(ms|s)");

    private final StoreAddress parts;
    private final Duration failoverWait;
    private final @Nullable Credential<ClientTls> tls;

    /** With {@code verify=seed}, the host name that is accepted in every node's certificate; otherwise null. */
    private final @Nullable String seedName;

    /**
     * The host name that each server announces. The server's certificate may be issued for that name instead of its
     * address.
     */
    private final Map<String, String> announcedNames = new ConcurrentHashMap<>();

    private ClusterAddress(StoreAddress parts, Duration wait, @Nullable String seedName) {
        this.seedName = seedName;
        this.parts = parts;
        this.failoverWait = wait;
        this.tls = parts.ca() == null && parts.identity() == null ? null : parts.openTls();
    }

    private static Pattern optionPattern(String name) {
        return Pattern.compile("(?<=[?&])" + name + "=([^&@]*)(?:&(?=[^@]*$)|$)");
    }

    /** Returns whether a topology location has the {@code cluster://} scheme. */
    public static boolean isClusterUri(String uri) {
        return ClusterReference.isClusterUri(uri);
    }

    /**
     * Parses a URI and reads the files that it refers to.
     *
     * @throws StoreException if the URI is invalid; the message contains no credentials
     */
    public static ClusterAddress parse(String uri) {
        Matcher wait = WAIT_OPTION.matcher(uri);
        String time = wait.find() ? wait.group(1) : "0s";
        Matcher verify = VERIFY_OPTION.matcher(wait.replaceFirst(""));
        String verifyValue = verify.find() ? verify.group(1) : null;
        String rest = verify.replaceFirst("").replaceFirst("[?&]$", "").replaceFirst("/0?(?=(\\?[^@]*)?$)", "");
        StoreAddress parts = StoreAddress.parseRedis(rest, REDIS_PORT)
                .filter(parsed -> isClusterUri(uri) && parsed.path().isEmpty())
                .orElseThrow(() -> new StoreException(
                        SCHEME + "...", "invalid cluster URI: write " + SCHEME + "HOST:PORT,HOST:PORT"));
        if (!parts.user().isEmpty() && parts.password().isEmpty()) {
            throw new StoreException(
                    parts.shown(),
                    "the login has no password: write :PASSWORD@ or USER:PASSWORD@ before the hosts, or add ?password-file=FILE");
        }
        return new ClusterAddress(
                parts, parseWait(parts, time), verifyValue == null ? null : seedName(parts, verifyValue));
    }

    private static String seedName(StoreAddress parts, String verifyValue) {
        if (!verifyValue.equals("seed")) {
            throw new StoreException(
                    parts.shown(),
                    "the \"verify\" option must be \"seed\" (was " + verifyValue
                            + "): write verify=seed, or remove the option");
        }
        if (!parts.tls()) {
            throw new StoreException(parts.shown(), "verify=seed needs TLS: add tls=true");
        }
        return parts.members().stream()
                .map(ClusterAddress::host)
                .filter(ServerNameSslContext::isDnsName)
                .findFirst()
                .orElseThrow(() -> new StoreException(
                        parts.shown(),
                        "verify=seed needs a DNS name: use the host name from the server certificate in the URI"));
    }

    static String host(String server) {
        return HostAndPort.parse(server, HostAndPort.PORT_REQUIRED).host();
    }

    private static Duration parseWait(StoreAddress parts, String text) {
        return Durations.parse(text, Duration.ZERO, Duration.ofSeconds(MAX_WAIT_SECONDS))
                .filter(wait -> WAIT_FORMAT.matcher(text).matches())
                .orElseThrow(() -> new StoreException(
                        parts.shown(),
                        "the \"wait\" option must be a duration from 0s to " + MAX_WAIT_SECONDS + "s (was " + text
                                + "): for example, wait=20s"));
    }

    /** Returns the seed servers, each as {@code HOST:PORT}. */
    public List<String> seeds() {
        return parts.members();
    }

    /** Returns the node at {@code HOST:PORT} with this cluster's credentials. The address is also the node's id. */
    public Node node(String server) {
        boolean hasNoAddress = server.startsWith(ClusterMember.NO_ADDRESS_PREFIX) && !server.contains(":");
        return Node.of(server)
                .withAddress(NodeAddress.format(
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

    public boolean hasTls() {
        return parts.tls();
    }

    /** Returns whether the URI has {@code verify=seed}. */
    public boolean verifiesSeedName() {
        return seedName != null;
    }

    /** Returns the options with the password file and TLS settings of this URI. */
    public NodeOptions withTls(NodeOptions options) {
        UnaryOperator<String> serverNames =
                server -> seedName == null ? announcedNames.getOrDefault(server, "") : seedName;
        return options.withCredentials(options.credentials()
                .withCluster(
                        new NodeLogin(parts.user(), parts.password(), parts.passwordFile()),
                        tls,
                        context -> new ServerNameSslContext(context, serverNames)));
    }

    /** Returns how long a command may wait for a failover. */
    public Duration failoverWait() {
        return failoverWait;
    }

    /** Returns the URI without credentials and options. */
    @Override
    public String toString() {
        return parts.shown();
    }
}
