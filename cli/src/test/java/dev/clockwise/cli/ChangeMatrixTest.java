package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.mover.identity.OwnerRecords;
import dev.clockwise.mover.move.Step;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.wire.internal.reply.Release;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each command that changes a topology into each hazard, on real servers, without and with {@code --force}. */
@Tag("long")
class ChangeMatrixTest {
    private static final List<String> COMMANDS = List.of("move", "plan", "apply", "rollback", "recover");

    /**
     * A command proceeds ({@code ok}), needs {@code --force} ({@code force}), or is refused even then ({@code never}).
     * The last column matches the reason that it gives.
     */
    private static final String MATRIX = """
            hazard                   move   plan   apply  rollback recover reason
            none                     ok     ok     ok     ok       ok      -
            store-behind-fence       never  never  never  never    never   seen a newer topology
            store-behind-router      never  never  never  never    force   seen a newer topology
            move-in-progress         ok     force  force  force    -       a move is in progress
            running-cleanup          -      never  never  never    -       still deleting keys
            invalid-address          never  force  force  ok       -       address
            needless-movement        ok     force  force  force    -       did not change
            fewer-databases          ok     never  never  never    -       lowering databases
            missing-database         never  never  never  never    -       SELECT|databases
            foreign-database         force  force  force  force    -       keys that other nodes own
            unchecked-database       never  force  force  force    -       could not check a server
            rerouting-router         never  never  never  never    -       reroute policy
            into-cluster             -      -      force  force    -       without their keys
            swapped-addresses        -      force  force  force    -       would pass to other nodes
            replicated-owners        ok     never  never  -        -       only a move may change
            replicated-edit          never  -      -      -        never   does not match
            replicated-new-server    ok     force  force  force    -       do not trust a copy
            replicated-left-server   -      -      -      -        force   still at the former address
            dead-server-removed      never  ok     ok     ok       -       no-answer
            foreign-keys             force  -      -      -        -       new to this fleet and not empty
            hidden-keys              ok     force  force  force    -       makes \\d+ keys on running servers unreachable
            hidden-keys-in-cache     ok     ok     ok     ok       -       -
            hidden-unsharded-keys    -      force  force  force    -       makes 200 keys on running servers unreachable
            stale-values             -      force  force  force    -       makes 1 stale value visible
            new-server               ok     force  force  force    -       on running servers unreachable
            dead-server-replaced     never  ok     ok     ok       -       no-answer
            dead-server-stays        never  force  force  force    -       no-answer|cannot be checked
            locked-server-removed    never  force  force  force    -       no-answer|cannot be checked
            only-copies              force  -      -      -        -       their owners lack 1 key
            replicated-fewer-copies  force  -      -      -        -       fewer live copies than now .only 1 of 2
            refused-edit             never  force  force  -        -       routers refuse version
            refused-edit-locked      force  force  force  -        -       whether routers refuse
            locked-survivors         never  force  force  force    -       no-answer|cannot be checked
            excluded-servers         -      force  force  force    -       --ask excludes
            hung-without-scheme      -      force  force  force    -       cannot be checked
            strays-left-behind       force  -      -      -        -       leaves 1 key behind
            other-release            force  force  force  force    ok      runs another release
            newer-release            force  force  force  force    ok      runs another release
            other-release-repair     -      ok     ok     ok       -       -
            replicated-repair        ok     -      -      -        -       -
            """;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);
    private String command = "";
    private String commandLine = "";

    static Stream<Arguments> cells() {
        return MATRIX.lines()
                .skip(1)
                .map(line -> line.split(" +", COMMANDS.size() + 2))
                .flatMap(row -> IntStream.range(0, COMMANDS.size())
                        .filter(column -> !row[column + 1].equals("-"))
                        .mapToObj(column ->
                                arguments(row[0], COMMANDS.get(column), row[column + 1], row[row.length - 1])));
    }

    @ParameterizedTest(name = "{0}, {1}: {2}")
    @MethodSource("cells")
    void hazardStopsTheCommandUnlessForceOverridesIt(String hazard, String verb, String expected, String reason)
            throws Exception {
        command = verb;
        operator.startNodes(3, 1);
        if (verb.equals("recover") || hazard.startsWith("replicated")) {
            operator.run(0, "move --yes --replicas 2");
        }
        arrange(hazard);
        Revision before = operator.revision();

        CommandRun plain = run("");
        String outcome = "ok";
        if (plain.code() != 0) {
            assertThat(plain.text() + plain.err()).as(hazard + ", " + verb).containsPattern(reason);
            assertThat(operator.revision()).isEqualTo(before);
            outcome = run(" --force").code() == 0 ? "force" : "never";
        }

        assertThat(outcome).as("%s, %s: %s", hazard, verb, plain.err()).isEqualTo(expected);
        assertThat(operator.revision().equals(before)).isEqualTo(expected.equals("never"));
    }

    private CommandRun run(String force) {
        return CommandRun.of((commandLine + force + " -t " + fleet.topologyFile()).split(" ", -1));
    }

    private void arrange(String hazard) throws Exception {
        switch (hazard) {
            case "none" -> requestHarmlessChange();
            case "store-behind-fence" -> {
                requestHarmlessChange();
                try (var client = fleet.server("a").connect()) {
                    client.ask("SET", Fence.KEY, Fence.encode(99, "run"));
                }
            }
            case "store-behind-router" -> {
                requestHarmlessChange();
                connect(Release.announce("app", "0123abcd") + ",version:99");
            }
            case "move-in-progress" -> {
                requestHarmlessChange();
                publish(operator.revision().thenCopying(topology().minus("c")));
                refreshDraft();
            }
            case "running-cleanup" -> {
                operator.killMove("--remove c", Step.REMOVE, topology -> topology.minus("c"));
                requestHarmlessChange();
                connect("clockwise:mover:1/0123abcd");
            }
            case "invalid-address" -> {
                fleet.callAllNodes("FLUSHALL");
                requestAddress("a", "http://127.0.0.1:1");
            }
            case "needless-movement" -> {
                fleet.callAllNodes("FLUSHALL");
                request("--placement modulo", topology -> topology.withRule(ModuloRule.NATIVE));
            }
            case "fewer-databases" -> {
                if (!command.equals("rollback")) {
                    publish(operator.revision().then(topology().withDatabases(2)));
                }
                request("--databases 1", topology -> topology.withDatabases(1));
                publish(operator.revision().then(topology().withDatabases(2)));
                refreshDraft();
            }
            case "missing-database" -> requestDatabases(17);
            case "foreign-database" -> {
                requestDatabases(2);
                try (var client = fleet.server("a").connect()) {
                    client.call("SELECT 1");
                    client.call("SET " + keyOf("b") + " x");
                }
            }
            case "unchecked-database" -> {
                requestDatabases(2);
                fleet.kill("a");
            }
            case "rerouting-router" -> {
                requestDatabases(2);
                connect(Release.announce("app", "0123abcd") + ",serves:changing,version:1,stand-in:1000,at:0");
            }
            case "into-cluster" ->
                request(
                        "",
                        topology -> Topology.of(Node.of("cluster")
                                .withAddress("cluster://127.0.0.1:"
                                        + fleet.server("a").port())));
            case "swapped-addresses" -> {
                Node a = node("a");
                Node b = node("b");
                request(
                        "--address a=" + b.address() + ",b=" + a.address(),
                        topology -> topology.with(a.withAddress(b.address())).with(b.withAddress(a.address())));
            }
            case "replicated-owners" -> requestWeight();
            case "replicated-edit" -> {
                requestHarmlessChange();
                Revision edited =
                        operator.revision().then(topology().with(node("a").withWeight(BigDecimal.TEN)));
                fleet.writeTopology(edited);
            }
            case "replicated-new-server" -> requestNewServer();
            case "replicated-left-server" -> {
                requestHarmlessChange();
                operator.run(0, "plan --apply --force --address b=" + address(fleet.startNode("new")));
            }
            case "dead-server-removed" -> {
                requestRemoval();
                fleet.kill("c");
            }
            case "foreign-keys" -> {
                requestNewServer();
                FleetOperator.keys().forEach(key -> fleet.callNode("new", "SET other-" + key + " x"));
            }
            default -> arrangeKeysOrRouters(hazard);
        }
    }

    private void arrangeKeysOrRouters(String hazard) throws Exception {
        switch (hazard) {
            case "hidden-keys" -> requestWeight();
            case "hidden-keys-in-cache" -> {
                publish(operator.revision().then(topology().withCache(true)));
                requestWeight();
            }
            case "hidden-unsharded-keys" -> {
                fleet.callAllNodes("FLUSHALL");
                FleetOperator.keys().forEach(key -> fleet.callNode("a", "SET " + key + " v"));
                Sharding sharding = Sharding.of(List.of("page:"), "a");
                publish(operator.revision().then(topology().withCache(true).withSharding(sharding)));
                request("--unsharded-node b", topology -> topology.withSharding(sharding.withUnshardedNode("b")));
            }
            case "stale-values" -> {
                String key = keyOf("c");
                fleet.callAllNodes("FLUSHALL");
                fleet.callNode(Placement.of(topology().minus("c")).owner(key).id(), "SET " + key + " stale");
                requestRemoval();
            }
            case "new-server" -> requestNewServer();
            case "dead-server-replaced" -> {
                requestNewServer();
                fleet.kill("a");
            }
            case "dead-server-stays" -> {
                fleet.callAllNodes("FLUSHALL");
                requestWeight();
                fleet.kill("b");
            }
            case "locked-server-removed" -> {
                requestRemoval();
                fleet.callNode("c", "CONFIG SET requirepass other");
            }
            case "only-copies" -> {
                operator.run(0, "move --yes --weight a=2");
                String key = keyOf("c");
                fleet.callNode("c", "DEL " + key);
                fleet.callNode(Placement.of(topology().minus("c")).owner(key).id(), "SET " + key + " only");
                requestRemoval();
            }
            case "replicated-fewer-copies" -> {
                failOver("b");
                requestRemoval();
            }
            case "other-release", "newer-release" -> {
                requestHarmlessChange();
                connectRouterOfLevel(Release.LEVEL + (hazard.startsWith("other") ? -1 : 1));
            }
            case "refused-edit" -> {
                serveAndEdit();
                requestHarmlessChange();
            }
            case "refused-edit-locked" -> {
                ServedRouter router = serveAndEdit();
                until(() -> router.fleet().refusal() != null);
                requestHarmlessChange();
                fleet.callAllNodes("CONFIG SET requirepass other");
            }
            case "locked-survivors" -> {
                requestRemoval();
                fleet.kill("c");
                fleet.callAllNodes("CONFIG SET requirepass other");
            }
            case "excluded-servers" -> {
                requestWeight();
                commandLine += " --ask none";
            }
            case "hung-without-scheme" -> {
                fleet.callAllNodes("FLUSHALL");
                Node b = node("b").withAddress("127.0.0.1:" + fleet.server("b").port());
                publish(operator.revision().then(topology().with(b)));
                requestWeight();
                fleet.callNode("b", "CLIENT PAUSE 600000");
            }
            case "strays-left-behind" -> {
                String key = keyOf("a");
                fleet.callNode("a", "DEL " + key);
                fleet.callNode("c", "SET " + key + " only");
                requestRemoval();
            }
            case "other-release-repair" -> {
                requestRemoval();
                fleet.kill("c");
                connectRouterOfLevel(Release.LEVEL - 1);
            }
            case "replicated-repair" -> {
                failOver("c");
                requestRemoval();
                connectRouterOfLevel(Release.LEVEL - 1);
            }
            default -> throw new AssertionError(hazard);
        }
    }

    /** Requests a change that moves no key. For {@code recover}, restarts a server instead. */
    private void requestHarmlessChange() throws Exception {
        if (command.equals("recover")) {
            fleet.restart("c");
        }
        Node drained = fleet.startNode("spare").withWeight(BigDecimal.ZERO);
        request("--add spare=0 --address spare=" + address(drained), topology -> topology.plus(drained));
    }

    /** Lets a router record its owners, and then changes them in the file. */
    private ServedRouter serveAndEdit() throws IOException {
        ServedRouter router = operator.startRouter();
        until(() ->
                OwnerRecords.read(topology().nodes(), UnaryOperator.identity()).areServed(topology()));
        fleet.writeTopology(operator.revision().then(topology().withRule(ModuloRule.NATIVE)));
        return router;
    }

    /** Kills a server, and waits until a router has published its failover. */
    private void failOver(String id) throws IOException {
        operator.startRouter();
        fleet.kill(id);
        until(() -> !operator.revision().replication().orElseThrow().notInSync().isEmpty());
    }

    /** Connects as a router that announces a release. */
    private void connectRouterOfLevel(int level) throws IOException {
        // Without a version, the connection does not take part in a move, and does not delay it.
        connect("app/f" + level + "/0123abcd");
    }

    private void requestRemoval() throws IOException {
        request("--remove c", topology -> topology.minus("c"));
    }

    private void requestWeight() throws IOException {
        request("--weight a=2", topology -> topology.with(node("a").withWeight(BigDecimal.valueOf(2))));
    }

    private void requestDatabases(int count) throws IOException {
        request("--databases " + count, topology -> topology.withDatabases(count));
    }

    private void requestNewServer() throws Exception {
        requestAddress("a", address(fleet.startNode("new")));
    }

    private void requestAddress(String id, String address) throws IOException {
        request("--address " + id + "=" + address, topology -> topology.with(node(id).withAddress(address)));
    }

    /** Expresses one change for the command under test: as options, as a draft, or as an earlier version. */
    private void request(String options, UnaryOperator<Topology> change) throws IOException {
        Topology current = topology();
        Revision target = operator.revision().then(change.apply(current));
        Files.writeString(draft(), TopologyDocument.write(target, DocumentFormat.YAML));
        commandLine = switch (command) {
            case "move" -> "move --yes " + options;
            case "plan" -> "plan --apply " + options;
            case "apply" -> "topology apply " + draft();
            case "rollback" -> "topology rollback --yes " + target.version();
            default -> "recover --yes";
        };
        if (command.equals("rollback")) {
            publish(target);
            publish(target.then(current));
        }
    }

    /** Gives the draft the next version number, after the arrangement has published others. */
    private void refreshDraft() throws IOException {
        Revision draft = operator.revision().then(TopologyDocument.read(draft()));
        Files.writeString(draft(), TopologyDocument.write(draft, DocumentFormat.YAML));
    }

    private void publish(Revision next) {
        try (TopologySource source = TopologySource.open(fleet.topologyFile())) {
            source.propose(next.version() - 1, next, "test")
                    .toCompletableFuture()
                    .join();
        }
    }

    /** Opens a connection to server a that has the name of a router's or a mover's. */
    private void connect(String name) throws IOException {
        fleet.add(fleet.server("a").connect()).call("CLIENT SETNAME " + name);
    }

    private String keyOf(String id) {
        return FleetOperator.keys()
                .filter(key -> operator.holders(key).contains(id))
                .findFirst()
                .orElseThrow();
    }

    private Path draft() {
        return fleet.folder().resolve("draft.yaml");
    }

    private Topology topology() {
        return operator.revision().topology();
    }

    private Node node(String id) {
        return topology().node(id).orElseThrow();
    }

    private static String address(Node node) {
        return requireNonNull(node.address());
    }
}
