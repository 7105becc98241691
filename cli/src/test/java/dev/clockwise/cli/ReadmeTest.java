package dev.clockwise.cli;

import static dev.clockwise.cli.ManualExamples.blocks;
import static dev.clockwise.cli.ManualExamples.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.difference.Difference;
import dev.clockwise.load.BoundedLoad;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.placement.MaglevRule;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.LocalRouter;
import dev.clockwise.router.Router;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.wire.resp.Value;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/**
 * Checks the examples in the README and the manual. Java examples are compiled and run, and documented command output
 * is compared with the actual output.
 */
class ReadmeTest {

    private static final String README = "README.md";
    private static final String GETTING_STARTED = "docs/guides/getting-started.md";
    private static final String LIBRARY = "docs/guides/library.md";
    private static final String SPRING_BOOT = "docs/guides/spring-boot.md";
    private static final String TWEMPROXY_GUIDE = "docs/guides/migrating-from-twemproxy.md";
    private static final List<String> GUIDE_PAGES = List.of(README, GETTING_STARTED, "docs/reference/java-api.md");
    private static final String COMMAND_PREFIX = "$ ./clockwise ";

    @TempDir
    private Path folder = Path.of("");

    @Test
    void everyJavaExampleIsAccountedFor() throws IOException {
        // LibraryGuideTest runs the first example, and the GuideTest of clockwise-jdbc the second.
        // The last one, for memcached, needs an etcd server.
        assertThat(guideBlocks("java")).hasSize(9);
    }

