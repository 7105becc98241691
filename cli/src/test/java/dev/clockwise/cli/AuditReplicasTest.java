package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code clockwise audit} on three real servers with a replication factor of 2. */
@Timeout(180)
class AuditReplicasTest {

    private final ReplicatedSite site;

    AuditReplicasTest(@TempDir Path folder) throws Exception {
        site = new ReplicatedSite(folder, 3, 1);
    }

    @BeforeEach
    void replicate() {
        site.run(0, "move --replicas 2 --yes");
    }

    @AfterEach
    void tearDown() {
        site.close();
    }

    /** Sends a command directly to a node that stores its key: 0 is the primary, and 1 is the replica. */
    private String callHolder(int holder, String command) {
        return site.callNode(site.holders(command.split(" ", -1)[1]).get(holder), command);
    }

    @Test
    @Tag("long")
    void differencesAreFoundAndRepairedAndStrayKeysRemoved() {
        callHolder(0, "HSET same a 1 b 2");
        callHolder(1, "HSET same b 2 a 1");
        List.of(0, 1).forEach(holder -> callHolder(holder, "SETRANGE big 300000 x"));
        // The site's 200 keys, plus "same" and "big".
        assertThat(site.run(0, "audit").text()).contains("0 stray keys", "0 keys differ", "202 compared");
        callHolder(1, "DEL k1");
        callHolder(1, "SET k2 other");
        callHolder(1, "EXPIRE k3 1000");
        callHolder(0, "DEL k4");
        callHolder(1, "SETRANGE big 299999 y");
        String nonHolderId = Stream.of("a", "b", "c")
                .filter(id -> !site.holders("k5").contains(id))
                .findFirst()
                .orElseThrow();
        site.callNode(nonHolderId, "SET k5 old");

        assertThat(site.run(1, "audit").text())
                .contains(
                        "1 stray key",
                        "5 keys differ",
                        "k1 is missing",
                        "k2 has a different value",
                        "k3 has an expiry only",
                        "k4 exists only",
                        "big has a different value",
                        "--repair");
        assertThat(site.run(2, "audit --repair --yes").err()).contains("no router is connected", "--trust-file");
        CommandRun run = site.run(0, "audit --repair --remove --yes --trust-file --json");

        assertThat(run.err()).contains("1 key exists only on replicas");
        assertThat(run.json().at("/copies/repaired").asInt()).isEqualTo(5);
        assertThat(run.json().at("/removed").asInt()).isEqualTo(1);
        assertThat(callHolder(1, "GET k2") + callHolder(1, "TTL k3") + callHolder(1, "EXISTS k4"))
                .isEqualTo("$1\r\nv\r\n:-1\r\n:0\r\n");
        site.run(0, "audit");
    }

    @Test
    void repairSkipsFlushedAndOutOfSyncNodes() throws IOException {
        site.callNode("a", "FLUSHALL");
        assertThat(site.run(2, "audit --repair --yes --trust-file").err())
                .contains("was flushed", "0 keys were repaired");
        site.kill("a");
        Revision currentRevision = site.revision();
        Replication replication = currentRevision.replication().orElseThrow();
        Revision revisionAfterFailover = currentRevision.thenMembers(
                replication.withFailed(replication.member("a").orElseThrow(), currentRevision.version() + 1));
        Files.writeString(site.file, TopologyDocument.write(revisionAfterFailover, DocumentFormat.YAML));
        site.callNode(
                "b",
                "SET "
                        + ReplicatedSite.keys()
                                .filter(key -> !site.holders(key).contains("b"))
                                .findFirst()
                                .orElseThrow()
                        + " old");

        CommandRun run = site.run(1, "audit --remove --yes --trust-file");

        assertThat(run.text())
                .contains("Not compared: a is out-of-sync", "0 keys differ", "Removed 1 key.")
                .doesNotContain("--budget");
        assertThat(run.err()).isEmpty();
        site.assertCopies(2);
    }

    @Test
    @Tag("long")
    void keysThatAreBeingWrittenDoNotDifferAndADraftRepairsNothing() throws Exception {
        int port = site.startRouter();
        AtomicBoolean stopped = new AtomicBoolean();
        CompletableFuture<Void> writes = CompletableFuture.runAsync(
                () -> incrementCounters(port, stopped), task -> new Thread(task, "writes").start());
        try {
            IntStream.range(0, 5).forEach(round -> site.run(0, "audit"));
        } finally {
            stopped.set(true);
            writes.join();
        }
        callHolder(1, "DEL k1");
        Path draft = site.file.resolveSibling("draft.yaml");
        site.run(0, "topology show --save " + draft);

        assertThat(CommandRun.expecting(2, "audit --repair --yes --trust-file -t " + draft)
                        .err())
                .contains("serves version");
        assertThat(site.run(0, "audit --repair --yes").text()).contains("Repaired 1 key.");
    }

    private static void incrementCounters(int port, AtomicBoolean stopped) {
        try (TestClient client = new TestClient(port)) {
            while (!stopped.get()) {
                for (int i = 0; i < 50; i++) {
                    client.send("INCR", "counter" + i);
                }
                for (int i = 0; i < 50; i++) {
                    assertThat(client.read()).startsWith((byte) ':');
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
