package dev.clockwise.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.testkit.SavedForm;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each importer reads a configuration the same, however it was saved, copied or wrapped. */
@Tag("cpu-bound")
class SavedFormsTest {

    private static final String CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: edge\ndata:\n";

    private static final String TWEMPROXY = "baskets:\n  redis: true\n  servers:\n    - 192.0.2.1:6379:1 one\n";

    private static final EnumSet<SavedForm> WITHOUT_BOM =
            EnumSet.of(SavedForm.UTF_16LE_WITHOUT_BOM, SavedForm.UTF_16BE_WITHOUT_BOM);

    static List<String> all() {
        return Samples.ALL;
    }

    /** The pools with their topologies and the number of their warnings. */
    private static List<String> summarize(Configuration configuration) {
        return configuration.pools().stream()
                .map(pool -> pool.name() + " "
                        + pool.refusal()
                                .orElseGet(() -> pool.topology().documentFingerprint() + " "
                                        + Samples.warnings(pool).size()))
                .toList();
    }

    private static List<String> originalSummary(String name) {
        return summarize(Samples.read(Samples.bytes(name)));
    }

    private static String jsonString(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\t", "\\t")
                + '"';
    }

    @ParameterizedTest
    @MethodSource("all")
    @Tag("long")
    void encodingsAndLineEndsChangeNothing(String name) {
        for (SavedForm form : EnumSet.complementOf(WITHOUT_BOM)) {
            assertThat(summarize(Samples.read(form.encode(Samples.text(name)))))
                    .as("%s", form)
                    .isEqualTo(originalSummary(name));
        }
    }

    @ParameterizedTest
    @MethodSource("all")
    void noBreakSpacesSeparateWords(String name) {
        String text = Samples.text(name);
        // Remove the warning count from each summary, because no-break spaces may add a warning.
        List<String> topologies = originalSummary(name).stream()
                .map(pool -> pool.replaceFirst(" \\d+$", ""))
                .toList();
        assertThat(summarize(Samples.read(text.replace(' ', '\u00a0'))))
                .map(pool -> pool.replaceFirst(" \\d+$", ""))
                .isEqualTo(topologies);
    }

    @Test
    void aServerIndentedByNoBreakSpacesIsRead() {
        Pool pool =
                Samples.pool("backend web\n balance uri\n server x 192.0.2.1:80\n\u00a0\u00a0server y 192.0.2.2:80\n");
        assertThat(pool.topology().nodes()).extracting(Node::id).containsExactly("x", "y");
        assertThat(Samples.warnings(pool)).isEmpty();
    }

    @Test
    void aNoBreakSpaceThatMayBelongToANameIsAWarning() {
        Pool pool = Samples.pool("{\"pools\": {\"p\": {\"servers\": [\"a\u00a0b:1\"]}}, \"route\": \"PoolRoute|p\"}");
        assertThat(Samples.warnings(pool))
                .containsExactly("no-break spaces were read as ordinary spaces: check the spaces in \"a b:1\"");
    }

