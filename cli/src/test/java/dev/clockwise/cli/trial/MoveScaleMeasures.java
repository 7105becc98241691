package dev.clockwise.cli.trial;

import static dev.clockwise.cli.trial.ResultTables.head;
import static dev.clockwise.cli.trial.ResultTables.median;
import static dev.clockwise.cli.trial.ResultTables.row;
import static dev.clockwise.cli.trial.ResultTables.spread;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.testkit.DelayRelay;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Store;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The parts of {@code bench/move} for distant and large fleets. The build does not run them, and no time is asserted. */
class MoveScaleMeasures {

    private static final boolean QUICK = Boolean.getBoolean("clockwise.quick");
    private static final int SCALE = QUICK ? 20 : 1;
    private static final int ROUNDS = QUICK ? 1 : 3;
    private static final int DIRECT = -1;
    private static final String SET = "SET # " + "v".repeat(100);

    /**
     * A move that adds one node, or that enables replication.
     *
     * @param write the command that creates a key, with # for its name
     * @param rttMillis the round-trip time of the relay in front of the servers, or {@link #DIRECT}
     */
    private record Scenario(int nodes, int keys, String write, int rttMillis, boolean replicates) {}

    private record Result(double wholeSeconds, double moveSeconds, double pauseMillis, double routerCpuSeconds) {}

    @Test
    void latency() throws Exception {
        head(
                "Network latency",
                "Four nodes with " + 300_000 / SCALE
                        + " keys, behind a delay relay, without clients. Rounds, in turns: " + ROUNDS
                        + ". Aim: at most 1.25 times as long at 2 ms.",
                "move | build | move only at 0 ms, s | at 2 ms | ratio | whole command at 0 ms, s | at 2 ms | ratio");
        compareLatencies("add a node, strings", SET, false);
        compareLatencies("add a node, strings with expiry", SET + " EX 100000", false);
        compareLatencies("add a node, two-field hashes", "HSET # name value count 1", false);
        compareLatencies("enable replication, strings", SET, true);
    }

    private static void compareLatencies(String name, String write, boolean replicates) throws Exception {
        Scenario near = new Scenario(4, 300_000 / SCALE, write, 0, replicates);
        Scenario far = new Scenario(4, 300_000 / SCALE, write, 2, replicates);
        runInTurns(near, far).forEach((build, results) -> {
            List<Result> nearRuns = requireNonNull(results.get(near));
            List<Result> farRuns = requireNonNull(results.get(far));
            row(
                    name,
                    build,
                    spread(nearRuns, Result::moveSeconds),
                    spread(farRuns, Result::moveSeconds),
                    median(farRuns, Result::moveSeconds) / median(nearRuns, Result::moveSeconds),
                    median(nearRuns, Result::wholeSeconds),
                    median(farRuns, Result::wholeSeconds),
                    median(farRuns, Result::wholeSeconds) / median(nearRuns, Result::wholeSeconds));
        });
    }

    @Test
    void fleet() throws Exception {
        int keysPerNode = 2_000 / SCALE;
        head(
                "Fleet size",
                "Three zones, " + keysPerNode + " keys per node, and one newly started router. Rounds, in turns: "
                        + ROUNDS + ". Aim: at most twice the pause at 100 nodes.",
                "move | nodes | build | whole command, s | cutover pause, ms | router CPU, s");
        for (boolean replicates : List.of(false, true)) {
            runInTurns(
                            new Scenario(10, 10 * keysPerNode, SET, DIRECT, replicates),
                            new Scenario(100, 100 * keysPerNode, SET, DIRECT, replicates))
                    .forEach((build, results) -> results.forEach((scenario, runs) -> row(
                            replicates ? "enable replication" : "add a node",
                            scenario.nodes(),
                            build,
                            spread(runs, Result::wholeSeconds),
                            spread(runs, Result::pauseMillis),
                            spread(runs, Result::routerCpuSeconds))));
        }
    }

