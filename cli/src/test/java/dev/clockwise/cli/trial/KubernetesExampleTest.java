package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.EtcdEnsemble;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the router of the Kubernetes example as a local process, with the manifest's arguments and configuration. Only
 * addresses, paths and secrets are replaced.
 */
@Tag("long")
class KubernetesExampleTest {

    private static final Path TLS_DIRECTORY =
            Path.of("../redis/server/src/test/resources/tls").toAbsolutePath();

    /** The hash of the password "right". */
    private static final String PASSWORD_HASH =
            "pbkdf2-sha256:100000:KsHW2VIcyj/mHJcHPIcgBQ==:BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=";

    @Test
    void exampleServesClientsAndProbesNeedNoToken() throws Exception {
        String manifest = Files.readString(Path.of("../examples/kubernetes/routers.yaml"));
        try (Deployment deployment = new Deployment()) {
            String topologyUri = deployment.register(EtcdEnsemble.start(1)).storeUri("/clockwise/cache");
            deployment.publishInitialTopology(topologyUri, deployment.startServers());
            List<Integer> ports = FreePorts.take(2);
            Path configFile = Files.writeString(
                    deployment.file("server.yaml"),
                    findAll("(?s)server.yaml: \\|\n(.*?)\n---", manifest)
                                    .get(0)
                                    .stripIndent()
                                    .replace("0.0.0.0:7070", "127.0.0.1:" + ports.get(0))
                                    .replace("0.0.0.0:7379", "127.0.0.1:" + ports.get(1))
                                    .replaceFirst("etcd://.*", topologyUri)
                                    .replace("/etc/clockwise-tls/tls", TLS_DIRECTORY + "/server")
                                    .replace("token: REPLACE", "token: a-token-of-16-characters")
                                    .replace("password: REPLACE", "password: '" + PASSWORD_HASH + "'")
                            + "\n");
            String[] arguments = findAll("args: \\[(.*)]", manifest)
                    .get(0)
                    .replace("/etc/clockwise/server.yaml", configFile.toString())
                    .split(", ", -1);
            deployment
                    .startProcess("router", ChildProcess.withArguments(Deployment.clockwiseCommand(), arguments))
                    .awaitLine("admin on");

            assertThat(deployment
                            .startProcess(
                                    "client",
                                    List.of(
                                            Peer.named("redis-cli").require().toString(),
                                            "--tls",
                                            "--insecure",
                                            "-p",
                                            "" + ports.get(1),
                                            "--no-auth-warning",
                                            "-a",
                                            "right",
                                            "incr",
                                            "n"))
                            .awaitSuccess())
                    .isEqualTo("1\n");
            assertThat(findAll("httpGet: \\{ path: (\\S+),", manifest))
                    .hasSize(2)
                    .allSatisfy(probe -> assertThat(httpsGet(deployment, ports.get(0), probe))
                            .matches("\\{\\s*\"ok\": ?true\\s*}\\s*200\n"));
            assertThat(httpsGet(deployment, ports.get(0), "/ready")).endsWith("401\n");
        }
    }

    /** Returns the response body followed by the status code. Like the kubelet, it does not verify the certificate. */
    private static String httpsGet(Deployment deployment, int port, String path) throws Exception {
        return deployment
                .startProcess(
                        "probe",
                        List.of(
                                Peer.named("curl").require().toString(),
                                "-sk",
                                "--noproxy",
                                "*",
                                "-w",
                                "%{http_code}",
                                "https://127.0.0.1:" + port + path))
                .awaitSuccess();
    }

    private static List<String> findAll(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
