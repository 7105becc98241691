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

/** The container's arguments and its server document, as a plain process. Only addresses, paths and secrets are replaced. */
@Tag("long")
class KubernetesExampleTest {

    private static final Path TLS =
            Path.of("../redis/server/src/test/resources/tls").toAbsolutePath();

    /** Of the password "right". */
    private static final String HASH =
            "pbkdf2-sha256:100000:KsHW2VIcyj/mHJcHPIcgBQ==:BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=";

    @Test
    void itServesAndItsProbesNeedNoToken() throws Exception {
        String manifest = Files.readString(Path.of("../examples/kubernetes/routers.yaml"));
        try (Site site = new Site()) {
            String source = site.own(EtcdEnsemble.start(1)).storeUri("/clockwise/cache");
            site.publish(source, site.startServers());
            List<Integer> ports = FreePorts.take(2);
            Path document = Files.writeString(
                    site.file("server.yaml"),
                    found("(?s)server.yaml: \\|\n(.*?)\n---", manifest)
                                    .get(0)
                                    .stripIndent()
                                    .replace("0.0.0.0:7070", "127.0.0.1:" + ports.get(0))
                                    .replace("0.0.0.0:7379", "127.0.0.1:" + ports.get(1))
                                    .replaceFirst("etcd://.*", source)
                                    .replace("/etc/clockwise-tls/tls", TLS + "/server")
                                    .replace("token: REPLACE", "token: a-token-of-16-characters")
                                    .replace("password: REPLACE", "password: '" + HASH + "'")
                            + "\n");
            String[] arguments = found("args: \\[(.*)]", manifest)
                    .get(0)
                    .replace("/etc/clockwise/server.yaml", document.toString())
                    .split(", ", -1);
            site.start("router", Program.with(Site.clockwise(), arguments)).awaitLine("admin on");

            assertThat(site.start(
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
            assertThat(found("httpGet: \\{ path: (\\S+),", manifest))
                    .hasSize(2)
                    .allSatisfy(probe ->
                            assertThat(get(site, ports.get(0), probe)).matches("\\{\\s*\"ok\": ?true\\s*}\\s*200\n"));
            assertThat(get(site, ports.get(0), "/ready")).endsWith("401\n");
        }
    }

    /** Like the kubelet, it does not verify the certificate. */
    private static String get(Site site, int port, String path) throws Exception {
        return site.start(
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

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
