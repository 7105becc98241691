package dev.clockwise.topology.internal.store;

import dev.clockwise.topology.internal.secret.ClientTls;
import dev.clockwise.topology.internal.secret.Credential;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A client for etcd's JSON gateway. It authenticates on demand, sends all requests to one member, and fails over to the
 * next member on error. Thread-safe.
 */
final class EtcdGateway {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FALLBACK_RETRY_INTERVAL = Duration.ofSeconds(5);

    /**
     * The gRPC codes INVALID_ARGUMENT, PERMISSION_DENIED and RESOURCE_EXHAUSTED. etcd 3.4 uses the first for wrong or
     * missing credentials.
     */
    private static final Set<Long> NON_RETRYABLE_CODES = Set.of(3L, 7L, 8L);

    private static final Pattern LOGIN_NEEDED =
            Pattern.compile("invalid auth token|user name is empty|revision .* is old");

    private final StoreAddress address;
    private final @Nullable Credential<ClientTls> tls;
    private final Map<ClientTls, HttpClient> tlsClients = new ConcurrentHashMap<>();
    private volatile HttpClient http;

    /** The newest password and TLS settings at the last login. */
    private volatile List<?> loginSecrets = List.of();

    /** When to try the newest secrets again; null if the last login used them. */
    private volatile @Nullable Long retryAtNanos;

    /** Increases after a failed request, and selects the member that receives the requests. */
    private final AtomicInteger generation;

    /** The auth token: null before authenticating, and empty if authentication is disabled. */
    private volatile @Nullable String token;

    EtcdGateway(StoreAddress address, @Nullable Credential<ClientTls> tls) {
        if (address.tls() && address.members().stream().anyMatch(host -> host.contains("_"))) {
            throw new StoreException(
                    address.shown(),
                    "Java's HTTPS client does not accept an underscore in a host name: use another name"
                            + " for the host, or its IP address");
        }
        this.address = address;
        generation = new AtomicInteger(
                ThreadLocalRandom.current().nextInt(address.members().size()));
        this.tls = tls;
        http = tls == null ? clientBuilder().build() : clientFor(tls.current());
    }

