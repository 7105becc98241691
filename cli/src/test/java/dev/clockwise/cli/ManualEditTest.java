package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.eventually;
import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.mover.change.Change;
import dev.clockwise.mover.change.ChangePipeline;
import dev.clockwise.mover.change.Review;
import dev.clockwise.mover.change.ServerAccess;
import dev.clockwise.mover.identity.OwnerRecords;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.LocalRouter;
import dev.clockwise.router.internal.identity.OwnerCheck;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.RefusedEditException;
import dev.clockwise.topology.internal.file.FileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests which manual edits of a served topology the running and the starting routers adopt. */
class ManualEditTest {
    private static final String REFUSAL = "changes the owners of keys without moving them";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @Test
    void undoingAnEditBringsNoDeletedKeyBack() throws Exception {
        ServedRouter router = startWithKeys(2);
        TestClient client = router.openClient();
        Revision original = operator.revision();
        Node added = fleet.startNode("c");
        edit(topology -> topology.plus(added));
        assertRefusedByBoth(router, "the servers have keys");

        assertThat(client.call("DEL " + String.join(" ", FleetOperator.keys().toList())))
                .isEqualTo(":" + FleetOperator.KEYS + "\r\n");
        client.call("SET other v");
        fleet.writeTopology(original);
        until(() -> router.fleet().refusal() == null);
        assertThat(client.call("KEYS k*")).isEqualTo("*0\r\n");
    }

    @Test
    @Tag("long")
    void statusNamesACommandThatEndsTheRefusal() throws Exception {
        ServedRouter router = startWithKeys(3);
        Revision original = operator.revision();
        Revision edited = edit(topology -> topology.minus("c"));
        assertRefusedByBoth(router, "topology rollback -t " + fleet.topologyFile() + " 1 --yes");
        OwnerRecords records = OwnerRecords.read(edited.topology().nodes(), UnaryOperator.identity());
        assertThat(records.isRefusedEdit(edited, List.of())).isTrue();
        assertThat(records.areServed(edited.topology())).isFalse();
        assertThat(records.areServed(original.topology())).isTrue();

        String status = "status --admin " + router.admin().url();
        eventually(() -> assertThat(CommandRun.expecting(1, status).text()).contains("An edit of the topology was"));
        String command = "topology rollback -t " + fleet.topologyFile() + " 1 --yes";
        assertThat(CommandRun.expecting(1, status).text().lines())
                .anyMatch(line -> line.endsWith("clockwise " + command));
        CommandRun.expecting(0, command);
        router.awaitVersion(3);
        operator.run(0, "move --yes --remove c");
        operator.assertCopies(1);
    }

    @Test
    @Tag("long")
    void editsThatKeepTheOwnersAreAdopted() throws Exception {
        ServedRouter router = startWithKeys(2);
        Node drained = fleet.startNode("c").withWeight(0);
        edit(topology -> topology.plus(drained)
                .with(topology.node("a").orElseThrow().withZone("east"))
                .withDatabases(2));
        assertAdoptedByBoth(router);
    }

    @Test
    @Tag("long")
    void refusedEditIsAdoptedOnceTheServersAreEmpty() throws Exception {
        ServedRouter router = startWithKeys(3);
        String deleteAll = "DEL " + String.join(" ", FleetOperator.keys().toList());
        fleet.callNode("a", deleteAll);
        fleet.callNode("b", deleteAll);
        edit(topology -> topology.minus("c"));
        assertRefusedByBoth(router, "the servers have keys");

        fleet.callNode("c", deleteAll);
        router.awaitVersion(2);
        awaitRecords(2);
        router.openClient().call("SET k v");
        assertAdoptedByBoth(router);
    }

    @Test
    @Tag("long")
    void renamingEveryNodeIsRefusedAlsoWithoutAHistory() throws Exception {
        ServedRouter router = startWithKeys(3);
        edit(topology -> TestFleet.ring(topology.nodes().stream()
                .map(node -> Node.of("new-" + node.id()).withAddress(node.address()))
                .toList()));
        Path copy = Files.copy(fleet.topologyFile(), fleet.folder().resolve("copy.yaml"));

        assertThatThrownBy(() -> LocalRouter.start(copy.toString())).hasMessageContaining(REFUSAL);
        assertRefusedByBoth(router, "the servers have keys");
    }

