package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests that {@code clockwise diff} detects and diagnoses common configuration mismatches between clients. */
@Tag("cpu-bound")
class DiffCommandTest {

    @TempDir
    private Path folder = Path.of("");

    /** A custom ring without its closing brace, so that tests can append options. */
    private static final String UNCLOSED_RING_YAML = "{ type: custom-ring, space: \"2^32\", hash: md5,"
            + " cut: { bytes: 4, order: little }, pointsPerLabel: 4, label: \"{id}-{i}\", points: 160";

    /** Writes a topology with nodes 1 to 12, and returns its path. A node whose fields are empty is omitted. */
    private String writeTopology(String name, String placement, IntFunction<String> nodeFields) throws IOException {
        Path file = folder.resolve(name);
        String nodes = IntStream.rangeClosed(1, 12)
                .mapToObj(nodeFields)
                .filter(line -> !line.isEmpty())
                .map(line -> "  - { " + line + " }\n")
                .collect(Collectors.joining());
        Files.writeString(file, "clockwise: 1\nepoch: 1\nplacement: " + placement + "\nreplicas: 1\nnodes:\n" + nodes);
        return file.toString();
    }

    private static String orderedNode(int i) {
        return "id: \"10.0.0." + i + ":11211\", order: " + i;
    }

    private static String unorderedNode(int i) {
        return "id: \"10.0.0." + i + ":11211\"";
    }

