package dev.clockwise.server.admin;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.clockwise.server.ListenRefusal;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.server.page.LessonRedis;
import dev.clockwise.server.page.PageFiles;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers operators over HTTP, and serves the page. It changes nothing in the router or its nodes. Each connection has a thread of its own, so a slow
 * reader delays nobody. Operators and the page have a {@link Lane} each, so neither waits for the other. Safe for any thread.
 */
public final class Admin implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Admin.class);

    /** So many answers for operators are made at a time. */
    private static final int AT_ONCE = 2;

    /** So many connections are served at a time: a thread waits for what each asks, and until it takes the answer. */
    private static final int CONNECTIONS = 64;

    /** So many requests of the page may wait. A browser sends six at a time. */
    private static final int PAGE_REQUESTS = 16;

    /** So many runs may wait for the lesson's Redis. */
    private static final int RUNS = 8;

    /** The only path that takes a POST. */
    private static final String RUN = "/page/run";

    private static final int BACKLOG = 16;

    private static final Pattern TAKES_GZIP = Pattern.compile("\\bgzip(,|$)");

    // The JDK's server reads these once, when its first class is loaded.
    static {
        configure("sun.net.httpserver.nodelay", "true"); // small answers would wait 40 ms
        configure("sun.net.httpserver.maxReqTime", "5"); // seconds until a request is there, in all
        configure("sun.net.httpserver.maxRspTime", "30"); // seconds until its answer is taken
        configure("sun.net.httpserver.idleInterval", "30");
        configure("sun.net.httpserver.maxIdleConnections", "16");
        configure("sun.net.httpserver.drainAmount", "0"); // bodies are not read
        configure("jdk.httpserver.maxConnections", Integer.toString(CONNECTIONS));
    }

    private final Map<String, Page> pages = new TreeMap<>();

    /** The page's files. They hold no secret and need no token, because a browser's address bar cannot send one. */
    private final Map<String, Answer> files = new TreeMap<>();

    private final LessonRedis lessonRedis = new LessonRedis();
    private final Gate gate;
    private final HttpServer server;
    private final ExecutorService threads = new ThreadPoolExecutor(
            0, CONNECTIONS, 30, SECONDS, new SynchronousQueue<>(), new DefaultThreadFactory("clockwise-admin", true));
    private final ScheduledExecutorService looks =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("clockwise-admin-files", true));
    private final RouterMetrics metrics;
    private final String scheme;

    private Admin(AdminOptions options, Served served, boolean mayStartRedis) throws IOException {
        TlsFiles tls = options.tls();
        scheme = tls == null ? "http" : "https";
        gate = new Gate(options.token());
        server = bound(options.address(), tls);
        metrics = new RouterMetrics(served);
        addOperators(served);
        addPage(served, options.token() != null, mayStartRedis);
        server.setExecutor(threads);
        var unused = server.createContext("/", this::serve);
        server.start();
        if (tls != null) {
            ScheduledFuture<?> unusedLooks = looks.scheduleWithFixedDelay(
                    tls::refresh, TlsFiles.SECONDS_BETWEEN_LOOKS, TlsFiles.SECONDS_BETWEEN_LOOKS, SECONDS);
        }
    }

    private void addOperators(Served served) {
        Lane lane = new Lane(AT_ONCE, CONNECTIONS);
        pages.put("/health", lane.of(new HealthPage(served)));
        pages.put("/ready", lane.of(new ReadyPage(served)));
        pages.put(
                "/metrics", lane.of(query -> Answer.text("text/plain; version=0.0.4; charset=utf-8", metrics.text())));
        pages.put("/explain", lane.of(new ExplainPage(served)));
        pages.put("/topology", lane.of(new TopologyPage(served)));
    }

    private void addPage(Served served, boolean token, boolean mayStartRedis) {
        files.put(
                "/",
                Answer.text(PageFiles.type("index.html"), PageFiles.index(token, mayStartRedis))
                        .withGzip());
        for (String name : PageFiles.names()) {
            files.put(
                    "/page/" + name,
                    Answer.text(PageFiles.type(name), PageFiles.read(name)).withGzip());
        }
        Lane lane = new Lane(1, PAGE_REQUESTS);
        Map<String, Page> facts = Map.of(
                "/page/keys",
                LessonPages::keys,
                "/page/frame",
                LessonPages::frame,
                "/page/modulo",
                LessonPages::modulo,
                "/page/count",
                LessonPages::count,
                "/page/walk",
                LessonPages::walk,
                "/page/load",
                new LoadPage(served));
        facts.forEach((path, page) ->
                pages.put(path, lane.of(query -> page.answer(query).withGzip())));
        if (mayStartRedis) {
            pages.put(RUN, new Lane(1, RUNS).of(query -> LessonPages.run(query, lessonRedis).withGzip()));
        }
    }

    /**
     * Starts; it listens when this returns.
     *
     * @throws IOException if it cannot listen where it should, or has no certificate
     */
    public static Admin start(AdminOptions options, Served served) throws IOException {
        return start(options, served, false);
    }

    /**
     * The same, with a choice about the lesson.
     *
     * @param mayStartRedis whether the lesson has its two scenes with real commands; they start a {@link LessonRedis}
     */
    public static Admin start(AdminOptions options, Served served, boolean mayStartRedis) throws IOException {
        return new Admin(options, served, mayStartRedis);
    }

    private static void configure(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    private static HttpServer bound(InetSocketAddress address, @Nullable TlsFiles tls) throws IOException {
        try {
            if (tls == null) {
                return HttpServer.create(address, BACKLOG);
            }
            HttpsServer server = HttpsServer.create(address, BACKLOG);
            server.setHttpsConfigurator(new HttpsConfigurator(tls.context()) {
                @Override
                public void configure(HttpsParameters parameters) {
                    SSLParameters modern = getSSLContext().getDefaultSSLParameters();
                    modern.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
                    parameters.setSSLParameters(modern);
                }
            });
            return server;
        } catch (IOException e) {
            throw new IOException("the admin " + new ListenRefusal(address, e), e);
        }
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Answer answer;
            try {
                answer = answer(exchange);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                answer = Answer.error(503, "it is about to end");
            } catch (BadQueryException e) {
                answer = Answer.error(400, String.valueOf(e.getMessage()));
            } catch (RuntimeException e) {
                LOG.error("a fault of the admin at {}", exchange.getRequestURI().getPath(), e);
                answer = Answer.error(500, "a fault of the admin, which its log tells");
            }
            send(exchange, answer);
        }
    }

    private Answer answer(HttpExchange exchange) throws InterruptedException {
        String query = exchange.getRequestURI().getRawQuery();
        String path = exchange.getRequestURI().getPath();
        Answer file = files.get(path);
        Page page = pages.get(path);
        List<String> methods = page != null && path.equals(RUN) ? List.of("POST") : List.of("GET", "HEAD");
        Answer refusal = gate.refuse(exchange, file != null, methods);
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

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        Headers asked = exchange.getRequestHeaders();
        Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", answer.type());
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Content-Security-Policy", PageFiles.POLICY);
        answer.headers().forEach(headers::set);
        if (asked.containsKey("Content-Length") || asked.containsKey("Transfer-Encoding")) {
            headers.set("Connection", "close"); // its body stays unread
        }
        byte[] body = answer.body();
        byte[] gzip = answer.gzip();
        if (gzip != null
                && TAKES_GZIP
                        .matcher(String.valueOf(asked.getFirst("Accept-Encoding")))
                        .find()) {
            headers.set("Content-Encoding", "gzip");
            body = gzip;
        }
        if (exchange.getRequestMethod().equals("HEAD")) {
            headers.set("Content-Length", Integer.toString(body.length));
            exchange.sendResponseHeaders(answer.status(), -1);
        } else {
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    /** Where it listens, as the beginning of what to ask: {@code http://127.0.0.1:7070}. */
    public String url() {
        String host = address().getAddress().getHostAddress();
        return scheme + "://" + (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":"
                + address().getPort();
    }

    /** Where a browser on this machine finds the page. */
    public String pageUrl() {
        boolean everywhere = address().getAddress().isAnyLocalAddress();
        return (everywhere ? scheme + "://localhost:" + address().getPort() : url()) + "/";
    }

    /** Closes at once. */
    @Override
    public void close() {
        server.stop(0);
        var unused = threads.shutdownNow();
        var unusedLooks = looks.shutdownNow();
        lessonRedis.close();
    }
}
