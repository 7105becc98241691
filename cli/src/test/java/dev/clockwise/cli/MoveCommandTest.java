package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code clockwise move} on two servers without routers. Node "a" starts on the first server with 100 keys. */
class MoveCommandTest {

    private final RedisServer firstServer = RedisServer.start();
    private final RedisServer secondServer = RedisServer.start();
    private final String replaceOption = "--replace a=redis://127.0.0.1:" + secondServer.port();
    private final Path file;

    MoveCommandTest(@TempDir Path folder) throws Exception {
        file = Files.writeString(folder.resolve("t.yaml"), document(1, firstServer));
        ask(
                firstServer,
                IntStream.range(0, 100).mapToObj(i -> " k" + i + " v").collect(Collectors.joining("", "MSET", "")));
    }

    private static String document(int version, RedisServer server) {
        return "# mine\nclockwise: 1\nversion: " + version
                + "\nplacement: { type: slots, tag: '{}' }\nnodes: [{ id: a, address: 'redis://127.0.0.1:"
                + server.port() + "' }]\n";
    }

    @AfterEach
    void tearDown() {
        firstServer.close();
        secondServer.close();
    }

    private static String ask(RedisServer server, String command) throws IOException {
        try (TestClient client = server.connect()) {
            String reply = client.call(command);
            client.call("PING"); // the preflight check reports clients whose last command accessed keys
            return reply;
        }
    }

    private static void setFence(RedisServer server, long version) throws IOException {
        String runId = ask(server, "INFO server").replaceAll("(?s).*run_id:(\\w+).*", "$1");
        try (TestClient client = server.connect()) {
            client.send("SET", Fence.KEY, Fence.encode(version, runId));
            client.read();
            client.call("PING");
        }
    }

    private String[] argumentsOf(String line) {
        return Stream.concat(Stream.of(line.split(" ", -1)), Stream.of("-t", file.toString()))
                .toArray(String[]::new);
    }

    private CommandRun run(int code, String line) {
        CommandRun run = CommandRun.of(argumentsOf(line));
        assertThat(run.code()).as(run.text() + run.err()).isEqualTo(code);
        return run;
    }