    @Test
    @Tag("long")
    void addressOfAnEmptyServerIsRefusedWhileTheNodesServerRuns() throws Exception {
        ServedRouter router = startWithKeys(3);
        String empty = fleet.startNode("new").address();
        UnaryOperator<Topology> readdress =
                topology -> topology.with(topology.node("c").orElseThrow().withAddress(empty));
        edit(readdress);

        eventually(() -> assertThat(router.fleet().refusal()).contains("takes node \"c\" off a running server"));
        assertThatThrownBy(() -> LocalRouter.start(fleet.topologyFile().toString()))
                .hasMessageContainingAll("off a running server", " 1 --yes");
        assertThat(operator.run(2, "plan --apply --zone a=east").err()).contains("unreachable");
        operator.run(0, "topology rollback 1 --yes");
        router.awaitVersion(3);

        fleet.kill("c");
        edit(readdress);
        router.awaitVersion(4);
    }

    @Test
    @Tag("long")
    void onlyUndoingAnEditIsARepairBesideAnotherRelease() throws Exception {
        ServedRouter router = startWithKeys(3);
        edit(topology -> topology.with(topology.node("a").orElseThrow().withWeight(2)));
        assertRefusedByBoth(router, "the servers have keys");
        fleet.add(fleet.server("a").connect()).call("CLIENT SETNAME release-2.0/f5/0123abcd");

        String undo = "plan --apply --weight a=1 --address c="
                + fleet.startNode("new").address();
        assertThat(operator.run(2, undo).err()).contains("runs another release");
        operator.run(0, "topology rollback 1 --yes");
    }

    @Test
    @Tag("long")
    void publishThatUndoesAnEditIsCheckedAgainstTheServedTopology() throws Exception {
        ServedRouter router = startWithKeys(3);
        edit(topology -> topology.with(topology.node("a").orElseThrow().withWeight(2)));
        assertRefusedByBoth(router, "the servers have keys");

        String undo = "plan --apply --weight a=1 --address c="
                + fleet.startNode("new").address();
        assertThat(operator.run(2, undo).err()).contains("on running servers unreachable");
    }

    @Test
    @Tag("long")
    void cancelingAMoveDoesNotPublishAnEditOfItsDocument() throws Exception {
        ServedRouter router = startWithKeys(3);
        operator.killMove("--remove c", Step.COMPARE, topology -> topology.minus("c"));
        Revision copying = operator.revision();
        router.awaitVersion(copying.version());
        fleet.writeTopology(copying.withVersion(copying.version() + 1)
                .withTopology(copying.topology()
                        .minus("b")
                        .withEpoch(copying.topology().epoch())));

        assertThat(operator.run(2, "move --cancel").err()).contains("routers refuse version");
    }

    @Test
    @Tag("long")
    void editDuringACommandIsNotRecordedAsPublished() throws Exception {
        ServedRouter router = startWithKeys(3);
        StoreSource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        Revision original = source.current();
        Revision edited = original.then(original.topology().minus("c"));
        Change cleanup = Change.of(
                Change.Kind.CLEANUP, source, original, original, new Change.Commands(options -> "", () -> ""));
        ServerAccess access = new ServerAccess(ServerAccess.Scope.LOOPBACK, UnaryOperator.identity());

        Review.Verdict verdict = new ChangePipeline(access, false, line -> {}, line -> {})
                .run(cleanup, Review.NONE, () -> {
                    assertThatNoException().isThrownBy(() -> fleet.writeTopology(edited));
                    until(() -> source.current().equals(edited));
                });

        assertThat(verdict).isEqualTo(Review.Verdict.APPROVED);
        assertRefusedByBoth(router, "the servers have keys");
    }

    @Test
    @Tag("long")
    void copyIsAdoptedAfterCancelHasFinishedAKilledMove() throws Exception {
        startWithKeys(3).close();
        operator.killMove("--remove c", Step.REMOVE, topology -> topology.minus("c"));
        operator.run(0, "move --cancel");
        Path copy = Files.copy(fleet.topologyFile(), fleet.folder().resolve("copy.yaml"));

        assertThat(ServedRouter.start(fleet, copy, "").openClient().call("EXISTS k1 k2 k3"))
                .isEqualTo(":3\r\n");
    }

