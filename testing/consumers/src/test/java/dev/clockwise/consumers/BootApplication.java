package dev.clockwise.consumers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** A running fat jar of a Spring Boot application, and an HTTP client for it. Thread-safe. */
final class BootApplication implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern STARTED = Pattern.compile("Started \\w+Application in ");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port = FreePorts.take();
    private final LoggedProcess process;

    /** Starts the jar with additional {@code NAME=VALUE} properties. Call {@link #awaitStarted} next. */
    BootApplication(Path jar, String... properties) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-jar", jar.toString(), "--server.port=" + port));
        for (String property : properties) {
            arguments.add("--" + property);
        }
        process = LoggedProcess.startJava(Objects.requireNonNull(jar.getParent()), arguments);
    }

    void awaitStarted() throws IOException {
        await().atMost(START_TIMEOUT)
                .until(() -> !process.isAlive() || STARTED.matcher(log()).find());
        assertThat(process.isAlive()).as(log()).isTrue();
    }

    String log() throws IOException {
        return process.output();
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> post(String path) throws IOException, InterruptedException {
        HttpRequest request =
                request(path).POST(HttpRequest.BodyPublishers.noBody()).build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Writes a key, and returns whether the write was acknowledged. */
    boolean put(String key, String value) throws IOException, InterruptedException {
        HttpRequest request = request("/keys/" + key)
                .header("Content-Type", "text/plain")
                .PUT(HttpRequest.BodyPublishers.ofString(value))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    @Override
    public void close() {
        process.close();
    }
}
