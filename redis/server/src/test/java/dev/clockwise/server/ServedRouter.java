package dev.clockwise.server;

import static java.util.Objects.requireNonNull;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.testing.RouterBuilder;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestListener;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.server.front.RejectionReason;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A router of a {@link TestFleet} behind the product's listener, with an admin server. */
public final class ServedRouter extends TestRouter {
    /** The hash of the password "right". */
    public static final String PASSWORD_HASH =
            "pbkdf2-sha256:100000:KsHW2VIcyj/mHJcHPIcgBQ==:" + "BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=";

    /** Matches the topology field of a cluster that is written in flow style. */
    private static final String TOPOLOGY_FIELD = "(?<=, )topology: ";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final RedisListener listener;
    private final @Nullable RouterServer server;
    private @Nullable AdminServer admin;

    private ServedRouter(TestFleet fleet, RedisListener listener, @Nullable RouterServer server) {
        super(
                fleet,
                new TestListener(
                        listener.router(),
                        listener.source(),
                        listener.address().getPort(),
                        server == null ? listener::close : server::close));
        this.listener = listener;
        this.server = server;
    }

    /** Starts a router from options. */
    public static ServedRouter start(RouterBuilder builder) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return builder.start((fleet, source, options) -> new ServedRouter(
                fleet, RedisListener.start(source, new RedisListenerOptions(address, 2, options)), null));
    }

    /** Starts a router that follows a source. */
    public static ServedRouter start(TestFleet fleet, TopologySource source) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ServedRouter router = fleet.add(new ServedRouter(
                fleet,
                RedisListener.start(source, new RedisListenerOptions(address, 2, TestFleet.routerOptions("site"))),
                null));
        router.listener.startAnnouncingPresence();
        router.awaitReady();
        return router;
    }

    /** Starts the cluster "site" for a topology's file name or URI, with further fields that each follow a comma. */
    public static ServedRouter start(TestFleet fleet, Object topology, String fields) throws IOException {
        return startDocument(
                fleet,
                "clockwise: 1\nadmin: off\nthreads: 2\nclusters:\n  - { name: site, listen: 127.0.0.1:0, topology: '"
                        + topology + "'" + fields + " }\n");
    }

    /** Starts the cluster "site" on the two new nodes a and b. */
    public static ServedRouter startOnNewNodes(TestFleet fleet, String fields)
            throws IOException, InterruptedException {
        fleet.writeTopology(Revision.of(Topology.of(RingRule.NATIVE, fleet.startNodes(2))));
        return start(fleet, fleet.topologyFile(), fields);
    }

    /** Starts a server document that refers to these nodes as topology.yaml. */
    public static ServedRouter startDocument(TestFleet fleet, String document, List<Node> nodes) throws IOException {
        fleet.writeTopology(Revision.of(Topology.of(RingRule.NATIVE, nodes)));
        return startDocument(fleet, document);
    }

    /** Starts a server document in the fleet's folder. Clusters in flow style get long timeouts by default. */
    public static ServedRouter startDocument(TestFleet fleet, String document) throws IOException {
        String timeouts = ((document.contains("timeouts:") ? "" : "timeouts: { connect: %1$dms, reply: %1$dms }, ")
                        + (document.contains("limits:") ? "" : "limits: { handshake: %1$dms, frame: %1$dms }, "))
                .formatted(Waits.TIMEOUT_MILLIS);
        RouterServer server = RouterServer.start(ServerDocument.parse(
                document.replaceAll(TOPOLOGY_FIELD, timeouts + "$0"),
                fleet.folder().resolve("server.yaml")));
        ServedRouter router =
                fleet.add(new ServedRouter(fleet, server.clusters().get(0).listener(), server));
        router.awaitReady();
        return router;
    }

    public RouterServer server() {
        return requireNonNull(server, "only a router that started from a document has a server");
    }

    /** Returns the listener of the first cluster. */
    public RedisListener listener() {
        return listener;
    }

    long count(RejectionReason reason) {
        return listener.rejections().count(reason);
    }

    /** Returns the admin server, starting it on first use. */
    public synchronized AdminServer admin() {
        if (admin == null) {
            try {
                admin = AdminServer.start(AdminOptions.loopback(0), AdminContext.of(List.of(listener), "9.8.7"), false);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return admin;
    }

    public HttpResponse<String> get(String target) throws IOException, InterruptedException {
        return send("GET", target);
    }

    public HttpResponse<String> send(String method, String target) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(admin().url() + target))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Waits.TIMEOUT)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    public JsonNode json(String target) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(get(target).body());
    }

    @Override
    public synchronized void close() {
        if (admin != null) {
            admin.close();
            admin = null;
        }
        super.close();
    }
}
