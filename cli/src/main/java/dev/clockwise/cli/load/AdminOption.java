package dev.clockwise.cli.load;

import dev.clockwise.cli.options.LocalUp;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.ForeignDocument;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.text.Wording;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.function.BiFunction;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --admin} and its companions: finds the admins of routers, and queries them. */
public final class AdminOption {

    private static final String LOCAL = "http://127.0.0.1:7070";
    private static final String TOKEN = "CLOCKWISE_ADMIN_TOKEN";
    private static final int PATIENCE_MILLIS = 5000;
    private static final int MOST_BYTES = 8 << 20;

    @Option(
            names = "--admin",
            paramLabel = "URL",
            split = ",",
            description = "The admin of a router, such as " + LOCAL
                    + "; name each router of the cluster (default: a local clockwise up). The variable " + TOKEN
                    + " holds their token.")
    private @Nullable List<String> admins;

    @Option(names = "--admin-ca", paramLabel = "FILE", description = "Trust admins by these certificates (PEM).")
    private @Nullable Path authorities;

    @Option(names = "--cluster", paramLabel = "NAME", description = "Which cluster, if the routers serve several.")
    private @Nullable String cluster;

    private @Nullable List<String> loadUrls;

    /** Whether a router was named. */
    public boolean isGiven() {
        return admins != null;
    }

    /** Returns the admins that were named, or else those of all local routers. */
    public List<String> urls() {
        List<String> urls = admins != null
                ? admins
                : LocalUp.findAdmins().stream().flatMap(List::stream).toList();
        return urls.isEmpty()
                ? List.of(LOCAL)
                : urls.stream().map(AdminOption::url).distinct().toList();
    }

    /** Returns the load at each router of one topology, in the same order each time. */
    public List<RouterLoad> ask() {
        if (loadUrls == null) {
            loadUrls = urls();
            if (admins == null && LocalUp.findAdmins().size() > 1) {
                if (!loadUrls.contains(LOCAL)) {
                    throw new Fault("local routers serve different topologies (" + Wording.list(loadUrls, 5)
                            + "): name one with --admin");
                }
                loadUrls = List.of(LOCAL);
            }
        }
        return loadUrls.stream()
                .map(admin -> get(admin, "/hot?limit=100", (answer, body) -> readLoad(admin, answer)))
                .toList();
    }

    private static RouterLoad readLoad(String admin, Mapping answer) {
        if (!answer.require("the answer", "detect").truth("detect")) {
            throw new Fault(admin + " does not look for hot keys: remove detect: false from its server document");
        }
        return RouterLoad.of(answer);
    }

    private static String url(String given) {
        String url = (given.contains("://") ? given : "http://" + given).replaceFirst("/+$", "");
        if (!url.matches("https?://([A-Za-z0-9.-]+|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?(/[\\w./-]*)?")) {
            throw new Fault("--admin must be a URL without a login or a query: write it as " + LOCAL);
        }
        return url;
    }

    /** Queries one admin. The reader gets the answer, parsed and as text. */
    public <T> T get(String admin, String path, BiFunction<Mapping, String, T> reader) {
        try {
            HttpURLConnection connection = open(admin, path);
            int status = connection.getResponseCode();
            if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
                throw new Fault(admin + " needs its token: put the right one into the variable " + TOKEN);
            }
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                String body = in == null ? "" : new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8);
                return read(admin, status, body, reader);
            }
        } catch (SSLException e) {
            throw new Fault(
                    "could not speak TLS with " + admin + " (" + e.getMessage()
                            + "): check the URL, and name its authority by --admin-ca",
                    e);
        } catch (IOException e) {
            throw new Fault(
                    "could not ask " + admin + " (" + e.getMessage()
                            + "): start clockwise up, or name a router by --admin",
                    e);
        }
    }

    private static <T> T read(String admin, int status, String body, BiFunction<Mapping, String, T> reader) {
        try {
            Mapping answer =
                    ForeignDocument.parse(body, admin, DocumentFormat.JSON).mapping("the answer");
            if (status != HttpURLConnection.HTTP_OK) {
                String error = answer.require("the answer", "error").text("error");
                if (status == HttpURLConnection.HTTP_NOT_FOUND) {
                    throw new Fault(admin + " lacks the route of this verb: check the URL, or upgrade that router");
                }
                throw new Fault(admin + " answered " + status + ": "
                        + Wording.message(error, 300).replace("cluster=NAME", "--cluster NAME"));
            }
            return reader.apply(answer, body);
        } catch (DocumentException | DateTimeParseException | NumberFormatException e) {
            throw new Fault(
                    admin + " did not answer as a router does (status " + status + "): name the admin's port", e);
        }
    }

    private HttpURLConnection open(String admin, String path) throws IOException {
        URI uri = URI.create(admin
                + path
                + (cluster == null
                        ? ""
                        : (path.contains("?") ? "&" : "?") + "cluster="
                                + URLEncoder.encode(cluster, StandardCharsets.UTF_8)));
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(PATIENCE_MILLIS);
        connection.setReadTimeout(PATIENCE_MILLIS);
        connection.setInstanceFollowRedirects(false);
        if (authorities != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(trusting(authorities));
        }
        String token = System.getenv().getOrDefault(TOKEN, "").strip();
        if (!token.isEmpty()) {
            if (!token.matches("[!-~]+")) {
                throw new Fault(TOKEN + " must be visible ASCII: copy admin.token of the server document");
            }
            if (!admin.matches("https://.*|http://(localhost|127(\\.[0-9]+){3}|\\[::1])([:/].*)?")) {
                throw new Fault("the token must not leave this machine without TLS (was " + admin + "): use https://");
            }
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        return connection;
    }

    private static SSLSocketFactory trusting(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("ca-" + store.size(), each);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new Fault(file + " holds no certificates: name a file in PEM that this user may read", e);
        }
    }
}
