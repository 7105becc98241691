package dev.clockwise.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces all {@link Secrets} on a fleet whose processes are all running. Injecting introduces the new values and
 * switches to them. Healing revokes the old ones, and checks that the routers can still open connections.
 */
record SecretRotation() implements Fault {
    /** Routers poll their files each second, and apply one after two equal reads. */
    private static final Duration RELOAD_TIME = Duration.ofSeconds(5);

    private static final int BLOCKING_CLIENTS = 12;

    @Override
    public void inject(Testbed testbed) throws Exception {
        List<Secrets.Generation> both = List.of(testbed.secrets.current(), testbed.secrets.generate());
        for (Secrets.Generation presented : both) {
            install(testbed, presented, both);
            Thread.sleep(RELOAD_TIME.toMillis());
        }
    }

    @Override
    public void heal(Testbed testbed) throws Exception {
        install(testbed, testbed.secrets.current(), List.of(testbed.secrets.current()));
        for (Machine router : testbed.routers) {
            assertThat(testbed.queryAdmin(router, "/ready").status())
                    .as("status with the new token")
                    .isEqualTo(200);
            checkNewConnections(testbed, router);
        }
    }

    private static void install(Testbed testbed, Secrets.Generation current, List<Secrets.Generation> accepted)
            throws IOException {
        List<TestClient> servers = new ArrayList<>();
        for (Machine server : testbed.backend.servers) {
            servers.add(
                    testbed.connectToServer(server, Testbed.REDIS_PORT)); // while its certificate is the current one
        }
        testbed.secrets.install(current, accepted);
        for (TestClient server : servers) {
            try (server) {
                assertThat(server.call("ACL SETUSER " + Secrets.USER + " " + testbed.secrets.passwordRules()))
                        .startsWith("+OK");
                if (testbed.options.usesTls()) { // setting any TLS file reloads all of them
                    assertThat(server.call("CONFIG SET tls-cert-file " + testbed.secrets.file("tls.crt")))
                            .startsWith("+OK");
                }
            }
        }
        testbed.backend.onSecretsChanged();
        for (Machine router : testbed.routers) {
            testbed.writeServerDocument(router);
        }
    }

    /** Each blocked client needs a node connection of its own. */
    private static void checkNewConnections(Testbed testbed, Machine router) throws IOException {
        List<TestClient> clients = new ArrayList<>();
        for (int i = 0; i < BLOCKING_CLIENTS; i++) {
            clients.add(Testbed.connect(router));
            clients.get(i).send("BLPOP", "empty:" + i, "0.1");
        }
        for (TestClient client : clients) {
            try (client) {
                String reply = new String(client.read(), StandardCharsets.UTF_8);
                if (reply.startsWith("-")) {
                    testbed.violations.add(router + " fails BLPOP after the rotation: " + reply.strip());
                }
            }
        }
    }

    @Override
    public String toString() {
        return "rotation of all secrets";
    }
}
