package dev.clockwise.imports;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the remarks of a pool name each of its settings that the topology does not capture. */
class IgnoredSettingsTest {

    private static final String ENVOY = """
            static_resources:
              listeners:
              - filter_chains:
                - filters:
                  - typed_config:
                      prefix_routes: { catch_all_route: { cluster: kv, <route> }, <routes> }
                      settings: { enable_hashtagging: true, <settings> }
                      <filter>
              clusters:
              - name: kv
                lb_policy: MAGLEV
                <cluster>
                load_assignment:
                  policy: { <policy> }
                  endpoints:
                  - lb_endpoints:
                    - endpoint: { address: { socket_address: { address: 192.0.2.1, port_value: 7000, <socket> } } }
                      metadata: { filter_metadata: { envoy.lb: { hash_key: a, <metadata> } } }
            """;

    private static String remarks(String configuration) {
        Pool pool = Samples.pool(configuration);
        assertThat(pool.refusal()).isEmpty();
        return pool.remarks().stream().map(Remark::toString).collect(Collectors.joining("\n"));
    }

    private static String envoyRemarks(String place, String setting) {
        return remarks(ENVOY.replace("<" + place + ">", setting).replaceAll("<[a-z]+>", ""));
    }

    @Test
    void importedEnvoySettingsGetNoRemark() {
        assertThat(envoyRemarks("route", "")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            route    | request_mirror_policy: [ { cluster: shadow } ]          | request_mirror_policy was ignored
            route    | requestMirrorPolicy: { cluster: shadow }                | "shadow"
            route    | future_setting: 1                                       | future_setting (line 6)
            routes   | case_insensitive: true                                  | case_insensitive (line 6)
            settings | op_timeout: 5s                                          | op_timeout (line 7)
            settings | enable_hashtaging: true                                 | enable_hashtaging (line 7)
            filter   | downstream_auth_password: { inline_string: hunter2 }    | downstream_auth_password (line 8)
            cluster  | ring_hash_lb_config: { minimum_ring_size: 64 }          | ring_hash_lb_config (line 12)
            cluster  | health_checks: [ { timeout: 1s } ]                      | health_checks (line 12)
            policy   | drop_overloads: [ { category: a } ]                     | drop_overloads (line 14)
            socket   | resolver_name: custom                                   | warning: resolver_name was ignored
            metadata | canary: true                                            | canary (line 18)
            """)
    void envoySettingIsNamedAtAnyDepth(String place, String setting, String remark) {
        assertThat(envoyRemarks(place, setting)).contains(remark).doesNotContain("hunter2");
    }

    @Test
    void settingsOfAnEnvoyHttpRouteAreNamed() {
        String http = ENVOY.replaceAll(
                "(?s)prefix_routes.*<filter>",
                "route: { cluster: kv, hash_policy: [ { header: { header_name: a } } ],"
                        + " request_mirror_policies: [ { cluster: shadow } ] }");
        assertThat(remarks(http.replaceAll("<[a-z]+>", "")))
                .endsWith("key placement: request_mirror_policies (line 6)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            "route": { "type": "PoolRoute", "pool": "a", "salt": "x" }                       ; warning: salt was ignored
            "route": { "type": "PoolRoute", "pool": { "name": "a", "extra": 1 } }            ; warning: extra was ignored
            "route": { "type": "PoolRoute", "pool": "a", "hash": { "tags": [ "t" ] } }       ; tags have no effect
            "route": [ "PoolRoute|a", { "type": "PoolRoute", "pool": "a", "shadows": [] } ]  ; shadows (line 1)
            "route": "PoolRoute|a", "extra": 1                                               ; extra (line 1)
            """)
    void mcrouterSettingIsNamed(String fields, String remark) {
        assertThat(remarks("{ \"pools\": { \"a\": { \"servers\": [ \"192.0.2.1:11211\" ] } }, " + fields + " }"))
                .contains(remark);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            upstream a { hash $uri; server 192.0.2.1 resolve; }                        | resolve (line 1)
            backend a~balance uri~cookie ID insert~server s 192.0.2.1:80               | cookie (line 3)
            backend a~balance uri~server s 192.0.2.1:80 hash-key addr                  | hash-key (line 3)
            backend a~balance uri~hash-type consistent~server s 192.0.2.1:80 guid g    | guid (line 4)
            global:~  user: nobody~pools:~  a:~    servers:~     - 192.0.2.1:6379:1    | global (line 1)
            """)
    void settingOfAnotherFormatIsNamed(String lines, String remark) {
        assertThat(remarks(lines.replace('~', '\n') + "\n")).contains(remark);
    }
}