    @Test
    void embeddedRouterExampleCompilesAndRuns() throws Exception {
        try (LocalRedis a = LocalRedis.start();
                LocalRedis b = LocalRedis.start()) {
            String topology = Files.writeString(
                            folder.resolve("topology.yaml"),
                            "clockwise: 1\nnodes:\n  - { id: a, address: \"redis://127.0.0.1:"
                                    + a.port() + "\" }\n  - { id: b, address: \"redis://127.0.0.1:"
                                    + b.port() + "\" }\n")
                    .toString();
            String java = guideBlocks("java").get(2).replace("topology.yaml", topology);
            Object[] values = run(java, "source, router, written, read, length");
            try (TopologySource source = (TopologySource) values[0];
                    Router router = (Router) values[1]) {
                assertThat(((CompletableFuture<?>) values[2]).get(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                        .isNull();
                assertThat(((CompletableFuture<?>) values[3]).get(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                        .isEqualTo(Optional.of("Ada"));
                assertThat(((CompletableFuture<?>) values[4]).get(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                        .isEqualTo(new Value.Number(3));
                assertThat(router.fleet().table().topology())
                        .isEqualTo(source.current().topology());
            }
        }
    }

    /** Checks only the configuration. {@code EmbeddedTlsTest} tests actual TLS connections. */
    @Test
    void tlsExampleStartsARouterWithItsContext() throws Exception {
        Path topology = Files.writeString(
                folder.resolve("topology.yaml"),
                "clockwise: 1\nnodes: [{ id: a, address: 'rediss://127.0.0.1:" + FreePorts.take() + "' }]\n");
        Path ca = ExampleFiles.root().resolve("redis/server/src/test/resources/tls/server.crt");
        String java = guideBlocks("java")
                .get(3)
                .replace("topology.yaml", topology.toString())
                .replace("ca.pem", ca.toString());
        try (LocalRouter router = (LocalRouter) run(java, "router")[0]) {
            assertThat(router.fleet().options().nodes().tls()).isNotNull();
        }
    }

    @Test
    void springBootGuideQuotesTheExample() throws IOException {
        String example = "examples/spring-boot/src/main/";
        assertThat(text(example + "java/com/example/ClockwiseConfiguration.java"))
                .isEqualTo(
                        "package com.example;\n\n" + blocks(SPRING_BOOT, "java").get(0) + "\n");
        assertThat(text(example + "resources/application.properties"))
                .startsWith(blocks(SPRING_BOOT, "properties").get(0));
    }

    @Test
    void placementsCompileAndRun() throws Exception {
        Object[] values = run(guideBlocks("java").get(4), "slots, three, four");
        assertThat(((Placement) values[0]).topology().rule()).isEqualTo(SlotsRule.NATIVE);
        Movement move = Movement.of(Placement.of((Topology) values[1]), Placement.of((Topology) values[2]));
        assertThat(move.flows()).extracting(Flow::to).extracting(Node::id).containsOnly("d");
        Matcher ruleConstant = Pattern.compile("\\| `(\\w+Rule\\.\\w+)` \\|").matcher(guideText());
        int rules = 0;
        while (ruleConstant.find()) {
            rules++;
            assertThat(run("import dev.clockwise.placement.*;", ruleConstant.group(1))[0])
                    .isInstanceOf(PlacementRule.class);
        }
        assertThat(rules).isEqualTo(10);
    }

    /**
     * Checks two guarantees: adding a node moves no keys between other nodes, and removing one adds at most one node to
     * any preference list. A rule that meets both has an empty exception text.
     */
    @Test
    void placementsThatBreakTheGuaranteesAreDocumented() throws IOException {
        Map<PlacementRule, String> exceptionTextByRule = Map.of(
                RingRule.NATIVE,
                "",
                SlotsRule.NATIVE,
                "",
                RendezvousRule.NATIVE,
                "",
                MaglevRule.NATIVE,
                "`maglev`",
                SlotsRule.NATIVE.withCapacity(BigDecimal.ONE),
                "`slots` when `capacity` is set",
                ModuloRule.NATIVE,
                "`modulo`");
        String line = guideText().replace('\n', ' ');
        String exceptions = line.substring(line.indexOf("have exceptions."), line.indexOf("A planner may move"));
        List<Node> nodes =
                IntStream.range(0, 12).mapToObj(i -> Node.of("n" + i)).toList();
        exceptionTextByRule.forEach((rule, name) -> {
            Placement before = Placement.of(Topology.of(rule, nodes));
            boolean meetsGuarantees = name.isEmpty();
            Movement join = Movement.of(before, before.plus(Node.of("new")));
            assertThat(join.needless().isZero()).as("%s moves the least", rule).isEqualTo(meetsGuarantees);
            assertThat(maxNewNodesPerPreferenceList(before, before.minus("n3")) <= 1)
                    .as("%s lets in at most one", rule)
                    .isEqualTo(meetsGuarantees);
            assertThat(exceptions).contains(name);
        });
    }

    /** Returns the largest number of nodes that the change adds to any sampled key's four-node preference list. */
    private static int maxNewNodesPerPreferenceList(Placement before, Placement after) {
        return IntStream.range(0, 20_000)
                .map(i -> {
                    List<Node> newNodes = new ArrayList<>(after.owners("key:" + i, 4));
                    newNodes.removeAll(before.owners("key:" + i, 4));
                    return newNodes.size();
                })
                .max()
                .orElseThrow();
    }

    @Test
    void dialectAdoptionExampleMovesNoKeys() throws Exception {
        Object[] values = run(guideBlocks("java").get(5), "servers, kept, none");
        assertThat(((Topology) values[1]).nodes())
                .allMatch(node -> !node.points().isEmpty());
        assertThat(((Difference) values[2]).share().isZero()).isTrue();
    }

    @Test
    void keyTypeExampleGivesTheDocumentedOwner() throws Exception {
        String java = guideBlocks("java").get(6);
        assertThat(java).contains("// " + ((Node) run(java, "owner")[0]).id() + ",");
    }

    @Test
    void adoptedTopologyExampleSelectsTheSameServerAsTwemproxy() throws Exception {
        String adoptedFile = folder.resolve("adopted.yaml").toString();
        assertThat(CommandRun.of("adopt", ExampleFiles.path("sessions.yaml"), "--out", adoptedFile)
                        .code())
                .isZero();
        String java = ManualExamples.javaBlock(LIBRARY, "TopologyDocument.read").replace("topology.yaml", adoptedFile);
        Node server = (Node) run(java, "server")[0];
        assertThat(CommandRun.of("owner", "-t", ExampleFiles.path("sessions.yaml"), "user:42")
                        .text())
                .isEqualTo("user:42\t" + server.id() + "\n");
        assertThat(server.address()).startsWith("10.0.0.");
    }

    @Test
    void migrationTableMatchesPlans() throws IOException {
        String adoptedFile = folder.resolve("adopted.yaml").toString();
        String sessions = ExampleFiles.path("sessions.yaml");
        assertThat(CommandRun.of("adopt", sessions, "--out", adoptedFile).code())
                .isZero();
        Matcher row = Pattern.compile("\\| `(--\\w+) (\\S+)` \\| (\\S+) % \\| (\\S+) % \\| (\\S+) % \\| (\\S+) % \\|")
                .matcher(text(TWEMPROXY_GUIDE));
        int rows = 0;
        while (row.find()) {
            rows++;
            assertThat(List.of(row.group(3), row.group(4)))
                    .isEqualTo(movedAndNeedless(sessions, row.group(1), row.group(2)));
            assertThat(List.of(row.group(5), row.group(6)))
                    .isEqualTo(movedAndNeedless(adoptedFile, row.group(1), row.group(2)));
        }
        assertThat(rows).isEqualTo(2);
    }

    private static List<String> movedAndNeedless(String file, String option, String node) {
        JsonNode plan =
                CommandRun.of("plan", "-t", file, option, node, "--json").json();
        return Stream.of("moved", "needless")
                .map(name -> String.format(
                        Locale.ROOT, "%.1f", 100 * plan.get(name).get("share").asDouble()))
                .toList();
    }

    @Test
    void boundedLoadCompilesAndRuns() throws Exception {
        String ring = "import dev.clockwise.Placement;\nPlacement placement = Placement.ring(\"a\", \"b\");\n";
        Object[] values = run(ring + guideBlocks("java").get(7), "placement, load, node");
        assertThat(((Placement) values[0]).topology().nodes()).contains((Node) values[2]);
        BoundedLoad load = (BoundedLoad) values[1];
        assertThat(load.factor()).isEqualTo("1.25");
        assertThat(load.total()).as("what was acquired was released").isZero();
    }

    private Object[] run(String statements, String values) throws Exception {
        return ManualExamples.run(folder, statements, values);
    }

    @Test
    void documentedTopologyIsValid() throws IOException {
        Path file = Files.writeString(
                folder.resolve("topology.yaml"), guideBlocks("yaml").get(0));
        Topology topology = TopologyDocument.read(file);
        assertThat(topology.nodes()).extracting(Node::id).containsExactly("cache-1", "cache-2", "cache-3");
        Placement placement = Placement.of(topology);
        assertThat(placement.owner("{user:1}:name")).isEqualTo(placement.owner("{user:1}:mail"));
    }

    @ParameterizedTest
    @CsvSource({README + ", 1", "docs/reference/planning.md, 6", TWEMPROXY_GUIDE + ", 4"})
    void consoleExamplesMatchCommandOutput(String page, int minCommands) throws IOException {
        String keys = ExampleFiles.keys(folder);
        int commands = 0;
        for (String block : blocks(page, "console")) {
            List<String> documentedLines = new ArrayList<>();
            List<String> printedLines = new ArrayList<>();
            for (String line : block.lines().toList()) {
                documentedLines.add(line);
                if (line.startsWith(COMMAND_PREFIX)) {
                    commands++;
                    printedLines.add(line);
                    printedLines.addAll(output(line.substring(COMMAND_PREFIX.length()), keys));
                } else if (line.startsWith("$ ")) {
                    assertThat(line).isEqualTo("$ examples/make-keys > keys.txt");
                    printedLines.add(line);
                }
            }
            documentedLines.removeIf(String::isEmpty);
            printedLines.removeIf(String::isEmpty);
            assertThat(printedLines).isEqualTo(documentedLines);
        }
        assertThat(commands).isGreaterThanOrEqualTo(minCommands);
    }

    private List<String> output(String command, String keys) {
        String root = ExampleFiles.root().toString() + "/";
        String[] arguments = command.split(" +", -1);
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].startsWith("examples/")) {
                arguments[i] = root + arguments[i];
            } else if (arguments[i].equals("keys.txt")) {
                arguments[i] = keys;
            } else if (arguments[i].matches("\\w+\\.yaml")) {
                arguments[i] = folder.resolve(arguments[i]).toString(); // written by a command above
            }
        }
        CommandRun run = CommandRun.of(arguments);
        return new ArrayList<>((run.err() + run.text())
                .replace(root, "")
                .replace(folder + "/", "")
                .lines()
                .toList());
    }

    @Test
    void theReadmeStartsWithExactlyTwoCommands() throws IOException {
        assertThat(blocks(README, "sh").get(0).lines()).containsExactly("./clockwise up", "./verify");
    }

    /** Runs the commands that need no router. Exit code 1 is a finding, such as the needless movement of modulo. */
    @Test
    void ideaTableCommandsRunAsWritten() {
        assertThat(Pattern.compile("\\| `(\\w+ --nodes [^`]+)`")
                        .matcher(text(README))
                        .results())
                .hasSize(5)
                .allSatisfy(command -> {
                    CommandRun run = CommandRun.of(command.group(1).split(" ", -1));
                    assertThat(run.code()).as(run.err()).isLessThan(2);
                    assertThat(run.text()).isNotEmpty();
                });
    }

    @Test
    void gettingStartedTableMatchesPlanOutput() throws IOException {
        List<String> commands = blocks(GETTING_STARTED, "sh").get(2).lines().toList();
        assertThat(commands).hasSize(4);
        for (String command : commands) {
            String commandLine =
                    command.replace("./clockwise ", "").replace("--html ", "--json --html " + folder + "/");
            JsonNode plan = CommandRun.of(commandLine.split(" ", -1)).json();
            assertThat(text(GETTING_STARTED))
                    .contains(String.format(
                            Locale.ROOT,
                            "| `%s` | %.1f %% | %.2f |",
                            command.replaceAll(".*--add e | --html.*", ""),
                            100 * plan.at("/moved/share").asDouble(),
                            plan.at("/after/maxOverMean").asDouble()));
        }
    }

    /** Ensures that no console example is untested. {@code ChoosingTest} covers choosing-a-placement.md. */
    @Test
    void noOtherPageHasConsoleExamples() throws IOException {
        assertThat(DocumentationLinksTest.pages())
                .filteredOn(page ->
                        text(ExampleFiles.root().relativize(page).toString()).contains("```console"))
                .extracting(page -> page.getFileName().toString())
                .containsExactlyInAnyOrder(
                        README, "planning.md", "migrating-from-twemproxy.md", "choosing-a-placement.md");
    }

    private static List<String> guideBlocks(String language) throws IOException {
        List<String> codeBlocks = new ArrayList<>();
        for (String page : GUIDE_PAGES) {
            codeBlocks.addAll(blocks(page, language));
        }
        return codeBlocks;
    }

    private static String guideText() throws IOException {
        StringBuilder combinedText = new StringBuilder();
        for (String page : GUIDE_PAGES) {
            combinedText.append(text(page));
        }
        return combinedText.toString();
    }
}
