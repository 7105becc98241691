package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Resources;
import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests that commands leave a server with unexpected data alone until {@code accept} has been run. */
@Tag("long")
class AcceptCommandTest {

    private static final int FOREIGN_KEYS = 50;
    private static final String UNKNOWN_SERVER_MESSAGE = "not known to belong to this fleet";

    @RegisterExtension
    final Resources resources = new Resources();

    @TempDir
    Path folder;

    private ReplicatedSite site;

    @BeforeEach
    void startServers() throws Exception {
        site = resources.add(new ReplicatedSite(folder, 3, 1));
    }

    @Test
    void foreignServerInAReplicatedFleetIsResyncedOnlyAfterItIsAccepted() throws Exception {
        site.run(0, "move --replicas 2 --yes");
        replaceWithForeignServer("a");

        for (String command :
                List.of("recover --yes", "move --remove b --yes --force", "audit --remove --trust-file --yes")) {
            assertRefused(command, UNKNOWN_SERVER_MESSAGE);
        }
        assertThat(site.run(1, "accept a").text()).contains("has 50 keys", "a resync overwrites or deletes");
        assertThat(site.callNode("a", "DBSIZE")).isEqualTo(":" + FOREIGN_KEYS + "\r\n");

        assertThat(site.run(0, "accept a --yes --json").json().at("/found").asString())
                .isEqualTo("unverified");
        site.run(0, "recover --yes");
        site.assertCopies(2);
    }

    @Test
    void recoveryWithSwappedDataFilesLosesNothing() throws Exception {
        site.run(0, "move --replicas 2 --yes");
        swapDataFiles();
        assertRefused("recover --yes", "has the data of node \"b\"");

        swapDataFiles();
        site.run(0, "recover --yes");
        site.assertCopies(2);
    }

    @Test
    void foreignServerInAStandaloneFleetIsNeitherMovedNorCleanedUntilItIsAccepted() throws Exception {
        RoutedFile router = startRouterAndAwaitMarks();
        replaceWithForeignServer("a");
        await().untilAsserted(() -> assertThat(status(router).text())
                .contains("unverified server", "clockwise accept -t " + site.file + " a"));

        assertRefused("move --remove a --yes --force", UNKNOWN_SERVER_MESSAGE);
        assertRefused("audit --remove --yes", UNKNOWN_SERVER_MESSAGE);
        assertThat(site.callNode("a", "KEYS foreign*")).startsWith("*" + FOREIGN_KEYS);

        site.run(0, "accept a --yes");
        await().until(() -> status(router).code() == 0);
        site.run(0, "move --remove a --yes");
    }

    @Test
    void foreignServerIsDetectedWithoutARunningRouter() throws Exception {
        for (String id : List.of("a", "b", "c")) {
            site.run(0, "accept --yes " + id);
        }
        replaceWithForeignServer("a");

        assertRefused("audit --remove --trust-file --yes", UNKNOWN_SERVER_MESSAGE);
        assertThat(site.callNode("a", "DBSIZE")).isEqualTo(":" + FOREIGN_KEYS + "\r\n");
    }

    @Test
    void swappedStandaloneServersAreNamedByStatusAndCanBeAccepted() throws Exception {
        RoutedFile router = startRouterAndAwaitMarks();
        swapDataFiles();
        await().untilAsserted(() -> assertThat(status(router).text().replaceAll("\\s+", " "))
                .contains("has the data of node \"a\"", "has the data of node \"b\"")
                .doesNotContain("clockwise accept"));
        assertRefused("move --remove a --yes --force", "has the data of node");
        assertRefused("audit --remove --trust-file --yes", "has the data of node");

        assertThat(site.run(0, "accept a --yes").text()).contains("possibly the only copy");
        site.run(0, "accept b --yes");
        await().until(() -> status(router).code() == 0);
    }

    @Test
    void serverThatAMoveHasRetiredCanBeReusedForAnotherNode() throws Exception {
        RoutedFile runningRouter = startRouterAndAwaitMarks();
        String retiredAddress =
                site.revision().topology().node("a").orElseThrow().address();
        site.run(0, "move --yes --replace a=" + site.start("new"));
        site.run(0, "move --yes --replace b=" + retiredAddress);

        for (RoutedFile router : List.of(runningRouter, RoutedFile.start(site.file, resources))) {
            await().until(() -> status(router).code() == 0);
            try (TestClient client = router.connect()) {
                assertThat(client.call("DBSIZE")).isEqualTo(":" + ReplicatedSite.KEYS + "\r\n");
            }
        }
    }