    @ParameterizedTest
    @MethodSource("all")
    void otherEncodingIsRejectedWithItsLine(String name) {
        String text = Samples.text(name);
        assertThatThrownBy(() -> Samples.read(("\n# größer\n" + text).getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessage("t: cannot be read: line 2 is not UTF-8 text: save the file as plain text in UTF-8");
        for (SavedForm form : WITHOUT_BOM) {
            assertThatThrownBy(() -> Samples.read(form.encode(text))).hasMessageContaining("is not UTF-8 text");
        }
    }

    @ParameterizedTest
    @MethodSource("all")
    @Tag("long")
    void promptsAndMessagesOfToolsAreSkipped(String name) {
        for (String leadingText : List.of(
                "ana@bastion:~/conf$ cat it",
                "[root@lb1 etc]# cat it",
                "(venv) ana@laptop conf % cat it",
                "$ kubectl exec pod -- cat it\nDefaulted container \"proxy\" out of: proxy, init",
                "/data # cat it",
                "bash-5.2# cat it",
                "PS C:\\Users\\ana> type it",
                "192.0.2.1:7000[2]> cluster nodes",
                "Warning: Using a password with '-a' or '-u' option on the command line interface may not be safe.",
                "Note: Ownership information does not include topology",
                "nginx: the configuration file /etc/nginx/nginx.conf syntax is ok",
                "```text")) {
            String trailingText = leadingText.lines().findFirst().orElseThrow();
            Configuration configuration = Samples.read(leadingText + "\n" + Samples.text(name) + trailingText + "\n");
            assertThat(summarize(configuration)).as(leadingText).isEqualTo(originalSummary(name));
            assertThat(configuration.pools().get(0).remarks())
                    .anyMatch(remark ->
                            remark.text().startsWith("skipped text that is not part of the configuration: lines 1"));
        }
    }

    @ParameterizedTest
    @MethodSource("all")
    @Tag("long")
    void aManifestIsUnwrapped(String name) {
        String text = Samples.text(name);
        String block = CONFIG_MAP + "  level: debug\n  main.conf: |\n" + text.indent(4);
        String object = "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"data\": {\"main.conf\": "
                + jsonString(text) + "}}";
        for (String manifest : List.of(
                block,
                CONFIG_MAP + "  main.conf: " + jsonString(text) + "\n",
                object,
                block.replace("ConfigMap", "Secret").replace("\ndata:", "\nstringData:"),
                block.replace("  name: edge\n", "  annotations:\n    last-applied: |\n      " + object + "\n"),
                "apiVersion: v1\nkind: List\nitems:\n-\n" + block.indent(2),
                "NAME: edge\nMANIFEST:\n---\napiVersion: v1\nkind: Service\n---\n# Source: edge/map.yaml\n" + block
                        + "\nNOTES:\n1. Get the URL: see: below\n",
                "replicas: 2\nproxy:\n  config: |-\n" + text.indent(4))) {
            assertThat(summarize(Samples.read(manifest))).as(manifest).isEqualTo(originalSummary(name));
            assertThat(Format.guess(manifest.getBytes(StandardCharsets.UTF_8), "t"))
                    .contains(Samples.format(Samples.source(name)));
        }
    }

    @Test
    void errorInManifestReportsLocation() {
        String invalidConfig = "---\n" + TWEMPROXY.replace("6379", "port");
        assertThatThrownBy(() -> Samples.read(CONFIG_MAP + "  a.yml: |\n" + invalidConfig.indent(4)))
                .hasMessageStartingWith("t:11:21: port must be");
        assertThatThrownBy(() -> Samples.read(CONFIG_MAP + "  a.yml: " + jsonString(invalidConfig)))
                .hasMessageStartingWith("t (entry edge/a.yml):5:17: port must be");
    }

    @Test
    void allEntriesOfAManifestAreRead() {
        String text = CONFIG_MAP + "  a.yml: |\n" + TWEMPROXY.indent(4) + "  b.yml: |\n" + TWEMPROXY.indent(4)
                + "  c.conf: |\n    upstream web { hash $uri; server 192.0.2.9; }\n  d.conf: |\n    upstream cut {\n";
        Configuration configuration = Samples.read(text);
        assertThat(configuration.pools())
                .extracting(Pool::name)
                .containsExactly("edge/a.yml/baskets", "edge/b.yml/baskets", "web", "edge/d.conf");
        assertThat(configuration.pool("edge/d.conf").refusal().orElseThrow()).contains("must end with }");
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        assertThat(Configuration.parse(bytes, "t", Format.TWEMPROXY).pools()).hasSize(2);
        assertThatThrownBy(() -> Configuration.parse(bytes, "t", Format.ENVOY))
                .hasMessageStartingWith("t: contains no envoy configuration (it contains edge/a.yml, ");
        assertThatThrownBy(() -> Samples.read(text + "---\n" + text)).hasMessageContaining("of one namespace");
    }

    @Test
    void settingsInAnotherEntryAreAWarning() {
        String haproxy = """
                  a.cfg: |
                    defaults
                      hash-type consistent
                  b.cfg: |
                    backend web
                      balance uri
                      server x 192.0.2.1:80
                """;
        assertThat(Samples.warnings(Samples.pool(CONFIG_MAP + haproxy)))
                .singleElement()
                .asString()
                .contains("\"edge/a.cfg\" was ignored");
        String envoy = "  cds.yaml: |\n" + Samples.text("envoy.yaml").indent(4)
                + "  lds.yaml: |\n    filters: [ { name: envoy.filters.network.redis_proxy } ]\n";
        assertThat(Samples.warnings(Samples.pool(CONFIG_MAP + envoy)))
                .singleElement()
                .asString()
                .contains("\"edge/lds.yaml\" was ignored");
    }

    @ParameterizedTest
    @MethodSource("all")
    void ansiColorsAreRejected(String name) {
        assertThatThrownBy(() -> Samples.read("\u001b[01;32m" + Samples.text(name)))
                .hasMessageStartingWith("t:1:1: a document must be plain text, but contains the character U+001B");
    }

    @Test
    void mergeKeysAreRead() {
        Configuration configuration = Samples.read(
                TWEMPROXY.replace("baskets:", "baskets: &base\n  hash: md5") + "copy:\n  <<: *base\n  hash: murmur\n");
        assertThat(configuration.pool("copy").topology())
                .isEqualTo(Samples.pool(TWEMPROXY + "  hash: murmur\n").topology());
    }

    @Test
    @Tag("long")
    void oversizedInputIsRejectedBeforeAllocation() {
        String templates = IntStream.range(0, 1000)
                .mapToObj(i -> " server-template t" + i + "- 100000 cache.test:80\n")
                .collect(Collectors.joining());
        assertThatThrownBy(() -> Samples.read("backend big\n balance uri\n" + templates))
                .hasMessageStartingWith("t:5:22: the templates in a file must create at most 200000 servers (this one"
                        + " brings the total to 300000");
        for (String server : List.of("server kv:1;", " server a kv:1", "  - kv:1:1", "  \"kv:1\",")) {
            assertThatThrownBy(() -> Samples.read((server + "\n").repeat(200_001)))
                    .hasMessageContaining("at most 200000 servers (had 200001)");
        }
        assertThatThrownBy(() -> Samples.read("\n".repeat(1_000_001))).hasMessageContaining("at most 1000000 lines");
        assertThatThrownBy(() -> Samples.read(SavedForm.GZIP.encode("x".repeat(65 << 20))))
                .hasMessageContaining("at most 67108864 bytes");
        assertThatThrownBy(() -> Samples.read((CONFIG_MAP + "  a: b\n---\n").repeat(1001)))
                .hasMessageContaining("at most 1000 ConfigMaps");
    }
}
