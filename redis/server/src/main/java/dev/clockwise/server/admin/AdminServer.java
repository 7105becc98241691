package dev.clockwise.server.admin;

import dev.clockwise.router.internal.io.BackgroundTasks;
import dev.clockwise.router.internal.monitor.HealthMonitor;
import dev.clockwise.server.OpenFileLimits;
import dev.clockwise.server.admin.http.AdminAccessControl;
import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.BadQueryException;
import dev.clockwise.server.admin.http.HttpListener;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.http.RequestLimiter;
import dev.clockwise.server.admin.metrics.RouterMetrics;
import dev.clockwise.server.admin.status.FleetCollector;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.server.page.LessonRedis;
import dev.clockwise.server.page.PageFiles;
import dev.clockwise.topology.internal.secret.Reloadable;
import dev.clockwise.topology.internal.text.HostAndPort;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The read-only admin HTTP server: health checks, metrics, diagnostics and the web UI. The API and the UI have separate
 * concurrency limits ({@link RequestLimiter}), so neither can delay the other. Thread-safe.
 */
public final class AdminServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

    private static final int MAX_CONCURRENT_API_REQUESTS = 2;

    /** Maximum number of pending web UI requests. One browser sends up to six at a time. */
    private static final int MAX_PENDING_UI_REQUESTS = 16;

    /** Maximum number of pending requests for the tutorial's Redis server. */
    private static final int MAX_PENDING_TUTORIAL_RUNS = 8;

    /**
     * Maximum number of pending requests to preview a node change. Previews can be slow, so they have their own
     * limiter.
     */
    private static final int MAX_PENDING_PLANS = 4;

    /** The path that runs the tutorial's Redis commands. It is the only path that accepts POST. */
    private static final String TUTORIAL_RUN_PATH = "/page/run";

    /**
     * Maps the liveness and readiness probe paths to the endpoints whose status they report. Probes need no token, so
     * they return no details or fleet names.
     */
    private static final Map<String, String> PROBES = Map.of("/livez", "/health", "/readyz", "/ready");

    private static final Pattern ACCEPTS_GZIP = Pattern.compile("\\bgzip(,|$)");

    private final Map<String, AdminEndpoint> endpoints = new TreeMap<>();

    /**
     * The UI's static files. They contain no secrets and need no token, which a browser could not send on navigation.
     */
    private final Map<String, AdminResponse> staticFiles = new TreeMap<>();

    private final LessonRedis lessonRedis = new LessonRedis();
    private final AdminAccessControl accessControl;
    private final int maxConnections = OpenFileLimits.maxAdminConnections();
    private final HttpListener listener;
    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("clockwise-admin-files", true));
    private final RouterMetrics metrics;
    private final Map<String, FleetCollector> collectors = new HashMap<>();
    private final List<HealthMonitor> monitors;
    private final boolean tutorialIsHomePage;
    private final String scheme;

    private AdminServer(AdminOptions options, AdminContext context, boolean mayStartRedis) throws IOException {
        TlsFiles tls = options.tls();
        scheme = tls == null ? "http" : "https";
        accessControl = new AdminAccessControl(options.token());
        metrics = new RouterMetrics(context.version(), context.clusters(), collectors);
        context.clusters().forEach(cluster -> collectors.put(cluster.name(), new FleetCollector(cluster)));
        monitors = context.clusters().stream().map(ServedCluster::monitor).toList();
        tutorialIsHomePage = mayStartRedis;
        registerApiEndpoints(context);
        registerUiEndpoints(context, options.token() != null, mayStartRedis);
        listener = new HttpListener(options, maxConnections, this::handle);
        monitors.forEach(HealthMonitor::start);
        var unusedTicks = BackgroundTasks.repeat(
                scheduler, Duration.ofSeconds(1), () -> collectors.values().forEach(FleetCollector::tick));
        if (tls != null) {
            addSecretFile(tls.files());
        }
    }

    /** Includes a reloaded file in the health and metrics of every fleet. */
    public void addSecretFile(Reloadable<?> file) {
        monitors.forEach(monitor -> monitor.addSecretFile(file));
    }

    /** Replaces the accepted tokens. This never changes whether a token is required. */
    public void setTokens(List<String> tokens) {
        accessControl.setTokens(tokens);
    }

    private void registerApiEndpoints(AdminContext context) {
        RequestLimiter limiter = new RequestLimiter(MAX_CONCURRENT_API_REQUESTS, maxConnections);
        endpoints.put("/health", limiter.limit(new HealthEndpoint(context)));
        endpoints.put("/ready", limiter.limit(new ReadyEndpoint(context)));
        endpoints.put(
                "/metrics",
                limiter.limit(
                        query -> AdminResponse.text("text/plain; version=0.0.4; charset=utf-8", metrics.scrape())));
        PROBES.forEach((probe, detailedPath) -> {
            AdminEndpoint endpoint = Objects.requireNonNull(endpoints.get(detailedPath));
            endpoints.put(probe, query -> {
                int status;
                try {
                    status = endpoint.handle(
                                    detailedPath.equals("/ready")
                                            ? query.withOnly("cluster")
                                            : QueryParameters.parse(""))
                            .status();
                } catch (BadQueryException e) {
                    return AdminResponse.json(400, new ProbeJson(false));
                }
                return AdminResponse.json(status, new ProbeJson(status == 200));
            });
        });
        endpoints.put("/explain", limiter.limit(new ExplainEndpoint(context, true)));
        endpoints.put("/hot", limiter.limit(new HotKeysEndpoint(context)));
        endpoints.put("/topology", limiter.limit(new TopologyEndpoint(context)));
        // /status may wait for nodes, so it has its own limiter to avoid delaying the probes.
        endpoints.put(
                "/status",
                new RequestLimiter(MAX_CONCURRENT_API_REQUESTS, maxConnections / 2)
                        .limit(new StatusEndpoint(context, collectors)));
    }

    private void registerUiEndpoints(AdminContext context, boolean requiresToken, boolean mayStartRedis) {
        AdminResponse tutorialPage = AdminResponse.text(
                        PageFiles.mediaType("index.html"), PageFiles.tutorialHtml(requiresToken, mayStartRedis))
                .withGzip();
        AdminResponse fleetPage = AdminResponse.text(
                        PageFiles.mediaType("index.html"), PageFiles.fleetHtml(requiresToken))
                .withGzip();
        staticFiles.put("/", mayStartRedis ? tutorialPage : fleetPage);
        staticFiles.put("/lesson", tutorialPage);
        staticFiles.put("/fleet", fleetPage);
        for (String name : PageFiles.names()) {
            staticFiles.put(
                    "/page/" + name,
                    AdminResponse.text(PageFiles.mediaType(name), PageFiles.read(name))
                            .withGzip());
        }
        RequestLimiter limiter = new RequestLimiter(1, Math.min(MAX_PENDING_UI_REQUESTS, maxConnections / 2));
        Map<String, AdminEndpoint> uiEndpoints = Map.ofEntries(
                Map.entry("/page/keys", LessonEndpoints::keys),
                Map.entry("/page/frame", LessonEndpoints::frame),
                Map.entry("/page/modulo", LessonEndpoints::modulo),
                Map.entry("/page/owners", LessonEndpoints::owners),
                Map.entry("/page/replicas", LessonEndpoints::replicas),
                Map.entry("/page/count", LessonEndpoints::count),
                Map.entry("/page/hotkey", LessonEndpoints::hotKey),
                Map.entry("/page/java", LessonEndpoints::javaExample),
                Map.entry("/page/walk", LessonEndpoints::walk),
                Map.entry("/page/explain", new ExplainEndpoint(context, false)),
                Map.entry("/page/load", new LoadEndpoint(context)));
        uiEndpoints.forEach((path, endpoint) -> endpoints.put(
                path, limiter.limit(query -> endpoint.handle(query).withGzip())));
        AdminEndpoint fleet = new FleetEndpoint(context, collectors);
        endpoints.put("/page/fleet", limiter.limit(query -> fleet.handle(query).withGzip()));
        AdminEndpoint whatIf = new WhatIfEndpoint(context, collectors, mayStartRedis);
        endpoints.put(
                "/page/whatif",
                new RequestLimiter(1, Math.min(MAX_PENDING_PLANS, maxConnections / 8 + 1))
                        .limit(query -> whatIf.handle(query).withGzip()));
        if (mayStartRedis) {
            endpoints.put(
                    TUTORIAL_RUN_PATH,
                    new RequestLimiter(1, Math.min(MAX_PENDING_TUTORIAL_RUNS, maxConnections / 4))
                            .limit(query ->
                                    LessonEndpoints.run(query, lessonRedis).withGzip()));
        }
    }

    /**
     * Starts the server. The port is bound when this method returns.
     *
     * @param mayStartRedis whether the tutorial may start a {@link LessonRedis} to run real commands; if so, the
     *     tutorial is also the home page
     * @throws IOException if the address cannot be bound or the certificate cannot be loaded
     */
    public static AdminServer start(AdminOptions options, AdminContext context, boolean mayStartRedis)
            throws IOException {
        return new AdminServer(options, context, mayStartRedis);
    }

    private FullHttpResponse handle(HttpRequest request) {
        AdminResponse response;
        try {
            response = request.decoderResult().isSuccess()
                    ? dispatch(request)
                    : malformedRequest(request.decoderResult().cause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            response = AdminResponse.error(503, "the server is shutting down");
        } catch (URISyntaxException e) {
            response = malformedRequest(e);
        } catch (BadQueryException e) {
            response = AdminResponse.error(400, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("admin request to {} failed", new QueryStringDecoder(request.uri()).rawPath(), e);
            response = AdminResponse.error(500, "internal error: see the router's log");
        }
        return toHttpResponse(request, response);
    }

    private static AdminResponse malformedRequest(Throwable cause) {
        AdminResponse response = cause instanceof TooLongHttpLineException
                ? AdminResponse.error(
                        414,
                        "the request line must have at most " + HttpListener.MAX_REQUEST_LINE_BYTES + " characters")
                : AdminResponse.error(
                        400,
                        "the request must be valid HTTP, with at most " + HttpListener.MAX_HEADER_BYTES
                                + " bytes of headers");
        return response.withHeader("Connection", "close");
    }

    private AdminResponse dispatch(HttpRequest request) throws InterruptedException, URISyntaxException {
        URI target = new URI(request.uri());
        String query = target.getRawQuery();
        String path = Objects.requireNonNullElse(target.getPath(), "");
        // A page loads its files by relative URLs, so it cannot be served under a trailing slash.
        AdminResponse file = path.equals("/lesson/") || path.equals("/fleet/")
                ? AdminResponse.redirect(
                        ".." + path.substring(0, path.length() - 1) + (query == null ? "" : "?" + query))
                : staticFiles.get(path);
        AdminEndpoint endpoint = endpoints.get(path);
        List<String> methods =
                endpoint != null && path.equals(TUTORIAL_RUN_PATH) ? List.of("POST") : List.of("GET", "HEAD");
        AdminResponse rejection = accessControl.check(request, file != null || PROBES.containsKey(path), methods);
        if (rejection != null) {
            return rejection;
        }
        if (file != null) {
            return file;
        }
        if (endpoint == null) {
            return AdminResponse.error(404, "unknown path: use one of /, " + String.join(", ", endpoints.keySet()));
        }
        return endpoint.handle(QueryParameters.parse(query == null ? "" : query));
    }

    private static FullHttpResponse toHttpResponse(HttpRequest request, AdminResponse response) {
        HttpHeaders requestHeaders = request.headers();
        HttpHeaders headers = new DefaultHttpHeaders();
        headers.set("Content-Type", response.contentType());
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Content-Security-Policy", PageFiles.CONTENT_SECURITY_POLICY);
        response.headers().forEach(headers::set);
        boolean hasBody = requestHeaders.contains("Content-Length") || requestHeaders.contains("Transfer-Encoding");
        if (hasBody
                || !HttpUtil.isKeepAlive(request)
                || !request.protocolVersion().isKeepAliveDefault()) {
            headers.set("Connection", "close");
        }
        byte[] body = response.body();
        byte[] gzip = response.gzip();
        if (gzip != null
                && ACCEPTS_GZIP
                        .matcher(String.valueOf(requestHeaders.get("Accept-Encoding")))
                        .find()) {
            headers.set("Content-Encoding", "gzip");
            body = gzip;
        }
        headers.setInt("Content-Length", body.length);
        return new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(response.status()),
                request.method().equals(HttpMethod.HEAD) ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body),
                headers,
                EmptyHttpHeaders.INSTANCE);
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return listener.address();
    }

    /** Returns the base URL, such as {@code http://127.0.0.1:7070}. */
    public String url() {

        return scheme + "://" + HostAndPort.of(address());
    }

    /** Returns whether the home page is the tutorial rather than the fleet view. */
    public boolean isTutorialHomePage() {
        return tutorialIsHomePage;
    }

    /** Returns the URL of the web UI for a browser on this machine. */
    public String pageUrl() {
        boolean isWildcard = address().getAddress().isAnyLocalAddress();
        return (isWildcard ? scheme + "://localhost:" + address().getPort() : url()) + "/";
    }

    /** Closes immediately, without waiting for pending requests. */
    @Override
    public void close() {
        listener.close();
        var unusedTasks = scheduler.shutdownNow();
        collectors.values().forEach(FleetCollector::close);
        monitors.forEach(HealthMonitor::stop);
        lessonRedis.close();
    }

    /** The reply to a probe, which reveals nothing else because it needs no token. */
    private record ProbeJson(boolean ok) {}
}
