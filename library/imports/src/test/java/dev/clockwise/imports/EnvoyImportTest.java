package dev.clockwise.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests Envoy settings outside the cluster block that affect key owners, and the syntax variants that Envoy accepts.
 */
class EnvoyImportTest {

    private static final String CLUSTER = """
            - name: kv
              lb_policy: MAGLEV
              load_assignment:
                endpoints:
                - lb_endpoints:
                  - endpoint: { address: { socket_address: { address: 192.0.2.1, port_value: 7000 } } }
                  - endpoint: { address: { socket_address: { address: 192.0.2.2, port_value: 7000 } } }
            """;

    private static final String CATCH_ALL_ROUTE = "prefix_routes: { catch_all_route: { cluster: kv } }";

    private static Pool importWithFilters(String cluster, String... filters) {
        String listeners = Stream.of(filters)
                .map(filter -> "  - filter_chains: [ { filters: [ { typed_config: { " + filter + " } } ] } ]\n")
                .collect(Collectors.joining());
        return Samples.pool("static_resources:\n  listeners:\n" + listeners + "  clusters:\n" + cluster.indent(2));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            MAGLEV    | prefix_routes: { catch_all_route: { cluster: kv } }   | envoy-redis-maglev
            RING_HASH | prefixRoutes: { routes: [ { prefix: a, cluster: kv } ] } | envoy-redis-ring-hash
            MAGLEV    | prefix_routes: { catch_all_cluster: kv }              | envoy-redis-maglev
            MAGLEV    | prefix_routes: { catch_all_route: { cluster: x, request_mirror_policy: [ { cluster: kv } ] } } | envoy-redis-maglev
            MAGLEV    | cluster: kv, settings: { op_timeout: 2s, enable_hashtagging: True } | envoy-redis-maglev hashTagging=yes
            RING_HASH | cluster: kv, settings: { opTimeout: 2s, enableHashtagging: off } | envoy-redis-ring-hash
            MAGLEV    | prefix_routes: { catch_all_route: { cluster: x } }    | envoy-maglev
            MAGLEV    | route: { cluster: kv }                                | envoy-maglev
            """)
    void theFilterDecidesTheDialect(String policy, String filter, String rule) {
        Pool pool = importWithFilters(CLUSTER.replace("MAGLEV", policy), filter);
        assertThat(pool.toString()).startsWith(rule + "\n");
        assertThat(pool.topology().nodes()).hasSize(2);
        assertThat(Samples.warnings(pool)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            prefix_routes: { routes: [ { prefix: a, cluster: x } ], catch_all_route: { cluster: kv } } | prefix_routes was
            prefix_routes: { routes: [ { prefix: a, cluster: kv, remove_prefix: true } ] }    | remove_prefix was
            prefix_routes: { catch_all_route: { cluster: kv, key_formatter: 'a%KEY%' } }      | key_formatter was
            prefix_routes: { catch_all_route: { cluster: x, read_command_policy: { cluster: kv } } } | read_command_policy was
            cluster: kv, settings: { op_timeout: 1s, enable_redirection: true }               | enable_redirection was
            cluster: kv, settings: { op_timeout: 1s, enable_hashtagging: true }               | enable_hashtagging of this
            route: { cluster: kv }                                                            | another filter also uses
            """)
    void warnsOfSettingsTheDialectCannotExpress(String filter, String warning) {
        assertThat(Samples.warnings(importWithFilters(CLUSTER, CATCH_ALL_ROUTE, filter)))
                .singleElement()
                .asString()
                .startsWith(warning);
    }

    @Test
    void aMissingListenerIsAWarningWhereItMayMatter() {
        for (String cluster : List.of(
                CLUSTER.replace("7000", "6379"),
                CLUSTER + "  typed_extension_protocol_options: { envoy.filters.network.redis_proxy: {} }\n",
                CLUSTER + "  health_checks: [ { custom_health_check: { name: envoy.health_checkers.redis } } ]\n")) {
            Pool pool = Samples.pool(cluster);
            assertThat(pool.toString()).startsWith("envoy-redis-maglev\n");
            assertThat(Samples.warnings(pool)).singleElement().asString().contains("no listener in this file uses it");
        }
        assertThat(Samples.warnings(Samples.pool("dynamic_resources: { lds_config: {} }\nclusters:\n" + CLUSTER)))
                .singleElement()
                .asString()
                .contains("management server");
    }

    @Test
    void importsTlsButNotPassword() {
        Pool pool = importWithFilters(CLUSTER + """
                  transport_socket: { name: envoy.transport_sockets.tls }
                  typed_extension_protocol_options:
                    envoy.filters.network.redis_proxy: { auth_password: { inline_string: s3cret } }
                """, CATCH_ALL_ROUTE);
        assertThat(pool.topology().nodes())
                .extracting(Node::address)
                .containsExactly("rediss://192.0.2.1:7000", "rediss://192.0.2.2:7000");
        assertThat(Samples.warnings(pool))
                .singleElement()
                .asString()
                .startsWith("auth_password")
                .doesNotContain("s3cret");
    }

