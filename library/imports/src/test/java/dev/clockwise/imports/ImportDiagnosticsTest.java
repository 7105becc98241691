package dev.clockwise.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.topology.document.DocumentException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Settings that may affect owners must give a warning, and errors must identify the kind of file. In the test tables, ~
 * stands for a newline.
 */
class ImportDiagnosticsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '`', textBlock = """
            upstream u { hash $uri consistent; server kv.test resolve; }          ¦ nginx uses round robin across all DNS addresses
            upstream u { hash $uri; server kv.test; }                             ¦ counts it once for each
            upstream u { hash $uri consistent; server ${HOST}:80; }               ¦ if it is a placeholder
            p:~  servers:~  - "{{host}}:6379:1"                                   ¦ if it is a placeholder
            p:~  servers:~  - 192.0.2.1:6379:1 oneroot@lb:/etc#                   ¦ if it is a placeholder
            global:~  worker_processes: 2~pools:~  p:~    servers:~    - kv:1:1   ¦ indicates a fork
            backend b~ balance uri~ server a _kv._tcp.test resolvers dns          ¦ come from an SRV record
            backend b~ balance uri~ server a 192.0.2.1:80 weight\u200b 9          ¦ a non-ASCII character
            name: c~lb_policy: MAGLEV~maglev_lb_config\u200b: {}~load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /a}}}}]}]} ¦ a non-ASCII character
            name: my_redis~lb_policy: MAGLEV~load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /a}}}}]}]} ¦ looks like Redis
            p:~  servers:~  - 192.0.2.1:6379:1 s\u200b                             ¦ an invisible character or a typographic quote
            upstream u { hash $uri consistent; server “192.0.2.1:80”; }           ¦ an invisible character or a typographic quote
            backend b~ balance uri~ server a 192.0.2.1:80 check~weight 2          ¦ the rest of a wrapped line
            backend b~ balance uri~ server a 192.0.2.1:80 weight 2~0              ¦ the rest of a wrapped line
            {"pools": {"p": {"servers": ["a:1"]}}}                                ¦ the file has no route
            {"pools": {"p": {"servers": ["a:1"]}}, "route": {"type": "ModifyKeyRoute", "target": "PoolRoute|p"}} ¦ might change the key
            {"pools": {"p": {"servers": ["a:1"]}}, "routes": ["PoolRoute|p", {"type": "PoolRoute", "pool": "p", "hash": {"weights": [1]}}]} ¦ hash, salt, weights or tags differ
            """)
    void riskyConfigurationGivesSpecificWarning(String text, String warning) {
        Pool pool = Samples.pool(text.replace('~', '\n'));
        assertThat(pool.topology().nodes()).hasSize(1);
        assertThat(Samples.warnings(pool)).singleElement().asString().contains(warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '`', textBlock = """
            upstream u { hash $uri consistent; server kv.test service=kv resolve; } ¦ come from the SRV records of "kv.test"
            upstream u { hash $uri; include kv.conf; }               ¦ no servers in this file, and the file referenced by "include"
            upstream u { include hash.conf; server 192.0.2.1; }      ¦ no hash in this file, and the file referenced by "include"
            upstream u { hash $uri; jdomain kv.test; }               ¦ "jdomain" is not imported: that directive might belong to a third-party module
            upstream u { server 0.0.0.1; balancer_by_lua_block { } } ¦ "balancer_by_lua_block" is not imported
            upstream u { sticky cookie s; server 192.0.2.1; }        ¦ "sticky" binds sessions
            upstream u { consistent_hash $uri; server 192.0.2.1; }   ¦ belongs to Tengine or a third-party module
            $ kubectl exec pod -- cat it~~                           ¦ has no text, apart from any prompts
            in conf on main~upstream u { hash $uri; server 192.0.2.1; } ¦ t:1:1: the "in" statement must end with ; or { before "upstream" in line 2
            backend b~ balance uri~ server a 192.0.2.1:80~\u200bserver b 192.0.2.2:80 ¦ t:4:1: a keyword must be made of ASCII
            backend b~ balance uri~{% for h in hosts %}~ server a 192.0.2.1:80 ¦ t:3:1: a keyword must be made of ASCII
            dynamic_resources: { cds_config: { ads: {} } }           ¦ the clusters come from cds_config
            cluster_name: kv~endpoints: [ { lb_endpoints: [] } ]     ¦ the EDS endpoint list
            clusters: [ { name: a, lb_policy: MAGLEV, hosts: [] } ]  ¦ the v2 API
            clusters: [ { name: a, lb_policy: CLUSTER_PROVIDED, cluster_type: { name: envoy.clusters.redis } } ] ¦ the endpoints form a Redis Cluster
            p:~  dyn_listen: 0.0.0.0:8101~  servers:~  - kv:1:1      ¦ belongs to Dynomite
            image: x~proxy:~  config:~    p:~      servers:~      - kv:1:1 ¦ under "proxy.config"
            {"pools": "@import(pools.json)"}                         ¦ macros are not supported
            {"pools": {"p": {"servers": "@import(p.json)"}}}         ¦ come from a macro
            apiVersion: v1~kind: Service                             ¦ has no ConfigMap with data
            apiVersion: v1~kind: Secret~data: { a.yml: cDo= }        ¦ none of its entries has a known format (a.yml)
            apiVersion: v1~kind: ConfigMap~metadata:~  name: {{ .Release.Name }} ¦ t:4:10: the name of a field must be text
            Name: edge~Namespace: shop~Data~====~a.yml:~----~p:~  servers:~  - kv:1:1 ¦ t:4:1: not valid YAML
            """)
    void unsupportedInputIsRejectedWithSpecificReason(String text, String cause) {
        assertThatThrownBy(() -> Samples.pool(text.replace('~', '\n')).topology())
                .isInstanceOf(DocumentException.class)
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '`', textBlock = """
            http {~  include conf.d/*.conf;~}
            Datacenter: a~Status=Up/Down~UN 192.0.2.1 1 GiB 16 ? r1
            TokenRange:~  TokenRange(start_token:1, end_token:2)
            Gossip active          : true
            /192.0.2.1~  STATUS:18:NORMAL,-5
            Datacenter: a~192.0.2.1 r1 Up Normal 1 GiB ? 5
            num_tokens: 16
            cluster_state:ok
            1) 1) (integer) 0~   3) "0123456789012345678901234567890123456789"
            slots~0~id~0123456789012345678901234567890123456789~replication-offset
            M: 0123456789012345678901234567890123456789 192.0.2.1:7000
            redis_version:7.2.4
            port 7000~cluster-enabled yes
            redis> cluster nodes~(error) NOAUTH Authentication required.
            ~# pxname,svname,qcur
            1~# be_id be_name srv_id
            frontend web~ bind :80
            kv::192.0.2.1:80::health_flags::healthy
            {"service":"nutcracker", "source":"lb"}
            """)
    void otherFileOfASupportedSystemIsNotTakenForAConfiguration(String text) {
        assertThat(Configuration.parse(text.replace('~', '\n').getBytes(StandardCharsets.UTF_8), "t"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
            p:~  redis: true~  servers:~  - 2001:db8::7:6380:1       ¦ [2001:db8::7]:6380
            p:~  redis: true~  servers:~  - 2001:db8::7:6380:1 seven ¦ [2001:db8::7]:6380
            backend b~ balance uri~ server a ipv6@2001:db8::7:6380   ¦ [2001:db8::7]:6380
            backend b~ balance uri~ server a [2001:db8::7]:6380      ¦ [2001:db8::7]:6380
            backend b~ balance uri~ default-server ssl~ server a 192.0.2.1:6380 ¦ rediss://192.0.2.1:6380
            backend b~ balance uri~ default-server ssl~ server a 192.0.2.1:6380 no-ssl ¦ 192.0.2.1:6380
            defaults~ mode http~backend b~ balance uri~ server a 192.0.2.1:443 ssl ¦ 192.0.2.1:443
            """)
    void addressIsConvertedToRouterSyntax(String text, String address) {
        assertThat(Samples.pool(text.replace('~', '\n')).topology().nodes())
                .extracting(Node::address)
                .containsExactly(address);
    }

    @Test
    void aServerWithASemicolonInItsCommentIsHaproxy() {
        Pool pool = Samples.pool("backend b\n  balance uri\n  server a 192.0.2.1:80 # old; replace\n");
        assertThat(pool.topology().nodes()).hasSize(1);
    }

    @Test
    void joinedFilesMayEachHaveAByteOrderMark() {
        Pool pool = Samples.pool("\ufeffdefaults\n  balance uri\n\ufeffbackend b\n  server a 192.0.2.1:80\n");
        assertThat(pool.topology().nodes()).hasSize(1);
    }
}
