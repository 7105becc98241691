package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits the users and the admin token in the server document of a running {@code up}. */
@Tag("long")
class UserRotationTest {
    private static final String OLD_TOKEN = "s3cret-token-number-1";
    private static final String NEW_TOKEN = "s3cret-token-number-2";

    @TempDir
    private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private String clusterName = "c";
    /** The admin port, then the client port. */
    private List<Integer> ports = List.of();

    private void configure(String tokens, String users) throws IOException {
        Files.writeString(
                folder.resolve("server.yaml"),
                "clockwise: 1\nadmin: { address: '127.0.0.1:" + ports.get(0) + "', token: [" + tokens
                        + "] }\nclusters: [{ name: " + clusterName
                        + ", topology: t.yaml, nodes: { passwordFile: password }, limits: { handshake: 60s }, listen: '127.0.0.1:"
                        + ports.get(1) + "', users: [" + users + "] }]");
    }

    private HttpResponse<String> status(String token) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(0) + "/status"))
                        .header("Authorization", "Bearer " + token)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String user(String name, String... hashes) {
        return "{ name: " + name + ", password: ['" + String.join("', '", hashes) + "'] }";
    }

    @Test
    void usersAndTokensAreReloadedButAuthenticationStaysOn() throws Exception {
        ports = FreePorts.take(2);
        // The hashes of s3cret-1 and s3cret-2, with the lowest number of iterations that a router accepts.
        String oldHash = "pbkdf2-sha256:100000:Y2xvY2t3aXNlLXNhbHQtMQ==:MwlcOLim99+CgozRScrvAC/BQyL+Nqhnhf60MarpEXg=";
        String newHash = "pbkdf2-sha256:100000:Y2xvY2t3aXNlLXNhbHQtMg==:lYjYxL8Rta1BsT8bw7UBCwc9B7EKWxqUgMu9guqaLvw=";
        configure(OLD_TOKEN, user("app", oldHash) + "," + user("job", oldHash));
        Files.writeString(folder.resolve("password"), "s3cret-node");
        List<String> command = ClockwiseJvm.command("-Djava.io.tmpdir=" + folder);
        command.addAll(List.of("up", "-c", folder.resolve("server.yaml").toString()));
        Path log = folder.resolve("log");
        try (RedisServer server = RedisServer.start()) {
            Files.writeString(
                    folder.resolve("t.yaml"), "clockwise: 1\nnodes: [{ id: '127.0.0.1:" + server.port() + "' }]");
            Process up = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                await().until(() -> Files.readString(log).contains("serving cluster"));
                assertThat(status(OLD_TOKEN).body())
                        .contains("--nodes-password-file")
                        .doesNotContain("s3cret");
                rotate(oldHash, newHash);
                await().untilAsserted(() -> assertThat(Files.readString(log))
                        .containsOnlyOnce("cannot turn off")
                        .doesNotContain("s3cret", oldHash, newHash));
            } finally {
                up.destroyForcibly().waitFor();
            }
        }
    }

    private void rotate(String oldHash, String newHash) throws Exception {
        try (TestClient app = new TestClient(ports.get(1));
                TestClient job = new TestClient(ports.get(1))) {
            assertThat(List.of(app.call("AUTH app s3cret-1"), job.call("AUTH job s3cret-1")))
                    .containsOnly("+OK\r\n");
            job.send("BLPOP", "jobs", "0");

            configure(OLD_TOKEN + "," + NEW_TOKEN, user("app", oldHash, newHash));
            await().until(() -> status(NEW_TOKEN).statusCode() == 200);
            assertThat(status(OLD_TOKEN).statusCode()).isEqualTo(200);
            assertThat(job.isClosed()).isTrue();
            assertThat(List.of(app.call("AUTH app s3cret-2"), app.call("AUTH app s3cret-1")))
                    .containsOnly("+OK\r\n");

            clusterName = "renamed";
            configure(NEW_TOKEN, user("app", newHash));
            await().until(() -> status(OLD_TOKEN).statusCode() == 401);
            assertThat(app.call("SET k v")).isEqualTo("+OK\r\n");
            assertThat(app.call("AUTH app s3cret-1")).startsWith("-WRONGPASS");
        }

        configure(OLD_TOKEN, "");
        await().until(() -> status(OLD_TOKEN).body().contains("cannot turn off authentication for cluster c"));
        assertThat(status(NEW_TOKEN).statusCode()).isEqualTo(401);
        try (TestClient client = new TestClient(ports.get(1))) {
            assertThat(client.call("GET k")).startsWith("-NOAUTH");
            assertThat(client.call("AUTH app s3cret-2")).isEqualTo("+OK\r\n");
        }
    }
}