    /** Returns the results by build and scenario. */
    private static Map<String, Map<Scenario, List<Result>>> runInTurns(Scenario... scenarios) throws Exception {
        String oldLauncher = System.getProperty("clockwise.oldLauncher", "");
        Map<String, Map<Scenario, List<Result>>> results = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (Scenario scenario : scenarios) {
                for (String build : oldLauncher.isEmpty() ? List.of("new") : List.of("old", "new")) {
                    results.computeIfAbsent(build, unused -> new LinkedHashMap<>())
                            .computeIfAbsent(scenario, unused -> new ArrayList<>())
                            .add(run(scenario, build.equals("old") ? List.of(oldLauncher) : Site.clockwise()));
                }
            }
        }
        return results;
    }

    private static Result run(Scenario scenario, List<String> launcher) throws Exception {
        try (Site site = new Site()) {
            List<Node> nodes = startNodes(site, scenario);
            Topology topology = Topology.of(SlotsRule.NATIVE, nodes.subList(0, scenario.nodes()));
            String source = site.file("topology.yaml").toString();
            try (Store store = Stores.open(source)) {
                StoreSource.create(store, Revision.of(1, topology), "first", false);
            }
            int port = FreePorts.take(1).get(0);
            Program router =
                    site.startRouter(launcher, "router", port, source, "").program();
            fill(site, scenario, nodes, Placement.of(topology));
            router.awaitLine("serving");
            Thread.sleep((3_000 + 50L * scenario.nodes()) / SCALE); // keeps the router's startup out of its CPU time

            Node joiner = nodes.get(scenario.nodes());
            List<String> move = Program.with(launcher, "move", "-t", source, "--yes", "--json");
            double cpuBefore = router.cpuSeconds();
            long start = System.nanoTime();
            String report = site.start(
                            "move",
                            scenario.replicates()
                                    ? Program.with(move, "--replicas", "2")
                                    : Program.with(
                                            move,
                                            "--add",
                                            joiner.id(),
                                            "--address",
                                            joiner.id() + "=" + joiner.address(),
                                            "--zone",
                                            joiner.id() + "=" + joiner.zone()))
                    .awaitSuccess();
            Result result = new Result(
                    (System.nanoTime() - start) / 1e9,
                    field(report, "tookMillis") / 1e3,
                    field(report, "holdMillis"),
                    router.cpuSeconds() - cpuBefore);
            assertThat(storedCopies(site)).isEqualTo(scenario.keys() * (scenario.replicates() ? 2L : 1L));
            return result;
        }
    }

    /** Starts the fleet's servers and one more. */
    private static List<Node> startNodes(Site site, Scenario scenario) throws Exception {
        List<Integer> ports = site.startServers(scenario.nodes() + 1, RedisServer.version());
        List<String> relayCommand =
                new ArrayList<>(Program.with(Program.java(DelayRelay.class), "" + scenario.rttMillis()));
        ports.forEach(port -> relayCommand.add(port.toString()));
        Program relay = scenario.rttMillis() == DIRECT ? null : site.start("relay", relayCommand);
        List<Node> nodes = new ArrayList<>();
        for (int port : ports) {
            String reachedAt =
                    relay == null ? "" + port : relay.awaitLine(port + " ").split(" ", -1)[1];
            nodes.add(Node.of("node-" + nodes.size())
                    .withAddress("redis://127.0.0.1:" + reachedAt)
                    .withZone("zone-" + nodes.size() % 3));
        }
        return nodes;
    }

    private static void fill(Site site, Scenario scenario, List<Node> nodes, Placement placement) throws Exception {
        Map<Node, List<String>> keys = IntStream.range(0, scenario.keys())
                .mapToObj(i -> "key:" + i)
                .collect(Collectors.groupingBy(placement::owner));
        for (var entry : keys.entrySet()) {
            List<String> names = entry.getValue();
            Strings.send(
                    site.servers.get(nodes.indexOf(entry.getKey())),
                    names.size(),
                    i -> TestClient.request(
                            TestClient.splitArguments(scenario.write().replace("#", names.get(i)))));
        }
    }

    private static long storedCopies(Site site) throws Exception {
        long copies = 0;
        for (RedisServer server : site.servers) {
            try (TestClient client = server.connect()) {
                client.send("EVAL", "return #redis.call('KEYS', 'key:*')", "0");
                copies += client.readNumber();
            }
        }
        return copies;
    }

    private static double field(String report, String name) {
        Matcher value = Pattern.compile("\"" + name + "\": ?([0-9.]+)").matcher(report);
        assertThat(value.find()).as("%s in %s", name, report).isTrue();
        return Double.parseDouble(value.group(1));
    }
}