    @Test
    @Tag("long")
    void deadServerDoesNotCountAsEmpty() throws Exception {
        fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(3))));
        ServedRouter router = startRouter("");
        fleet.kill("c");
        edit(topology -> topology.minus("c"));
        assertRefusedByBoth(router, "not all servers are known to be empty");
    }

    @Test
    @Tag("long")
    void cacheSettingAllowsTheEditButRerouteDoesNot() throws Exception {
        startNodes(3);
        ServedRouter router = startRouter(", policy: reroute");
        edit(topology -> topology.minus("c"));
        assertRefusedByBoth(router, "the servers have keys");

        edit(topology -> topology.withCache(true));
        assertAdoptedByBoth(router);

        edit(topology -> topology.withCache(false).minus("b"));
        assertRefusedByBoth(router, "the servers have keys");
    }

    @Test
    @Tag("long")
    void cacheSettingDoesNotCoverUnshardedKeys() throws Exception {
        startNodes(3);
        edit(topology -> topology.withCache(true).withSharding(Sharding.of(List.of("k"), "a")));
        ServedRouter router = startRouter("");
        edit(topology -> topology.minus("c"));
        assertAdoptedByBoth(router);

        edit(topology -> topology.withSharding(Sharding.of(List.of("k"), "b")));
        assertRefusedByBoth(router, "covers neither unsharded keys");
    }

    @Test
    @Tag("long")
    void configMapCopyOfAPublishedDocumentIsAdopted() throws Exception {
        startNodes(2);
        Path mount = Files.createDirectory(fleet.folder().resolve("mount"));
        updateConfigMap(mount);
        Path mounted = Files.createSymbolicLink(mount.resolve("t.yaml"), Path.of("..data", "t.yaml"));
        ServedRouter router = ServedRouter.start(fleet, mounted, "");
        awaitRecords(1);

        publish("--add c --address c=" + fleet.startNode("c").address());
        updateConfigMap(mount);
        router.awaitVersion(2);
        awaitRecords(2);
        eventually(() ->
                assertThat(fleet.callNode("a", "HKEYS clockwise:replication")).doesNotContain("published"));
        router.close();

        publish("--remove b");
        updateConfigMap(mount);
        ServedRouter restarted = ServedRouter.start(fleet, mounted, "");
        assertThat(restarted.openClient().call("MSET k1 v k2 v k3 v k4 v")).isEqualTo("+OK\r\n");

        edit(topology -> topology.minus("c"));
        updateConfigMap(mount);
        eventually(() -> assertThat(restarted.fleet().refusal())
                .contains(REFUSAL, "restore the document of version 3")
                .doesNotContain("rollback"));
    }

    @Test
    @Tag("long")
    void historyAdmitsAPublishButNotTheFileFromBeforeIt() throws Exception {
        startWithKeys(3).close();
        Revision original = operator.revision();
        try (TopologySource source = TopologySource.open(fleet.topologyFile())) {
            source.propose(1, original.then(original.topology().minus("c")), "test")
                    .toCompletableFuture()
                    .join();
        }
        startRouter("").close();

        fleet.writeTopology(original);
        ServedRouter outdated = ServedRouter.start(fleet, fleet.topologyFile(), "");
        String key = FleetOperator.keys()
                .filter(candidate -> outdated.owner(candidate).equals("a"))
                .findFirst()
                .orElseThrow();
        assertThat(outdated.openClient().call("GET " + key)).contains("other owners under version 2");
        outdated.close();

        fleet.writeTopology(original.withVersion(3));
        assertThatThrownBy(() -> LocalRouter.start(fleet.topologyFile().toString()))
                .hasMessageContainingAll(REFUSAL, " 2 --yes");
    }

    @Test
    @Tag("long")
    void routerThatStartedWithoutServersNoticesTheEditWhenTheyReturn() throws Exception {
        startWithKeys(2).close();
        Node added = fleet.startNode("c");
        edit(topology -> topology.plus(added));
        for (String id : List.of("a", "b")) {
            fleet.snapshot(id, Files.createDirectory(fleet.folder().resolve(id)));
            fleet.kill(id);
        }
        ServedRouter router = ServedRouter.start(fleet, fleet.topologyFile(), "");
        until(() -> fleet.callNode("c", "HVALS clockwise:replication").contains("provisional"));

        fleet.restart("a", "--dir", fleet.folder().resolve("a").toString());
        eventually(() -> assertThat(router.fleet().refusal()).contains(REFUSAL));
        TestClient client = router.openClient();
        eventually(() -> assertThat(FleetOperator.keys().limit(20))
                .allSatisfy(key -> assertThat(client.call("GET " + key)).startsWith("-")));
    }

    @Test
    @Tag("long")
    void routerStartsFromItsLocalCopyIfTheStoreHasARefusedEdit() throws Exception {
        startNodes(3);
        ServedRouter first = ServedRouter.start(fleet, openWithLocalCopy());
        awaitRecords(1);
        first.close();
        edit(topology -> topology.minus("c"));

        ServedRouter router = ServedRouter.start(fleet, openWithLocalCopy());
        assertThat(router.revision().version()).isEqualTo(1);
        assertThat(router.fleet().refusal()).contains(REFUSAL);
    }

    @Test
    @Tag("long")
    void sourceThatNoRouterFollowsIsNotRestricted() throws Exception {
        startNodes(3);
        StoreSource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        try (LocalRouter router = LocalRouter.start(source, TestFleet.routerOptions("site"))) {
            awaitRecords(1);
            edit(topology -> topology.minus("c"));
            eventually(() -> assertThat(router.fleet().refusal()).contains(REFUSAL));
        }
        assertThat(source.refresh()).isTrue();
        assertThat(source.current().version()).isEqualTo(2);
    }

    private StoreSource openWithLocalCopy() {
        FileStore store = new FileStore(fleet.topologyFile());
        return fleet.add(StoreSource.builder(store)
                .localCopyIn(fleet.folder().resolve("state"))
                .checkEdits(new OwnerCheck(store.name(), NodeOptions.of("test")))
                .open());
    }

    /** Starts nodes with keys, and writes their topology as version 1. */
    private void startNodes(int count) throws Exception {
        operator.startNodes(count, 1);
        fleet.writeTopology(Revision.of(operator.revision().topology().withEpoch(1)));
    }

    private ServedRouter startWithKeys(int nodes) throws Exception {
        startNodes(nodes);
        return startRouter("");
    }

    private ServedRouter startRouter(String fields) throws IOException {
        ServedRouter router = ServedRouter.start(fleet, fleet.topologyFile(), fields);
        awaitRecords(operator.revision().version());
        return router;
    }

    private void awaitRecords(long version) {
        until(() -> operator.revision().topology().nodes().stream()
                .filter(Node::isActive)
                .allMatch(node -> fleet.callNode(node.id(), "HVALS clockwise:replication")
                        .lines()
                        .anyMatch(value -> value.startsWith(version + " ") && !value.endsWith("provisional"))));
    }

    private Revision edit(UnaryOperator<Topology> change) throws IOException {
        Revision current = operator.revision();
        Revision edited = current.then(change.apply(current.topology()));
        fleet.writeTopology(edited);
        return edited;
    }

    private void publish(String change) {
        operator.run(0, "plan --apply --force " + change);
    }

    /** Replaces the mounted copy as the kubelet does. */
    private void updateConfigMap(Path mount) throws IOException {
        String name = "v" + operator.revision().version();
        Files.copy(
                fleet.topologyFile(), Files.createDirectory(mount.resolve(name)).resolve("t.yaml"));
        Files.move(
                Files.createSymbolicLink(mount.resolve("next"), Path.of(name)),
                mount.resolve("..data"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private void assertRefusedByBoth(ServedRouter running, String detail) {
        eventually(() -> assertThat(running.fleet().refusal()).contains(REFUSAL, detail));
        assertThat(running.revision().version()).isLessThan(operator.revision().version());
        assertThatThrownBy(() -> LocalRouter.start(fleet.topologyFile().toString()))
                .isInstanceOf(RefusedEditException.class)
                .hasMessageContainingAll(
                        REFUSAL,
                        "restore the document of version " + running.revision().version());
    }

    private void assertAdoptedByBoth(ServedRouter running) {
        long version = operator.revision().version();
        try (LocalRouter starting = LocalRouter.start(fleet.topologyFile().toString())) {
            assertThat(starting.fleet().table().version()).isEqualTo(version);
        }
        running.awaitVersion(version);
        awaitRecords(version);
    }
}
