package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Two routers behind HAProxy, which keeps each client host on one router. Without that affinity, a Celery worker can lose its
 * subscriptions at one router while it is blocked at the other, and then discards the job that it pops there.
 */
final class BalancedRouters {
    /** An operator's time between two steps of the procedure. */
    private static final long MILLIS_BETWEEN_STEPS = 1000;

    final int port = FreePorts.take();

    private final int controlPort = FreePorts.take();
    private final List<Router> routers = new ArrayList<>();

    private record Router(ChildProcess process, int adminPort) {}

    BalancedRouters(Deployment deployment, Path topologyFile) throws IOException {
        StringBuilder configuration = new StringBuilder("""
                global
                  stats socket 127.0.0.1:%d level admin
                listen routers
                  bind 127.0.0.1:%d
                  timeout connect 1m
                  timeout client 1h
                  timeout server 1h
                  stick-table type ip size 1k
                  stick on src
                """.formatted(controlPort, port));
        for (String name : List.of("router-1", "router-2")) {
            int adminPort = FreePorts.take();
            Deployment.Router router = deployment.startRouter(
                    Deployment.clockwiseCommand(),
                    name,
                    FreePorts.take(),
                    topologyFile.toString(),
                    "",
                    "{ address: \"127.0.0.1:" + adminPort + "\" }");
            routers.add(new Router(router.process(), adminPort));
            configuration.append("  server %s 127.0.0.1:%d\n".formatted(name, router.port()));
        }
        Path file = Files.writeString(deployment.file("haproxy.cfg"), configuration);
        deployment.startProcess(
                "haproxy", List.of(Peer.named("haproxy").require().toString(), "-db", "-f", "" + file));
        routers.forEach(this::addWhenReady);
    }

    /** Follows "Upgrade the routers" in docs/guides/upgrade.md. */
    void restartInTurn() throws IOException, InterruptedException {
        for (Router router : routers) {
            ChildProcess process = router.process();
            setState(router, "maint");
            Thread.sleep(MILLIS_BETWEEN_STEPS);
            process.signal("TERM");
            ChildProcess.waitUntil("the exit of " + process.name(), () -> !process.isAlive());
            process.restart();
            addWhenReady(router);
            Thread.sleep(MILLIS_BETWEEN_STEPS);
        }
    }

    private void addWhenReady(Router router) {
        URI readiness = URI.create("http://127.0.0.1:" + router.adminPort() + "/readyz");
        await().ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            readiness.toURL().openStream().close(); // throws on an error status
            setState(router, "ready");
        });
    }

    /** Neither state closes a connection. */
    private void setState(Router router, String state) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), controlPort)) {
            String command = "set server routers/" + router.process().name() + " state " + state + "\n";
            socket.getOutputStream().write(command.getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .isBlank();
        }
    }
}