    @Test
    void foreignServerAtARetiredAddressIsNotTakenForLeftovers() throws Exception {
        startRouterAndAwaitMarks();
        Node retiredNode = site.revision().topology().node("a").orElseThrow();
        site.run(0, "move --yes --replace a=" + site.start("new"));
        site.kill("a");
        RedisServer foreignServer =
                resources.add(RedisServer.start(NodeAddress.of(retiredNode).port(), "--dir", saveForeignKeys()));

        CommandRun run = CommandRun.of("move", "-t", site.file.toString(), "--yes", "--reverse");

        assertThat(resources.add(foreignServer.connect()).call("KEYS foreign*")).startsWith("*" + FOREIGN_KEYS);
        assertThat(run.text().replaceAll("\\s+", " ")).contains("new to this fleet and not empty");
    }

    @Test
    void keysThatAppearAtATargetDuringThePromptAreKept() throws Exception {
        String target = site.start("new");
        // Write keys to the target when the command reads the answer, which is after the preflight check.
        InputStream lateAnswer = new InputStream() {
            private final InputStream answer = new ByteArrayInputStream("yes\n".getBytes(StandardCharsets.UTF_8));

            @Override
            public int read() throws IOException {
                site.callNode(
                        "new",
                        "MSET "
                                + ReplicatedSite.keys()
                                        .map(key -> "foreign" + key + " x")
                                        .collect(Collectors.joining(" ")));
                return answer.read();
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                return super.read(buffer, offset, Math.min(length, 1));
            }
        };

        CommandRun run = CommandRun.typing(lateAnswer, "move", "-t", site.file.toString(), "--replace", "a=" + target);

        assertThat(site.callNode("new", "KEYS foreign*")).startsWith("*" + ReplicatedSite.KEYS);
        assertThat(run.err()).contains("changed during the prompt");
    }

    @Test
    void unknownNodeUnreachableServerAndClusterGetOneLine() {
        assertThat(site.run(2, "accept x").err()).contains("no node \"x\"").hasLineCount(1);
        site.kill("a");
        assertThat(site.run(2, "accept a --yes").err()).contains("not accepted").hasLineCount(1);
        assertThat(CommandRun.expecting(2, "accept a -t cluster://127.0.0.1:1").err())
                .contains("nothing to accept")
                .hasLineCount(1);
    }

    private RoutedFile startRouterAndAwaitMarks() throws IOException {
        RoutedFile router = RoutedFile.start(site.file, resources);
        for (String id : List.of("a", "b", "c")) {
            await().until(() -> site.callNode(id, "HVALS clockwise:replication").contains("confirmed"));
        }
        return router;
    }

    private static CommandRun status(RoutedFile router) {
        return CommandRun.of("status", "--admin", router.admin().url());
    }

    private void assertRefused(String command, String reason) {
        CommandRun run = site.run(2, command);
        assertThat((run.text() + run.err()).replaceAll("\\s+", " ")).as(command).contains(reason);
    }

    private void replaceWithForeignServer(String id) throws Exception {
        site.kill(id);
        site.restart(id, "--dir", saveForeignKeys());
    }

    /** Returns a directory with the snapshot of an unrelated server. */
    private String saveForeignKeys() throws Exception {
        String directory = Files.createDirectory(folder.resolve("foreign")).toString();
        try (RedisServer foreignServer = RedisServer.start("--dir", directory);
                TestClient client = foreignServer.connect()) {
            for (int i = 0; i < FOREIGN_KEYS; i++) {
                client.call("SET foreign" + i + " x");
            }
            client.call("SAVE");
        }
        return directory;
    }

    private void swapDataFiles() throws Exception {
        Path dataOfA = Files.createTempDirectory(folder, "a");
        Path dataOfB = Files.createTempDirectory(folder, "b");
        site.stopWithSnapshot("a", dataOfA);
        site.stopWithSnapshot("b", dataOfB);
        site.restart("a", "--dir", dataOfB.toString());
        site.restart("b", "--dir", dataOfA.toString());
    }
}
