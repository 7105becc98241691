package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.mover.identity.OwnerRecords;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.text.Formatting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the numbers and the remedies of commands that would hide or delete the only copy of a key. */
@Tag("long")
class StrandedKeysTest {
    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @ParameterizedTest
    @ValueSource(strings = {"plan --weight a=2 --apply", "plan --remove b,c --placement slots --apply"})
    void refusalCountsTheKeysAndItsMoveKeepsThem(String command) throws Exception {
        operator.startNodes(3, 1);
        Placement before = Placement.of(operator.revision().topology());

        String refusal = operator.run(2, command).err();
        runSuggestedMove(refusal);

        Placement after = Placement.of(operator.revision().topology());
        long moved = FleetOperator.keys()
                .filter(key -> !before.owner(key).id().equals(after.owner(key).id()))
                .count();
        assertThat(refusal).contains("makes " + moved + " keys on running").hasLineCount(1);
        operator.assertCopies(1);
    }

    @Test
    void rollbackAfterAMoveSuggestsTheMoveBack() throws Exception {
        operator.startNodes(3, 1);
        Topology first = operator.revision().topology();
        String rollback = "topology rollback --yes " + operator.revision().version();
        operator.run(0, "move --yes --remove c");
        assertThat(operator.run(2, rollback).err().strip()).endsWith("--reverse");

        operator.run(0, "move --yes --weight a=2 --placement rendezvous");
        runSuggestedMove(operator.run(2, rollback).err());

        assertThat(operator.revision().topology().equalsIgnoringEpoch(first)).isTrue();
        operator.assertCopies(1);
    }

    @Test
    void newStoreMustHaveTheOwnersThatRoutersHaveServed() throws Exception {
        operator.startNodes(3, 1);
        fleet.writeTopology(Revision.of(operator.revision().topology().withEpoch(1)));
        Topology served = operator.revision().topology();
        operator.startRouter();
        Waits.until(() ->
                OwnerRecords.read(served.nodes(), UnaryOperator.identity()).areServed(served));
        Path other = fleet.folder().resolve("other.yaml");
        Files.writeString(other, TopologyDocument.write(served.minus("c"), DocumentFormat.YAML));
        String apply = "topology apply -t " + fleet.folder().resolve("new.yaml") + " ";

        assertThat(CommandRun.expecting(2, apply + other).err()).contains("with other owners");
        CommandRun.expecting(0, apply + fleet.topologyFile());
    }

    static Stream<String> placements() {
        return Stream.of("ring", "slots", "rendezvous", "maglev", "jump", "jumpback", "modulo", "twemproxy-ketama");
    }