    @Test
    void aDumpAndAListOfResourcesAreReadWithTheirListeners() {
        Topology expected = importWithFilters(CLUSTER, CATCH_ALL_ROUTE).topology();
        String dump = "configs:\n- dynamic_listeners: [ { " + CATCH_ALL_ROUTE
                + " } ]\n- dynamic_active_clusters:\n  - cluster:\n"
                + CLUSTER.replaceFirst("-", " ").indent(4);
        assertThat(Samples.pool(dump).topology()).isEqualTo(expected);
        String resources =
                "resources:\n- { '@type': envoy.config.listener.v3.Listener, " + CATCH_ALL_ROUTE + " }\n" + CLUSTER;
        assertThat(Samples.pool(resources).topology()).isEqualTo(expected);
    }

    @Test
    void aClusterMayMergeAnother() {
        Configuration configuration =
                Samples.read(CLUSTER.replace("- name", "- &shared\n  name") + "- <<: *shared\n  name: copy\n");
        assertThat(configuration.pool("copy").topology())
                .isEqualTo(configuration.pool("kv").topology());
    }

    @ParameterizedTest
    @CsvSource({"ring_hash, murmur_hash_2, draining", "Ring_Hash, Murmur_Hash_2, Degraded", "2, 1, 2"})
    void enumsMayHaveAnyCaseOrBeNumbers(String policy, String hash, String health) {
        Pool pool = Samples.pool(CLUSTER.replace("MAGLEV", policy) + "        health_status: " + health
                + "\n  ring_hash_lb_config: { hash_function: " + hash + " }\n");
        assertThat(pool.toString())
                .isEqualTo("envoy-ring-hash hashFunction=MURMUR_HASH_2\n192.0.2.1:7000\n192.0.2.2:7000=0");
        assertThat(Samples.warnings(pool)).singleElement().asString().startsWith("only 1 of 2 endpoints are healthy");
    }

    @ParameterizedTest
    @CsvSource({
        "2001:db8::1, 0",
        "2001:db8:0:1:2:3:4:50, 0",
        "2001:DB8::1, 1",
        "2001:0db8::1, 1",
        "2001:db8:0:0:0:0:0:1, 1"
    })
    void nonCanonicalIpv6AddressIsAWarning(String address, int warnings) {
        assertThat(Samples.warnings(Samples.pool(CLUSTER.replace("192.0.2.1", "'" + address + "'"))))
                .hasSize(warnings);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "static_resources: { listeners: [ FILTER ], clusters: [ CLUSTER ] }",
                "resources: [ CLUSTER ]",
                "configs: [ { static_clusters: [ { cluster: CLUSTER } ] } ]",
                "configs: [ { dynamic_active_clusters: [ { cluster: CLUSTER } ] } ]"
            })
    void aSingleMappingIsReadAsAListOfOne(String outline) {
        String lists = outline.replace(
                        "FILTER",
                        "{ prefix_routes: { routes: [ { cluster: x, request_mirror_policy: [ { cluster: kv } ] } ] } }")
                .replace("CLUSTER", """
                        { name: kv, load_balancing_policy: { policies: [
                            { typed_extension_config: { typed_config: { '@type': maglev.v3.Maglev } } } ] },
                          load_assignment: { endpoints: [ { lb_endpoints: [
                            { endpoint: { address: { socket_address: { address: 192.0.2.1, port_value: 7000 } } } } ] } ] } }\
                        """);
        assertThat(Samples.pool(lists.replace("[", "").replace("]", "")).topology())
                .isEqualTo(Samples.pool(lists).topology());
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLUSTER_PROVIDED", "MAGLEV"})
    void aRedisClusterIsRefusedWithAdviceToUseAClusterAddress(String policy) {
        String cluster = CLUSTER.replace("MAGLEV", policy) + "  cluster_type: { name: envoy.clusters.redis }\n";
        assertThatThrownBy(() -> Samples.pool(cluster).topology()).hasMessageContaining("-t cluster://HOST:PORT");
    }

    @ParameterizedTest
    @CsvSource({"PREFER_MASTER,primary", "PREFER_REPLICA,replica", "2,replica", "any,any", "LOCAL_ZONE_AFFINITY,zone"})
    void reportsTheMatchingReadPolicy(String envoy, String clockwise) {
        String filter = CATCH_ALL_ROUTE + ", settings: { read_policy: " + envoy + " }";
        assertThat(importWithFilters(CLUSTER, filter).remarks())
                .anyMatch(remark -> remark.text().contains("--read-from " + clockwise));
        assertThat(importWithFilters(CLUSTER + "  cluster_type: { name: envoy.clusters.redis }\n", filter)
                        .refusal()
                        .orElseThrow())
                .contains("--read-from " + clockwise);
    }
}
