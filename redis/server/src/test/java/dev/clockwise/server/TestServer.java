package dev.clockwise.server;

import static java.util.Objects.requireNonNull;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.server.front.RejectionReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A {@link TestFleet} behind the real listener, with its admin. It starts from options or from a server document. */
public final class TestServer extends TestFleet {

    /** The hash of the password "right". */
    static final String PASSWORD_HASH =
            "pbkdf2-sha256:100000:KsHW2VIcyj/mHJcHPIcgBQ==:" + "BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=";

    private final RedisListener listener;
    private @Nullable RouterServer server;
    private @Nullable AdminServer admin;
    private @Nullable HttpClient http;

    private TestServer(Path folder, Topology first, Duration replyTimeout, UnaryOperator<FleetOptions> options)
            throws IOException {
        super(folder, first);
        listener = RedisListener.start(
                openSource(),
                new RedisListenerOptions(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                2,
                                options.apply(options(replyTimeout)))
                        .withRerouteTtl(FALLBACK_TTL));
        closeLater(listener::close);
        attach(listener.router(), listener.address().getPort());
    }

    private TestServer(Path folder, String document, List<Integer> ports) throws IOException {
        super(folder, Topology.of(RingRule.NATIVE, nodes(ports)));
        server = RouterServer.start(ServerDocument.parse(document, folder.resolve("server.yaml")));
        listener = server.clusters().get(0).listener();
        closeLater(server::close);
        attach(listener.router(), listener.address().getPort());
    }

    /** Starts a router for the servers at these ports, as nodes a, b, c and so on. */
    public static TestServer of(Path folder, List<Integer> ports) throws IOException {
        return new TestServer(folder, ring(nodes(ports)), Duration.ofSeconds(5), UnaryOperator.identity());
    }

    /** Starts new Redis servers and a router for them. */
    public static TestServer ofServers(Path folder, int count) throws IOException, InterruptedException {
        return onNewServers(count, ports -> of(folder, ports));
    }

    /** Starts a router for these nodes, at epoch 7. */
    public static TestServer ofNodes(Path folder, List<Node> nodes) throws IOException {
        return ofNodes(folder, nodes, UnaryOperator.identity());
    }

    public static TestServer ofNodes(Path folder, List<Node> nodes, UnaryOperator<FleetOptions> options)
            throws IOException {
        return new TestServer(folder, ring(nodes).withEpoch(7), Duration.ofSeconds(1), options);
    }

    /** Starts one cluster of two new servers, with these extra fields in its server document entry. */
    static TestServer ofFields(Path folder, String fields) throws IOException, InterruptedException {
        return ofDocument(
                folder,
                "clockwise: 1\nadmin: off\nthreads: 2\nclusters:\n"
                        + "  - { name: site, listen: 127.0.0.1:0, topology: topology.yaml" + fields + " }\n");
    }

    /** Starts the clusters of a server document, which can refer to two new servers as topology.yaml. */
    static TestServer ofDocument(Path folder, String document) throws IOException, InterruptedException {
        return onNewServers(2, ports -> ofDocument(folder, document, ports));
    }

    static TestServer ofDocument(Path folder, String document, List<Integer> ports) throws IOException {
        return new TestServer(folder, document, ports);
    }

    RouterServer server() {
        return requireNonNull(server, "only a fleet that started from a document has a server");
    }

    /** The listener of the first cluster. */
    public RedisListener listener() {
        return listener;
    }

    long count(RejectionReason refusal) {
        return listener.rejections().count(refusal);
    }

    /** Returns the admin server, starting it on first use. */
    public AdminServer admin() {
        if (admin == null) {
            try {
                admin = AdminServer.start(AdminOptions.loopback(0), AdminContext.of(List.of(listener), "9.8.7"), false);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            closeLater(admin::close);
        }
        return admin;
    }

    public HttpResponse<String> get(String target) throws IOException, InterruptedException {
        return send("GET", target);
    }

    public HttpResponse<String> send(String method, String target) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(admin().url() + target))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(WAIT_TIMEOUT)
                .build();
        if (http == null) {
            http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        }
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    public JsonNode json(String target) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(get(target).body());
    }
}
