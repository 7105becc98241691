package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests topologies that are defined by {@code --nodes} and {@code --placement}. */
class TopologyOptionsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ring",
                "rendezvous",
                "slots",
                "maglev",
                "modulo",
                "tokens",
                "slot-table",
                "jump",
                "{ type: slots, bits: 10, capacity: 1.02 }"
            })
    void inlineNodesWorkWithAnyPlacement(String placement) {
        CommandRun run = CommandRun.of("balance", "--nodes", "a,b,c=2", "--placement", placement, "--json");
        assertThat(run.err()).isEmpty();
        assertThat(run.code()).isZero();
        assertThat(run.json().get("nodes")).hasSize(3);
        double maxOverMean = run.json().get("maxOverMean").asDouble();
        assertThat(maxOverMean).isBetween(1.0, 1.4);
    }

    private static String errorFor(String placement) {
        CommandRun run = CommandRun.of("balance", "--nodes", "a,b", "--placement", placement);
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.out()).isEmpty();
        return run.err().strip().replaceFirst("^clockwise balance: ", "");
    }

    @Test
    void rejectsInvalidOptions() {
        assertThat(errorFor("rings"))
                .isEqualTo(
                        "--placement must be a type or a dialect (was \"rings\"): try ring; see"
                                + " docs/guides/choosing-a-placement.md for the types, and clockwise dialects for the dialects");
        assertThat(errorFor("nginx")).contains("(was \"nginx\"): try nginx-consistent or nginx-hash; see docs/");
        assertThat(errorFor("best-of-all")).contains("(was \"best-of-all\"): choose a supported one; see docs/");
        assertThat(errorFor("{ type: nginx-hash }"))
                .isEqualTo(
                        "--placement: type of placement must be a native placement type (was nginx-hash): write \"dialect: nginx-hash\"");
        assertThat(errorFor("{ dialect: twemproxy-ketam }"))
                .isEqualTo("--placement: dialect must be the name of a dialect (was twemproxy-ketam): write"
                        + " twemproxy-ketama");
        assertThat(errorFor("{ dialect: best-of-all }"))
                .isEqualTo("--placement: dialect must be the name of a dialect (was best-of-all): run"
                        + " clockwise dialects to list them");
        assertThat(CommandRun.of("balance", "--nodes", "a", "--points", "3", "--placement", "ring")
                        .err())
                .isEqualTo("clockwise balance: --points and --placement are mutually exclusive: use --placement \"{"
                        + " type: ring, points: 3 }\"\n");
        assertThat(CommandRun.of("balance", "-t", ExampleFiles.path("modulo.yaml"), "--placement", "ring")
                        .err())
                .isEqualTo("clockwise balance: --placement requires --nodes: in a topology file, set the"
                        + " \"placement\" field\n");
    }

    /** The order on the command line (b, a) applies, not the alphabetical order of the IDs. */
    @Test
    void inlineNodesGetListOrderIfDialectNeedsIt() {
        for (String placement : List.of("libmemcached-modula", "{ dialect: libmemcached-modula }")) {
            CommandRun run = CommandRun.of(
                    "owner", "--nodes", "b:11211,a:11211", "--placement", placement, "--json", "key1", "key2", "key3");
            CommandRun reversedOrderRun = CommandRun.of(
                    "owner", "--nodes", "a:11211,b:11211", "--placement", placement, "--json", "key1", "key2", "key3");
            assertThat(run.err()).isEmpty();
            for (int i = 0; i < 3; i++) {
                assertThat(run.jsonLines().get(i).get("owner").asString())
                        .isNotEqualTo(
                                reversedOrderRun.jsonLines().get(i).get("owner").asString());
            }
        }
    }

    @Test
    void aNodeThatJoinsIsLastInTheList() {
        CommandRun run = CommandRun.of("plan", "--nodes", "p2,p1,p0", "--placement", "kafka", "--add", "p3", "--json");
        assertThat(run.err()).doesNotContain("order");
        assertThat(run.json().get("after").get("nodes")).hasToString("4");
        CommandRun compareRun = CommandRun.of("compare", "--nodes", "p2,p1,p0", "--placement", "kafka");
        assertThat(compareRun.code()).isZero();
        assertThat(compareRun.text()).doesNotContain("cannot add a node");
    }

    /** Another system's slot assignment cannot be derived from the node IDs. */
    @ParameterizedTest
    @ValueSource(strings = {"redis-cluster", "npm-cluster-key-slot", "hazelcast"})
    void dialectWithExplicitSlotsRequiresAFile(String dialect) {
        assertThat(errorFor(dialect))
                .isEqualTo("--placement " + dialect
                        + " requires each node to list its slots, and --nodes cannot provide them: use a file that"
                        + " lists them, or a placement that assigns them automatically, such as slot-table");
    }

    @Test
    void dialectWithExplicitTokensRequiresAFile() {
        assertThat(errorFor("cassandra-murmur3"))
                .startsWith("--placement cassandra-murmur3 requires each node to list its tokens, and --nodes cannot"
                        + " provide them:");
    }

    @Test
    void missingLabelAttributeIsReported() {
        CommandRun run = CommandRun.of("owner", "--nodes", "a,b", "--placement", "spymemcached-ketama", "k");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .isEqualTo(
                        "clockwise owner: node \"a\" has no {socket:bare}, which the label \"{socket:bare}-{i}\""
                                + " requires: set the node's socket attribute in the format of Java's"
                                + " InetSocketAddress.toString(), as in cache1.example.com/10.0.0.1:11211; nothing was built\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"owner", "adopt"})
    void foreignConfigurationSuggestsImport(String verb) {
        String file = ExampleFiles.path("twemproxy.yml");
        CommandRun run = verb.equals("adopt") ? CommandRun.of(verb, file) : CommandRun.of(verb, "-t", file, "k");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .isEqualTo("clockwise " + verb + ": " + file
                        + " is not a topology document but looks like a twemproxy (nutcracker) YAML configuration:"
                        + " convert it first with clockwise import " + file + " --out FILE\n");
    }

    @Test
    void invalidTopologyDoesNotSuggestImport(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("t.yaml"), "clockwise: 1\nnode:\n  servers:\n    - a\n");
        assertThat(CommandRun.of("owner", "-t", file.toString(), "k").err())
                .startsWith("clockwise owner: " + file + ":2:1: unknown field \"node\"");
        Path unrelatedFile = Files.writeString(folder.resolve("none.yaml"), "alpha: 1\n");
        assertThat(CommandRun.of("owner", "-t", unrelatedFile.toString(), "k").err())
                .startsWith("clockwise owner: " + unrelatedFile + ":1:1: unknown field \"alpha\"");
    }

    /** The value is inserted into a YAML document, so it must not be able to inject other fields. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "slots, bits: 3",
                "slots } # ",
                "slots }, replicas: { a: 1",
                "{ type: slots }, replicas: 2",
                "{ type: slots } # }",
                "{ type: slots }}",
                "{ type: slots",
                "{ type: slots }\nreplicas: 2",
                "{ type: \"}\" }, replicas: { a: 1 }",
                "[ slots ]"
            })
    void placementIsATypeOrOneMapping(String placement) {
        CommandRun run = CommandRun.of("owner", "--nodes", "a,b", "--placement", placement, "k");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .startsWith("clockwise owner: --placement must be a type or a single mapping in braces (was \"")
                .endsWith("\"): for example slots or \"{ type: slots, bits: 18 }\"\n");
        assertThat(run.err().lines()).hasSize(1);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void mappingMayContainBracesAndQuotes() {
        CommandRun run = CommandRun.of(
                "owner",
                "--nodes",
                "a,b",
                "--placement",
                "{ type: custom-ring, hash: md5, label: \"{node}}#'{n}\" }",
                "k");
        assertThat(run.err()).doesNotContain("a single mapping in braces");
        CommandRun comment = CommandRun.of("owner", "--nodes", "a,b", "--placement", "{ type: slots # }", "k");
        assertThat(comment.code()).isEqualTo(2);
        assertThat(comment.err()).contains("not valid YAML");
    }

    @Test
    void placementWithExplicitPointsRequiresAFile() {
        CommandRun run = CommandRun.of("balance", "--nodes", "a,b", "--placement", "range");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .isEqualTo("clockwise balance: --placement range requires each node to list its points, and"
                        + " --nodes cannot provide them: use a file that lists them, or a placement that"
                        + " assigns them automatically, such as tokens\n");
    }
}
