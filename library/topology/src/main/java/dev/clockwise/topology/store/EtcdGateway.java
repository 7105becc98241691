package dev.clockwise.topology.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Calls etcd's JSON gateway. It logs in, stays with one member, and turns to the next when that fails. Thread-safe. */
final class EtcdGateway {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The codes of gRPC. etcd 3.4 reports a wrong password and a missing login as an invalid argument. */
    private static final Set<Long> REFUSALS = Set.of(3L, 7L, 8L);

    private static final Pattern LOGIN_NEEDED =
            Pattern.compile("invalid auth token|user name is empty|revision .* is old");

    private final StoreAddress address;
    private final HttpClient http;
    private final AtomicInteger member;

    /** Null before the login; empty where etcd wants none. */
    private volatile @Nullable String token;

    EtcdGateway(StoreAddress address) {
        if (address.tls() && address.members().stream().anyMatch(each -> each.contains("_"))) {
            throw new StoreException(
                    address.shown(),
                    "Java's HTTPS client accepts no underscore in a host name: use another name of the host, or its IP address");
        }
        this.address = address;
        member = new AtomicInteger(
                ThreadLocalRandom.current().nextInt(address.members().size()));
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
        http = (address.tls() ? builder.sslContext(address.readTls()) : builder).build();
    }

    /** The index of the member that gets the next call. */
    int member() {
        return member.get();
    }

    /** Calls a method once. An {@link IOException} says that another try may succeed. */
    EtcdAnswer call(String method, String json) throws IOException, InterruptedException {
        int asked = member.get();
        try {
            if (token == null && !address.user().isEmpty()) {
                token = send(request(asked, "auth/authenticate", login(), null)).text("token");
            }
            return send(request(asked, method, json, token));
        } catch (IOException e) {
            member.compareAndSet(asked, (asked + 1) % address.members().size());
            throw e;
        }
    }

    /** Calls a method that answers in lines without end. To cancel the result closes the connection. */
    Future<?> stream(String method, String json, Flow.Subscriber<String> lines) throws UnknownHostException {
        return http.sendAsync(
                request(member.get(), method, json, token), HttpResponse.BodyHandlers.fromLineSubscriber(lines));
    }

    private String login() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Json json = new Json(bytes)) {
            json.object(() -> json.text("name", address.user()).text("password", address.password()));
        }
        return bytes.toString(UTF_8);
    }

    /** The JDK's HTTP client refuses a host name with an underscore, so such a name is resolved here. */
    private static String authority(String member) throws UnknownHostException {
        if (!member.contains("_")) {
            return member;
        }
        int colon = member.lastIndexOf(':');
        String host = InetAddress.getAllByName(member.substring(0, colon))[0].getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + member.substring(colon);
    }

    private HttpRequest request(int asked, String method, String json, @Nullable String authorization)
            throws UnknownHostException {
        URI uri = URI.create((address.tls() ? "https://" : "http://")
                + authority(address.members().get(asked)) + "/v3/" + method);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .header("Grpc-Metadata-Hasleader", "true") // A member without a leader says so at once.
                .POST(HttpRequest.BodyPublishers.ofString(json));
        if (authorization != null && !authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return request.build();
    }

    /* etcd 3.4 ends an error with HTTP trailers. The JDK ignores them, but with assertions on it loses the answer. */
    private EtcdAnswer send(HttpRequest request) throws IOException, InterruptedException {
        // The timeout of a request would end with the headers. This one covers the body too.
        Future<HttpResponse<String>> response = http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
        try {
            return judge(response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(
                    e.getCause() instanceof SSLException tls ? "TLS: " + tls.getMessage() : "no connection", e);
        } finally {
            response.cancel(true);
        }
    }

    private EtcdAnswer judge(HttpResponse<String> response) throws IOException {
        EtcdAnswer answer = EtcdAnswer.parse(response.body());
        String message = answer.text("message").replace("etcdserver: ", "");
        if (answer.number("revision") > 0 || message.equals("authentication is not enabled")) {
            return answer;
        }
        if (!address.user().isEmpty() && LOGIN_NEEDED.matcher(message).find()) {
            token = null;
        } else if (message.contains("too large") || message.contains("larger than max")) {
            throw new StoreException(
                    address.shown(),
                    "the change is too large: with its history entry it exceeds etcd's"
                            + " --max-request-bytes (usually 1.5 MiB): raise that, or use a file; nothing was changed");
        } else if (REFUSALS.contains(answer.number("code"))
                || LOGIN_NEEDED.matcher(message).find()) {
            throw new StoreException(
                    address.shown(),
                    "etcd refuses (" + message + "): check the user, the password, the rights and etcd's alarms");
        }
        String remedy =
                response.statusCode() == 404 ? "; etcd 3.4 with --config-file needs enable-grpc-gateway: true" : "";
        throw new IOException(
                message.isEmpty()
                        ? "HTTP " + response.statusCode() + " is no answer of etcd's gateway" + remedy
                        : message);
    }
}
