package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.RedisListenerOptions;
import dev.clockwise.server.ReplicationBootstrap;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.wire.internal.reply.Release;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks that the commands, flags, settings, JSON fields, routes and metrics that the last release's manual shows still
 * exist. The file {@code offered-names.txt} lists them.
 */
class OfferedNamesTest {

    private static final Path SNAPSHOT = Path.of("src/test/resources/offered-names.txt");

    /** The listed names that were removed on purpose. Each needs an upgrade step in the changelog. */
    private static final Set<String> BREAKS = Set.of();

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    private final Set<String> names = new TreeSet<>();

    @Test
    void mavenAndTheCommandHaveOneVersion() {
        assertThat(CommandRun.of("--version").lines())
                .containsExactly("clockwise " + System.getProperty("clockwise.version"));
    }

    @Test
    void announcedReleaseIsTheMajorAndMinorVersion() {
        assertThat(System.getProperty("clockwise.version")).startsWith(Release.CURRENT + ".");
    }

    @Test
    void noSubcommandOrFlagWasRemoved() throws IOException {
        collectHelpNames("");
        assertThat(offered("verb|flag")).isNotEmpty().isSubsetOf(names);
    }

    static List<String> offeredSettings() throws IOException {
        return offered("setting");
    }

    /** Puts an unknown field beside the setting, because the error then lists the fields of that mapping. */
    @ParameterizedTest
    @MethodSource("offeredSettings")
    void noSettingWasRemoved(String name) {
        String[] words = name.split(" ", -1);
        boolean isServer = words[1].equals("server");
        ObjectNode document = (ObjectNode) JsonMapper.shared().readTree(isServer ? """
                {"clockwise": 1, "clusters": [{"name": "a", "topology": "t.yaml"}]}""" : """
                {"clockwise": 1, "nodes": [{"id": "a"}]}""");
        List<String> path = List.of(words[2].split("\\.", -1));
        ObjectNode mapping = document;
        for (String field : path.subList(0, path.size() - 1)) {
            if (field.endsWith("[]")) {
                ArrayNode list = mapping.withArrayProperty(field.replace("[]", ""));
                mapping = list.isEmpty() ? list.addObject() : (ObjectNode) list.get(0);
            } else if (field.startsWith("placement(")) { // its type or dialect decides which fields it has
                String[] selector = field.split("[(=)]", -1);
                mapping = mapping.withObjectProperty("placement").put(selector[1], selector[2]);
            } else {
                if (field.equals("reroute")) {
                    mapping.put("policy", "reroute"); // the section is rejected without it
                }
                mapping = mapping.withObjectProperty(field);
            }
        }
        mapping.put("unknown", 1);

        assertThatThrownBy(() -> {
                    if (isServer) {
                        ServerDocument.parse(document.toString(), Path.of("server.json"));
                    } else {
                        TopologyDocument.parse(document.toString(), "topology.json");
                    }
                })
                .hasMessageMatching(".*, whose fields are (\\w+, )*" + path.get(path.size() - 1) + "[,:].*");
    }

    @Test
    @Tag("long")
    void noJsonFieldRouteOrMetricWasRemoved() throws Exception {
        collectHelpNames("");
        String keys = ExampleFiles.keys(fleet.folder());
        for (String command : List.of(
                "owner -t three-zones.yaml user:42",
                "explain -t four-caches.yaml user:42",
                "balance -t weighted.yaml",
                "plan -t three-zones.yaml --remove store-a1 --ask none",
                "compare -t three-zones.yaml",
                "check -t modulo.yaml",
                "diff sessions.yaml sessions-client.yaml",
                "dialects",
                "dialects twemproxy-ketama",
                "balance -t weighted.yaml --keys " + keys,
                "plan -t four-caches.yaml --add x --ask none --keys " + keys,
                "check -t weighted.yaml --keys " + keys)) {
            collectJsonNames(
                    command.replaceAll("[a-z-]+\\.yaml", ExampleFiles.root().resolve("examples") + "/$0"));
        }
        try (RedisServer sourceServer = fleet.startServer();
                RedisServer targetServer = fleet.startServer()) {
            Path file = Files.writeString(
                    fleet.folder().resolve("t.yaml"),
                    "clockwise: 1\nnodes: [{ id: a, address: 'redis://127.0.0.1:" + sourceServer.port() + "' }]\n");
            Path log = Files.writeString(
                    fleet.folder().resolve("monitor.log"),
                    "1.000000 [0 c:1] \"GET\" \"k\"\n1.000000 [0 c:1] \"WAIT\" \"1\" \"0\"\n");
            collectJsonNames("assess --log " + log + " --out " + fleet.folder().resolve("assessed")
                    + " redis://127.0.0.1:" + sourceServer.port());
            collectJsonNames("move -t " + file + " --yes --replace a=redis://127.0.0.1:" + targetServer.port());
            for (String verb : List.of(
                    "audit",
                    "topology show",
                    "topology history",
                    "topology routers",
                    "topology diff 1 4",
                    "topology rollback 1 --force")) {
                collectJsonNames(verb + " -t " + file);
            }
            collectAdminNames(file);
        }
        collectReplicatedCommandNames();
        collectReplicatedAdminNames(fleet.folder().resolve("replicated.yaml"));
        Files.write(Path.of("target", "offered-names.txt"), names);
        assertThat(names).containsAll(offered("json|route|metric"));
    }

