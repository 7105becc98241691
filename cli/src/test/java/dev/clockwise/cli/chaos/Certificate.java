package dev.clockwise.cli.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.cli.trial.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** One self-signed certificate for all machines, as PEM files and as a context for the test's own clients. */
record Certificate(Path certificate, Path key, SSLContext context) {
    private static final String PASSWORD = "password";

    static Certificate create(Path directory) throws Exception {
        Path file = directory.resolve("tls.p12");
        String addresses = IntStream.range(0, VirtualNetwork.MAX_ADDRESSES)
                .mapToObj(index -> "ip:" + VirtualNetwork.address(index))
                .collect(Collectors.joining(","));
        List<String> keytool = ChildProcess.withArguments(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-keystore",
                        "" + file),
                ("-J-XX:TieredStopAtLevel=1 -J-XX:-UsePerfData -genkeypair -alias tls -keyalg EC -dname O="
                                + directory.getFileName() + " -storepass " + PASSWORD + " -ext san=dns:*"
                                + Machine.DOMAIN + "," + addresses)
                        .split(" ", -1));
        if (new ProcessBuilder(keytool).start().waitFor() != 0) {
            throw new IOException("keytool failed: " + keytool);
        }
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return new Certificate(
                writePem(
                        directory.resolve("tls.crt"),
                        "CERTIFICATE",
                        store.getCertificate("tls").getEncoded()),
                writePem(
                        directory.resolve("tls.key"),
                        "PRIVATE KEY",
                        store.getKey("tls", PASSWORD.toCharArray()).getEncoded()),
                context);
    }

    private static Path writePem(Path file, String type, byte[] content) throws IOException {
        String encoded = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(file, "-----BEGIN " + type + "-----\n" + encoded + "\n-----END " + type + "-----\n");
    }

    /** Sends an HTTP or HTTPS request, and returns the response. An empty {@code body} makes it a GET. */
    HttpReply request(String url, String authorization, String body) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(context.getSocketFactory());
        }
        connection.setConnectTimeout(2000);
        connection.setReadTimeout(10_000);
        if (!authorization.isEmpty()) {
            connection.setRequestProperty("Authorization", authorization);
        }
        if (!body.isEmpty()) {
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.getBytes(UTF_8));
        }
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return new HttpReply(status, in == null ? "" : new String(in.readAllBytes(), UTF_8));
        }
    }

    record HttpReply(int status, String body) {}
}
