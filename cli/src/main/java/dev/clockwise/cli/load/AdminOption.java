package dev.clockwise.cli.load;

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
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --admin} and its companions: asks the admins of routers for {@code /hot}. */
public final class AdminOption {

    private static final String LOCAL = "http://127.0.0.1:7070";
    private static final String TOKEN = "CLOCKWISE_ADMIN_TOKEN";
    private static final int PATIENCE_MILLIS = 5000;
    private static final int MOST_BYTES = 8 << 20;

    @Option(
            names = "--admin",
            paramLabel = "URL",
            split = ",",
            description = "The admin of a router, such as " + LOCAL + "; name each router of the cluster. The variable "
                    + TOKEN + " holds their token.")
    private @Nullable List<String> admins;

    @Option(names = "--admin-ca", paramLabel = "FILE", description = "Trust admins by these certificates (PEM).")
    private @Nullable Path authorities;

    @Option(names = "--cluster", paramLabel = "NAME", description = "Which cluster, if the routers serve several.")
    private @Nullable String cluster;

    /** Whether a router was named. */
    public boolean isGiven() {
        return admins != null;
    }

    /** The answer of each router, in the same order each time. */
    public List<RouterLoad> ask() {
        List<String> urls = (admins == null ? List.of(LOCAL) : admins)
                .stream().map(AdminOption::url).distinct().toList();
        return urls.stream().map(this::ask).toList();
    }

    private static String url(String given) {
        String url = (given.contains("://") ? given : "http://" + given).replaceFirst("/+$", "");
        if (!url.matches("https?://([A-Za-z0-9.-]+|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?(/[\\w./-]*)?")) {
            throw new Fault("--admin must be a URL without a login or a query: write it as " + LOCAL);
        }
        return url;
    }

    private RouterLoad ask(String admin) {
        try {
            HttpURLConnection connection = open(admin);
            int status = connection.getResponseCode();
            if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
                throw new Fault(admin + " needs its token: put the right one into the variable " + TOKEN);
            }
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                String body = in == null ? "" : new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8);
                return read(admin, status, body);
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

    private static RouterLoad read(String admin, int status, String body) {
        try {
            Mapping answer =
                    ForeignDocument.parse(body, admin, DocumentFormat.JSON).mapping("the answer");
            if (status != HttpURLConnection.HTTP_OK) {
                String error = answer.require("the answer", "error").text("error");
                throw new Fault(admin + " answered " + status + ": "
                        + Wording.message(error, 300).replace("cluster=NAME", "--cluster NAME"));
            }
            if (!answer.require("the answer", "detect").truth("detect")) {
                throw new Fault(admin + " does not look for hot keys: remove detect: false from its server document");
            }
            return RouterLoad.of(answer);
        } catch (DocumentException | DateTimeParseException | NumberFormatException e) {
            throw new Fault(
                    admin + " did not answer as a router does (status " + status + "): name the admin's port", e);
        }
    }

    private HttpURLConnection open(String admin) throws IOException {
        URI uri = URI.create(admin + "/hot?limit=100"
                + (cluster == null ? "" : "&cluster=" + URLEncoder.encode(cluster, StandardCharsets.UTF_8)));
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