    private static HttpClient.Builder clientBuilder() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
    }

    private HttpClient clientFor(ClientTls settings) {
        return tlsClients.computeIfAbsent(
                settings,
                unused -> clientBuilder().sslContext(settings.context()).build());
    }

    /** Returns a number that changes after a failed request. A stream that was opened before then may be dead. */
    int generation() {
        return generation.get();
    }

    /** Sends one request. An {@link IOException} means that a retry may succeed. */
    EtcdResponse call(String method, String json) throws IOException, InterruptedException {
        int attempted = generation.get();
        try {
            String authorization = token;
            List<?> secrets = List.of(address.passwords().get(0), tls == null ? "" : tls.current());
            Long retryAt = retryAtNanos;
            if (authorization == null
                    || !secrets.equals(loginSecrets)
                    || (retryAt != null && System.nanoTime() - retryAt > 0)) {
                retryAtNanos = null;
                if (tls != null) {
                    http = selectClient(attempted, tls);
                }
                authorization = address.user().isEmpty() ? "" : logIn(attempted);
                token = authorization;
                loginSecrets = secrets;
            }
            return send(request(attempted, method, json, authorization));
        } catch (IOException e) {
            // A token contains a Raft index. An etcd that was restored from a snapshot does not reject an old token,
            // but waits for its log to reach that index, so the request times out.
            token = null;
            generation.compareAndSet(attempted, attempted + 1);
            throw e;
        }
    }

    /**
     * Starts a request with a streaming, line-delimited response. Canceling the returned future closes the connection.
     */
    Future<?> stream(String method, String json, Flow.Subscriber<String> lines) throws UnknownHostException {
        return http.sendAsync(
                request(generation.get(), method, json, token), HttpResponse.BodyHandlers.fromLineSubscriber(lines));
    }

    /** Returns the client with the newest TLS settings that the member accepts. */
    private HttpClient selectClient(int attempted, Credential<ClientTls> files)
            throws IOException, InterruptedException {
        List<ClientTls> candidates = files.candidates();
        tlsClients.keySet().retainAll(candidates);
        for (int i = 0; ; i++) {
            HttpClient client = clientFor(candidates.get(i));
            try {
                if (candidates.size() > 1) {
                    // Any response proves that TLS works. This path does not exist, so it needs no login.
                    HttpResponse<String> unused = exchange(client, request(attempted, "", "", null));
                    onAccepted(files, candidates, i);
                }
                return client;
            } catch (IOException e) {
                if (i == candidates.size() - 1 || e.getCause() instanceof TimeoutException) {
                    throw e;
                }
            }
        }
    }

    /** Returns a token for the newest password that etcd accepts. */
    private String logIn(int attempted) throws IOException, InterruptedException {
        List<String> passwords = address.passwords();
        for (int i = 0; ; i++) {
            try {
                EtcdResponse response =
                        send(request(attempted, "auth/authenticate", loginBody(passwords.get(i)), null));
                onAccepted(address.passwordFile(), passwords, i);
                return response.text("token");
            } catch (StoreException e) {
                if (i == passwords.size() - 1) {
                    throw e;
                }
            }
        }
    }

    private <T> void onAccepted(@Nullable Credential<T> credential, List<T> tried, int index) {
        if (credential != null) {
            credential.onAccepted(address.shown(), tried, index);
        }
        if (index > 0) {
            retryAtNanos = System.nanoTime() + FALLBACK_RETRY_INTERVAL.toNanos();
        }
    }

    private String loginBody(String password) {
        StringWriter body = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(ObjectWriteContext.empty(), body)) {
            json.writeStartObject()
                    .writeStringProperty("name", address.user())
                    .writeStringProperty("password", password);
            json.writeEndObject();
        }
        return body.toString();
    }

    /** Resolves host names that contain an underscore, because the JDK's HTTP client rejects them. */
    private static String authority(String member) throws UnknownHostException {
        if (!member.contains("_")) {
            return member;
        }
        HostAndPort named = HostAndPort.parse(member, HostAndPort.PORT_REQUIRED);
        return new HostAndPort(InetAddress.getAllByName(named.host())[0].getHostAddress(), named.port()).toString();
    }

    private HttpRequest request(int attempted, String method, String json, @Nullable String authorization)
            throws UnknownHostException {
        int memberIndex = Math.floorMod(attempted, address.members().size());
        URI uri = URI.create((address.tls() ? "https://" : "http://")
                + authority(address.members().get(memberIndex)) + "/v3/" + method);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .header("Grpc-Metadata-Hasleader", "true") // Fail fast if the member has no leader.
                .POST(HttpRequest.BodyPublishers.ofString(json));
        if (authorization != null && !authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return request.build();
    }

    /*
     * etcd 3.4 sends HTTP trailers after an error. The JDK ignores them, but drops the response if assertions are
     * enabled.
     */
    private EtcdResponse send(HttpRequest request) throws IOException, InterruptedException {
        return parseResponse(exchange(http, request));
    }

    private static HttpResponse<String> exchange(HttpClient client, HttpRequest request)
            throws IOException, InterruptedException {
        // HttpRequest's own timeout covers only the headers. Waiting on the future covers the body too.
        Future<HttpResponse<String>> response = client.sendAsync(request, HttpResponse.BodyHandlers.ofString());
        try {
            return response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(
                    e.getCause() instanceof SSLException tls ? "TLS: " + tls.getMessage() : "no connection", e);
        } finally {
            response.cancel(true);
        }
    }

    private EtcdResponse parseResponse(HttpResponse<String> response) throws IOException {
        EtcdResponse parsed = EtcdResponse.parse(response.body());
        String message = parsed.text("message").replace("etcdserver: ", "");
        if (parsed.number("revision") > 0 || message.equals("authentication is not enabled")) {
            return parsed;
        }
        if (!address.user().isEmpty() && LOGIN_NEEDED.matcher(message).find()) {
            throw new IOException(message); // the retry logs in again
        } else if (message.contains("too large") || message.contains("larger than max")) {
            throw new StoreException(
                    address.shown(),
                    "the change is too large: with its history entry it exceeds etcd's"
                            + " --max-request-bytes (usually 1.5 MiB): raise that, or use a file; nothing was changed");
        } else if (message.contains("database space exceeded")) {
            throw new StoreException(
                    address.shown(),
                    "etcd is full (" + message + "): compact and defragment it, then disarm its alarm");
        } else if (NON_RETRYABLE_CODES.contains(parsed.number("code"))
                || LOGIN_NEEDED.matcher(message).find()) {
            throw new StoreException(
                    address.shown(),
                    "etcd rejected the request (" + message
                            + "): check the user, the password, the permissions and etcd's alarms");
        }
        String remedy =
                response.statusCode() == 404 ? "; etcd 3.4 with --config-file needs enable-grpc-gateway: true" : "";
        throw new IOException(
                message.isEmpty()
                        ? "HTTP " + response.statusCode() + " is not a valid response from etcd's gateway" + remedy
                        : message);
    }
}