    private static List<String> offered(String kinds) throws IOException {
        return Files.readAllLines(SNAPSHOT).stream()
                .filter(name -> name.matches("(" + kinds + ") .*") && !BREAKS.contains(name))
                .toList();
    }

    private void collectReplicatedCommandNames() throws Exception {
        operator.startNodes(2, 1);
        for (String command : List.of(
                "move -t %s --yes --replicas 2",
                "audit -t %s", "explain -t %s k", "topology show -t %s", "topology history -t %s")) {
            collectJsonNames(command.replace("%s", fleet.topologyFile().toString()));
        }
        fleet.callNode("a", "FLUSHALL");
        collectJsonNames("recover -t " + fleet.topologyFile() + " --yes");
        collectJsonNames("accept a -t " + fleet.topologyFile() + " --yes");
    }

    private void collectHelpNames(String verb) {
        String help = CommandRun.of((verb + " --help").strip().split(" ", -1)).text();
        // The top-level help lists its commands in groups, which start after the first blank line.
        String[] sections = help.split(verb.isEmpty() ? "\n\n" : "\nCommands:\n", 2);
        matches("(?m)^ {2,6}(?:-\\w, )?(--[a-z-]+)", sections[0])
                .forEach(flag -> names.add("flag" + verb + " " + flag));
        matches("(?m)^ {2}(-\\w)\\b", sections[0]).forEach(flag -> names.add("flag" + verb + " " + flag));
        if (sections.length == 2) {
            matches("(?m)^ {2}([a-z]+) ", sections[1].split("\n\nExamples:", 2)[0])
                    .forEach(each -> {
                        names.add("verb" + verb + " " + each);
                        collectHelpNames(verb + " " + each);
                    });
        }
    }

    private void collectJsonNames(String command) {
        collectFieldNames(
                "json " + command.replaceFirst(" [-/].*", "") + " ",
                CommandRun.of((command + " --json").split(" ", -1)).json());
    }

    private void collectFieldNames(String path, JsonNode value) {
        if (value.isArray()) {
            value.forEach(element -> collectFieldNames(path + "[]", element));
        }
        value.properties().forEach(field -> {
            names.add(path + "." + field.getKey());
            collectFieldNames(path + "." + field.getKey(), field.getValue());
        });
    }

    private void collectReplicatedAdminNames(Path file) throws IOException, InterruptedException {
        try (RedisServer a = fleet.startServer();
                RedisServer b = fleet.startServer()) {
            Topology topology = Topology.of(
                            Node.of("a").withAddress("127.0.0.1:" + a.port()),
                            Node.of("b").withAddress("127.0.0.1:" + b.port()))
                    .withSharding(Sharding.of(List.of("k"), "a"))
                    .withReplicas(2);
            Revision replicated = ReplicationBootstrap.initialize(Revision.of(topology));
            collectAdminNames(Files.writeString(file, TopologyDocument.write(replicated, DocumentFormat.YAML)));
        }
    }

    private void collectAdminNames(Path file) throws IOException, InterruptedException {
        // The router reports when this file expires, although no node uses TLS.
        Path certificate = Path.of("../redis/server/src/test/resources/tls/server.crt");
        NodeOptions nodes = TestFleet.withLongTimeouts(NodeOptions.of("names")).withTlsFiles(certificate, null, null);
        RedisListenerOptions options = new RedisListenerOptions(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1, FleetOptions.of(nodes))
                .withHotKeys(HotKeyOptions.DEFAULT.withNamesShown());
        try (TopologySource source = TopologySource.open(file);
                RedisListener listener = RedisListener.start(source, options);
                AdminServer admin =
                        AdminServer.start(AdminOptions.loopback(0), AdminContext.of(List.of(listener), "1"), false);
                TestClient client = new TestClient(listener.address().getPort())) {
            client.call("SET k v");
            for (int i = 0; i < 500; i++) { // at least three samples, so that /hot lists the key
                client.call("GET k");
            }
            collectFieldNames("json /hot ", JsonMapper.shared().readTree(get(admin, "/hot")));
            collectJsonNames("hot --admin " + admin.url());
            client.call("GET"); // adds a rejection
            // A router that cannot be queried always results in advice.
            collectJsonNames("status --admin " + admin.url() + ",http://127.0.0.1:"
                    + FreePorts.take(1).get(0));
            CompletableFuture<?> rebalanceRun = CompletableFuture.runAsync(
                    () -> collectJsonNames("rebalance --seconds 1 -t " + file + " --admin " + admin.url()));
            int minCommands = 200; // what a measurement of two nodes needs, in each pipeline
            while (!rebalanceRun.isDone()) {
                client.send("GET k\r\n".repeat(minCommands).getBytes(StandardCharsets.UTF_8));
                for (int i = 0; i < minCommands; i++) {
                    client.read();
                }
            }
            rebalanceRun.join();
            // The response for an unknown path lists all routes.
            matches(" (/[a-z/]*)", get(admin, "/none"))
                    .filter(route -> !route.startsWith("/page/")) // private to the page
                    .forEach(route -> names.add("route " + route));
            matches("(?m)^# TYPE (clockwise_\\w+)", get(admin, "/metrics"))
                    .forEach(metric -> names.add("metric " + metric));
            for (String route : List.of("/health", "/ready", "/livez", "/readyz", "/topology", "/explain?key=k")) {
                collectFieldNames("json " + route + " ", JsonMapper.shared().readTree(get(admin, route)));
            }
        }
    }

    private static String get(AdminServer admin, String route) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(admin.url() + route)).build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static Stream<String> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(found -> found.group(1));
    }
}