    @ParameterizedTest
    @MethodSource("placements")
    void removingADeadServerReportsTheOtherKeysThatItDisplaces(String placement) throws Exception {
        operator.startNodes(4, 1);
        operator.run(0, "move --yes --force --placement " + placement);
        Placement before = Placement.of(operator.revision().topology());
        fleet.kill("b");

        CommandRun plain = CommandRun.of(
                "plan", "--remove", "b", "--apply", "-t", fleet.topologyFile().toString());
        CommandRun applied = plain.code() == 0 ? plain : operator.run(0, "plan --remove b --apply --force");

        long displaced = FleetOperator.keys()
                .filter(key -> !before.owner(key).id().equals("b"))
                .filter(key -> fleet.callNode(operator.holders(key).get(0), "EXISTS " + key)
                        .startsWith(":0"))
                .count();
        assertThat(applied.text()).contains("node \"b\" does not answer, and the keys on its server are abandoned");
        if (displaced > 0) {
            String report = "makes " + Formatting.plural(displaced, "key") + " on running servers unreachable";
            assertThat(plain.err()).contains(report, "first give node \"b\" an empty server");
            assertThat(applied.err()).contains(report);
        }
        assertThat(plain.code() == 0 || displaced > 0 || plain.err().contains("did not change"))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeMayFollowItsPromotedReplicaUnlessThatHasMissedAWrite(boolean missesWrite) throws Exception {
        operator.startNodes(1, 1);
        String former = operator.revision().topology().nodes().get(0).address();
        String address = fleet.startNode("replica").address();
        fleet.callNode("a", "CONFIG SET repl-diskless-sync-delay 0");
        fleet.callNode("replica", "REPLICAOF 127.0.0.1 " + fleet.server("a").port());
        Waits.until(() -> fleet.callNode("replica", "INFO replication").contains("master_link_status:up"));
        fleet.callNode("replica", "REPLICAOF NO ONE");
        if (missesWrite) {
            fleet.callNode("a", "SET late v");
        }

        operator.run(missesWrite ? 2 : 0, "plan --apply --address a=" + address);

        assertThat(operator.revision().topology().nodes().get(0).address()).isEqualTo(missesWrite ? former : address);
    }

    @Test
    void unshardingKeepsAFewUndeclaredKeysAmongManyOthers() throws Exception {
        operator.startNodes(1, 1);
        operator.run(
                0,
                "move --yes --force --shard k --shard order: --unsharded-node a --add b --address b="
                        + fleet.startNode("b").address());
        // A script that runs on node a writes a key that node b owns, and does not declare it.
        String order = IntStream.range(0, 100)
                .mapToObj(i -> "order:" + i)
                .filter(key -> operator.holders(key).contains("b"))
                .findFirst()
                .orElseThrow();
        fleet.callNode("a", "SET " + order + " paid");
        try (TestClient client = fleet.server("a").connect()) {
            client.ask("EVAL", "for i = 1, 50000 do redis.call('SET', 'other:' .. i, i) end", "0");
        }

        assertThat(operator.run(1, "move --yes --unshard order:").text()).contains("their owners lack 1 key");
        assertThat(fleet.callNode("a", "GET " + order)).contains("paid");
    }

    @Test
    void replacingAServerCountsTheUndeclaredKeysThatStayBehind() throws Exception {
        operator.startNodes(3, 1);
        List<String> orders =
                IntStream.range(0, 100).mapToObj(i -> "order:" + i).toList();
        orders.forEach(key -> fleet.callNode("c", "SET " + key + " paid"));
        long strays = orders.stream()
                .filter(key -> !operator.holders(key).contains("c"))
                .count();

        CommandRun move = operator.run(
                1, "move --yes --replace c=" + fleet.startNode("new").address());

        assertThat(move.text()).contains("leaves " + strays + " keys behind");
    }

    @Test
    void routersCopyRestoresAStoreWithSeveralDatabasesWhileAServerIsDead() throws Exception {
        operator.startNodes(3, 1);
        operator.run(0, "move --yes --databases 4 --weight a=2");
        operator.startRouter();
        fleet.kill("c");

        CommandRun.expecting(0, "topology apply -t " + fleet.folder().resolve("new.yaml") + " " + fleet.topologyFile());
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPARE", "REMOVE"})
    void leftoversOfAKilledMoveNeedNoForceAfterClientsHaveDeletedTheirKeys(Step step) throws Exception {
        operator.startNodes(3, 1);
        List<String> moving = FleetOperator.keys()
                .filter(key -> operator.holders(key).contains("c"))
                .toList();
        operator.killMove("--remove c", step, topology -> topology.minus("c"));
        moving.forEach(key -> fleet.callNode(operator.holders(key).get(0), "DEL " + key));

        operator.run(0, step == Step.REMOVE ? "move --yes --reverse" : "move --yes --remove c");

        assertThat(moving)
                .isNotEmpty()
                .allMatch(key -> fleet.callNode(operator.holders(key).get(0), "EXISTS " + key)
                        .startsWith(":0"));
    }

    @Test
    void moveWithADeadReplicaPrintsTheLiveCopiesAndWhatItsUndoNeeds() throws Exception {
        operator.startNodes(4, 1);
        operator.run(0, "move --yes --replicas 2");
        operator.startRouter();
        fleet.kill("d");
        Waits.until(() ->
                !operator.revision().replication().orElseThrow().notInSync().isEmpty());

        assertThat(operator.run(0, "move --yes --force --remove c").text())
                .contains("but some have only 1 live copy")
                .doesNotContain("stored on 2 nodes. In sync: 2");
        assertThat(operator.run(0, "move --yes --remove d").text())
                .contains("Each key is stored on 2 nodes", "To undo, first start a server for node \"d\"");
    }

    private static void runSuggestedMove(String refusal) {
        String line = refusal.substring(refusal.indexOf("run clockwise move") + "run clockwise ".length());
        Stream<String> words = Pattern.compile("'[^']*'|\\S+")
                .matcher(line)
                .results()
                .map(word -> word.group().replace("'", ""));
        CommandRun move = CommandRun.of(Stream.concat(words, Stream.of("--yes")).toArray(String[]::new));
        assertThat(move.code()).as(line + move.text() + move.err()).isZero();
    }
}