    private static CommandRun runExpectingDifference(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.code()).as(run.err()).isEqualTo(1);
        return run;
    }

    @Test
    void diagnosesDifferentWeights() throws IOException {
        String left = writeTopology(
                "left.yaml", "{ dialect: twemproxy-ketama }", i -> orderedNode(i) + (i % 6 == 1 ? ", weight: 3" : ""));
        String right = writeTopology("right.yaml", "{ dialect: twemproxy-ketama }", DiffCommandTest::orderedNode);
        assertThat(runExpectingDifference("diff", left, right).lines())
                .contains(
                        "cause           weights: 10.0.0.1:11211, 10.0.0.7:11211 weigh 3 on the left, 1 on the right",
                        "                with that changed, both sides are identical (exact)");
        String owners = writeOwnersFile(right);
        assertThat(runExpectingDifference("diff", left, "--owners", owners).lines())
                .contains("cause           none found: no dialect produces these owners from the nodes and"
                        + " weights on the left");
    }

    /** Records the owners of 3,000 keys in the format of {@code --owners}, and returns the file's path. */
    private String writeOwnersFile(String topologyFile) throws IOException {
        byte[] keys = IntStream.range(0, 3_000)
                .mapToObj(i -> "user:" + i + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
        Path file = folder.resolve("owners.tsv");
        Files.write(
                file, CommandRun.withInput(keys, "owner", "-t", topologyFile).out());
        return file.toString();
    }

    @Test
    void diagnosesMissingServer() throws IOException {
        String left = writeTopology("left.yaml", "{ dialect: libmemcached-modula }", DiffCommandTest::orderedNode);
        String right =
                writeTopology("right.yaml", "{ dialect: libmemcached-modula }", i -> i == 5 ? "" : orderedNode(i));
        assertThat(runExpectingDifference("diff", left, right).lines())
                .contains(
                        "only on the left: 10.0.0.5:11211",
                        "cause           nodes: 12 with 10.0.0.5:11211 on the left,"
                                + " 11 without 10.0.0.5:11211 on the right");
        assertThat(runExpectingDifference("diff", right, left).lines()).contains("only on the right: 10.0.0.5:11211");
    }

    @Test
    void diagnosesDifferentDialectParameter() throws IOException {
        String left = writeTopology("left.yaml", "{ dialect: twemproxy-ketama }", DiffCommandTest::orderedNode);
        String right =
                writeTopology("right.yaml", "{ dialect: twemproxy-ketama, hash: md5 }", DiffCommandTest::orderedNode);
        assertThat(runExpectingDifference("diff", left, right).lines())
                .contains("cause           hash: fnv1a_64 on the left, md5 on the right");
        String tag = writeTopology(
                "tag.yaml", "{ dialect: twemproxy-ketama, hashTag: \"{}\" }", DiffCommandTest::orderedNode);
        List<String> lines = runExpectingDifference("diff", left, tag).lines();
        assertThat(lines)
                .contains("cause           hashTag: none on the left, {} on the right")
                .anyMatch(line -> line.startsWith("They differ: 0 of 20,000 keys, user:0 to user:19999; 1,")
                        && line.endsWith(" of 2,000 keys, {user:0}:a to {user:1999}:a (counted)"));
    }

    @Test
    void tinyDifferenceIsReportedAsPositionCountInsteadOfPercentage() throws IOException {
        String left = writeTopology("left.yaml", UNCLOSED_RING_YAML + " }", DiffCommandTest::unorderedNode);
        String right = writeTopology(
                "right.yaml", UNCLOSED_RING_YAML + ", boundary: strictly-after }", DiffCommandTest::unorderedNode);
        assertThat(runExpectingDifference("diff", left, right).lines())
                .contains(
                        "They differ: 1,767 of 4,294,967,296 positions (exact)",
                        "cause           boundary: at-or-after (the first point at or after it) on the left,"
                                + " strictly-after (the first point strictly after it) on the right")
                .noneMatch(line -> line.contains("0.0 %"));
    }

    @Test
    void diagnosesIdsHashedInsteadOfAddresses() throws IOException {
        String left = writeTopology(
                "left.yaml",
                "{ dialect: uhashring, hashFn: ketama }",
                i -> "id: c" + i + ", address: \"10.0.0." + i + ":11211\"");
        String right = writeTopology("right.yaml", "{ dialect: spymemcached-ketama }", DiffCommandTest::orderedNode);
        assertThat(runExpectingDifference("diff", left, right).lines())
                .contains(
                        "matched by address: c10 is 10.0.0.10:11211, c11 is 10.0.0.11:11211,"
                                + " c12 is 10.0.0.12:11211 and 9 more",
                        "note: \"server\" is not set for c1 and 11 other nodes on the left, so uhashring"
                                + " hashes the id c1, not the address 10.0.0.1:11211",
                        "                with these changed, both sides are identical (exact)")
                .anyMatch(line -> line.startsWith("cause           server: c1 has none, so its id is hashed"))
                .anyMatch(line -> line.startsWith("and             boundary: strictly-after"))
                .anyMatch(line -> line.matches(
                        " +partial cause: with that changed, 1,767 of 4,294,967,296 positions still differ"));
        JsonNode json = CommandRun.of("diff", "--json", left, right).json();
        assertThat(json.get("matchedByAddress")).hasSize(12);
        assertThat(json.get("left").get("hashedById")).hasSize(12);
        assertThat(json.get("diagnosis").get("causes")).hasSize(2);
        assertThat(json.get("diagnosis").get("whole").asBoolean()).isTrue();
    }

    @Test
    void suggestsWhichParameterToSet() throws IOException {
        String left = writeTopology("left.yaml", "{ dialect: spymemcached-ketama }", DiffCommandTest::orderedNode);
        String right =
                writeTopology("right.yaml", "{ dialect: libmemcached-ketama-weighted }", DiffCommandTest::orderedNode);
        assertThat(runExpectingDifference("diff", left, right).lines())
                .contains(
                        "cause           spelling: labels such as 10.0.0.10:11211-0 ({socket:bare}-{i}) on the left,"
                                + " labels such as 10.0.0.10-0 ({server:short}-{i}) on the right",
                        "                on the left, set format: LIBMEMCACHED");
        assertThat(CommandRun.of("diff", "--json", left, right)
                        .json()
                        .get("diagnosis")
                        .get("setting")
                        .get("value")
                        .asString())
                .isEqualTo("LIBMEMCACHED");
    }

    @Test
    void reportsUnrelatedPlacementTypes() throws IOException {
        String left = writeTopology("left.yaml", "{ dialect: spymemcached-ketama }", DiffCommandTest::orderedNode);
        String python = writeTopology("python.yaml", "{ dialect: pymemcache }", DiffCommandTest::unorderedNode);
        assertThat(runExpectingDifference("diff", left, python).lines())
                .contains("cause           different kinds of placement: spymemcached-ketama on the left"
                        + " places by a ring of points, and pymemcache on the right by a ranking of the"
                        + " nodes for each key");
        String twemproxy = writeTopology("tw.yaml", "{ dialect: twemproxy-ketama }", DiffCommandTest::orderedNode);
        assertThat(runExpectingDifference("diff", left, twemproxy).lines())
                .contains(
                        "cause           no single change explains it",
                        "                differences, with the effect of each alone:")
                .anyMatch(line -> line.startsWith("                spelling: labels such as"))
                .anyMatch(line -> line.startsWith("                hash of keys: keys by bytes 0 to 3 of md5"));
    }

    @Test
    void detectsDialectFromRecordedOwners() throws IOException {
        String left = writeTopology("left.yaml", "{ dialect: uhashring }", DiffCommandTest::orderedNode);
        String python = writeTopology("python.yaml", "{ dialect: pymemcache }", DiffCommandTest::unorderedNode);
        assertThat(runExpectingDifference("diff", left, "--owners", writeOwnersFile(python))
                        .lines())
                .contains(
                        "cause           dialect: uhashring on the left, pymemcache on the right",
                        "                with that changed, all 3,000 sample keys have the same owner on both sides");
        Path tooFewKeys = folder.resolve("few.tsv");
        Files.writeString(tooFewKeys, "user:0\t10.0.0.1:11211\nuser:1\t10.0.0.1:11211\n");
        assertThat(runExpectingDifference("diff", left, "--owners", tooFewKeys.toString())
                        .lines())
                .contains("cause           not diagnosed: at least 30 keys are required");
    }

    @Test
    void reportsIdenticalTopologies() throws IOException {
        String left = writeTopology(
                "left.yaml", "{ dialect: spymemcached-ketama, format: LIBMEMCACHED }", DiffCommandTest::orderedNode);
        String right =
                writeTopology("right.yaml", "{ dialect: libmemcached-ketama-weighted }", DiffCommandTest::orderedNode);
        CommandRun run = CommandRun.of("diff", left, right);
        assertThat(run.code()).isZero();
        assertThat(run.lines()).contains("Identical: both sides agree on the owner of every key (exact)");
    }

    @Test
    void rejectsInvalidArguments() throws IOException {
        String left = writeTopology("left.yaml", "{ dialect: uhashring }", DiffCommandTest::orderedNode);
        Path empty = Files.createFile(folder.resolve("empty.tsv"));
        assertRefused(
                "diff requires exactly two inputs (was 4): specify LEFT and RIGHT, or LEFT and --owners FILE",
                "diff",
                left,
                "a",
                "b",
                "c");
        assertRefused(
                "diff requires exactly two inputs (was 1): specify LEFT and RIGHT, or LEFT and --owners FILE",
                "diff",
                left);
        assertRefused(
                "diff requires exactly two inputs (was 1): specify only LEFT, because --owners replaces RIGHT",
                "diff",
                "--owners",
                empty.toString());
        assertRefused(
                "owners file " + empty
                        + " contains no owners: each line must have a key, a tab or comma, and the key's owner",
                "diff",
                left,
                "--owners",
                empty.toString());
        assertRefused(
                "--keys cannot be combined with --owners, which supplies its own keys",
                "diff",
                left,
                "--owners",
                empty.toString(),
                "--keys",
                empty.toString());
    }

    private static void assertRefused(String message, String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).isEqualTo("clockwise diff: " + message + "\n");
    }
}
