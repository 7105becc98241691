package dev.clockwise.cli.load;

import dev.clockwise.cli.options.RouterRegistration;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.server.admin.status.RouterLoad;
import dev.clockwise.server.json.Json;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.tls.PemPair;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --admin} option and related options. Locates and queries the routers' admin HTTP endpoints. */
public final class AdminOption {

    private static final String DEFAULT_URL = "http://127.0.0.1:7070";
    private static final String TOKEN_VARIABLE = "CLOCKWISE_ADMIN_TOKEN";
    private static final int TIMEOUT_MILLIS = 5000;
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    @Option(
            names = "--admin",
            paramLabel = "URL",
            split = ",",
            description = "Admin URL of each router, such as " + DEFAULT_URL + " (default: a local clockwise up). Set "
                    + TOKEN_VARIABLE + " if the routers require a token.")
    private @Nullable List<String> adminUrls;

    @Option(
            names = "--admin-ca",
            paramLabel = "FILE",
            description = "CA certificates (PEM) for verifying https:// admin URLs.")
    private @Nullable Path caFile;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description =
                    "The fleet to query if the routers serve several, as named under \"clusters\" in the server document.")
    private @Nullable String cluster;

    private @Nullable List<String> loadUrls;

    private record ErrorReply(@Nullable String error) {}

    /** Returns whether {@code --admin} was specified. */
    public boolean isGiven() {
        return adminUrls != null;
    }

    /**
     * Returns the admin URLs from {@code --admin}. Defaults to the URLs of all local routers, or to {@code DEFAULT_URL}
     * if none is found.
     */
    public List<String> urls() {
        List<String> urls = adminUrls != null
                ? adminUrls
                : RouterRegistration.findAdminUrls().stream()
                        .flatMap(List::stream)
                        .toList();
        return urls.isEmpty()
                ? List.of(DEFAULT_URL)
                : urls.stream().map(AdminOption::normalizeUrl).distinct().toList();
    }

    /** Fetches the load from each router. The order is the same on every call. */
    public List<RouterLoad> fetchLoad() {
        if (loadUrls == null) {
            loadUrls = urls();
            if (adminUrls == null && RouterRegistration.findAdminUrls().size() > 1) {
                if (!loadUrls.contains(DEFAULT_URL)) {
                    throw new CliException("the local routers serve different topologies ("
                            + Formatting.list(loadUrls, 5) + "): select one with --admin");
                }
                loadUrls = List.of(DEFAULT_URL);
            }
        }
        return loadUrls.stream()
                .map(adminUrl -> get(adminUrl, "/hot?limit=100", body -> readLoad(adminUrl, body)))
                .toList();
    }

    private static RouterLoad readLoad(String adminUrl, String body) {
        RouterLoad load = Json.read(body, RouterLoad.class);
        if (!load.detect()) {
            throw new CliException("hot key detection is disabled on " + adminUrl
                    + ": remove \"detect: false\" from its server document");
        }
        return load;
    }

    private static String normalizeUrl(String argument) {
        String url = (argument.contains("://") ? argument : "http://" + argument).replaceFirst("/+$", "");
        if (!url.matches("https?://([A-Za-z0-9.-]+|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?(/[\\w./-]*)?")) {
            throw new CliException(
                    "--admin must be a URL without credentials or a query string, such as " + DEFAULT_URL);
        }
        return url;
    }

    /** Sends a GET request to an admin endpoint. {@code reader} binds the JSON of a successful response. */
    public <T> T get(String adminUrl, String path, Function<String, T> reader) {
        try {
            HttpURLConnection connection = open(adminUrl, path);
            int status = connection.getResponseCode();
            if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
                throw new CliException(
                        adminUrl + " requires a valid admin token: set the environment variable " + TOKEN_VARIABLE);
            }
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                String body = in == null ? "" : new String(in.readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.UTF_8);
                return parseResponse(adminUrl, status, body, reader);
            }
        } catch (SSLException e) {
            throw new CliException(
                    "TLS connection to " + adminUrl + " failed (" + e.getMessage()
                            + "): check the URL, and specify the CA certificate with --admin-ca",
                    e);
        } catch (IOException e) {
            String remedy = e instanceof SocketTimeoutException
                    ? "the router may be overloaded, paused or unreachable, so check its machine and the network"
                    : "start clockwise up, or specify a router with --admin";
            throw new CliException("could not query " + adminUrl + " (" + e.getMessage() + "): " + remedy, e);
        }
    }

    private static <T> T parseResponse(String adminUrl, int status, String body, Function<String, T> reader) {
        try {
            if (status != HttpURLConnection.HTTP_OK) {
                String error = Json.read(body, ErrorReply.class).error();
                if (error == null) {
                    throw new IllegalArgumentException("the response has no error field");
                }
                if (status == HttpURLConnection.HTTP_NOT_FOUND) {
                    throw new CliException(
                            adminUrl
                                    + " does not have the endpoint that this command uses: check the URL, or upgrade that router");
                }
                throw new CliException(adminUrl + " returned status " + status + ": "
                        + Formatting.abbreviateMessage(error, 300).replace("cluster=NAME", "--cluster NAME"));
            }
            return reader.apply(body);
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    "unexpected response from " + adminUrl + " (status " + status
                            + "): check that this is a router's admin port",
                    e);
        }
    }

    private HttpURLConnection open(String adminUrl, String path) throws IOException {
        URI uri = URI.create(adminUrl
                + path
                + (cluster == null
                        ? ""
                        : (path.contains("?") ? "&" : "?") + "cluster="
                                + URLEncoder.encode(cluster, StandardCharsets.UTF_8)));
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setInstanceFollowRedirects(false);
        if (caFile != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(socketFactoryTrusting(caFile));
        }
        String token = System.getenv().getOrDefault(TOKEN_VARIABLE, "").strip();
        if (!token.isEmpty()) {
            if (!token.matches("[!-~]+")) {
                throw new CliException(TOKEN_VARIABLE
                        + " must contain only visible ASCII characters: copy admin.token from the server document");
            }
            if (!adminUrl.matches("https://.*|http://(localhost|127(\\.[0-9]+){3}|\\[::1])([:/].*)?")) {
                throw new CliException(
                        "cannot send the admin token to the remote host " + adminUrl + " without TLS: use https://");
            }
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        return connection;
    }

    private static SSLSocketFactory socketFactoryTrusting(Path file) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate : PemPair.parseCertificates(Files.readAllBytes(file))) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new CliException("could not load certificates from " + file + ": specify a readable PEM file", e);
        }
    }
}
