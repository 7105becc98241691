package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.Ensemble;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** In the commands, STORE stands for the store, and ~ for the folder of the test. */
class TopologyCommandTest {
    private static final String SECRET = "s3cret";

    /** A cache, so that a change of owners needs no servers. */
    private static final String TWO_NODES =
            "clockwise: 1\ncache: true\nnodes: [{ id: a, address: 'redis://:" + SECRET + "@a.example' }, { id: b }]\n";

    private static final String EMBEDDED = "clockwise: 1\nnodes: [{ id: a, address: embedded }]\n";

    private final Path folder;
    private String store;

    TopologyCommandTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        store = write("store.yaml", TWO_NODES).toString();
        write("two.yaml", TWO_NODES);
    }

    @Test
    void fileSupportsApplyHistoryAndRollback() throws IOException {
        store = folder.resolve("new.yaml").toString();
        assertApplyHistoryAndRollback();
    }

    @Test
    @Tag("long")
    void openZnodeIsNotCreatedWithALogin() throws Exception {
        try (Ensemble ensemble = Ensemble.start("zk", 1);
                RedisServer server = RedisServer.start()) {
            write(
                    "first.yaml",
                    TopologyDocument.write(
                            Revision.of(Topology.of(TestFleet.node("a", server.port()))), DocumentFormat.YAML));
            store = ensemble.storeUri("/anonymous");
            assertThat(run(0, "topology apply -t STORE ~/first.yaml").err()).doesNotContain("open to everyone");

            store = ensemble.storeUri("/site/cache").replace("zk://", "zk://ana:" + SECRET + "@");
            assertThat(run(2, "topology apply -t STORE ~/first.yaml").err())
                    .hasLineCount(1)
                    .contains("open to everyone", "topology-stores.md#permissions", "nothing was written")
                    .doesNotContain(SECRET);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"zk", "etcd"})
    void everyVerbTakesAStore(String scheme) throws Exception {
        try (Ensemble ensemble = Ensemble.start(scheme, 1);
                RedisServer serverA = RedisServer.start();
                RedisServer serverB = RedisServer.start();
                TestClient connection = serverB.connect()) {
            store = ensemble.storeUri("/site/cache").replace("zk://", "zk://ana:" + SECRET + "@")
                    + (scheme.equals("zk") ? "?acl=open" : "");
            write("embedded.yaml", EMBEDDED);
            assertThat(run(2, "topology apply -t STORE ~/embedded.yaml").err()).contains("only in a topology file");
            assertApplyHistoryAndRollback();
            assertThat(run(2, "plan -t STORE --address b=embedded --apply --force")
                            .err())
                    .contains("only in a topology file");
            for (String command : List.of(
                    "owner -t STORE k",
                    "explain -t STORE k",
                    "balance -t STORE",
                    "check -t STORE",
                    "compare -t STORE",
                    "adopt STORE --out ~/adopted.yaml")) {
                CommandRun run = CommandRun.of(argumentsOf(command));
                assertThat(run.code())
                        .as(run.err())
                        .isEqualTo(CommandRun.of(argumentsOf(command.replace("STORE", "~/two.yaml")))
                                .code());
                assertThat(run.text() + run.err()).doesNotContain(SECRET);
            }
            run(
                    0,
                    "plan -t STORE --apply --weight b=0 --address a=127.0.0.1:" + serverA.port()
                            + " --address b=127.0.0.1:" + serverB.port());
            connection.call("SET stray 1");
            assertThat(run(0, "audit -t STORE --remove --yes --trust-file").text())
                    .contains("Removed 1 key");
            assertThat(run(1, "topology routers -t STORE").text()).contains("2 nodes responded", "No router");
        }
    }

    private void assertApplyHistoryAndRollback() throws IOException {
        assertThat(run(2, "topology history -t STORE").err()).hasLineCount(1);
        assertThat(run(0, "topology apply -t STORE ~/two.yaml").text()).endsWith("is now at version 1\n");
        assertThat(run(0, "topology apply -t STORE ~/two.yaml").text()).contains("nothing to apply");
        run(0, "plan -t STORE --apply --address b=redis://:" + SECRET + "@b.example");
        JsonNode savedPlan = run(0, "plan -t STORE --add c --address c=c.example --save ~/next.yaml --json")
                .json();
        assertThat(run(0, "topology apply -t STORE ~/next.yaml --json")
                        .json()
                        .get("version")
                        .asInt())
                .isEqualTo(3);
        assertThat(run(1, "topology diff -t STORE 1 3").text())
                .contains("c joined", "b: address none → redis://b.example");
        assertThat(run(1, "topology rollback -t STORE 1").text()).contains("c left");
        run(0, "topology rollback -t STORE 1 --yes");
        run(0, "topology diff -t STORE 1 4 --json");
        run(0, "diff STORE ~/two.yaml");

        JsonNode history = run(0, "topology history -t STORE --json").json().get("versions");
        // Version 2 changes only an address, so it keeps the epoch.
        assertThat(history.valueStream().map(entry -> entry.get("epoch").asInt()))
                .containsExactly(1, 1, 2, 3);
        assertThat(history.at("/2/plan/flows")).isEqualTo(savedPlan.get("flows"));
        assertThat(history.at("/1/command").asString())
                .startsWith("clockwise plan -t ")
                .contains("redis://b.example");
        assertThat(run(0, "topology history -t STORE --last 1").text())
                .startsWith("version 4")
                .contains(System.getProperty("user.name"), "c left", "(exact)");
        assertThat(run(0, "topology show -t STORE --json --save ~/draft.yaml")
                        .json()
                        .at("/nodes/0/address")
                        .asString())
                .isEqualTo("redis://a.example");
        assertThat(Files.readString(folder.resolve("draft.yaml"))).contains(SECRET, "version: 5");
        assertThat(run(2, "topology rollback -t STORE 9").err()).contains("(oldest 1, newest 4)");
    }

    @Test
    void passwordChangeIsNotShownAsAnAddressChange() {
        run(0, "plan -t STORE --apply --address b=redis://:old@b.example");
        String change = "b: credentials or options of redis://b.example changed";
        String plan = "plan -t STORE --address b=redis://:" + SECRET + "@b.example";

        assertThat(run(0, plan).text())
                .contains(change, "No key moves.")
                .doesNotContain(SECRET, "Address change", "clockwise move");
        assertThat(run(0, plan + " --address a=redis://new.example").text())
                .contains(change, "Address change only", "clockwise move");
        run(0, plan + " --apply");
        assertThat(run(0, "topology history -t STORE").text()).contains(change).doesNotContain(SECRET);
    }

    @Test
    void staleDraftRequiresOverOption() {
        run(0, "plan -t STORE --add mine --save ~/next.yaml");
        run(0, "plan -t STORE --address b=b.example --apply"); // the epoch stays
        for (String command : List.of(
                "topology apply -t STORE ~/next.yaml --force",
                "topology apply -t STORE ~/next.yaml --over 1",
                "plan STORE ~/next.yaml --apply")) {
            assertThat(run(2, command).err())
                    .hasLineCount(1)
                    .contains("version 2 by ", "b: address none → b.example", "nothing was written");
        }
        assertThat(run(0, "topology apply -t STORE ~/next.yaml --over 2 --force")
                        .text())
                .endsWith("version 3\n");
    }

    @Test
    void rollbackPromptsAndFailsOnConcurrentChange() {
        run(0, "plan -t STORE --add c --apply");
        assertThat(rollBack("no", () -> {}).code()).isEqualTo(1);
        CommandRun conflictingRollback = rollBack("yes", () -> run(0, "plan -t STORE --add d --apply"));
        assertThat(conflictingRollback.err()).contains("read at version 2, now at version 3", "d joined");
        assertThat(conflictingRollback.code()).isEqualTo(2);
        assertThat(rollBack("yes", () -> {}).text()).contains("d left").endsWith("version 4\n");
    }

    @Test
    void corruptStoreCanBeRestoredFromHistory() throws IOException {
        run(0, "plan -t STORE --add c --apply");
        Path file = write("store.yaml", "nodes: [");
        assertThat(run(1, "topology history -t STORE").text()).contains("written by hand", "c joined");
        assertThat(run(2, "topology rollback -t STORE 1 --yes").err()).contains("--force");
        assertThat(file).hasContent("nodes: [");
        assertThat(run(0, "topology rollback -t STORE 1 --yes --force").text()).endsWith("version 3\n");
        assertThat(TopologyDocument.read(file).epoch()).isEqualTo(3);
    }

    @Test
    void aRollbackOverCorruptContentShowsWhatMoves() throws IOException {
        run(0, "plan -t STORE --add c --apply");
        write("store.yaml", "nodes: [");
        assertThat(run(1, "topology rollback -t STORE 1 --force").text()).contains("c left", "of keys move");
    }

    @Test
    void aRestoredStoreCanJumpAboveTheVersionOfItsRouters() throws IOException {
        write("next.yaml", TWO_NODES + "version: 40\nepoch: 30\n");
        assertThat(run(2, "topology apply -t STORE ~/next.yaml --over 7").err()).contains("now at version 1");
        assertThat(run(0, "topology apply -t STORE ~/next.yaml").text()).contains("nothing to apply", "--over 1");
        assertThat(run(0, "topology apply -t STORE ~/next.yaml --over 1").text())
                .endsWith("is now at version 40\n");
        assertThat(TopologyDocument.read(Path.of(store)).epoch()).isEqualTo(30);
        assertThat(run(0, "topology apply -t STORE ~/next.yaml --over 1").text())
                .contains("nothing to apply");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--add c",
                "--add c --address c=redis://:s3cret@c.example:637999",
                "--address b=reddis://b.example"
            })
    void aForgottenOrMistypedAddressNeedsForce(String change) {
        run(0, "plan -t STORE --address b=b.example --apply");
        run(0, "plan -t STORE --save ~/next.yaml " + change);
        for (String command : List.of("plan -t STORE --apply " + change, "topology apply -t STORE ~/next.yaml")) {
            assertThat(run(2, command).err()).hasLineCount(1).contains("address", "--force", "nothing was written");
        }
        assertThat(run(0, "plan -t STORE --apply --force " + change).text()).endsWith("version 3\n");
        run(0, "topology rollback -t STORE 2 --yes");
        run(0, "topology apply -t STORE ~/next.yaml --over 4 --force");
    }

    @Test
    void embeddedIsNotTreatedAsHostName() throws IOException {
        write("store.yaml", EMBEDDED);
        assertThat(run(0, "plan -t STORE --add b --address b=embedded --ask all --apply")
                        .err())
                .isEmpty();
        for (String command : List.of("audit -t STORE", "topology routers -t STORE")) {
            assertThat(run(2, command).err()).hasLineCount(1).contains("is embedded", "clockwise up");
        }
    }

    @Test
    void theHistoryHidesAPasswordInAnAddressWithoutAScheme() {
        run(0, "plan -t STORE --apply --address a=" + SECRET + "@a.example:1 --address=b=" + SECRET + "@b.example:1");
        assertThat(run(0, "topology history -t STORE").text()).contains("a=a.example:1", "b=b.example:1");
    }

    @Test
    void aConfigMapIsRefusedByName() throws IOException {
        Files.createSymbolicLink(folder.resolve("..data"), Files.createDirectory(folder.resolve("..1")));
        store = Files.createSymbolicLink(folder.resolve("mounted.yaml"), write("..data/mounted.yaml", TWO_NODES))
                .toString();
        assertThat(run(2, "plan -t STORE --add c --apply").err()).contains("ConfigMap");
    }

    @Test
    void anotherRuleNeedsForce() throws IOException {
        write("next.yaml", TWO_NODES + "version: 2\nplacement: { dialect: twemproxy-ketama }\n");
        assertThat(run(1, "topology apply -t STORE ~/next.yaml --json")
                        .json()
                        .get("applied")
                        .asBoolean())
                .isFalse();
        run(0, "topology apply -t STORE ~/next.yaml --force");
        assertThat(run(0, "topology history -t STORE").text()).contains("ring → twemproxy-ketama");
    }

    @Test
    void aMoveIsShownAndNotDisturbed() throws IOException {
        Topology twoNodeTopology = TopologyDocument.parse(TWO_NODES, "two");
        write(
                "store.yaml",
                TopologyDocument.write(
                        Revision.of(twoNodeTopology).thenCopying(twoNodeTopology.plus(Node.of("c"))),
                        DocumentFormat.YAML));
        assertThat(run(0, "topology show -t STORE").text()).contains("state: copying", "After the move:", "3 nodes");
        for (String command : List.of(
                "plan -t STORE --add d --apply",
                "topology rollback -t STORE 2 --yes",
                "audit -t STORE --remove --yes",
                "topology apply -t ~/two.yaml STORE")) {
            assertThat(run(2, command).err()).contains("copying");
        }
        run(0, "topology rollback -t STORE 2 --yes --force");
        assertThat(run(1, "topology diff -t STORE 2 3").text()).contains("copying → plain");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topology",
                "topology show STORE",
                "topology diff -t x 1 STORE",
                "balance STORE",
                "balance --topologie=STORE",
                "import STORE",
                "plan --nodes a --add b --save STORE",
                "owner -t xSTORE k",
                "owner -t STORE?x=s3cret k",
                "owner -t zk:/ana:s3cret@host/path k"
            })
    void noErrorRepeatsAPassword(String command) {
        store = "zk://ana:" + SECRET + "@127.0.0.1:1/path";
        assertThat(run(2, command).err()).hasLineCount(1);
    }

    private CommandRun rollBack(String answer, Runnable actionDuringPrompt) {
        InputStream answerStream = new ByteArrayInputStream((answer + "\n").getBytes(StandardCharsets.UTF_8)) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                actionDuringPrompt.run();
                return super.read(into, offset, length);
            }
        };
        return CommandRun.typing(answerStream, argumentsOf("topology rollback -t STORE 1"));
    }

    /** Runs a command, and checks its exit code and that its output does not contain the password. */
    private CommandRun run(int code, String command) {
        CommandRun run = CommandRun.of(argumentsOf(command));
        assertThat(run.code()).as("%s: %s", command, run.err()).isEqualTo(code);
        assertThat(run.text() + run.err()).doesNotContain(SECRET);
        return run;
    }

    private String[] argumentsOf(String command) {
        return Stream.of(command.split(" ", -1))
                .map(word -> word.replace("~", folder.toString()).replace("STORE", store))
                .toArray(String[]::new);
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }
}
