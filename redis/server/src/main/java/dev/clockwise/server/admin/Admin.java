package dev.clockwise.server.admin;

import dev.clockwise.router.node.BackgroundTasks;
import dev.clockwise.server.OpenFiles;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.server.health.HealthMonitor;
import dev.clockwise.server.page.LessonRedis;
import dev.clockwise.server.page.PageFiles;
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
import io.netty.util.NetUtil;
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
 * Answers operators over HTTP, and serves the page. It changes nothing in the router or its nodes.
 * Operators and the page have a {@link Lane} each, so neither waits for the other. Thread-safe.
 */
public final class Admin implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Admin.class);

    /** So many answers for operators are made at a time. */
    private static final int AT_ONCE = 2;

    /** So many requests of the page may wait. A browser sends six at a time. */
    private static final int PAGE_REQUESTS = 16;

    /** So many runs may wait for the lesson's Redis. */
    private static final int RUNS = 8;

    /** So many changes may wait to be planned. A plan can take long, so they have their own lane. */
    private static final int PLANS = 4;

    /** The only path that takes a POST. */
    private static final String RUN = "/page/run";

    /** Probes need no token, so they answer with a status and nothing else. */
    private static final Map<String, String> PROBES = Map.of("/livez", "/health", "/readyz", "/ready");

    private static final Pattern TAKES_GZIP = Pattern.compile("\\bgzip(,|$)");

    private final Map<String, Page> pages = new TreeMap<>();

    /** The page's files. They hold no secret and need no token, because a browser's address bar cannot send one. */
    private final Map<String, Answer> files = new TreeMap<>();

    private final LessonRedis lessonRedis = new LessonRedis();
    private final Gate gate;
    private final int connections = OpenFiles.forAdmin();
    private final HttpListener listener;
    private final ScheduledExecutorService looks =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("clockwise-admin-files", true));
    private final RouterMetrics metrics;
    private final Map<String, FleetWatch> watches = new HashMap<>();
    private final List<HealthMonitor> monitors;
    private final boolean lessonFirst;
    private final String scheme;

    private Admin(AdminOptions options, Served served, boolean mayStartRedis) throws IOException {
        TlsFiles tls = options.tls();
        scheme = tls == null ? "http" : "https";
        gate = new Gate(options.token());
        metrics = new RouterMetrics(served);
        served.clusters().forEach(cluster -> watches.put(cluster.name(), new FleetWatch(cluster)));
        monitors = served.clusters().stream().map(ServedCluster::monitor).toList();
        lessonFirst = mayStartRedis;
        addOperators(served);
        addPage(served, options.token() != null, mayStartRedis);
        listener = new HttpListener(options, connections, this::serve);
        monitors.forEach(HealthMonitor::start);
        var unusedTicks = BackgroundTasks.repeat(
                looks, Duration.ofSeconds(1), () -> watches.values().forEach(FleetWatch::tick));
        if (tls != null) {
            tls.watch(looks);
        }
    }

    private void addOperators(Served served) {
        Lane lane = new Lane(AT_ONCE, connections);
        pages.put("/health", lane.of(new HealthPage(served)));
        pages.put("/ready", lane.of(new ReadyPage(served)));
        pages.put(
                "/metrics", lane.of(query -> Answer.text("text/plain; version=0.0.4; charset=utf-8", metrics.text())));
        PROBES.forEach((probe, full) -> {
            Page page = Objects.requireNonNull(pages.get(full));
            pages.put(probe, query -> {
                int status;
                try {
                    status = page.answer(full.equals("/ready") ? query.only("cluster") : Query.parse(""))
                            .status();
                } catch (BadQueryException namesTheClusters) {
                    return Answer.json(400, document -> document.flag("ok", false));
                }
                return Answer.json(status, document -> document.flag("ok", status == 200));
            });
        });
        pages.put("/explain", lane.of(new ExplainPage(served, true)));
        pages.put("/hot", lane.of(new HotPage(served)));
        pages.put("/topology", lane.of(new TopologyPage(served)));
        // It may wait for nodes, and must not delay the probes.
        pages.put("/status", new Lane(AT_ONCE, connections / 2).of(new StatusPage(served, watches)));
    }

    private void addPage(Served served, boolean token, boolean mayStartRedis) {
        Answer lesson = Answer.text(PageFiles.type("index.html"), PageFiles.index(token, mayStartRedis))
                .withGzip();
        Answer view = Answer.text(PageFiles.type("index.html"), PageFiles.fleet(token))
                .withGzip();
        files.put("/", mayStartRedis ? lesson : view);
        files.put("/lesson", lesson);
        files.put("/fleet", view);
        for (String name : PageFiles.names()) {
            files.put(
                    "/page/" + name,
                    Answer.text(PageFiles.type(name), PageFiles.read(name)).withGzip());
        }
        Lane lane = new Lane(1, Math.min(PAGE_REQUESTS, connections / 2));
        Map<String, Page> facts = Map.of(
                "/page/keys",
                LessonPages::keys,
                "/page/frame",
                LessonPages::frame,
                "/page/modulo",
                LessonPages::modulo,
                "/page/owners",
                LessonPages::owners,
                "/page/replicas",
                LessonPages::replicas,
                "/page/count",
                LessonPages::count,
                "/page/walk",
                LessonPages::walk,
                "/page/explain",
                new ExplainPage(served, false),
                "/page/load",
                new LoadPage(served));
        facts.forEach((path, page) ->
                pages.put(path, lane.of(query -> page.answer(query).withGzip())));
        Page fleet = new FleetPage(served, watches);
        pages.put("/page/fleet", lane.of(query -> fleet.answer(query).withGzip()));
        Page whatIf = new WhatIfPage(served, mayStartRedis);
        pages.put(
                "/page/whatif",
                new Lane(1, Math.min(PLANS, connections / 8 + 1))
                        .of(query -> whatIf.answer(query).withGzip()));
        if (mayStartRedis) {
            pages.put(
                    RUN,
                    new Lane(1, Math.min(RUNS, connections / 4))
                            .of(query -> LessonPages.run(query, lessonRedis).withGzip()));
        }
    }

    /**
     * Starts; it listens when this returns.
     *
     * @param mayStartRedis whether the lesson has its two scenes with real commands; they start a {@link LessonRedis}. Then the page opens with the lesson
     * @throws IOException if it cannot listen where it should, or has no certificate
     */
    public static Admin start(AdminOptions options, Served served, boolean mayStartRedis) throws IOException {
        return new Admin(options, served, mayStartRedis);
    }

    private FullHttpResponse serve(HttpRequest request) {
        Answer answer;
        try {
            answer = request.decoderResult().isSuccess()
                    ? answer(request)
                    : unreadable(request.decoderResult().cause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            answer = Answer.error(503, "it is about to end");
        } catch (URISyntaxException e) {
            answer = unreadable(e);
        } catch (BadQueryException e) {
            answer = Answer.error(400, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("a fault of the admin at {}", new QueryStringDecoder(request.uri()).rawPath(), e);
            answer = Answer.error(500, "a fault of the admin, which its log explains");
        }
        return response(request, answer);
    }

    private static Answer unreadable(Throwable why) {
        Answer answer = why instanceof TooLongHttpLineException
                ? Answer.error(414, "what is asked for must have at most " + HttpListener.LONGEST_LINE + " characters")
                : Answer.error(
                        400,
                        "the request must be valid HTTP, with at most " + HttpListener.LONGEST_HEADERS
                                + " bytes of headers");
        return answer.with("Connection", "close");
    }

    private Answer answer(HttpRequest request) throws InterruptedException, URISyntaxException {
        URI target = new URI(request.uri());
        String query = target.getRawQuery();
        String path = Objects.requireNonNullElse(target.getPath(), "");
        Answer file = files.get(path);
        Page page = pages.get(path);
        List<String> methods = page != null && path.equals(RUN) ? List.of("POST") : List.of("GET", "HEAD");
        Answer refusal = gate.refuse(request, file != null || PROBES.containsKey(path), methods);
        if (refusal != null) {
            return refusal;
        }
        if (file != null) {
            return file;
        }
        if (page == null) {
            return Answer.error(404, "nothing is at this path: ask for one of /, " + String.join(", ", pages.keySet()));
        }
        return page.answer(Query.parse(query == null ? "" : query));
    }

    private static FullHttpResponse response(HttpRequest request, Answer answer) {
        HttpHeaders asked = request.headers();
        HttpHeaders headers = new DefaultHttpHeaders();
        headers.set("Content-Type", answer.type());
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Content-Security-Policy", PageFiles.POLICY);
        answer.headers().forEach(headers::set);
        boolean hasBody = asked.contains("Content-Length") || asked.contains("Transfer-Encoding");
        if (hasBody
                || !HttpUtil.isKeepAlive(request)
                || !request.protocolVersion().isKeepAliveDefault()) {
            headers.set("Connection", "close");
        }
        byte[] body = answer.body();
        byte[] gzip = answer.gzip();
        if (gzip != null
                && TAKES_GZIP
                        .matcher(String.valueOf(asked.get("Accept-Encoding")))
                        .find()) {
            headers.set("Content-Encoding", "gzip");
            body = gzip;
        }
        headers.setInt("Content-Length", body.length);
        return new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(answer.status()),
                request.method().equals(HttpMethod.HEAD) ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body),
                headers,
                EmptyHttpHeaders.INSTANCE);
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return listener.address();
    }

    /** Where it listens, as the beginning of what to ask: {@code http://127.0.0.1:7070}. */
    public String url() {
        String host = address().getAddress().getHostAddress();
        return scheme + "://" + NetUtil.toSocketAddressString(host, address().getPort());
    }

    /** Whether the page opens with the lesson. Else it opens with the fleet. */
    public boolean opensLesson() {
        return lessonFirst;
    }

    /** Where a browser on this machine finds the page. */
    public String pageUrl() {
        boolean everywhere = address().getAddress().isAnyLocalAddress();
        return (everywhere ? scheme + "://localhost:" + address().getPort() : url()) + "/";
    }

    /** Closes at once. */
    @Override
    public void close() {
        listener.close();
        var unusedLooks = looks.shutdownNow();
        watches.values().forEach(FleetWatch::close);
        monitors.forEach(HealthMonitor::stop);
        lessonRedis.close();
    }
}
