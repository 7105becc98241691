package dev.clockwise.server.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.ReplicationOptions.Acknowledge;
import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.router.fleet.ReplicationOptions.Reads;
import dev.clockwise.router.internal.hot.NearCacheOptions;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.spool.SpoolOptions;
import dev.clockwise.server.front.ClientLimits;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.document.DocumentException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerDocumentTest {

    private static final Path PAGE = Path.of("..", "..", "docs", "reference", "configuration.md");
    private static final Path FILE = Path.of("/etc/clockwise/server.yaml");

    /** Returns the example from the configuration reference, which uses every field. */
    private static String example() throws IOException {
        String page = Files.readString(PAGE);
        int start = page.lastIndexOf("```yaml\n") + "```yaml\n".length();
        return page.substring(start, page.indexOf("```", start));
    }

    @Test
    void parsesEveryFieldOfTheDocumentedExample() throws IOException {
        ServerDocument document = ServerDocument.parse(example(), FILE);
        AdminSettings admin = Objects.requireNonNull(document.admin());
        assertThat(admin.address().getPort()).isEqualTo(7071);
        assertThat(admin.tokens()).containsExactly("a-secret-of-16-characters-or-more");
        assertThat(admin.tls())
                .isEqualTo(new PemFiles(Path.of("/etc/clockwise/admin.crt"), Path.of("/etc/clockwise/admin.key")));
        assertThat(document.threads()).isEqualTo(2);
        assertThat(document.spool())
                .isEqualTo(SpoolOptions.of(Path.of("/etc/clockwise/spool")).withMaxBytes(8L << 30));
        assertThat(document.drainTimeout()).isEqualTo(Duration.ofSeconds(10));
        assertThat(document.clusters()).extracting(ClusterSettings::name).containsExactly("sessions", "cache");
        ClusterSettings cluster = document.clusters().get(0);
        assertThat(cluster.listenAddress().getAddress()).isEqualTo(InetAddress.getByAddress(new byte[] {10, 0, 0, 5}));
        assertThat(cluster.listenAddress().getPort()).isEqualTo(6379);
        assertThat(cluster.topology()).isEqualTo("/etc/clockwise/sessions.yaml");
        assertThat(cluster.policy()).isEqualTo(FailurePolicy.REROUTE);
        assertThat(cluster.rerouteTtl()).isEqualTo(Duration.ofSeconds(20));
        assertThat(cluster.multiKeyRule()).isEqualTo(MultiKeyRule.SAME_NODE);
        assertThat(cluster.healthChecks()).isEqualTo(new Checks(Duration.ofMillis(500), 4, 2));
        assertThat(cluster.timeouts()).isEqualTo(new Timeouts(Duration.ofMillis(300), Duration.ofSeconds(2)));
        assertThat(cluster.limits())
                .isEqualTo(new ClientLimits(
                        2000,
                        64 << 20,
                        32 << 20,
                        Duration.ofSeconds(30),
                        50_000,
                        Duration.ofHours(1),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(15)));
        assertThat(cluster.users())
                .singleElement()
                .satisfies(user -> assertThat(user.name()).isEqualTo("default"));
        assertThat(cluster.allowedNetworks()).hasToString("[10.0.0.0/8, fd00::/8]");
        assertThat(cluster.tls())
                .isEqualTo(new PemFiles(Path.of("/etc/clockwise/server.crt"), Path.of("/etc/clockwise/server.key")));
        assertThat(cluster.insecure()).isTrue();
        assertThat(cluster.nodes().ca()).isEqualTo(Path.of("/etc/clockwise/nodes-ca.crt"));
        assertThat(document.clusters().get(1).replication())
                .isEqualTo(
                        new ReplicationOptions(Acknowledge.PRIMARY, 2, Reads.QUORUM, 256 << 10, LostKeys.FAIL, null));
        assertThat(document.clusters().get(1).hotKeys())
                .isEqualTo(new HotKeyOptions(
                        true, HotKeyOptions.Names.SHOWN, new NearCacheOptions(Duration.ofMillis(50), 4 << 20)));
    }

    @Test
    void everyFieldIsDocumented() throws IOException {
        String page = Files.readString(PAGE);
        Stream.of(
                        ServerDocumentReader.FIELDS.stream(),
                        ServerDocumentReader.ADMIN_FIELDS.stream().map(name -> "admin." + name),
                        ServerDocumentReader.SPOOL_FIELDS.stream().map(name -> "spool." + name),
                        ClusterSettingsReader.FIELDS.stream()
                                .filter(name -> !List.of(
                                                "reroute",
                                                "replication",
                                                "hotKeys",
                                                "checks",
                                                "timeouts",
                                                "limits",
                                                "nodes")
                                        .contains(name)),
                        ClusterSettingsReader.LIMITS_FIELDS.stream().map(name -> "limits." + name),
                        ClusterSettingsReader.REPLICATION_FIELDS.stream().map(name -> "replication." + name),
                        Stream.of("reroute.ttl", "checks.period", "checks.good", "checks.bad"),
                        Stream.of("hotKeys.detect", "hotKeys.names", "nearCache.lease", "nearCache.memory"),
                        Stream.of("timeouts.connect", "timeouts.reply", "nodes.tls.ca"))
                .flatMap(names -> names)
                .forEach(name -> assertThat(page).contains("| `" + name + "` |"));
    }

    @Test
    void omittedFieldsUseDocumentedDefaults() {
        ServerDocument document = ServerDocument.parse(
                "{\"clockwise\": 1, \"clusters\": [{\"name\": \"a\", \"topology\": \"t\"}]}", FILE);
        AdminSettings admin = Objects.requireNonNull(document.admin());
        assertThat(admin.address().getPort()).isEqualTo(7070);
        assertThat(admin.address().getAddress().isLoopbackAddress()).isTrue();
        assertThat(admin.tokens()).isEmpty();
        assertThat(document.drainTimeout()).isEqualTo(Duration.ofSeconds(5));
        assertThat(document.threads()).isBetween(1, 8);
        assertThat(document.spool()).isEqualTo(SpoolOptions.of(StateDirectory.path()));
        ClusterSettings cluster = document.clusters().get(0);
        assertThat(cluster.listenAddress().getPort()).isEqualTo(7379);
        assertThat(cluster.listenAddress().getAddress().isLoopbackAddress()).isTrue();
        assertThat(cluster.policy()).isEqualTo(FailurePolicy.FAIL_FAST);
        assertThat(cluster.multiKeyRule()).isEqualTo(MultiKeyRule.SAME_TAG);
        assertThat(cluster.rerouteTtl()).isEqualTo(Duration.ofSeconds(30));
        assertThat(cluster.healthChecks()).isEqualTo(new Checks(Duration.ofSeconds(1), 3, 3));
        assertThat(cluster.timeouts()).isEqualTo(new Timeouts(Duration.ofSeconds(1), Duration.ofSeconds(5)));
        assertThat(cluster.limits()).isEqualTo(ClientLimits.DEFAULT);
        assertThat(cluster.replication())
                .isEqualTo(new ReplicationOptions(Acknowledge.ALL, 0, Reads.PRIMARY, 1 << 20, LostKeys.FAIL, null));
        assertThat(cluster.hotKeys()).isEqualTo(new HotKeyOptions(true, HotKeyOptions.Names.HIDDEN, null));
        assertThat(cluster.users()).isEmpty();
        assertThat(cluster.allowedNetworks()).isEmpty();
        assertThat(cluster.tls()).isNull();
        assertThat(cluster.insecure()).isFalse();
        assertThat(cluster.isExposed()).isFalse();
        assertThat(cluster.nodes().ca()).isNull();
    }

    @Test
    void offAndNoneDisableFeatures() {
        ServerDocument document = ServerDocument.parse("""
                clockwise: 1
                admin: off
                spool: off
                clusters:
                  - { name: a, topology: t, listen: "[::1]:0", checks: { period: off }, limits: { rate: none, idle: none } }
                """, FILE);
        assertThat(document.admin()).isNull();
        assertThat(document.spool()).isNull();
        ClusterSettings cluster = document.clusters().get(0);
        assertThat(cluster.healthChecks().period()).isNull();
        assertThat(cluster.limits().maxCommandsPerSecond()).isZero();
        assertThat(cluster.limits().idleTimeout()).isNull();
        assertThat(cluster.isExposed()).isFalse();
    }

    @Test
    void spoolOnSelectsTheDefaults() {
        ServerDocument document =
                ServerDocument.parse("clockwise: 1\nspool: on\nclusters: [{ name: a, topology: t }]", FILE);
        assertThat(document.spool()).isEqualTo(SpoolOptions.of(StateDirectory.path()));
    }

    @Test
    void listenersOnPortZeroDoNotConflict() {
        ServerDocument document = ServerDocument.parse("""
                clockwise: 1
                clusters:
                  - { name: a, topology: t, listen: 127.0.0.1:0 }
                  - { name: b, topology: t, listen: 127.0.0.1:0 }
                """, FILE);
        assertThat(document.clusters()).hasSize(2);
    }

    @Test
    void toStringHidesSecrets() throws IOException {
        ServerDocument document = ServerDocument.parse(example(), FILE);
        assertThat(document.toString()).doesNotContain("a-secret", "AAECAwQF");
    }

    private static ReadPolicy parseReadPolicy(String fields) {
        return ServerDocument.parse(
                        "clockwise: 1\nclusters: [{ name: a, topology: t, readPolicy: " + fields + " }]", FILE)
                .clusters()
                .get(0)
                .readPolicy();
    }

    @Test
    void theMostSpecificServerZoneWins() {
        ReadPolicy policy = parseReadPolicy(
                "{ from: zone, zone: a, serverZones: { 10.0.0.0/8: a, 10.0.1.0/24: b, 10.0.1.1: c, '10.0.1.1:7': d, 'fd00::/8': e, 'cache-1:7': f } }");
        assertThat(Stream.of("10.9.9.9", "10.0.1.2", "10.0.1.1", "fd00::1", "cache-1", "192.0.2.1")
                        .map(host -> policy.zoneOf(host, 7).orElse("none")))
                .containsExactly("a", "b", "d", "e", "f", "none");
        assertThat(policy.zoneOf("10.0.1.1", 8)).contains("c");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "lostKeys: fail | true",
                "lostKeys: miss | false",
                "staleReads: allow | false",
                "lostKeys: miss, staleReads: refuse | true"
            })
    void staleReadsDefaultsToAllowOnlyForCaches(String settings, boolean refuses) {
        String text = "clockwise: 1\nclusters: [{ name: a, topology: t, replication: { " + settings + " } }]\n";

        assertThat(ServerDocument.parse(text, FILE)
                        .clusters()
                        .get(0)
                        .replication()
                        .refusesStaleReads())
                .isEqualTo(refuses);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{ from: zone } | CLOCKWISE_ZONE",
                "{ serverZones: { a: 10.0.0.0/8 } } | not the reverse",
                "{ from: any, zone: a } | remove the zone",
                "{ from: any }, policy: reroute | policy: reroute",
                "{ from: replica }, replication: { reads: quorum } | reads: quorum",
                "{ serverZones: { 10.0.0.0/33: a } } | invalid server"
            })
    void rejectsAnInvalidReadPolicy(String fields, String message) {
        assertThatThrownBy(() -> parseReadPolicy(fields))
                .isInstanceOf(DocumentException.class)
                .hasMessageContaining(message);
    }
}