    private CommandRun moveWithAnswer(String answer) {
        return CommandRun.typing(
                new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)),
                argumentsOf("move " + replaceOption));
    }

    @Test
    void replacingAServerAndReversingKeepsNewWrites() throws Exception {
        assertThat(run(0, "plan " + replaceOption).text()).contains("use clockwise move");
        assertThat(moveWithAnswer("yes").text())
                .contains("All keys of a move", "To copy: 100 keys", "Moved 100 keys")
                .containsPattern("Requests for them were paused for [0-9.]+ m?s")
                .doesNotContain("no key moves");
        assertThat(file.resolveSibling("t.yaml.version-1")).content().startsWith("# mine");
        assertThat(ask(firstServer, "KEYS k*")).startsWith("*0");
        assertThat(run(0, "move --yes " + replaceOption).text()).startsWith("Nothing to move.");
        ask(secondServer, "APPEND k1 w");

        CommandRun reverseRun = run(0, "move --reverse --yes --json --throttle 2ms,100MB/s");

        assertThat(reverseRun.json().at("/end").asString()).isEqualTo("moved");
        assertThat(reverseRun.json().at("/outcome/keys").asInt()).isEqualTo(100);
        assertThat(reverseRun.err()).contains("copying", "switching").doesNotContain("\r", "\u001b");
        assertThat(ask(firstServer, "GET k1")).contains("vw");
        assertThat(run(0, "topology history").text()).contains("state: holding", "the move cut over");
        run(0, "plan --zone a=east --apply");
        assertThat(run(2, "move --reverse --yes").err()).contains("has changed since the last move");
    }

    /** The fence indicates that the mover was killed after cutover, before it had deleted the originals. */
    @ParameterizedTest
    @ValueSource(strings = {"--reverse", "--remove b"})
    @Tag("long")
    void aRerunFinishesTheCleanupAndStops(String change) throws Exception {
        run(0, "move --yes --add b --address b=redis://127.0.0.1:" + secondServer.port());
        String key = ask(secondServer, "KEYS k*").lines().toList().get(2);
        run(0, "move --yes " + change);
        Revision revisionAfterCutover = TopologyDocument.readRevision(file);
        ask(secondServer, "SET " + key + " original");
        setFence(secondServer, revisionAfterCutover.version() - 1);

        assertThat(run(1, "move " + change).err()).contains("add --yes");
        assertThat(run(0, "move " + change + " --throttle 1ms --yes").text()).contains("Deleted 1 leftover key.");

        assertThat(TopologyDocument.readRevision(file)).isEqualTo(revisionAfterCutover);
        assertThat(ask(secondServer, "KEYS k*")).startsWith("*0");
    }

    @Test
    @Tag("long")
    void moveKilledAfterCutoverCanBeReversed() throws Exception {
        run(0, "move --yes " + replaceOption);
        setFence(firstServer, TopologyDocument.readRevision(file).version() - 1);
        assertThat(run(0, "move --yes --reverse").text()).contains("Moved 100 keys");
    }

    @Test
    @Tag("long")
    void aCacheThatHidesItsSettingsNeedsNoForce() throws Exception {
        ask(firstServer, "ACL SETUSER default -config");
        ask(secondServer, "ACL SETUSER default -config -bgsave");
        assertThat(run(1, "move --yes " + replaceOption).text()).contains("risk (persistence)", "--no-save");
        assertThat(run(0, "move --yes --no-save " + replaceOption).err()).doesNotContain("on disk");
    }

    @Test
    @Tag("long")
    void fenceFromEarlierMoveIsNotTreatedAsUnfinishedCleanup() throws Exception {
        run(0, "move --yes " + replaceOption);
        run(0, "move --yes --reverse");
        setFence(secondServer, 1);
        assertThat(run(0, "move --yes --reverse").text()).contains("Moved 100 keys");
    }

    @Test
    @Tag("long")
    void weightChangeMigratesKeys() throws IOException {
        run(0, "move --yes --add b --address b=redis://127.0.0.1:" + secondServer.port());
        run(0, "move --yes --weight a=0");
        assertThat(ask(secondServer, "KEYS k*")).startsWith("*100\r");
        assertThat(ask(firstServer, "KEYS k*")).startsWith("*0");
    }

    @Test
    @Tag("long")
    void bigKeyIsReportedWithItsPause() throws IOException {
        firstServer.eval("for i = 1, 2100 do redis.call('HSET', KEYS[1], i, i) end", "big");
        assertThat(run(1, "move " + replaceOption).text())
                .containsPattern("HELD ABOUT\nbig +hash +2,100 .* [0-9]+ ms\n");
    }

    @Test
    @Tag("long")
    void theExpectedTimeIncludesThrottledDeletes() {
        // At 4 keys/s, copying the 100 keys takes 25 s, and deleting the originals takes another 25 s.
        assertThat(run(1, "move --throttle 4keys/s " + replaceOption).text()).contains("Expect about 51 s.");
    }

    @Test
    @Tag("long")
    void thePlanHasOneForecastWhateverTheLatencyBudget() throws IOException {
        firstServer.eval("for i = 1, 100000 do redis.call('SET', i, i) end");
        for (String budget : List.of("0.001ms", "0.25ms", "0.9ms", "1ms", "500ms")) {
            assertThat(run(1, "move --throttle " + budget + " " + replaceOption)
                            .text()
                            .lines())
                    .filteredOn(line -> line.matches("(?i).*expect .*"))
                    .hasSize(1);
        }
    }

    @Test
    @Tag("long")
    void versionNearOverflowIsRejected() throws IOException {
        Files.writeString(file, document(1, firstServer).replace("version: 1", "version: " + (Long.MAX_VALUE - 1)));
        assertThat(run(2, "move --yes " + replaceOption).err())
                .contains("too few version numbers")
                .hasLineCount(1);
    }

    @Test
    @Tag("long")
    void versionsOfNineteenDigitsHaveAHistory() throws IOException {
        Files.writeString(file, document(1, firstServer).replace("version: 1", "version: 1800000000000000000"));
        run(0, "move --yes " + replaceOption);
        run(0, "move --yes --reverse");
    }

    @Test
    @Tag("long")
    void originalsAreKeptIfTargetIsDead() throws Exception {
        try (TopologySource source = TopologySource.open(file)) {
            Topology after = TopologyDocument.read(
                    Files.writeString(file.resolveSibling("next.yaml"), document(2, secondServer)));
            Revision copyingRevision = source.current().thenCopying(after);
            Revision holdingRevision = copyingRevision.thenHolding(Instant.EPOCH);
            for (Revision next : List.of(copyingRevision, holdingRevision, holdingRevision.then(after))) {
                source.propose(next.version() - 1, next, "test")
                        .toCompletableFuture()
                        .get();
            }
            setFence(firstServer, holdingRevision.version());
        }
        secondServer.close();
        assertThat(run(1, "move --cancel --force").err())
                .contains("any remaining originals are kept", "docs/runbooks/new-server-lost-keys.md")
                .doesNotContain("to delete the leftover keys");
        assertThat(ask(firstServer, "GET k1")).contains("v");
    }

    @Test
    void withoutConsentNothingChanges() throws Exception {
        assertThat(moveWithAnswer("no").code()).isOne();
        assertThat(run(1, "move " + replaceOption).err()).contains("add --yes");
        assertThat(run(1, "move --yes --placement slots").text()).contains("risk (tags)");
        ask(secondServer, "SET k1 theirs");
        assertThat(run(1, "move --yes " + replaceOption).err()).contains("add --force");
        ask(secondServer, "MOVE k1 2");
        assertThat(run(2, "move --yes --force --json " + replaceOption)
                        .json()
                        .at("/preflight/findings/0/text")
                        .asString())
                .contains("db2");
        assertThat(file).hasContent(document(1, firstServer));
        assertThat(file.resolveSibling(".")).isDirectoryNotContaining(other -> !other.endsWith("t.yaml"));
    }

    @Test
    @Tag("long")
    void theMoveOfADeadMoverIsShownKeptAndCancelled() throws Exception {
        Path draft = Files.writeString(file.resolveSibling("next.yaml"), document(2, secondServer));
        try (TopologySource source = TopologySource.open(file)) {
            source.propose(1, source.current().thenCopying(TopologyDocument.read(draft)), "test")
                    .toCompletableFuture()
                    .get();
        }
        setFence(secondServer, 2);
        ask(secondServer, "SET k1 copy");
        assertThat(run(0, "topology show").text()).contains("move --cancel");
        assertThat(run(0, "plan --add b").err()).contains("a move is in progress");
        for (String conflictingCommand : List.of(
                "plan --zone a=east --apply",
                "topology rollback 1 --yes",
                "topology apply --over 2 " + draft,
                "move --reverse --yes")) {
            assertThat(run(2, conflictingCommand).err()).contains("a move is in progress", "--cancel");
        }
        assertThat(run(1, "move " + replaceOption).text()).contains("warning (under-way)", "warning (not-empty)");

        assertThat(run(0, "move --cancel").text()).contains("The move was cancelled.", "Deleted 1 leftover key.");

        assertThat(run(0, "move --cancel").text()).startsWith("No move is in progress.");
        assertThat(run(0, "topology history").text())
                .contains("the move was cancelled")
                .doesNotContain("identical");
        assertThat(CommandRun.of("move", file.toString(), draft.toString(), "--yes")
                        .text())
                .contains("Moved 100 keys");
        Files.writeString(draft, document(2, firstServer));
        assertThat(CommandRun.of("move", file.toString(), draft.toString(), "--yes")
                        .text())
                .contains("risk (old-document)")
                .doesNotContain("Moved");
    }

    @Test
    @Tag("long")
    void theTopologyDoesNotChangeWhileAMoverDeletes() throws Exception {
        Path draft = Files.writeString(file.resolveSibling("next.yaml"), document(2, secondServer));
        List<String> refusals = new ArrayList<>();
        MoveListener interferingListener = new MoveListener() {
            @Override
            public void onStep(Step step) {
                if (step == Step.REMOVE) {
                    refusals.add(run(2, "topology rollback 1 --yes --force").err());
                    refusals.add(run(2, "plan --apply --replace a=redis://127.0.0.1:" + firstServer.port())
                            .err());
                }
            }
        };
        try (TopologySource source = TopologySource.open(file);
                Mover mover = Mover.open(source, MoveOptions.of("move").withListener(interferingListener))) {
            mover.move(source.current().topology(), TopologyDocument.read(draft));
        }
        assertThat(refusals).hasSize(2).allMatch(line -> line.contains("still deleting keys"));
        run(0, "topology rollback 1 --yes --force");
    }

    @Test
    @Tag("long")
    void aReverseDoesNotDeleteTheOnlyCopies() throws Exception {
        run(0, "move --yes " + replaceOption);
        ask(firstServer, "SET k1 original");
        assertThat(run(1, "move --reverse").text()).contains("warning (not-empty)");
        ask(secondServer, "FLUSHALL");
        assertThat(run(1, "move --reverse --yes").text()).contains("risk (not-empty)", "was flushed after the cutover");
    }

    @Test
    void invalidArgumentsAreReportedInOneLine() throws Exception {
        Map.of(
                        "move", "specify either",
                        "move --reverse --add b", "specify either",
                        "move --reverse", "no move to reverse",
                        "move --add b", "--address b=redis://HOST:PORT",
                        "move --replace a=embedded", "no local clockwise up",
                        "move --replace a=ftp://u:secret@h", "address",
                        "move --replace a", "--replace must be",
                        "move --remove a", "no node has a positive weight",
                        "move --reverse --throttle 5", "with a unit")
                .forEach((line, error) -> assertThat(run(2, line).err())
                        .hasLineCount(1)
                        .contains(error)
                        .doesNotContain("secret"));
        // Reproduce the layout of a Kubernetes ConfigMap volume.
        Path mount = Files.createDirectory(file.resolveSibling("..2026"));
        Files.createSymbolicLink(file.resolveSibling("..data"), mount);
        Files.createSymbolicLink(file, Files.move(file, mount.resolve("t.yaml")));
        assertThat(run(2, "move --yes " + replaceOption).err()).contains("ConfigMap");
    }

    @Test
    void renamingANodeAnnouncesNoMovement() throws Exception {
        assertThat(run(0, "move --yes --remove a --add x --address x=redis://127.0.0.1:" + firstServer.port())
                        .text())
                .contains("x joined (same server as a)", "To copy: 0 keys")
                .doesNotContain("100.0 %");
        assertThat(ask(firstServer, "KEYS k*")).startsWith("*100");
        assertThat(run(0, "topology history").text()).doesNotContain("100.0 %");
    }
}
